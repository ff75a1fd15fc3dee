import { compareBytes } from "./names/arena";

/**
 * The position of a row in a tree: lower ranks come first, and names decide within a rank. The name is a range of
 * `bytes`, since making a view of it takes longer than comparing it.
 */
export interface TreePosition {
  readonly rank: number;
  readonly bytes: Uint8Array;
  readonly begin: number;
  readonly end: number;
}

export const toPosition = (rank: number, bytes: Uint8Array): TreePosition => ({
  rank,
  bytes,
  begin: 0,
  end: bytes.length,
});

export const nameOf = ({ bytes, begin, end }: TreePosition): Uint8Array => bytes.subarray(begin, end);

const ZERO = 0x30;
const isDigit = (byte = 0): boolean => byte >= ZERO && byte <= ZERO + 9;

/**
 * Compares names by their bytes, except that runs of digits are compared as numbers of any size. Only equal names
 * compare as equal: bytes decide between `007` and `7`.
 */
export function comparePositions(one: TreePosition, other: TreePosition): number {
  if (one.rank !== other.rank) return one.rank - other.rank;
  const { bytes: a, end: endA } = one;
  const { bytes: b, end: endB } = other;
  let i = one.begin;
  let j = other.begin;
  while (i < endA && j < endB) {
    if (!isDigit(a[i]) || !isDigit(b[j])) {
      const difference = (a[i++] ?? 0) - (b[j++] ?? 0);
      if (difference !== 0) return difference;
      continue;
    }
    while (i < endA && a[i] === ZERO) i++;
    while (j < endB && b[j] === ZERO) j++;
    let difference = 0;
    for (; i < endA && j < endB && isDigit(a[i]) && isDigit(b[j]); i++, j++) difference ||= (a[i] ?? 0) - (b[j] ?? 0);
    if (i < endA && isDigit(a[i])) return 1;
    if (j < endB && isDigit(b[j])) return -1;
    if (difference !== 0) return difference;
  }
  return endA - i - (endB - j) || compareBytes(nameOf(one), nameOf(other));
}

/** Number of comparisons after which a generator yields. */
const STEP = 4096;

/**
 * The rows of a list in the order of a tree, sorted only as far as pages need it. It is a quicksort that splits only the
 * ranges that are asked for. So a first page takes a few passes, and all pages together take as long as one sort.
 */
export class SortedRows {
  private readonly indexes: Uint32Array;
  /** 1 where `indexes` has its final value. The ranges between those are unsorted. */
  private readonly isFinal: Uint8Array;
  /** The split that is under way. Any caller continues it, since the one that began it may be canceled. */
  private splitting: Generator<void> | undefined;

  constructor(
    size: number,
    readonly getRow: (index: number) => TreePosition,
  ) {
    this.indexes = new Uint32Array(size);
    this.isFinal = new Uint8Array(size);
    for (let index = 0; index < size; index++) this.indexes[index] = index;
  }

  /** The indexes of the first `limit` rows after a position, and the number of those that follow. */
  *page(after: TreePosition | undefined, limit: number): Generator<void, { indexes: number[]; left: number }> {
    const { length } = this.indexes;
    let begin = 0;
    for (let high = length; after && begin < high;) {
      const middle = (begin + high) >>> 1;
      yield* this.settle(middle, middle + 1);
      if (comparePositions(this.getRow(this.indexes[middle] ?? 0), after) > 0) high = middle;
      else begin = middle + 1;
    }
    const end = Math.min(length, begin + Math.max(1, limit));
    yield* this.settle(begin, end);
    return { indexes: [...this.indexes.subarray(begin, end)], left: length - end };
  }

  private *settle(begin: number, end: number): Generator<void> {
    for (let at = begin; at < end;) {
      if (this.isFinal[at]) at++;
      else {
        this.splitting ??= this.split(at);
        if (this.splitting.next().done) this.splitting = undefined;
        yield;
      }
    }
  }

  /** Splits the unsorted range around a position at a random row, so that no order of the input is slow. */
  private *split(at: number): Generator<void> {
    const { indexes, isFinal } = this;
    const begin = isFinal.lastIndexOf(1, at) + 1;
    const next = isFinal.indexOf(1, at);
    const last = (next < 0 ? isFinal.length : next) - 1;
    this.swap(last, begin + Math.floor(Math.random() * (last - begin + 1)));
    const pivot = this.getRow(indexes[last] ?? 0);
    let boundary = begin;
    for (let from = begin; from < last; from += STEP) {
      if (from > begin) yield;
      boundary = this.moveLower(pivot, boundary, from, Math.min(last, from + STEP));
    }
    this.swap(boundary, last);
    isFinal[boundary] = 1;
  }

  /** Moves the rows of a range that come before the pivot to `boundary`. Loops in generators are optimized poorly. */
  private moveLower(pivot: TreePosition, boundary: number, begin: number, end: number): number {
    for (let at = begin; at < end; at++)
      if (comparePositions(this.getRow(this.indexes[at] ?? 0), pivot) < 0) this.swap(at, boundary++);
    return boundary;
  }

  private swap(one: number, other: number): void {
    const moved = this.indexes[one] ?? 0;
    this.indexes[one] = this.indexes[other] ?? 0;
    this.indexes[other] = moved;
  }
}
