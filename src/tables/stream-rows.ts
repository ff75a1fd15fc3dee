import type { Gap } from "../core/contract/coverage";
import { mergeGaps } from "../core/coverage";
import type { Batch } from "../decoders/column-scan";
import type { Column, Rows, Table } from "../decoders/table";
import { readBatches } from "./read-batches";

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
    const columns = wanted ?? [...table.columns.keys()];
    for await (const batch of readBatches(table, { first, columns, isTransient: true }, signal)) {
      if (!wanted && table.columns.length > columns.length) break;
      await take(
        columns.flatMap((index) => table.columns[index] ?? []),
        batch,
      );
      first += batch.count;
      gaps = mergeGaps([...gaps, ...batch.gaps]);
      if (batch.last) return { rows: [], end: true, coverage: { read: first - from, gaps } };
    }
  }
}
