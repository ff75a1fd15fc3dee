// Decides which partitions a search reads, and which rows of each. It uses only what CQL accepts without ALLOW FILTERING.
import type { Constraint } from "../../../core/contract/constraint";
import type { FieldSort } from "../../../core/contract/search";
import type { Column, Columns } from "../client/schema";
import type { Relation, Select } from "../client/select";
import { buildWhere } from "../tree/rows";
import { findKeyValues } from "./key-values";
import { SCALES } from "./scales";

/** A value for each column of the partition key. */
export type PartitionKey = readonly Uint8Array[];

export interface PartitionChoice {
  /** The partitions that are looked up. */
  readonly keys: readonly PartitionKey[];
  /** True: no other partition can have a match. */
  readonly isExhaustive: boolean;
  /** Present if other partitions can be ruled out by their keys. */
  readonly admits?: (key: PartitionKey) => boolean;
}

export interface ReadPlan extends PartitionChoice {
  /** The restrictions of the clustering columns, which CQL accepts only within a partition. */
  readonly slice: readonly Relation[];
  /** True: each column of the partition key has a condition, although that may not allow a lookup. */
  readonly namesWholeKey: boolean;
  readonly sortable: readonly string[];
  readonly order?: Select["order"];
}

/** Each partition takes a request. */
const MAX_LOOKUPS = 2_000;
/** Servers can limit the values of an IN by a guardrail. */
const MAX_IN_VALUES = 20;

/** @param partition the key in the address, if that is a partition */
export function planRead(
  columns: Columns,
  partition: string | undefined,
  constraint: Constraint = { all: [] },
  sort?: FieldSort,
): ReadPlan {
  const choice =
    partition === undefined
      ? choosePartitions(constraint, columns.partition)
      : { keys: [buildWhere(columns, partition).map(([, value]) => value)], isExhaustive: true };
  const slice = buildSlice(constraint, columns);
  // ORDER BY can only reverse a partition. That also sorts by a later column if those before it have one value.
  const pinned = slice.filter(({ operator }) => operator === "=").length;
  const sortable = choice.isExhaustive && choice.keys.length === 1 ? columns.clustering.slice(0, pinned + 1) : [];
  const [first] = sortable;
  const sorted = sortable.find(({ name }) => name === sort?.field);
  const isReversed = sorted?.isDescending !== sort?.descending;
  const order = first && sorted && { column: first.name, isDescending: first.isDescending !== isReversed };
  const named = listConstrainedNames(constraint);
  const namesWholeKey = columns.partition.every(({ name }) => named.includes(name));
  return { ...choice, slice, namesWholeKey, sortable: sortable.map(({ name }) => name), order };
}

/** The top-level fields that a constraint names. */
export function listConstrainedNames(constraint: Constraint): readonly string[] {
  if ("all" in constraint) return constraint.all.flatMap(listConstrainedNames);
  if ("any" in constraint) return constraint.any.flatMap(listConstrainedNames);
  return "path" in constraint ? constraint.path.slice(0, 1) : [];
}

export const identifyKey = (key: PartitionKey): string => key.map((cell) => Buffer.from(cell).toString("hex")).join();

function choosePartitions(constraint: Constraint, key: readonly Column[]): PartitionChoice {
  const values = key.map((column) => findKeyValues(constraint, column));
  if (!values.some(Boolean)) return { keys: [], isExhaustive: false };
  const admits = compileKeyTest(constraint, key);
  const lists = values.map((one) => one?.listed ?? []);
  const total = lists.reduce((product, { length }) => product * length, 1);
  const isExhaustive = total <= MAX_LOOKUPS && values.every((one) => one?.isExhaustive);
  if (!total || total > MAX_LOOKUPS) return { keys: [], isExhaustive, admits };
  const keys = lists
    .reduce<PartitionKey[]>((starts, list) => starts.flatMap((start) => list.map((cell) => [...start, cell])), [[]])
    // The server rejects an empty key.
    .filter((cells) => (cells.length > 1 || cells[0]?.length) && admits(cells));
  return { keys, isExhaustive, admits };
}

/** Unlike the values of each column, it knows which of them belong together in `(a and b) or (c and d)`. */
function compileKeyTest(constraint: Constraint, key: readonly Column[]): (cells: PartitionKey) => boolean {
  if ("all" in constraint) {
    const tests = constraint.all.map((part) => compileKeyTest(part, key));
    return (cells) => tests.every((test) => test(cells));
  }
  if ("any" in constraint) {
    const tests = constraint.any.map((part) => compileKeyTest(part, key));
    return (cells) => tests.some((test) => test(cells));
  }
  const values = key.map((column) => findKeyValues(constraint, column));
  return (cells) => cells.every((cell, at) => values[at]?.admits(cell) ?? true);
}

/** Equalities for the first clustering columns, and then a list or a range for one more. */
function buildSlice(constraint: Constraint, { clustering, fixed, regular }: Columns): readonly Relation[] {
  const slice: Relation[] = [];
  // Cassandra 3 rejects IN on a clustering column if a collection is selected.
  const acceptsIn = [...fixed, ...regular].every(({ type }) => !type.of.length);
  for (const one of clustering) {
    const { name: column, type } = one;
    const { listed = [], isExhaustive, from, to } = findKeyValues(constraint, one) ?? {};
    if (isExhaustive && listed.length === 1) {
      slice.push({ column, operator: "=", values: listed });
      continue;
    }
    if (acceptsIn && isExhaustive && listed.length && listed.length <= MAX_IN_VALUES)
      return [...slice, { column, operator: "IN", values: listed }];
    const toBound = (operator: Relation["operator"], rank: bigint | undefined): Relation[] => {
      const value = rank === undefined ? undefined : SCALES.get(type.name)?.encode(rank);
      return value ? [{ column, operator, values: [value] }] : [];
    };
    return [...slice, ...toBound(">=", from), ...toBound("<=", to)];
  }
  return slice;
}
