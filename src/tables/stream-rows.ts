import type { Gap } from "../core/contract/coverage";
import { mergeGaps } from "../core/coverage";
import type { Batch } from "../decoders/column-scan";
import { listIndexes } from "../decoders/sparse-rows";
import type { Column, Rows, Table } from "../decoders/table";
import { hasSparseRows, readBatches } from "./read-batches";

/** Gets a vector for each of the columns. The batch is valid until the promise resolves. */
export type TakeBatch = (columns: readonly Column[], batch: Batch) => Promise<void>;

/**
 * Passes on all rows from `from` on, and returns an empty last page with their coverage.
 * @param wanted The indexes of the columns. Without them, all columns are read, including those that later rows or
 * files add.
 */
export async function streamRows(
  table: Table,
  from: number,
  wanted: readonly number[] | undefined,
  take: TakeBatch,
  signal: AbortSignal,
): Promise<Rows> {
  let gaps: readonly Gap[] = [];
  for (let first = from; ;) {
    const isSparse = !wanted && hasSparseRows(table);
    const columns = wanted ?? (isSparse ? [] : [...table.columns.keys()]);
    for await (const batch of readBatches(table, { first, columns, needsRows: isSparse, isTransient: true }, signal)) {
      if (isSparse) await takeSparse(table, batch, take);
      else if (!wanted && table.columns.length > columns.length) break;
      else await take(pickColumns(table, columns), batch);
      first += batch.count;
      gaps = mergeGaps([...gaps, ...batch.gaps]);
      if (batch.last) return { rows: [], end: true, coverage: { read: first - from, gaps } };
    }
  }
}

const pickColumns = ({ columns }: Table, indexes: readonly number[]) =>
  indexes.flatMap((index) => columns[index] ?? []);

/** The rows that share their columns, if each may have names of its own. */
const SPARSE_ROWS = 32;

/** Passes on a few rows at a time, with only the columns that they have. */
async function takeSparse(table: Table, batch: Batch, take: TakeBatch): Promise<void> {
  for (let first = 0; first < batch.count; first += SPARSE_ROWS) {
    const count = Math.min(SPARSE_ROWS, batch.count - first);
    const rows = Array.from({ length: count }, (_, at) => batch.row?.(first + at) ?? []);
    const present = rows.flatMap((row) => [...listIndexes(row)].filter((index) => row[index] !== undefined));
    const indexes = [...new Set(present)].sort((one, other) => one - other);
    const vectors = indexes.map((index) => ({ values: { count, value: (slot: number) => rows[slot]?.[index] } }));
    await take(pickColumns(table, indexes), { count, vectors, gaps: [] });
  }
}
