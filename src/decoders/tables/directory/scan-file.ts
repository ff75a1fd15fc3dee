import { isNotJson } from "../../../core/values/not-json";
import type { Batch, ScanRequest } from "../../column-scan";
import type { Table } from "../../table";

/**
 * Scans a file to its very end, so that its number of rows is known and the next file can follow. A scan of text stops
 * before a last line without a line break, and does not notice the end.
 */
export async function* scanToEnd(file: Table, request: ScanRequest, signal: AbortSignal): AsyncGenerator<Batch> {
  let { first } = request;
  for await (const batch of file.scan?.(request, signal) ?? []) {
    yield batch;
    first += batch.count;
  }
  if (!file.textOptions || file.total === first) return;
  const { rows, end, coverage } = await file.rows(first, 2, signal);
  const [last] = rows;
  if (!last || rows.length > 1 || !end || coverage.gaps.length > 0 || last.some(isNotJson)) return;
  const vectors = request.columns.map((column) => ({ values: { count: 1, value: () => last[column] } }));
  yield { count: 1, vectors, gaps: [], row: () => last };
}
