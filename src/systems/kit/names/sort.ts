import { toDataView } from "../../../core/bytes";
import { type Arena, BLOCK_BITS, BLOCK_MASK, compareNames, headerLength, nameLength, shared } from "./arena";

/** Max length of a range that is sorted by insertion. */
const MAX_INSERTION_SORT_LENGTH = 12;
/** buckets of the radix sort: one for names that have ended, and one for each byte value */
const BUCKETS = 257;
/** Number of names after which a generator yields. They take a fraction of a millisecond. */
const STEP = 4096;

/**
 * Sorts the names of one block by their bytes. A generator, so that the caller can pause or cancel it.
 *
 * A radix sort from the first byte on, which takes a fraction of the time of comparing names.
 *
 * @param positions where the names begin in the block; sorted in place
 */
export function* sortNames(block: Uint8Array, positions: Uint32Array): Generator<void> {
  const sorter = new Sorter(block, positions);
  while (sorter.step()) yield;
}

class Sorter {
  /** begin, end and depth of each range that is not sorted yet */
  private readonly ranges: number[];
  private readonly view: DataView;
  private readonly counts = new Uint32Array(BUCKETS);
  /** the bucket and the position of each name in the range that is being sorted */
  private readonly buckets: Uint16Array;
  private readonly unsorted: Uint32Array;

  constructor(
    private readonly block: Uint8Array,
    private readonly positions: Uint32Array,
  ) {
    this.ranges = [0, positions.length, 0];
    this.view = toDataView(block);
    this.buckets = new Uint16Array(positions.length);
    this.unsorted = new Uint32Array(positions.length);
  }

  /** Sorts the next ranges. Returns false once all are sorted. */
  step(): boolean {
    const { ranges } = this;
    for (let work = 0; work < STEP && ranges.length;) {
      const depth = ranges.pop() ?? 0;
      const end = ranges.pop() ?? 0;
      const begin = ranges.pop() ?? 0;
      work += end - begin;
      if (end - begin <= MAX_INSERTION_SORT_LENGTH) this.insertion(begin, end, depth);
      else this.order(begin, end, this.skip(begin, end, depth));
    }
    return ranges.length > 0;
  }

  /** Skips the bytes that all names of a range share: keys often begin with the name of their application. */
  private skip(begin: number, end: number, depth: number): number {
    const { block, positions } = this;
    const first = positions[begin] ?? 0;
    const from = first + headerLength(block, first);
    let same = nameLength(block, first);
    for (let i = begin + 1; i < end && same > depth; i++) {
      const at = positions[i] ?? 0;
      const other = at + headerLength(block, at);
      const max = Math.min(same, nameLength(block, at));
      same = depth;
      while (same < max && block[from + same] === block[other + same]) same++;
    }
    return same;
  }

  /** Sorts a range by the byte at `depth`, and adds to `ranges` each bucket that must be sorted by later bytes. */
  private order(begin: number, end: number, depth: number): void {
    const { block, positions, counts, buckets, unsorted, ranges } = this;
    let min = BUCKETS;
    let max = 0;
    for (let i = begin; i < end; i++) {
      const at = positions[i] ?? 0;
      const bucket = depth < nameLength(block, at) ? (block[at + headerLength(block, at) + depth] ?? 0) + 1 : 0;
      unsorted[i] = at;
      buckets[i] = bucket;
      counts[bucket] = (counts[bucket] ?? 0) + 1;
      if (bucket < min) min = bucket;
      if (bucket > max) max = bucket;
    }
    for (let bucket = min, start = begin; bucket <= max; bucket++) {
      const size = counts[bucket] ?? 0;
      if (size > 1 && bucket > 0) ranges.push(start, start + size, depth + 1);
      counts[bucket] = start;
      start += size;
    }
    for (let i = begin; i < end; i++) {
      const bucket = buckets[i] ?? 0;
      const to = counts[bucket] ?? 0;
      positions[to] = unsorted[i] ?? 0;
      counts[bucket] = to + 1;
    }
    counts.fill(0, min, max + 1);
  }

  private insertion(begin: number, end: number, depth: number): void {
    const { positions, view } = this;
    for (let i = begin + 1; i < end; i++) {
      const moved = positions[i] ?? 0;
      let to = i;
      for (; to > begin && compareNames(view, positions[to - 1] ?? 0, view, moved, depth) > 0; to--) {
        positions[to] = positions[to - 1] ?? 0;
      }
      positions[to] = moved;
    }
  }
}

/** Merges two sorted runs into one without duplicates. */
export function* mergeRuns(arena: Arena, left: Uint32Array, right: Uint32Array): Generator<void, Uint32Array> {
  const merger = new Merger(arena.blocks.map(toDataView), left, right);
  while (merger.step()) yield;
  return merger.finish();
}

/** The merge loop. It is outside the generator, because the engine optimizes loops in generators late and poorly. */
class Merger {
  private readonly merged: Uint32Array;
  private size = 0;
  private inLeft = 0;
  private inRight = 0;

  constructor(
    private readonly blocks: readonly DataView[],
    private readonly left: Uint32Array,
    private readonly right: Uint32Array,
  ) {
    this.merged = shared(Uint32Array, left.length + right.length);
  }

  /** Merges the next names. Returns false once one of the runs has ended. */
  step(): boolean {
    const { blocks, left, right, merged } = this;
    let { size, inLeft, inRight } = this;
    const end = size + STEP;
    while (size < end && inLeft < left.length && inRight < right.length) {
      const a = left[inLeft] ?? 0;
      const b = right[inRight] ?? 0;
      const order = compareNames(
        blocks[a >>> BLOCK_BITS] as DataView,
        a & BLOCK_MASK,
        blocks[b >>> BLOCK_BITS] as DataView,
        b & BLOCK_MASK,
      );
      merged[size++] = order <= 0 ? a : b;
      if (order <= 0) inLeft++;
      if (order >= 0) inRight++;
    }
    this.size = size;
    this.inLeft = inLeft;
    this.inRight = inRight;
    return size === end;
  }

  finish(): Uint32Array {
    const { left, right, merged, size, inLeft, inRight } = this;
    const rest = inLeft < left.length ? left.subarray(inLeft) : right.subarray(inRight);
    merged.set(rest, size);
    return merged.subarray(0, size + rest.length);
  }
}
