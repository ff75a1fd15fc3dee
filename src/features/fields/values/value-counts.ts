import { randomInt } from "node:crypto";
import type { Decoded } from "../../../core/values/decoded";
import { estimateMemory } from "../../../core/values/estimate-memory";
import type { FieldType } from "../../../core/values/field-types";
import type { FieldSummary, TopValue } from "../summary";
import { DistinctSketch } from "./distinct-sketch";

/** @limit Views | Different values of one field that Fields counts exactly | {count} */
const MAX_ENTRIES = 4_096;
/** A table grows to this size even if the budget is spent. */
const MIN_ENTRIES = 64;
const FIRST_ENTRIES = 4;
/** The values of so many entries are kept from the start. Later ones are kept when they come again. */
const EAGER_ENTRIES = 1_000;
const ENTRY_BYTES = 56;
/** The largest error of a listed count, as a share of it. */
const MAX_ERROR = 0.03;

/** Random, so that no data can be prepared to collide. No result depends on the bucket of a value. */
const [HIGH_FACTOR, LOW_FACTOR] = [randomInt(2 ** 30) * 2 + 1, randomInt(2 ** 30) * 2 + 1];

const findBucket = (high: number, low: number, mask: number): number =>
  ((Math.imul(high, HIGH_FACTOR) + Math.imul(low, LOW_FACTOR)) >>> 16) & mask;

/** The memory that all fields of one collector share. */
export interface MemoryBudget {
  bytes: number;
}

export type KeptValue = Pick<TopValue, "value" | "type" | "isCut">;

/** The places of an entry's figures. */
const [COUNT, ERROR, LAST_ITEM, FIGURES] = [0, 1, 2, 3];

/**
 * Counts values by a hash of 64 bits. The counts are exact until the table is full. It then drops the rarest entries,
 * as in lossy counting, and a sketch estimates the number of different values.
 */
export class ValueCounts {
  /** True if the last `add` has made an entry, so its value may not have been seen before. */
  isNew = false;
  private size = 0;
  private buckets = new Uint16Array(2 * FIRST_ENTRIES);
  private hashes = new Int32Array(2 * FIRST_ENTRIES);
  private figures = new Float64Array(FIGURES * FIRST_ENTRIES);
  private values: (KeptValue | undefined)[] = Array(FIRST_ENTRIES).fill(undefined);
  /** No value that was dropped had a higher count. */
  private floor = 0;
  private sketch: DistinctSketch | undefined;
  private spent = 0;

  constructor(private readonly budget: MemoryBudget) {}

  get isEstimate(): boolean {
    return this.sketch !== undefined;
  }

  /**
   * Counts a value once for each item. Returns the entry for which the caller must call `keep`, or -1.
   * @param item The number of the item, or NaN for `weight` items that were not counted before.
   */
  add(high: number, low: number, weight: number, item: number): number {
    const { buckets, hashes, figures } = this;
    const mask = buckets.length - 1;
    let bucket = findBucket(high, low, mask);
    for (let entry = (buckets[bucket] as number) - 1; entry >= 0; entry = (buckets[bucket] as number) - 1) {
      if (hashes[2 * entry] === high && hashes[2 * entry + 1] === low) {
        const at = FIGURES * entry;
        this.isNew = false;
        if (figures[at + LAST_ITEM] === item) return -1;
        figures[at + LAST_ITEM] = item;
        const count = (figures[at + COUNT] as number) + weight;
        figures[at + COUNT] = count;
        return this.values[entry] === undefined && this.wants(count) ? entry : -1;
      }
      bucket = (bucket + 1) & mask;
    }
    return this.insert(bucket, high, low, weight, item);
  }

  keep(entry: number, kept: KeptValue): void {
    this.values[entry] = kept;
    this.spend(ENTRY_BYTES + estimateMemory(kept.value));
  }

  /** Gives its memory back to the budget. */
  release(): void {
    this.spend(-this.spent);
  }

  get distinct(): FieldSummary["distinct"] {
    const { sketch, size } = this;
    return sketch
      ? { count: Math.max(sketch.estimate(), this.values.length + 1), isEstimate: true }
      : { count: size, isEstimate: false };
  }

