import { getOrCreate } from "../../core/collections/group-by";
import type { UsageEntry } from "../../core/contract/usage";
import { PatternTree } from "./pattern-tree";
import { addSum, emptySum, toSum, type UsageSum } from "./usage-sum";

/**
 * Max entries that are kept. The sums include all entries.
 * @limit Views | Key analysis: keys kept | {count}. The totals include all keys.
 */
export const MAX_ENTRIES = 5_000_000;
const BLOCK = 1024 * 1024;

/** One number for each entry; NaN where it is not known. */
export const MEASURES = ["bytes", "length", "ttl", "idle"] as const;
export type Measure = (typeof MEASURES)[number];

/** The upper bounds of the expiry buckets, in milliseconds. */
export const EXPIRY = [60_000, 3_600_000, 86_400_000, 604_800_000, Number.POSITIVE_INFINITY] as const;

/** The index in `UsageTable.expiry` of a TTL. */
export const findExpiryBucket = (ttl: number | undefined): number | undefined =>
  ttl === undefined ? undefined : ttl < 0 ? EXPIRY.length : EXPIRY.findIndex((max) => ttl < max);

/** The sort key of a key that never expires: longer than any TTL, and unlike Infinity valid in JSON. */
export const NO_EXPIRY_SORT_KEY = Number.MAX_VALUE;

/**
 * Everything that was measured, in columns: a million entries take about 60 MB, and can be sorted by any measure in some
 * milliseconds.
 */
export class UsageTable {
  size = 0;
  /** number of entries that were not kept, since there were too many */
  left = 0;
  readonly total = emptySum();
  readonly types = new Map<string, UsageSum>();
  /** by the index in `EXPIRY`; the last one never expires */
  readonly expiry: readonly UsageSum[] = [...EXPIRY, -1].map(emptySum);
  private readonly tree: PatternTree;
  private readonly typeNames: string[] = [];
  private typeIndexes = new Uint8Array(1024);
  private readonly numbers: Record<Measure, Float64Array> = {
    bytes: new Float64Array(1024),
    length: new Float64Array(1024),
    ttl: new Float64Array(1024),
    idle: new Float64Array(1024),
  };
  private names = new Uint8Array(BLOCK);
  private ends = new Uint32Array(1024);

  constructor(delimiter: string) {
    this.tree = new PatternTree(delimiter);
  }

  get patterns(): ReadonlyMap<string, UsageSum> {
    return this.tree.sums;
  }

  add(entry: UsageEntry): void {
    const { name, type = "", ttl } = entry;
    const sum = toSum(entry);
    const expiry = this.expiry[findExpiryBucket(ttl) ?? this.expiry.length];
    addSum(this.total, sum);
    addSum(getOrCreate(this.types, type, emptySum), sum);
    if (expiry) addSum(expiry, sum);
    this.tree.add(name, sum);
    if (this.size >= MAX_ENTRIES) this.left++;
    else this.keep(entry, type);
  }

  nameAt(index: number): Uint8Array {
    return this.names.subarray(index === 0 ? 0 : this.ends[index - 1], this.ends[index]);
  }

  typeAt = (index: number): string => this.typeNames[this.typeIndexes[index] ?? 0] ?? "";

  /** undefined where it is not known */
  at(measure: Measure, index: number): number | undefined {
    const number = this.numbers[measure][index];
    return number === undefined || Number.isNaN(number) ? undefined : number;
  }

  private keep(entry: UsageEntry, type: string): void {
    const { name } = entry;
    const at = this.size++;
    if (at >= this.ends.length) this.grow();
    const begin = at === 0 ? 0 : (this.ends[at - 1] ?? 0);
    if (begin + name.length > this.names.length) this.names = longer(Uint8Array, this.names, 2 * (begin + name.length));
    this.names.set(name, begin);
    this.ends[at] = begin + name.length;
    // Spelled out, since access by a variable name is much slower.
    this.numbers.bytes[at] = entry.bytes ?? Number.NaN;
    this.numbers.length[at] = entry.length ?? Number.NaN;
    this.numbers.ttl[at] = entry.ttl ?? Number.NaN;
    this.numbers.idle[at] = entry.idle ?? Number.NaN;
    let known = this.typeNames.indexOf(type);
    if (known < 0 && this.typeNames.length < 255) known = this.typeNames.push(type) - 1;
    this.typeIndexes[at] = Math.max(0, known);
  }

  private grow(): void {
    const length = this.ends.length * 2;
    this.ends = longer(Uint32Array, this.ends, length);
    this.typeIndexes = longer(Uint8Array, this.typeIndexes, length);
    for (const measure of MEASURES) this.numbers[measure] = longer(Float64Array, this.numbers[measure], length);
  }
}

function longer<A extends { set(from: A): void }>(kind: new (length: number) => A, array: A, length: number): A {
  const all = new kind(length);
  all.set(array);
  return all;
}
