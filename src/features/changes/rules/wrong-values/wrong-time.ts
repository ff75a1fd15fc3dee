import { largestGroup } from "../../../../core/collections/group-by";
import { text } from "../../../../core/text";
import { MINUTE_MS } from "../../../../core/time-units";
import { findUnit } from "../../../../core/values/epoch-units";
import { describeContrast } from "../../cell-types";
import { MIN_SIBLINGS } from "../evidence";
import { type Cell, FIELD_NAME, type FlatValue, KEY, TIMESTAMP } from "./flat-value";
import { isOtherSchema } from "./kinds";
import { type Fault, listChanges, listOwners, nameFields, type Siblings, type Sides } from "./siblings";
import { isDate, isTime, readAmount, readTime } from "./times";

const MAX_PAIRED_FIELDS = 4;

/** The unit of a number, or the one that a date was meant to be made from. A round time in 1970 is a birthday. */
export function readUnit(cell: Cell, now: number): string | undefined {
  if (cell.type === "dateText" && /^20\d\d-/.test(`${cell.content}`)) return "ms";
  const amount = readAmount(cell);
  const unit = findUnit(amount, now)?.id;
  return isDate(cell) && unit === "s" && amount % (15 * MINUTE_MS) === 0 ? undefined : unit;
}

/** Finds times in another unit than their siblings, and dates that were made from the wrong unit. */
export function* findWrongTimes(siblings: Siblings): Iterable<Fault | undefined> {
  const times: string[] = [];
  for (const [path, column] of siblings.columns) {
    const [first] = column.written;
    if (!first || path === KEY || path === FIELD_NAME) continue;
    const fault = judgeDates(path, column, siblings.run.to) ?? judgeNumbers(path, column, siblings);
    if (!fault && path !== TIMESTAMP && times.length < MAX_PAIRED_FIELDS && isTime(first, siblings.run.to))
      times.push(path);
    yield fault;
  }
  for (const end of times) yield times.map((start) => judgeSpans([end, start], siblings)).find(Boolean);
}

function judgeDates(path: string, { written }: Sides<Cell>, now: number): Fault | undefined {
  const dates = written.filter(
    (cell) => isDate(cell) && cell.owner.previous?.fields.get(path)?.content !== cell.content,
  );
  const odd = largestGroup(
    dates.filter((cell) => (readUnit(cell, now) ?? "ms") !== "ms"),
    (cell) => readUnit(cell, now),
  );
  const unit = odd[0] && readUnit(odd[0], now);
  // Among dates from many decades, some fall into that January.
  if (!unit || (unit === "s" && dates.filter((cell) => !findUnit(readAmount(cell), now)).length > odd.length))
    return undefined;
  const reason =
    unit === "s"
      ? text("a date in January 1970, as if seconds were taken for milliseconds")
      : text("a date after the year 40,000, as if milliseconds were taken for seconds");
  return {
    rule: "wrong-unit",
    symptom: { kind: "unit", paths: [path], odd: unit, usual: "ms" },
    changes: listChanges(odd),
    describe: (items, fields) => text("In {0}, {1} is {2}.", items, fields, reason),
  };
}

function judgeNumbers(path: string, column: Sides<Cell>, { run, isNamed }: Siblings): Fault | undefined {
  const toUnit = (cell: Cell) => findUnit(Number(cell.content), run.to);
  // Zero and -1 stand for "never". Any other number that is no time shows that the field holds amounts or IDs.
  const isSet = (cell: Cell) => !isDate(cell) && Number(cell.content) > 0;
  if (column.written.some((cell) => isSet(cell) && !toUnit(cell))) return undefined;
  const [written, older] = [column.written.filter(isSet), column.older.filter(isSet)];
  const isSettled = new Set(older.map(toUnit)).size === 1;
  const [model] = isSettled ? older : largestGroup(written, toUnit);
  const expected = model && toUnit(model);
  const isNew = ({ owner, content }: Cell) => owner.previous?.fields.get(path)?.content !== content;
  const odd = largestGroup(
    written.filter((cell) => toUnit(cell) !== expected && isNew(cell)),
    toUnit,
  );
  const found = odd[0] && toUnit(odd[0]);
  if (!found || !expected) return undefined;
  const usual = listOwners([...older, ...written].filter((cell) => toUnit(cell) === expected));
  const hadUsual = isSettled && odd.every(({ owner }) => Number(owner.previous?.fields.get(path)?.content) > 0);
  if (!hadUsual && (usual.length < MIN_SIBLINGS || (isNamed && path === "" && odd.length < MIN_SIBLINGS)))
    return undefined;
  // A tuple may have a time in each unit.
  if (
    (path.endsWith("[]") && !hadUsual && usual.includes((odd[0] as Cell).owner)) ||
    isOtherSchema(listOwners(odd), usual, [path])
  )
    return undefined;
  const reason = hadUsual
    ? text("{0}, but was {1}", found.title, expected.title)
    : describeContrast(found.title, expected.title, usual.length);
  return {
    rule: "wrong-unit",
    symptom: { kind: "unit", paths: [path], odd: found.id, usual: expected.id },
    changes: listChanges(odd),
    describe: (items, fields) => text("In {0}, {1} is {2}.", items, fields, reason),
  };
}

/** Milliseconds between two times of a value; NaN if it lacks one. */
export function readSpan({ fields }: FlatValue, paths: readonly string[], now: number): number {
  const [end, start] = paths.map((path) => fields.get(path));
  return end && start ? readTime(end, now) - readTime(start, now) : Number.NaN;
}

/** Finds `expiresAt = now + lifetime` with the lifetime in the wrong unit, where all older values have the same one. */
function judgeSpans(
  paths: readonly [end: string, start: string],
  { written, older, run }: Siblings,
): Fault | undefined {
  const usual = older[0] && older.length >= MIN_SIBLINGS ? readSpan(older[0], paths, run.to) : 0;
  const isAbout = (span: number) => (value: FlatValue) =>
    Math.abs(readSpan(value, paths, run.to) - span) <= span / 200 + 5;
  if (!(usual >= MINUTE_MS / 2) || !older.every(isAbout(usual))) return undefined;
  for (const isLong of [true, false]) {
    const factor = isLong ? 1_000 : 1 / 1_000;
    const odd = written.filter(isAbout(usual * factor));
    if (odd.length < Math.min(MIN_SIBLINGS, written.length)) continue;
    const [end, start] = [nameFields([paths[0]]), nameFields([paths[1]])];
    return {
      rule: "wrong-unit",
      symptom: {
        kind: "span",
        paths,
        odd: isLong ? "long" : "short",
        usual: isLong ? "short" : "long",
        limit: 10 ** Math.round(Math.log10(usual * Math.sqrt(factor))),
      },
      changes: odd.map(({ change }) => change),
      describe: (items) =>
        isLong
          ? text("In {0}, the time from {1} to {2} is 1,000 times that of older values.", items, start, end)
          : text("In {0}, the time from {1} to {2} is a thousandth of that of older values.", items, start, end),
    };
  }
  return undefined;
}
