import { hash } from "node:crypto";
import { count, text } from "../../../../core/text";
import { isNearlyAll, MIN_SIBLINGS } from "../evidence";
import { isKeyedBy } from "./changed-key";
import type { Cell, FlatValue } from "./flat-value";
import { dropOtherKinds, isNewHabit, isOtherSchema, namesKind, spread } from "./kinds";
import { type Fault, indexColumns, isLog, listOwners, nameFields, type Siblings, toWords } from "./siblings";
import { isTime } from "./times";

const MAX_KINDS = 20;
/** More ways to lack fields show that they are optional. */
const MAX_VARIANTS = 8;

export const hashShape = ({ shape }: FlatValue): string => hash("sha1", shape).slice(0, 8);

/** Finds fields that were renamed or left out, among all siblings and among those of each event type. */
export function* findVanishedFields(siblings: Siblings): Iterable<Fault | undefined> {
  yield* findDropped(siblings);
  yield* compareObjects(siblings);
  const [label] =
    [...siblings.columns].find(
      ([path, { older }]) => older.some(({ content }) => content !== older[0]?.content) && namesKind(path),
    ) ?? [];
  if (label === undefined) return;
  const toKind = ({ fields }: FlatValue) => fields.get(label)?.content;
  const [kinds, olderKinds] = [Map.groupBy(siblings.written, toKind), Map.groupBy(siblings.older, toKind)];
  for (const [kind, written] of kinds.size > MAX_KINDS ? [] : kinds) {
    const values = { written, older: olderKinds.get(kind) ?? [] };
    // Small groups agree by chance, so here only what all new values lack counts.
    for (const fault of compareObjects({ ...siblings, ...values, columns: yield* indexColumns(values) }))
      yield fault?.changes.length === written.length && written.length >= MIN_SIBLINGS ? fault : undefined;
  }
}

const isJudged = ({ hasSchema, isCut }: FlatValue): boolean => !hasSchema && !isCut;

/** Finds objects that were overwritten with a few of their fields: a replacement in place of an update. */
function* findDropped({ written, older, type, run, isNamed }: Siblings): Iterable<Fault | undefined> {
  // The fields of a hash are deleted only on purpose.
  if (type === "hash") return;
  const olderShapes = new Set(isNamed ? [] : older.map(({ shape }) => shape));
  for (const value of written) {
    const { previous, fields } = value;
    if (!previous || !isJudged(value)) continue;
    yield;
    const gone = [...previous.fields.values()].filter(({ path }) => !fields.has(path) && !/[*[]/.test(path));
    for (const [parent, lost] of Map.groupBy(gone, (cell) => cell.parent)) {
      if (parent === undefined || lost.length < 2 || fields.get(parent)?.type !== "object") continue;
      const left = value
        .listChildren(parent)
        .filter((path) => path !== "_id")
        .map((path) => fields.get(path) as Cell);
      const kept = left.filter(({ path }) => previous.fields.has(path));
      const gained = left.filter((cell) => !previous.fields.has(cell.path) && !isTime(cell, run.to));
      const isDocument = type === "document" && parent === "";
      if (
        lost.length <= kept.length ||
        (parent === "" && olderShapes.has(value.shape)) ||
        areCounts([...lost, ...kept])
      )
        continue;
      // Other content is another state. So is a session that keeps only its cookie, since nothing in it is new.
      const isUpdated = kept.some(({ path, content }) => previous.fields.get(path)?.content !== content);
      if (
        isDocument ? gained.length >= lost.length || (!isUpdated && kept.length > 0) : gained.length > 0 || !isUpdated
      )
        continue;
      yield {
        ...buildFault(
          [value],
          lost.map(({ path }) => path),
          `dropped ${parent}`,
        ),
        describe: (items, names) => text("Overwriting {0} has dropped {1}.", items, names),
      };
    }
  }
}

/** Whether fields look like a map with words as keys: counts by country, flags or settings by name. */
const areCounts = (cells: readonly Cell[]): boolean =>
  cells.every(({ type, path }) => type === cells[0]?.type && type !== "string" && !namesId(path));

function* compareObjects(siblings: Siblings): Iterable<Fault | undefined> {
  const { columns } = siblings;
  const families = Map.groupBy(columns, ([, { written, older }]) => (written[0] ?? older[0])?.parent);
  for (const [parent, children] of families) {
    yield;
    const column = parent === undefined ? undefined : columns.get(parent);
    if (parent === undefined || !column) continue;
    const total = column.written.length + column.older.length;
    if (children.every(([, own]) => own.written.length + own.older.length === total)) continue;
    const listObjects = (cells: readonly Cell[]) =>
      listOwners(cells.filter(({ type }) => type === "object")).filter(isJudged);
    const [written, older] = [listObjects(column.written), listObjects(column.older)];
    const expected = children
      .filter(
        ([path, own]) =>
          !/[*\]]$/.test(path) &&
          (older.length ? older.every(({ fields }) => fields.has(path)) : own.written.length * 2 >= written.length),
      )
      .map(([path]) => path);
    const listLost = ({ fields }: FlatValue) => expected.filter((path) => !fields.has(path));
    const intact = written.filter(({ previous }) => !previous?.fields.has(parent) || !listLost(previous).length);
    const variants = Map.groupBy(intact, (value) => listLost(value).join());
    const usual = [...older, ...(variants.get("") ?? [])];
    variants.delete("");
    if (!usual.length || variants.size > MAX_VARIANTS) continue;
    for (const odd of variants.values())
      yield yield* judgeLoss({ ...siblings, written, older }, parent, listLost(odd[0] as FlatValue), odd, usual);
    yield findStrayTwin(written, older, parent, expected);
  }
}

