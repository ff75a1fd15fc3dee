import { largestGroup } from "../../../../core/collections/group-by";
import { text } from "../../../../core/text";
import { CELL_TITLES, type CellType, DECIMAL_TITLE, describeContrast } from "../../cell-types";
import { isNearlyAll, MIN_SIBLINGS } from "../evidence";
import { type Cell, KEY } from "./flat-value";
import { dropOtherKinds, isNewHabit, isOtherSchema } from "./kinds";
import { type Fault, listChanges, listOwners, type Siblings, type Sides, toWords } from "./siblings";
import { isTime } from "./times";

/** These say nothing about the type that a field should have. */
const VAGUE: ReadonlySet<CellType> = new Set(["null", "empty", "placeholder", "binary"]);

/** How a value of each type looks as text. A sum of texts has several points: `012.53.2`. */
const AS_TEXT: Partial<Record<CellType, RegExp>> = {
  number: /^-?\d[\d.,]*$/,
  boolean: /^(?:true|false)$/i,
  date: /\d\d:\d\d|^\d+[/.]\d+[/.]\d+$/,
  dateText: /^[A-Z][a-z]{2},? .{6,12} \d\d:\d\d|^\d\d?[/.]\d\d?[/.]\d{4}/,
  objectId: /^[\da-f]{24}$/,
  uuid: /^[\da-f-]{36}$/,
  object: /^\{\s*"/,
  list: /^\[(?:[\d"{].*)?\]$/s,
};

/** Without older values, this many must agree before a type with unrelated content is a mistake. */
const MIN_MAJORITY = 10;

/** Finds fields with another type than at the mark, or than in most values of the run. */
export function* findChangedTypes(siblings: Siblings): Iterable<Fault | undefined> {
  for (const [path, column] of siblings.columns) {
    yield;
    const [first] = column.written;
    if (!first || (first.parent === undefined && path !== "" && path !== KEY)) continue;
    yield yield* judgeDecimals(path, column);
    const isSame = ({ type }: Cell) => type === first.type;
    if (column.written.every(isSame) && column.older.every(isSame)) continue;
    yield yield* judgeTypes(siblings, path, column);
    if (first.parent !== undefined) yield yield* judgeNulls(siblings, path, column);
  }
}

function* judgeTypes(
  { run, isNamed }: Siblings,
  path: string,
  column: Sides<Cell>,
): Generator<undefined, Fault | undefined> {
  // The format of a whole value is the matter of `undecodable`, and PHP writes an empty map as a list.
  const isTelling = ({ type, owner }: Cell) =>
    !VAGUE.has(type) && (type === "list" ? owner.fields.has(`${path}[]`) : path !== "" || type === "object");
  const [written, older] = [column.written.filter(isTelling), column.older.filter(isTelling)];
  const types = [...Map.groupBy([...older, ...written], ({ type }) => type).values()];
  // With a third type, the field may hold anything.
  if (types.length !== 2) return undefined;
  const [one, other] = types as [Cell[], Cell[]];
  const isSettled = older.length > 0 && older.every(({ type }) => type === one[0]?.type);
  const usual = isSettled ? one : largestGroup(written, ({ type }) => type);
  const odd = written.filter(
    ({ type, owner }) => type !== usual[0]?.type && type !== owner.previous?.fields.get(path)?.type,
  );
  if (!odd[0] || !usual[0]) return undefined;
  const [oddValues, usualValues] = [listOwners(odd), listOwners(usual)];
  // Tuples and maps of attributes have several types in one value.
  if (/[\]*]$/.test(path) && new Set([...oddValues, ...usualValues]).size < oddValues.length + usualValues.length)
    return undefined;
  const hadUsual = oddValues.every(({ previous }) => previous?.fields.get(path)?.type === usual[0]?.type);
  const isUnrelated = isNamed && !hadUsual && !usualValues.some(({ shape }) => shape === oddValues[0]?.shape);
  if (isUnrelated || (usualValues.length < MIN_SIBLINGS && !hadUsual)) return undefined;

  const areTimes = types.every((cells) => cells.every((cell) => isTime(cell, run.to)));
  if (areTimes || isSpelledOut(one, other) || isSpelledOut(other, one)) {
    const isUnion = !isSettled && odd[0].owner.hasSchema;
    // Turning stored text into a type of the database is a migration.
    const isRepair = hadUsual && ["date", "objectId", "uuid"].includes(odd[0].type);
    return isUnion || isRepair || isOtherSchema(oddValues, usualValues, [path])
      ? undefined
      : buildFault(path, odd, usual);
  }
  const isText = ({ type, isUntyped }: Cell) => isUntyped || type === "string" || type === "dateText";
  // Any text may happen to look like a number or a date, and IDs and codes may consist of digits.
  const areTexts = isText(odd[0]) && isText(usual[0]);
  if (
    areTexts &&
    (path === KEY || usual[0].type === "string" || (usual[0].type === "number" && !odd.every(isFormattedNumber)))
  )
    return undefined;
  const isEvident = isSettled
    ? isNewHabit(odd.length, written.length, older.length) || (hadUsual && !areTexts && usual[0].type !== "boolean")
    : !older.length &&
      path !== "" &&
      !areTexts &&
      !odd[0].owner.hasSchema &&
      !toWords(path).endsWith("value") &&
      usual.length >= MIN_MAJORITY &&
      isNearlyAll(usual.length, odd.length);
  if (!isEvident) return undefined;
  const kept = new Set(yield* dropOtherKinds(oddValues, usualValues, [path]));
  return buildFault(
    path,
    odd.filter(({ owner }) => kept.has(owner)),
    usual,
  );
}

/** Whether a cell is a number that is not stored as a decimal. Zero is exact in every type. */
export const isPlainNumber = ({ type, isDecimal, content }: Cell): boolean =>
  type === "number" && !isDecimal && Number(content) !== 0;

/** Finds an amount that has lost its decimal type, as when a program computes with it and writes the double. */
function* judgeDecimals(path: string, { written, older }: Sides<Cell>): Generator<undefined, Fault | undefined> {
  const usual = older.filter(({ isDecimal }) => isDecimal);
  if (!usual.length || older.some(isPlainNumber)) return undefined;
  const plain = written.filter(isPlainNumber);
  const kept = new Set(yield* dropOtherKinds(listOwners(plain), listOwners(usual), [path]));
  const odd = plain.filter(({ owner }) => kept.has(owner));
  const wasDecimal = odd.every(({ owner }) => owner.previous?.fields.get(path)?.isDecimal);
  const others = listOwners(usual).length;
  if (!odd.length || (!wasDecimal && others < MIN_SIBLINGS)) return undefined;
  const found = text("a double or an integer");
  const reason = wasDecimal
    ? text("{0}, but was {1}", found, DECIMAL_TITLE)
    : describeContrast(found, DECIMAL_TITLE, others);
  return {
    rule: "changed-shape",
    symptom: { kind: "type", paths: [path], odd: "number", usual: "decimal" },
    changes: listChanges(odd),
    describe: (items, fields) => text("In {0}, {1} is {2}.", items, fields, reason),
  };
}

const isFormattedNumber = ({ type, content }: Cell): boolean =>
  type !== "string" || /^\p{Sc}|\p{Sc}$|^-?\d+,\d[\d.]*$|^[\d.]+ [A-Z]{3}$|^\d+\.\d{2,}\.\d/u.test(`${content}`);

/** Whether texts hold what the other cells have as a type of its own. */
function isSpelledOut(texts: readonly Cell[], [typed]: readonly Cell[]): boolean {
  const pattern = typed && !(typed.isUntyped && typed.type === "number") ? AS_TEXT[typed.type] : undefined;
  return !!pattern && texts.every(({ type, content }) => type === "string" && pattern.test(`${content}`));
}

/** JSON has null for NaN, and most languages have it for a misspelled field. A time is null until something happens. */
function* judgeNulls(
  { run }: Siblings,
  path: string,
  { written, older }: Sides<Cell>,
): Generator<undefined, Fault | undefined> {
  const [usual] = older;
  if (!usual || isTime(usual, run.to) || older.some(({ type }) => VAGUE.has(type) || type !== usual.type))
    return undefined;
  // Clearing a field of an existing item is an ordinary update, unless it is an amount.
  const isAmount = usual.type === "number" && !/(?:^| )(?:id|by|to)$/.test(toWords(path));
  const nulls = written.filter(
    ({ type, owner }) => type === "null" && !owner.hasSchema && (isAmount || !owner.previous),
  );
  const kept = new Set(
    yield* dropOtherKinds(listOwners(nulls), listOwners([...older, ...written.filter(({ type }) => type !== "null")]), [
      path,
    ]),
  );
  const odd = nulls.filter(({ owner }) => kept.has(owner));
  const isEvident = isAmount || (odd.length === written.length && odd.length >= MIN_SIBLINGS);
  return isEvident && isNewHabit(odd.length, written.length, older.length) ? buildFault(path, odd, older) : undefined;
}

function buildFault(path: string, odd: readonly Cell[], usual: readonly Cell[]): Fault | undefined {
  if (!odd[0] || !usual[0]) return undefined;
  const [found, expected] = [odd[0].type, usual[0].type];
  const name = (type: CellType) => CELL_TITLES[type === "dateText" && expected === "date" ? "string" : type];
  const reason = odd.every(({ owner }) => owner.previous?.fields.get(path)?.type === expected)
    ? text("{0}, but was {1}", name(found), name(expected))
    : describeContrast(name(found), name(expected), listOwners(usual).length);
  return {
    rule: "changed-shape",
    symptom: { kind: "type", paths: [path], odd: found, usual: expected },
    changes: listChanges(odd),
    describe: (items, fields) => text("In {0}, {1} is {2}.", items, fields, reason),
  };
}
