// Sorts and filters a table for the table editor, the API and the benchmark. README.md has the steps.
//
// In a scan (decoders/column-scan.ts), a struct, map or list supplies a vector for each requested leaf. Without one, the
// path is followed in each cell. In JSON lines, decoders/json/ finds the fields, and leaves invalid lines, duplicate
// names and new columns to the parser.

import { sortInSteps } from "../core/collections/sort-in-steps";
import type { Gap } from "../core/contract/coverage";
import { gap } from "../core/coverage";
import { inSlices, TimeSlice } from "../core/deadline";
import type { Text } from "../core/text";
import type { Decoded } from "../core/values/decoded";
import { fillHoles } from "../decoders/sparse-rows";
import type { Row, Table } from "../decoders/table";
import { BatchSorter } from "./columns/batch-sorter";
import { type BatchRequest, pickRows, readBatches, requestPaths, type TableBatch } from "./read-batches";
import type { RowFilter } from "./row-filter";
import { type Selection, selectRows } from "./select-rows";
import { type Ranked, type RowOrder, type TopRow, TopRows } from "./top-rows";

export interface RowQuery<Cell> {
  readonly filter: RowFilter;
  readonly sort?: RowOrder;
  /** The most rows of the result, which must be at least 1. */
  readonly limit: number;
  /** The row at which a search without `sort` starts. */
  readonly from?: number;
  /** The `last` row of the sorted result that this one continues. */
  readonly after?: Ranked;
  /** Converts a cell to what is kept of it, which must be serializable as JSON. */
  readonly formatCell: (value: Decoded | undefined) => Cell;
}

export interface FoundRow<Cell> {
  /** The row's index in the whole table, counted from 0. */
  readonly index: number;
  readonly cells: readonly Cell[];
}

export interface RowsStep<Cell> {
  /** The rows found since the last step; sorted rows all come with the last one. */
  readonly rows: readonly FoundRow<Cell>[];
  /** The index of the first row that was not searched yet. */
  readonly searched: number;
  /** The state of the search. If it is "paused", the limit was reached before the end, and `searched` is the next `from`. */
  readonly state: "searching" | "paused" | "done";
  /** The number of rows in the table, if it is known. */
  readonly total?: number;
  /** The number of all matches. Only the last step of a sort has it, and `last`, which is the position of its last row. */
  readonly matched?: number;
  readonly last?: Ranked;
  /** The gaps in the rows of this step. */
  readonly gaps: readonly Gap[];
  /** False if the search paused within the rows that `gaps` is about. */
  readonly isConsumed: boolean;
  /** The rows of this step for which the condition cannot be decided. */
  readonly undecided?: { readonly rows: number; readonly why: Text };
}

/**
 * The steps of a search. Without `sort`, `next(limit)` sets a new limit, and continues a paused search in its open
 * batch.
 */
export type RowSteps<Cell> = AsyncGenerator<RowsStep<Cell>, void, number | undefined>;

/**
 * The most characters of the cells and keys of a sorted result.
 * @limit Data files | Sorted rows that are loaded at once, together | {count} characters
 */
const MAX_CHARACTERS = 16_000_000;

/** Finds the rows that match a filter, in the order of the table or sorted. It reads other columns only for the result. */
export const findRows = <Cell>(table: Table, query: RowQuery<Cell>, signal: AbortSignal): RowSteps<Cell> =>
  query.sort ? findSorted(table, query, query.sort, signal) : findInOrder(table, query, signal);

const buildRequest = ({ paths, text, needsRows, partitions }: RowFilter): BatchRequest => ({
  first: 0,
  ...requestPaths(paths),
  text,
  needsRows,
  partitions,
  picks: true,
});

/**
 * All matches with their whole values, one at a time in the order of the table.
 * @param report Gets what could not be read or decided.
 */
export async function* readAllMatches(
  table: Table,
  filter: RowFilter,
  report: (gaps: readonly Gap[]) => void,
  signal: AbortSignal,
): AsyncGenerator<Row> {
  for await (const batch of readBatches(table, { ...buildRequest(filter), isTransient: true }, signal)) {
    const { rows, undecided } = await selectRows(filter, batch, signal);
    const why = undecided.at(-1);
    report(why ? [...batch.gaps, gap(why, { count: undecided.length, unit: "rows" })] : batch.gaps);
    if (batch.row) for (const at of rows) yield fillHoles(batch.row(at));
    else
      yield* pickRows(
        table,
        Array.from(rows, (at) => batch.first + at),
        report,
        signal,
      );
  }
}