  /** The most frequent values, as far as they are known. Of equal ones, the earlier comes first. */
  listTop(limit: number): readonly TopValue[] {
    const top: TopValue[] = [];
    const bounds = new Float64Array(this.size).map((_, entry) => this.findBound(entry));
    const least = bounds.toSorted().at(-limit) ?? 0;
    const entries = [...bounds.keys()].filter((entry) => (bounds[entry] as number) >= least);
    for (const entry of entries.sort((one, other) => (bounds[other] as number) - (bounds[one] as number))) {
      const kept = this.values[entry];
      const count = this.figures[FIGURES * entry + COUNT] as number;
      const error = this.figures[FIGURES * entry + ERROR] as number;
      if (top.length === limit || !kept || count <= this.floor || error > MAX_ERROR * count) break;
      top.push({ ...kept, count, isExact: error === 0 });
    }
    return top;
  }

  /** The most times that the value of an entry can have occurred. */
  private findBound(entry: number): number {
    return (this.figures[FIGURES * entry + COUNT] as number) + (this.figures[FIGURES * entry + ERROR] as number);
  }

  private wants(count: number): boolean {
    return count > this.floor && (this.budget.bytes > 0 || this.values.length <= MIN_ENTRIES);
  }

  private insert(bucket: number, high: number, low: number, weight: number, item: number): number {
    const entry = this.size;
    if (entry === this.values.length) {
      if (entry < MIN_ENTRIES || (entry < MAX_ENTRIES && this.budget.bytes > 0 && !this.sketch)) this.grow();
      else this.dropRarest();
      return this.add(high, low, weight, item);
    }
    const { hashes, figures, sketch } = this;
    this.isNew = true;
    this.buckets[bucket] = ++this.size;
    hashes[2 * entry] = high;
    hashes[2 * entry + 1] = low;
    figures[FIGURES * entry + COUNT] = weight;
    figures[FIGURES * entry + ERROR] = this.floor;
    figures[FIGURES * entry + LAST_ITEM] = item;
    sketch?.add(high, low);
    return (weight > 1 || entry < EAGER_ENTRIES) && this.wants(weight) ? entry : -1;
  }

  private grow(): void {
    const { hashes, figures, size } = this;
    this.hashes = new Int32Array(2 * hashes.length);
    this.hashes.set(hashes);
    this.figures = new Float64Array(2 * figures.length);
    this.figures.set(figures);
    this.values = this.values.concat(Array(size).fill(undefined));
    this.buckets = new Uint16Array(4 * size);
    this.spend(size * ENTRY_BYTES);
    this.fillBuckets();
  }

  /** Frees at least half of the entries. */
  private dropRarest(): void {
    const { hashes, figures, values, size } = this;
    if (!this.sketch) {
      this.sketch = new DistinctSketch();
      for (let entry = 0; entry < size; entry++)
        this.sketch.add(hashes[2 * entry] as number, hashes[2 * entry + 1] as number);
    }
    this.floor = this.chooseFloor();
    this.size = 0;
    for (let entry = 0; entry < size; entry++) {
      const kept = values[entry];
      values[entry] = undefined;
      if (this.findBound(entry) > this.floor) {
        hashes.copyWithin(2 * this.size, 2 * entry, 2 * entry + 2);
        figures.copyWithin(FIGURES * this.size, FIGURES * entry, FIGURES * (entry + 1));
        values[this.size++] = kept;
      } else if (kept) this.spend(-ENTRY_BYTES - estimateMemory(kept.value));
    }
    this.buckets.fill(0);
    this.fillBuckets();
  }

  /** One more than before is enough where most values are unique, and saves sorting. */
  private chooseFloor(): number {
    const { size } = this;
    let above = 0;
    for (let entry = 0; entry < size; entry++) if (this.findBound(entry) > this.floor + 1) above++;
    if (2 * above <= size) return this.floor + 1;
    return new Float64Array(size).map((_, entry) => this.findBound(entry)).sort()[size / 2] as number;
  }

  private fillBuckets(): void {
    const { buckets, hashes } = this;
    const mask = buckets.length - 1;
    for (let entry = 0; entry < this.size; entry++) {
      let bucket = findBucket(hashes[2 * entry] as number, hashes[2 * entry + 1] as number, mask);
      while (buckets[bucket] !== 0) bucket = (bucket + 1) & mask;
      buckets[bucket] = entry + 1;
    }
  }

  private spend(bytes: number): void {
    this.spent += bytes;
    this.budget.bytes -= bytes;
  }
}

export const toKept = (type: FieldType, value: Decoded, isCut = false): KeptValue =>
  isCut ? { type, value, isCut } : { type, value };
