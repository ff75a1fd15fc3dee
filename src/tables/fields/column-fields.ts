import { TimeSlice } from "../../core/deadline";
import { type DecimalMark, findDecimalMark } from "../../core/values/number-format";
import { readCell } from "../../decoders/column-scan";
import { findRowShape, type Table } from "../../decoders/table";
import type { FieldCollector } from "../../features/fields/collector";
import { TYPE } from "../../features/fields/field-node";
import { listColumnNames } from "../column-names";
import { getVector, type TableBatch } from "../read-batches";

/** Adds the batches of a table with declared columns to a collector, one column after the other. */
export class ColumnFields {
  private readonly decimal: DecimalMark | undefined;

  constructor(
    private readonly table: Table,
    private readonly collector: FieldCollector,
  ) {
    this.decimal = findDecimalMark(findRowShape(table));
  }

  async add(batch: TableBatch, rows: Int32Array, _isFast: boolean, signal: AbortSignal): Promise<void> {
    if (rows.length === 0) return;
    const { collector } = this;
    const { tree } = collector;
    const { root, item } = tree;
    const slice = new TimeSlice();
    const first = collector.items;
    let row = batch.first + (rows[0] as number);
    item.origin = { locate: () => ({ row }) };
    item.id = Number.NaN;
    tree.decimal = this.decimal;
    root.own.note(TYPE.object, item, rows.length);
    root.objects += rows.length;
    collector.items += rows.length;
    for (const [column, name] of listColumnNames(this.table).entries()) {
      const field = tree.enterMember(root.own, name)?.field;
      if (!field) continue;
      const vector = getVector(batch, column);
      for (const [index, at] of rows.entries()) {
        const cell = readCell(vector, at);
        item.id = first + index;
        row = batch.first + at;
        if (cell !== undefined) tree.add(field, cell);
      }
      if (slice.isOver) await slice.next(signal);
    }
  }
}
