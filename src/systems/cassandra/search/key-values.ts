// Finds the values that a constraint leaves possible for one key column. Collections, blobs and other types whose
// comparison a server cannot mirror are never restricted, which also keeps every list for `Narrowing.isMasked`.
import type { Candidates, Constraint, Interval } from "../../../core/contract/constraint";
import { isText, keyValues } from "../client/keys";
import type { Column } from "../client/schema";
import { decodeCell } from "../client/values";
import { SCALES, type Scale } from "./scales";

/** The interval has the ranks of the column's `Scale`. */
export interface KeyValues extends Interval<bigint> {
  /** All possible values if `isExhaustive`, and otherwise the likely ones. */
  readonly listed: readonly Uint8Array[];
  readonly isExhaustive: boolean;
  admits(cell: Uint8Array): boolean;
}

/** A range with up to this many values is listed, so that a year of daily partitions can be looked up. */
const MAX_LISTED = 400n;

/** Undefined if any value is possible. */
export function findKeyValues(constraint: Constraint, column: Column): KeyValues | undefined {
  const scale = SCALES.get(column.type.name);
  if ("all" in constraint) {
    const parts = constraint.all.flatMap((part) => findKeyValues(part, column) ?? []);
    return parts.length > 1 ? intersect(parts, scale) : parts[0];
  }
  if ("any" in constraint) return unite(constraint.any.map((part) => findKeyValues(part, column)));
  if (!("values" in constraint) || constraint.path.length !== 1 || constraint.path[0] !== column.name) return undefined;
  const { values } = constraint;
  // A partition with only static columns has null in its clustering columns, and no restriction would return it.
  if (values.constants.includes(null)) return undefined;
  // A value of any type can have no bytes, and is then shown as an empty text.
  if (!isText(column.type.name) && values.texts !== "any" && values.texts.includes("")) return undefined;
  return scale ? unite(scale.listRanges(values).map((range) => findInRange(range, scale))) : findByText(values, column);
}

function findInRange({ from, to }: Interval<bigint>, scale: Scale): KeyValues | undefined {
  if (from === undefined && to === undefined) return undefined;
  const isClosed = from !== undefined && to !== undefined;
  const isShort = isClosed && to - from < MAX_LISTED;
  // A time is a range of milliseconds, and a key that is rounded to the hour is its first one.
  const length = isShort ? Number(to - from + 1n) : 1;
  const ranks = isClosed ? Array.from({ length }, (_, at) => from + BigInt(at)) : [];
  return {
    from,
    to,
    listed: ranks.flatMap((rank) => scale.encode(rank) ?? []),
    isExhaustive: isShort && !scale.hasSynonyms,
    admits(cell) {
      const rank = scale.rank(cell);
      return rank === undefined || (rank >= (from ?? rank) && rank <= (to ?? rank));
    },
  };
}

/** For the types whose values are compared as the text that shows them. */
function findByText({ texts, spellings, identifiers, constants }: Candidates, column: Column): KeyValues | undefined {
  if (texts === "any") return undefined;
  const { type } = column;
  const patterns = spellings.map(({ pattern }) => new RegExp(pattern, "i"));
  const admits = (cell: Uint8Array): boolean => {
    const value = decodeCell(cell, type, new Map());
    if (typeof value === "boolean") return constants.includes(value) || texts.includes(`${value}`);
    return typeof value !== "string" || texts.includes(value) || patterns.some((pattern) => pattern.test(value));
  };
  const list = (cells: readonly Uint8Array[], isExhaustive: boolean): KeyValues => ({
    listed: withoutRepeats(cells.filter((cell) => isValid(cell, type.name) && admits(cell))),
    isExhaustive,
    admits,
  });
  const parsed = texts.flatMap((written) => keyValues([column], written) ?? []);
  if (isText(type.name)) return list(parsed, !spellings.length);
  if (type.name === "boolean") return list([Uint8Array.of(0), Uint8Array.of(1)], true);
  // `keyValues` does not read IPv6.
  if (type.name === "inet") return list(parsed, !texts.some((written) => written.includes(":")));
  if (type.name !== "uuid" && type.name !== "timeuuid") return undefined;
  return identifiers === "any" ? list(parsed, false) : list([...parsed, ...identifiers], true);
}

/** The server rejects a query with a value that its column cannot have. */
function isValid(cell: Uint8Array, type: string): boolean {
  if (type === "ascii") return cell.every((byte) => byte < 0x80);
  if (type === "inet") return cell.length === 4;
  if (type === "timeuuid") return cell.length === 16 && (cell[6] ?? 0) >> 4 === 1;
  return type !== "uuid" || cell.length === 16;
}

const withoutRepeats = (cells: readonly Uint8Array[]): readonly Uint8Array[] => [
  ...new Map(cells.map((cell) => [Buffer.from(cell).toString("hex"), cell])).values(),
];

const sortBounds = (parts: readonly KeyValues[], side: "from" | "to"): readonly bigint[] =>
  parts.flatMap((part) => part[side] ?? []).sort((one, other) => Number(one - other));

function intersect(parts: readonly KeyValues[], scale: Scale | undefined): KeyValues {
  const range = { from: sortBounds(parts, "from").at(-1), to: sortBounds(parts, "to")[0] };
  const admits = (cell: Uint8Array) => parts.every((part) => part.admits(cell));
  const exhaustive = [...parts, scale && findInRange(range, scale)].find((part) => part?.isExhaustive);
  const listed = exhaustive?.listed ?? withoutRepeats(parts.flatMap((part) => part.listed));
  return { ...range, listed: listed.filter(admits), isExhaustive: exhaustive !== undefined, admits };
}

function unite(parts: readonly (KeyValues | undefined)[]): KeyValues | undefined {
  if (!parts.every((part) => part !== undefined)) return undefined;
  const [lower, upper] = [sortBounds(parts, "from"), sortBounds(parts, "to")];
  return {
    from: lower.length === parts.length ? lower[0] : undefined,
    to: upper.length === parts.length ? upper.at(-1) : undefined,
    listed: withoutRepeats(parts.flatMap(({ listed }) => listed)),
    isExhaustive: parts.every(({ isExhaustive }) => isExhaustive),
    admits: (cell) => parts.some((part) => part.admits(cell)),
  };
}
