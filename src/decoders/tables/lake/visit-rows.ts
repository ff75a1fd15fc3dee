import type { Gap } from "../../../core/contract/coverage";
import { TimeSlice } from "../../../core/deadline";
import { usesShortcuts } from "../../../core/shortcuts";
import type { Decoded } from "../../../core/values/decoded";
import { DecodeError, endsEarly } from "../../budget";
import { readCell } from "../../column-scan";
import type { Table } from "../../table";
import type { CellSource } from "../directory/layout";
import { projectRows } from "../directory/project";
import { projectScan } from "../directory/project-batch";

const PAGE_ROWS = 2_000;

/**
 * Passes on some cells of every row, in an array that is used again. Returns the number of rows. Rejects at any gap,
 * since an unread cell could hide a delete.
 */
export async function visitRows(
  file: Table,
  sources: readonly CellSource[],
  signal: AbortSignal,
  visit: (cells: readonly Decoded[], row: number) => void,
): Promise<number> {
  const slice = new TimeSlice();
  const cells: Decoded[] = sources.map(() => null);
  const request = { first: 0, columns: [...sources.keys()], isTransient: true };
  let row = 0;
  for await (const { count, vectors, gaps } of usesShortcuts() ? projectScan(file, sources, request, signal) : []) {
    refuseGaps(gaps);
    for (let at = 0; at < count; at++) {
      for (const [column, vector] of vectors.entries()) cells[column] = readCell(vector, at) ?? null;
      visit(cells, row++);
    }
    if (slice.isOver) await slice.next(signal);
  }
  // A scan may stop before any row.
  for (let isAtEnd = row === file.total; !isAtEnd;) {
    const { rows, end, coverage } = await projectRows(file, sources, row, PAGE_ROWS, signal);
    refuseGaps(coverage.gaps);
    if (rows.length === 0 && !end) throw endsEarly(0);
    for (const read of rows) {
      for (const column of cells.keys()) cells[column] = read[column] ?? null;
      visit(cells, row++);
    }
    isAtEnd = end;
    if (slice.isOver) await slice.next(signal);
  }
  return row;
}

function refuseGaps([first]: readonly Gap[]): void {
  if (first) throw new DecodeError(first.why);
}
