import type { SearchFilter, Undecided } from "../../core/contract/search";
import { TimeSlice } from "../../core/deadline";
import type { Text } from "../../core/text";
import type { Row, Table } from "../../decoders/table";
import type { Counter } from "../../features/count/counter";
import type { Field } from "../../features/search/fields";
import { compileQuery } from "../../features/search/filter";
import { shareMetKinds } from "../../features/search/remarks";
import { type ColumnPath, listColumnNames, parseRowField } from "../column-names";
import { mayHaveUnreadCells, readSparseRow, type TableBatch } from "../read-batches";
import { compileRowItems } from "../row-filter";

/** Counts rows one by one, like the items of a search. It works for every query. */
export class RowCount {
  private readonly fields: readonly Field[];
  private readonly conditions: SearchFilter;
  private readonly toItem: ReturnType<typeof compileRowItems>;

  /**
   * @param paths what the query reads in rows that are known to have its text; absent: whole rows
   * @param copies the fields of the same conditions, if they test other rows by column
   */
  constructor(
    table: Table,
    private readonly counter: Counter,
    private readonly paths: readonly ColumnPath[] | undefined,
    copies?: readonly Field[],
  ) {
    const { by, measure } = counter.query;
    const names = listColumnNames(table);
    const resolve = (path: string) => parseRowField(path, names);
    this.fields = (measure === undefined ? by : [...by, measure]).map(resolve);
    const { filter, fields } = compileQuery(
      paths ? { ...counter.conditions, text: undefined } : counter.conditions,
      this.fields,
      resolve,
    );
    this.conditions = filter;
    shareMetKinds(fields, copies);
    this.toItem = compileRowItems(
      table,
      paths?.map(({ column }) => column),
    );
  }

  /** Counts the rows at these positions. Returns a reason for each that is left out. */
  async add(batch: TableBatch, rows: Int32Array, signal: AbortSignal): Promise<readonly Text[]> {
    const reasons: Text[] = [];
    const slice = new TimeSlice();
    for (const at of rows) {
      const row = this.paths ? readSparseRow(batch, at) : (batch.row?.(at) ?? []);
      const undecided = await this.addRow(row, mayHaveUnreadCells(batch, at));
      if (undecided) reasons.push(undecided.why);
      if (slice.isOver) await slice.next(signal);
    }
    return reasons;
  }

  async addRow(row: Row, hasGaps: boolean): Promise<Undecided | undefined> {
    const item = this.toItem(row, hasGaps);
    const match = await this.conditions.matches(item);
    if (typeof match !== "string") return match;
    const add = await this.counter.prepare(item, this.fields);
    if (typeof add !== "function") return add;
    add();
    return undefined;
  }

  /** Notes which fields a row has, without counting it. */
  async inspect(row: Row): Promise<void> {
    await this.conditions.matches(this.toItem(row, false));
  }

  explainAbsentFields(): Text | undefined {
    return this.conditions.explainAbsentFields?.(false);
  }
}
