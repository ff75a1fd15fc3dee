import type { Gap } from "../core/contract/coverage";
import { TimeSlice, throwIfAborted } from "../core/deadline";
import { usesShortcuts } from "../core/shortcuts";
import { type Text, text } from "../core/text";
import type { Decoded } from "../core/values/decoded";
import { isNotJson } from "../core/values/not-json";
import { type Batch, type LeafVector, readCell, type ScanRequest, type Vector } from "../decoders/column-scan";
import { readingAhead } from "../decoders/read-ahead/read-ahead";
import type { Row, Rows, Table } from "../decoders/table";
import { projectRows } from "../decoders/tables/directory/project";
import type { ColumnPath } from "./column-names";
import { damaged, rowsAtOnce } from "./rows";

/** A batch of a scan, or a page of rows in the same form. */
export interface TableBatch extends Batch {
  readonly first: number;
  /** The indexes of the columns in `vectors`. */
  readonly columns: readonly number[];
  /** Whether the table ends here, or cannot be read any further. Only the last batch has it, which may be empty. */
  readonly last?: "end" | "stopped";
}

export interface BatchRequest extends ScanRequest {
  /** True if every batch must have `row`. */
  readonly needsRows?: boolean;
  /** True if the caller reads some whole rows, with `pickRows` if their batch has no `row`. */
  readonly picks?: boolean;
  /** True if the caller means to read all rows, so that a remote table is fetched ahead from the start. */
  readonly readsToEnd?: boolean;
}