function* judgeLoss(
  { written, older, type, run, isNamed }: Siblings,
  parent: string,
  lost: readonly string[],
  odd: readonly FlatValue[],
  usual: readonly FlatValue[],
): Generator<undefined, Fault | undefined> {
  const first = odd[0] as FlatValue;
  const model =
    first.previous && lost.every((path) => first.previous?.fields.has(path)) ? first.previous : (usual[0] as FlatValue);
  if (usual.length < MIN_SIBLINGS && model !== first.previous) return undefined;
  const cells = lost.map((path) => model.fields.get(path) as Cell);
  const gained = [...first.fields.values()].filter(
    ({ path, parent: own }) => own !== undefined && !usual.some(({ fields }) => fields.has(path)),
  );
  const isEverywhere = odd.length === written.length;
  const own = model.listChildren(parent).map((path) => model.fields.get(path) as Cell);
  const renames = cells.flatMap((cell) => {
    const twin = gained.find((other) => (isEverywhere || other.parent === parent) && isSameName(cell, other));
    return twin ? { from: cell.path, to: twin.path } : [];
  });
  const others = count(usual.length);
  const buildRename = (from: readonly string[], to: readonly string[]): Fault => ({
    ...buildFault(odd, from, to.toSorted().join()),
    describe: (items, fields) =>
      model === first.previous
        ? text("In {0}, {1} has been replaced with {2}.", items, fields, nameFields(to))
        : text("In {0}, {1} stands in place of {2}, which {3} others have.", items, nameFields(to), fields, others),
  });
  if (renames.length && (renames.length === lost.length || isEverywhere)) {
    const [from, to] = [renames.map((one) => one.from), renames.map((one) => one.to)];
    // In the counts of words, `The` and `the` are data.
    if (areCounts(own) && !isEverywhere && !toWords(from.join("")).includes(" ")) return undefined;
    return isOtherSchema(odd, usual, [...from, ...to]) ? undefined : buildRename(from, to);
  }

  // From here on, only the older values tell a required field from an optional one, unless it is the value's identity.
  const isEssential = isNearlyAll(usual.length, odd.length) && lost.some((path) => isIdentity(path, usual));
  const isRequired = (lacking: number) =>
    lacking > 0 && (isEssential || isNewHabit(lacking, written.length, older.length));
  if (!isRequired(odd.length) || areCounts(own)) return undefined;
  const added = gained.filter((cell) => cell.parent === parent);
  const isUniform = isEverywhere && odd.length >= MIN_SIBLINGS;
  // A value with other fields in their place, or with few of the usual ones, is of another kind.
  if (!isUniform && (added.length || isNamed || lost.length * 2 > own.length)) return undefined;
  if (added.length && lost.length * 2 > own.length) return undefined;
  if (!isLog(type) && !added.length && !isEssential) {
    // A stored item gets times such as `lastLogin` later, and loses a token or a lease on purpose.
    if (cells.every((cell) => isTime(cell, run.to))) return undefined;
    if (first.previous ? !isUniform || type === "hash" || type === "document" : odd.length < MIN_SIBLINGS)
      return undefined;
    if (!first.previous && mayGainLater(first, type, parent, lost, usual)) return undefined;
  }
  const isSwap = added.length === lost.length && added.every((cell) => cells.some((other) => other.type === cell.type));
  const newPaths = added.map(({ path }) => path);
  const kept = yield* dropOtherKinds(odd, usual, isSwap ? [...lost, ...newPaths] : lost);
  if (!isRequired(kept.length)) return undefined;
  if (isSwap && kept.length === odd.length) return buildRename(lost, newPaths);
  return {
    ...buildFault(kept, lost, ""),
    describe: (items, fields) => text("Missing from {0}, but present in {1} others: {2}.", items, others, fields),
  };
}