async function* findInOrder<Cell>(
  table: Table,
  { filter, limit, from = 0, formatCell }: RowQuery<Cell>,
  signal: AbortSignal,
): RowSteps<Cell> {
  let left = limit;
  for await (const batch of readBatches(table, { ...buildRequest(filter), first: from, isTransient: true }, signal)) {
    let looked = 0;
    do {
      const selection = await selectRows(filter, batch, signal, left, looked);
      ({ looked } = selection);
      left -= selection.rows.length;
      const step = {
        ...describeStep(table, batch, selection),
        ...(await readMatches(table, batch, selection, formatCell, signal)),
      };
      const more = yield left === 0 && step.state !== "done" ? { ...step, state: "paused" } : step;
      left = more ?? left;
      if (left === 0) return;
    } while (looked < batch.count);
  }
}

async function readMatches<Cell>(
  table: Table,
  batch: TableBatch,
  selection: Selection,
  formatCell: RowQuery<Cell>["formatCell"],
  signal: AbortSignal,
): Promise<Pick<RowsStep<Cell>, "rows" | "gaps">> {
  const indexes = Array.from(selection.rows, (at) => batch.first + at);
  const rows: FoundRow<Cell>[] = [];
  const gaps = [...batch.gaps];
  const add = (row: Row) => rows.push({ index: indexes[rows.length] as number, cells: fillHoles(row).map(formatCell) });
  if (batch.row) for (const at of selection.rows) add(batch.row(at));
  else for await (const row of pickRows(table, indexes, (more) => gaps.push(...more), signal)) add(row);
  return { rows, gaps };
}

async function* findSorted<Cell>(
  table: Table,
  { filter, limit, after, formatCell }: RowQuery<Cell>,
  { column, descending }: RowOrder,
  signal: AbortSignal,
): RowSteps<Cell> {
  const formatRow = (row: Row) => JSON.stringify(fillHoles(row).map(formatCell));
  const top = new TopRows(descending, { rows: limit, characters: MAX_CHARACTERS }, after);
  const sorter = new BatchSorter(table, column, top, formatRow);
  let matched = 0;
  const paths = [...filter.paths, { column, rest: "" }];
  const request = { ...buildRequest({ ...filter, paths }), readsToEnd: true };
  for await (const batch of readBatches(table, request, signal)) {
    const selection = await selectRows(filter, batch, signal);
    matched += selection.rows.length;
    if (!batch.isRuledOut) await inSlices(sorter.add(batch, selection.rows), signal);
    const step = describeStep(table, batch, selection);
    if (!batch.last) {
      yield step;
      continue;
    }
    await inSlices(sorter.settle(), signal);
    const gaps = [...batch.gaps];
    const found = await completeRows(table, top, formatRow, (more) => gaps.push(...more), signal);
    const rows: FoundRow<Cell>[] = [];
    const slice = new TimeSlice();
    for (const { index, cells = "[]" } of found) {
      rows.push({ index, cells: JSON.parse(cells) as Cell[] });
      if (slice.isOver) await slice.next(signal);
    }
    yield { ...step, rows, gaps, matched, last: found.at(-1) };
  }
}

/** Reads the cells that the top rows lack, in the order of the table. Large rows may shorten the result. */
async function completeRows(
  table: Table,
  top: TopRows,
  formatRow: (row: Row) => string,
  report: (gaps: readonly Gap[]) => void,
  signal: AbortSignal,
): Promise<readonly TopRow[]> {
  const rows = await inSlices(top.trim(), signal);
  const unread = rows.filter(({ cells }) => cells === undefined);
  if (unread.length === 0) return rows;
  const complete = new TopRows(top.descending, top.limits);
  for (const row of rows) {
    const { cells } = row;
    if (cells !== undefined) complete.add(row, () => cells);
  }
  const lacking = await inSlices(
    sortInSteps(unread, (one, other) => one.index - other.index),
    signal,
  );
  const indexes = lacking.map(({ index }) => index);
  let at = 0;
  for await (const row of pickRows(table, indexes, report, signal)) {
    complete.add(lacking[at++] as TopRow, () => formatRow(row));
    if (complete.isFull) await inSlices(complete.trim(), signal);
  }
  return inSlices(complete.trim(), signal);
}

function describeStep(table: Table, batch: TableBatch, { looked, undecided }: Selection): RowsStep<never> {
  const searched = batch.first + looked;
  const isConsumed = looked === batch.count;
  const why = undecided.at(-1);
  return {
    rows: [],
    searched,
    state: batch.last && isConsumed ? "done" : "searching",
    total: batch.last === "end" && isConsumed ? searched : table.total,
    gaps: batch.gaps,
    isConsumed,
    undecided: why && { rows: undecided.length, why },
  };
}
