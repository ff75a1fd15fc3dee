// What Parquet and ORC share when they announce their ranges.

import type { ScanRequest } from "../column-scan";

const SLICES = 16;
/** A row group with picked rows in this many of its slices is fetched whole, since nearly all its pages are needed. */
const MIN_DENSE_SLICES = 12;

/** The key of the plan of a scan. Equal keys read the same ranges of a file. */
export const identifyScan = ({ first, columns, paths, text }: ScanRequest): string =>
  JSON.stringify([first, columns, [...(paths ?? [])], text]);

/** The key of the plan of a pick. */
export const PICK = "pick";

/**
 * The row groups or stripes that have picked rows all over.
 * @param indexes The ascending indexes of the picked rows.
 */
export function* listDenseGroups<Group extends { readonly rows: number }>(
  groups: Iterable<Group>,
  indexes: readonly number[],
): Generator<Group> {
  let before = 0;
  let next = 0;
  for (const group of groups) {
    const slices = new Set<number>();
    for (; (indexes[next] as number) < before + group.rows; next++)
      slices.add(Math.floor((SLICES * ((indexes[next] as number) - before)) / group.rows));
    if (slices.size >= MIN_DENSE_SLICES) yield group;
    if (next === indexes.length) return;
    before += group.rows;
  }
}
