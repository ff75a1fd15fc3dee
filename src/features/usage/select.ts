import { TimeSlice } from "../../core/deadline";
import { matcher } from "../../core/names/matcher";
import { Heap } from "../heap";
import { findExpiryBucket, type Measure, NO_EXPIRY_SORT_KEY, type UsageTable } from "./usage-table";

export interface Selection {
  /** a part of the name, or a pattern */
  readonly filter: string;
  /** none: all types */
  readonly types: readonly string[];
  /** indexes in `UsageTable.expiry`; none: any TTL */
  readonly expiry?: readonly number[];
  /** true: keys that never expire match the filter, whatever their name */
  readonly matchesLasting?: boolean;
  readonly sort: Measure | "name";
  readonly descending: boolean;
  readonly limit: number;
}

export interface Selected {
  /** the first ones in this order */
  readonly indexes: readonly number[];
  /** all that match */
  readonly count: number;
}

/** Selects the first matching entries in an order. A heap keeps the best ones, so that a million need no sorting. */
export async function select(table: UsageTable, wanted: Selection, signal: AbortSignal): Promise<Selected> {
  const { filter, types, expiry = [], matchesLasting = false, sort, descending, limit } = wanted;
  const matches = filter.trim() ? matcher(filter) : undefined;
  const only = new Set(types);
  const sign = descending ? -1 : 1;
  const sortKey = (measure: Measure, index: number): number | undefined => {
    const value = table.at(measure, index);
    return measure === "ttl" && value === -1 ? NO_EXPIRY_SORT_KEY : value;
  };
  /** less than 0: `one` comes before `other` */
  const compare = (one: number, other: number): number => {
    if (sort === "name") return sign * Buffer.compare(table.nameAt(one), table.nameAt(other));
    const [first, second] = [sortKey(sort, one), sortKey(sort, other)];
    // What is not known comes last in either direction.
    if (first === undefined || second === undefined) return first === second ? 0 : first === undefined ? 1 : -1;
    return sign * (first - second) || one - other;
  };
  const heap = new Heap(limit, compare);
  const slice = new TimeSlice();
  let count = 0;
  for (let index = 0; index < table.size; index++) {
    if (index % 4_096 === 0 && slice.isOver) await slice.next(signal);
    if (only.size && !only.has(table.typeAt(index))) continue;
    if (expiry.length && !expiry.includes(findExpiryBucket(table.at("ttl", index)) ?? -1)) continue;
    const isMatch = matchesLasting && table.at("ttl", index) === -1;
    if (matches && !isMatch && !matches(Buffer.from(table.nameAt(index)).toString())) continue;
    count++;
    heap.add(index);
  }
  return { indexes: await heap.sort(signal), count };
}