/**
 * Whether a new item may only be younger than its siblings, which got the fields that it lacks in an update. An update
 * appends a field, so one that stands before a field of the new item was there from the start. A hash has no order that
 * could show this, and is written field by field.
 */
function mayGainLater(
  { fields }: FlatValue,
  type: string,
  parent: string,
  lost: readonly string[],
  usual: readonly FlatValue[],
): boolean {
  if (type === "hash") return true;
  return spread(usual).every((value) => {
    const paths = value.listChildren(parent);
    return paths.findLastIndex((path) => fields.has(path)) < paths.findIndex((path) => lost.includes(path));
  });
}

/** Whether a field is the key of its records, or an ID that comes first and differs in each value. */
function isIdentity(path: string, values: readonly FlatValue[]): boolean {
  if (values.every((value) => isKeyedBy(value, path))) return true;
  const first = values[0]?.listChildren("").find((own) => own !== "_id");
  return (
    first === path &&
    namesId(path) &&
    new Set(values.map(({ fields }) => fields.get(path)?.content)).size === values.length
  );
}

const namesId = (path: string): boolean => /(?:^| )id$/.test(toWords(path));

const toLetters = (path: string): string => toWords(path).replaceAll(" ", "");

/** `customerId`, `customer_id` and `customer` are one name, if they hold the same type. */
function isSameName(one: Cell, other: Cell): boolean {
  const [first, second] = [toLetters(one.path), toLetters(other.path)];
  return first === second || (one.type === other.type && (first === `${second}id` || second === `${first}id`));
}

/** Finds an update that wrote `last_login` beside `lastLogin`, which has kept its old content. */
function findStrayTwin(
  written: readonly FlatValue[],
  older: readonly FlatValue[],
  parent: string,
  expected: readonly string[],
): Fault | undefined {
  const updated = written.filter(({ previous }) => previous);
  const names = new Map(expected.map((path) => [toLetters(path), path]));
  for (const twin of new Set(updated.flatMap((value) => value.listChildren(parent)))) {
    const path = names.get(toLetters(twin));
    if (
      !path ||
      path.toLowerCase() === twin.toLowerCase() ||
      path.startsWith("_") ||
      older.some(({ fields }) => fields.has(twin))
    )
      continue;
    const odd = updated.filter(({ fields, previous }) => {
      const content = fields.get(path)?.content;
      return (
        fields.has(twin) &&
        fields.has(path) &&
        content === previous?.fields.get(path)?.content &&
        content !== fields.get(twin)?.content
      );
    });
    if (!odd[0]) continue;
    return {
      rule: "changed-shape",
      symptom: { kind: "stray", paths: [twin], odd: path },
      changes: odd.map(({ change }) => change),
      describe: (items, fields) =>
        text("In {0}, {1} was written beside {2}, which is unchanged.", items, fields, nameFields([path])),
    };
  }
  return undefined;
}

/** @param odd the paths that stand in their place, or what else tells this cause from others */
const buildFault = (values: readonly FlatValue[], paths: readonly string[], odd: string): Omit<Fault, "describe"> => ({
  rule: "changed-shape",
  symptom: {
    kind: "absent",
    paths,
    odd,
    usual: paths.toSorted().join(),
    shapes: [...new Set(values.slice(0, 100).map(hashShape))],
  },
  changes: values.map(({ change }) => change),
});
