// The values of one topic, table or name pattern, and what a rule finds in them.

import { getOrCreate } from "../../../../core/collections/group-by";
import { quote } from "../../../../core/failure";
import { joinWithComma, type Text, text, verbatim } from "../../../../core/text";
import type { Change } from "../../change";
import type { RuleId } from "../../finding";
import { formatName } from "../../names";
import { type Cell, FIELD_NAME, type FlatValue, KEY, SCORE, TIMESTAMP } from "./flat-value";

/** The time in which the run wrote, in milliseconds since 1970. */
export interface RunTime {
  readonly from: number;
  readonly to: number;
}

export interface Sides<T> {
  readonly written: readonly T[];
  /** Some of those at the mark. */
  readonly older: readonly T[];
}

export interface Siblings extends Sides<FlatValue> {
  readonly subject: string;
  /** As in `ItemState`. */
  readonly type: string;
  /** true: the names differ in a word, not in an identifier, so the items may be unrelated. */
  readonly isNamed: boolean;
  readonly run: RunTime;
  /** The cells of each path. */
  readonly columns: ReadonlyMap<string, Sides<Cell>>;
}

/** Whether the values of a type are only ever added, so that a new one has no previous state. */
export const isLog = (type: string): boolean => type === "record" || type === "stream" || type === "list";

/** Whether work that is done twice leaves two values of a type, where it would overwrite a key. */
export const mayRepeat = (type: string): boolean => isLog(type) || type === "document" || type === "row";

export function* indexColumns(values: Sides<FlatValue>): Generator<undefined, Siblings["columns"]> {
  const columns = new Map<string, { written: Cell[]; older: Cell[] }>();
  const create = () => ({ written: [], older: [] });
  let steps = 0;
  for (const side of ["written", "older"] as const)
    for (const { cells } of values[side])
      for (const cell of cells) {
        (columns.get(cell.path) ?? getOrCreate(columns, cell.path, create))[side].push(cell);
        if (++steps % 5_000 === 0) yield;
      }
  return columns;
}

/** What is wrong, without any stored value, so that a later run can be searched for it. */
export type Symptom = {
  readonly kind:
    | "type"
    | "absent"
    | "stray"
    | "key"
    | "placeholder"
    | "printed"
    | "unit"
    | "span"
    | "repeat"
    | "name"
    | "ttl"
    | "itemType";
  readonly paths: readonly string[];
  /** The wrong and the expected type, unit or form. */
  readonly odd: string;
  readonly usual?: string;
  /** For absent fields: digests of the shapes that lack them, which tell these values from those of other kinds. */
  readonly shapes?: readonly string[];
  /** For a duration: the milliseconds between the wrong and the expected ones. */
  readonly limit?: number;
};

export interface Fault {
  readonly rule: RuleId;
  readonly symptom: Symptom;
  /** A collection occurs once for each of its wrong members. */
  readonly changes: readonly Change[];
  describe(items: Text, fields: Text): Text;
}

/** Yields undefined often, so that it can run in slices. */
export type ValueRule = (siblings: Siblings) => Iterable<Fault | undefined>;

export const listOwners = (cells: readonly Cell[]): FlatValue[] => [...new Set(cells.map(({ owner }) => owner))];

export const listChanges = (cells: readonly Cell[]): Change[] => cells.map(({ owner }) => owner.change);

const TITLES: ReadonlyMap<string, Text> = new Map([
  ["", text("the value")],
  [KEY, text("the key")],
  [TIMESTAMP, text("the timestamp")],
  [SCORE, text("the score")],
  [FIELD_NAME, text("the name of a field")],
]);
const MAX_NAMED_PATHS = 5;

/** The name of a field may be data, so it is a quote, which agents do not get. */
export function nameFields(paths: readonly string[]): Text {
  const names = paths
    .slice(0, MAX_NAMED_PATHS)
    .map((path) => TITLES.get(path) ?? text("“{0}”", quote(formatName(path))));
  if (paths.length > MAX_NAMED_PATHS || !paths.length) names.push(verbatim("…"));
  return names.reduce(joinWithComma);
}

/** The last name of a path as small words: `order id` for `data.orderId`. */
export const toWords = (path: string): string =>
  path
    .slice(path.lastIndexOf(".") + 1)
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .replace(/[^\p{L}\d]+/gu, " ")
    .trim();
