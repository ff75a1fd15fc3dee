import type { Gap } from "../../core/contract/coverage";
import { mergeGaps } from "../../core/coverage";
import type { Table } from "../../decoders/table";
import { damaged } from "../../tables/rows";
import { type DataCell, MAX_REQUEST_COLUMNS, MAX_REQUEST_ROWS } from "../../webview/data/protocol";
import { formatCell } from "./cells";

interface GridPage {
  readonly cells: readonly (readonly DataCell[])[];
  readonly end: boolean;
  readonly gaps: readonly Gap[];
}

/**
 * Reads until the page is full or the table ends, because large rows are returned a few at a time.
 * @param from the first column
 */
export async function readPage(table: Table, first: number, from: number, signal: AbortSignal): Promise<GridPage> {
  const width = table.columns.length;
  const only =
    width > MAX_REQUEST_COLUMNS ? [...table.columns.keys()].slice(from, from + MAX_REQUEST_COLUMNS) : undefined;
  const cells: (readonly DataCell[])[] = [];
  for (let gaps: readonly Gap[] = []; ;) {
    const next = first + cells.length;
    const reading = table.rows(next, MAX_REQUEST_ROWS - cells.length, signal, only);
    const { rows, end, coverage } = await (next > 0 ? reading.catch(damaged) : reading);
    // These rows have brought columns that were not requested.
    if (only && table.columns.length > width) return readPage(table, first, from, signal);
    gaps = mergeGaps([...gaps, ...coverage.gaps]);
    for (const row of rows) cells.push(row.map(formatCell));
    if (end || rows.length === 0 || cells.length >= MAX_REQUEST_ROWS) return { cells, end, gaps };
  }
}
