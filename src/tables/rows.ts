import { gap } from "../core/coverage";
import type { Decoded } from "../core/values/decoded";
import { DecodeError } from "../decoders/budget";
import { listIndexes } from "../decoders/sparse-rows";
import { type Column, type Rows, rowPage, type Table } from "../decoders/table";

/**
 * A row as an object, by the names of its columns. If two columns have the same name, the second gets its number as
 * well.
 */
export function toNamedRow({ columns }: Pick<Table, "columns">, row: readonly (Decoded | undefined)[]) {
  const named = new Map<string, Decoded>();
  for (const index of listIndexes(row)) {
    if (index >= columns.length) break;
    const { name } = columns[index] as Column;
    const value = row[index];
    if (value !== undefined) named.set(named.has(name) ? `${name} (${index + 1})` : name, value);
  }
  return named;
}

/** The limits for one read when a whole table is processed. Decoders stop at larger amounts. */
const MAX_ROWS = 1_000;
const MAX_VALUES = 500_000;

/** The number of rows in one read, which is lower for a table with very many columns. */
export const rowsAtOnce = ({ columns }: Pick<Table, "columns">): number =>
  Math.max(1, Math.min(MAX_ROWS, Math.floor(MAX_VALUES / Math.max(1, columns.length))));

/**
 * Turns a `DecodeError` into an empty page with a gap, so that the rows before the damage stay usable. Rethrows other
 * errors.
 */
export function damaged(error: unknown): Rows {
  if (error instanceof DecodeError) return rowPage([], false, gap(error.why));
  throw error;
}
