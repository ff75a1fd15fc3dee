/** Longer names are not compared, since the cost grows with the product of both lengths. */
export const MAX_NAME_LENGTH = 200;

/** The number of characters to insert, delete, replace or swap with a neighbor, to turn one text into the other. */
export function editDistance(one: string, other: string): number {
  let before: number[] = [];
  let last = Array.from({ length: other.length + 1 }, (_, at) => at);
  for (let row = 1; row <= one.length; row++) {
    const next = [row];
    for (let at = 1; at <= other.length; at++) {
      const isSwap = row > 1 && at > 1 && one[row - 1] === other[at - 2] && one[row - 2] === other[at - 1];
      next[at] = Math.min(
        (last[at] as number) + 1,
        (next[at - 1] as number) + 1,
        (last[at - 1] as number) + Number(one[row - 1] !== other[at - 1]),
        isSwap ? (before[at - 2] as number) + 1 : Number.POSITIVE_INFINITY,
      );
    }
    [before, last] = [last, next];
  }
  return last[other.length] as number;
}

const normalize = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

/**
 * The name that was probably meant: one that differs by case and separators, or by a typo for every three or so
 * characters, two at most. Undefined if there is none.
 */
export function findNearestName(wanted: string, names: Iterable<string>): string | undefined {
  const plain = normalize(wanted);
  let limit = plain.length < 3 ? 0 : plain.length < 6 ? 1 : 2;
  let nearest: string | undefined;
  for (const name of plain.length > MAX_NAME_LENGTH ? [] : names) {
    const other = normalize(name);
    if (Math.abs(other.length - plain.length) > limit) continue;
    const distance = editDistance(plain, other);
    if (distance <= limit) [nearest, limit] = [name, distance - 1];
  }
  return nearest;
}
