import { compareBytes } from "./names/arena";

/** The position of a row in a tree: lower ranks come first, and names decide within a rank. */
export interface TreePosition {
  readonly rank: number;
  readonly name: Uint8Array;
}

const ZERO = 0x30;
const isDigit = (byte = 0): boolean => byte >= ZERO && byte <= ZERO + 9;

/**
 * Compares names by their bytes, except that runs of digits are compared as numbers of any size. Only equal names
 * compare as equal: bytes decide between `007` and `7`.
 */
export function compareNaturally(one: Uint8Array, other: Uint8Array): number {
  let i = 0;
  let j = 0;
  while (i < one.length && j < other.length) {
    if (!isDigit(one[i]) || !isDigit(other[j])) {
      const difference = (one[i++] ?? 0) - (other[j++] ?? 0);
      if (difference !== 0) return difference;
      continue;
    }
    while (one[i] === ZERO) i++;
    while (other[j] === ZERO) j++;
    let difference = 0;
    for (; isDigit(one[i]) && isDigit(other[j]); i++, j++) difference ||= (one[i] ?? 0) - (other[j] ?? 0);
    if (isDigit(one[i])) return 1;
    if (isDigit(other[j])) return -1;
    if (difference !== 0) return difference;
  }
  return one.length - i - (other.length - j) || compareBytes(one, other);
}

export const comparePositions = (one: TreePosition, other: TreePosition): number =>
  one.rank - other.rank || compareNaturally(one.name, other.name);

/** Number of rows after which the generator yields. */
const STEP = 1024;

/**
 * Finds the first `limit` rows after a position, and counts those that follow. One pass keeps the best rows so far,
 * because sorting a million names for a page of 500 would take seconds.
 */
export function* selectPage<T extends TreePosition>(
  size: number,
  getRow: (index: number) => T,
  after: TreePosition | undefined,
  limit: number,
): Generator<void, { readonly rows: readonly T[]; readonly left: number }> {
  const wanted = Math.max(1, limit);
  let rows: T[] = [];
  let last: T | undefined;
  let following = 0;
  for (let index = 0; index < size; index++) {
    if (index % STEP === STEP - 1) yield;
    const row = getRow(index);
    if (after && comparePositions(row, after) <= 0) continue;
    following++;
    if (last && comparePositions(row, last) > 0) continue;
    if (rows.push(row) < 2 * wanted) continue;
    rows = rows.sort(comparePositions).slice(0, wanted);
    last = rows.at(-1);
  }
  rows = rows.sort(comparePositions).slice(0, wanted);
  return { rows, left: following - rows.length };
}
