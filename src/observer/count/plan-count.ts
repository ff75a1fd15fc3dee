import type { SearchedItem, Undecided } from "../../core/contract/search";
import { TimeSlice } from "../../core/deadline";
import type { Text } from "../../core/text";
import { findRowShape, type Table } from "../../decoders/table";
import type { Counter } from "../../features/count/counter";
import { parseExpression } from "../../features/search/expression";
import type { parseField } from "../../features/search/fields";
import { compileQuery } from "../../features/search/filter";
import { type ColumnPath, listColumnNames, locateCounted, parseRowField } from "../tables/column-names";
import { explainUnreadCell, mayHaveUnreadCells, readSparseRow, type TableBatch } from "../tables/read-batches";
import { bothFilters, conditionFilter, type RowFilter, toRowItem } from "../tables/row-filter";
import { toNamedRow } from "../tables/rows";
import { Tally } from "./tally";

/** How the rows of a table get into the groups of a counter. */
export interface CountPlan {
  readonly filter: RowFilter;
  /** what it reads besides the filter; absent: whole rows */
  readonly columns?: readonly number[];
  /** Counts the rows at these positions. Returns a reason for each that is left out. */
  add(batch: TableBatch, rows: Int32Array, signal: AbortSignal): Promise<readonly Text[]>;
  /** Passes on to the groups what `add` has held back. */
  flush?(): Generator<void>;
  explainAbsentFields?(): Text | undefined;
}

/** Counts by column if every field is a whole column, and otherwise row by row. */
export function planCount(table: Table, counter: Counter, filter: RowFilter): CountPlan {
  const { by, measure } = counter.query;
  const { text, key, where = [], expression = "", timeZone } = counter.conditions;
  const names = listColumnNames(table);
  const located: (ColumnPath | undefined)[] = [];
  const findColumn = (path: string) => {
    located.push(locateCounted(path, names));
    return located.at(-1);
  };
  const columns = [...by, ...(measure === undefined ? [] : [measure])].map((path) => findColumn(path)?.column ?? -1);
  for (const { field } of where) findColumn(field);
  const parse = (resolve: typeof parseField) => parseExpression(expression, timeZone, resolve);
  const condition = expression.trim() ? conditionFilter(table, parse, findColumn) : undefined;
  // A column that is unknown now may come with a later row or file.
  const needsRows = Boolean(text) || key !== undefined || located.includes(undefined);
  if (needsRows) return planRowCount(table, counter, filter, undefined);
  if (where.length > 0 || located.some((path) => path?.rest))
    return planRowCount(
      table,
      counter,
      filter,
      located.flatMap((path) => path?.column ?? []),
    );
  const column = columns[by.length];
  const measured =
    column === undefined
      ? undefined
      : { column, decimal: table.decimal, hasTimes: /^(date|time)/i.test(table.columns[column]?.type ?? "") };
  const tally = new Tally(counter.groups, columns.slice(0, by.length), measured);
  return {
    filter: condition ? bothFilters(filter, condition) : filter,
    columns,
    add: async (batch, rows, signal) =>
      Array<Text>(await tally.add(batch, rows, signal)).fill(explainUnreadCell(table)),
    flush: () => tally.flush(),
  };
}

function planRowCount(table: Table, counter: Counter, filter: RowFilter, columns: CountPlan["columns"]): CountPlan {
  const { query } = counter;
  const names = listColumnNames(table);
  const resolve = (path: string) => parseRowField(path, names);
  const fields = (query.measure === undefined ? query.by : [...query.by, query.measure]).map(resolve);
  const conditions = compileQuery(counter.conditions, fields, resolve).filter;
  const shape = findRowShape(table);

  const toItem = (batch: TableBatch, at: number): SearchedItem => {
    const row = columns ? readSparseRow(batch, at) : (batch.row?.(at) ?? []);
    const isUnread =
      mayHaveUnreadCells(batch, at) && (columns?.map((column) => row[column]) ?? row).includes(undefined);
    const named = columns
      ? new Map(columns.flatMap((column) => (row[column] === undefined ? [] : [[names[column] ?? "", row[column]]])))
      : toNamedRow(table, row);
    return toRowItem(named, shape, isUnread ? explainUnreadCell(table) : undefined);
  };
  const count = async (item: SearchedItem): Promise<Undecided | undefined> => {
    const match = await conditions.matches(item);
    if (typeof match !== "string") return match;
    const add = await counter.prepare(item, fields);
    if (typeof add !== "function") return add;
    add();
    return undefined;
  };
  return {
    filter,
    columns,
    async add(batch, rows, signal) {
      const reasons: Text[] = [];
      const slice = new TimeSlice();
      for (const at of rows) {
        const undecided = await count(toItem(batch, at));
        if (undecided) reasons.push(undecided.why);
        if (slice.isOver) await slice.next(signal);
      }
      return reasons;
    },
    explainAbsentFields: () => conditions.explainAbsentFields?.(false),
  };
}