/** A path of names alone, without brackets, a `*` or a space at its end. Longer names with dots are not looked for in a cell. */
const PLAIN_PATH = /^(?:\.(?!\*(?:\.|$))[^.[]+){1,16}(?<!\s)$/;

/** The part of a request that reads these paths. */
export function requestPaths(wanted: readonly ColumnPath[]): Pick<ScanRequest, "columns" | "paths"> {
  const paths = new Map<number, readonly string[]>();
  for (const { column, rest } of wanted)
    paths.set(column, [...(paths.get(column) ?? []), PLAIN_PATH.test(rest) ? rest : ""]);
  return { columns: [...paths.keys()], paths };
}

/** Reads a table to its end in time slices: by its scan where that works, and by pages of rows elsewhere. */
export async function* readBatches(
  table: Table,
  request: BatchRequest,
  signal: AbortSignal,
): AsyncGenerator<TableBatch> {
  const { columns, paths, text, isTransient, partitions } = request;
  const needsRows = request.needsRows || !usesShortcuts();
  const slice = new TimeSlice();
  // A scan that fails at once may still have read a page, so it is tried less and less often.
  for (let { first } = request, pages = 1; ; pages *= 2) {
    const scanned = { first, columns, paths, text, isTransient, partitions };
    for await (const batch of needsRows && !hasSparseRows(table)
      ? []
      : readingAhead(signal, (inner) => table.scan?.(scanned, inner), request.readsToEnd)) {
      if (needsRows && !batch.row) break;
      const { count, vectors, searched, records, gaps, isRuledOut } = batch;
      const isIntact = batch.isIntact ?? (gaps.length > 0 && isJson(table) ? () => true : undefined);
      // Decoding a page may have taken the whole slice.
      if (slice.isOver) await slice.next(signal);
      const row = batch.row?.bind(batch);
      yield { first, columns, count, vectors, searched, records, gaps, row, isIntact, isRuledOut };
      first += count;
      pages = 1;
      throwIfAborted(signal);
      if (slice.isOver) await slice.next(signal);
    }
    for (let page = 0; page < pages; page++) {
      const batch = await readPage(table, { ...request, first, needsRows }, signal);
      yield batch;
      if (batch.last) return;
      first += batch.count;
      throwIfAborted(signal);
      if (slice.isOver) await slice.next(signal);
    }
  }
}

async function readPage(table: Table, request: BatchRequest, signal: AbortSignal): Promise<TableBatch> {
  const { first, columns, text, needsRows, picks } = request;
  // ORC reads less for fewer columns too, but starts a stripe again to go back to a row.
  const isColumnar = table.format.includes("parquet") || (table.format.includes("orc") && !picks);
  const isWhole = needsRows || text !== undefined || !isColumnar;
  const sources = columns.map((index) => ({ index }));
  const page: Rows = await (isWhole
    ? table.rows(first, rowsAtOnce(table), signal)
    : projectRows(table, sources, first, rowsAtOnce(table), signal)
  ).catch(damaged);
  const { rows, end, coverage } = page;
  const count = rows.length;
  const vectors = columns.map((column, at) => ({
    values: { count, value: (slot: number) => rows[slot]?.[isWhole ? column : at] },
  }));
  const row = isWhole ? (at: number) => rows[at] ?? [] : undefined;
  const last = end ? "end" : count === 0 ? "stopped" : undefined;
  const isIntact = isJson(table) ? (at: number) => !rows[at]?.some(isNotJson) : page.isIntact;
  return { first, columns, count, vectors, gaps: coverage.gaps, row, last, isIntact };
}

export const isJson = ({ format }: Pick<Table, "format">): boolean =>
  format.includes("jsonl") || format.includes("json");

/** With more columns, the names of JSON are taken to be data. */
const MAX_DENSE_COLUMNS = 1_000;

/** Whether whole rows are better taken from a scan, where they have holes. A page has a cell for every column. */
export const hasSparseRows = (table: Table): boolean =>
  usesShortcuts() && isJson(table) && table.columns.length > MAX_DENSE_COLUMNS;

const UNREAD_CELL = text("A cell could not be read.");
const NOT_JSON = text("A row is not valid JSON, so its fields are unknown.");

/** The cause for the rows of `mayHaveUnreadCells`. */
export const explainUnreadCell = (table: Pick<Table, "format">): Text => (isJson(table) ? NOT_JSON : UNREAD_CELL);

/** Whether a cell that a row lacks may have a value that could not be read. */
export const mayHaveUnreadCells = ({ gaps, isIntact }: TableBatch, at: number): boolean =>
  isIntact ? !isIntact(at) : gaps.length > 0;

export const getVector = ({ vectors, columns }: TableBatch, column: number): Vector =>
  vectors[columns.indexOf(column)] as Vector;

export const hasLeaves = ({ vectors }: Batch): boolean => vectors.some(({ leaves }) => leaves?.size);

/** The vector of a column or of a leaf in it. Undefined if the path has to be followed in each cell. */
export function findVector(batch: TableBatch, { column, rest }: ColumnPath): LeafVector | undefined {
  const vector = getVector(batch, column);
  return rest === "" ? vector : vector.leaves?.get(rest);
}

/**
 * A batch whose columns 0, 1, … are these paths. Undefined if one has no vector, or if there are gaps: only its cell tells
 * whether an absent leaf could not be read.
 */
export function flattenBatch(batch: TableBatch, paths: readonly ColumnPath[]): TableBatch | undefined {
  const vectors = paths.flatMap((path) => findVector(batch, path) ?? []);
  if (vectors.length < paths.length || batch.gaps.length > 0 || batch.isIntact) return undefined;
  return { first: batch.first, count: batch.count, columns: [...paths.keys()], vectors, gaps: [] };
}

/** A row in which only the requested columns have cells. */
export function readSparseRow({ vectors, columns }: TableBatch, at: number): Row {
  const row: (Decoded | undefined)[] = [];
  for (const [index, vector] of vectors.entries()) row[columns[index] as number] = readCell(vector, at);
  return row;
}

/** Like `readSparseRow`, with the cells that may have the requested text. */
export function readSearchedRow(batch: TableBatch, at: number): Row {
  const row = [...readSparseRow(batch, at)];
  for (const vector of batch.searched ?? []) if (vector.column !== undefined) row[vector.column] = readCell(vector, at);
  return row;
}

/** Reads whole rows by their ascending indexes: one for each, which is empty if it cannot be read. */
export async function* pickRows(
  table: Table,
  indexes: readonly number[],
  report: (gaps: readonly Gap[]) => void,
  signal: AbortSignal,
): AsyncGenerator<Row> {
  const slice = new TimeSlice();
  for (let done = 0, pages = 1; done < indexes.length; pages *= 2) {
    const left = indexes.slice(done);
    for await (const row of readingAhead(signal, (inner) => table.pick?.(left, inner))) {
      yield row;
      done++;
      pages = 1;
      if (slice.isOver) await slice.next(signal);
    }
    for (let page = 0; page < pages && done < indexes.length; page++) {
      const first = indexes[done] as number;
      const end = first + rowsAtOnce(table);
      const near = indexes.slice(done, done + end - first).filter((index) => index < end);
      const { rows, coverage } = await table.rows(first, (near.at(-1) ?? first) + 1 - first, signal).catch(damaged);
      // Their amounts would count rows that were not requested.
      report(coverage.gaps.map(({ why, state }) => ({ why, state })));
      for (const index of near.filter((one) => one === first || one - first < rows.length)) {
        yield rows[index - first] ?? [];
        done++;
      }
      if (slice.isOver) await slice.next(signal);
    }
  }
}
