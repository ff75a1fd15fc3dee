import { TimeSlice } from "../../core/deadline";
import { usesShortcuts } from "../../core/shortcuts";
import { findDecimalMark } from "../../core/values/number-format";
import { readCell } from "../../decoders/column-scan";
import { findRowShape, type Table } from "../../decoders/table";
import type { FieldCollector } from "../../features/fields/collector";
import { TYPE } from "../../features/fields/field-node";
import { listColumnNames } from "../column-names";
import { getVector, type TableBatch } from "../read-batches";
import { VectorFields } from "./vector-fields";

/** Adds the batches of a table with declared columns to a collector, one column after the other. */
export class ColumnFields {
  private readonly vectors: VectorFields;

  constructor(
    private readonly table: Table,
    private readonly collector: FieldCollector,
  ) {
    this.vectors = new VectorFields(collector.tree);
  }

  async add(batch: TableBatch, rows: Int32Array, signal: AbortSignal): Promise<void> {
    if (rows.length === 0) return;
    const { collector, table, vectors } = this;
    const { tree } = collector;
    const { root, item } = tree;
    const slice = new TimeSlice();
    const first = collector.items;
    vectors.at = rows[0] as number;
    item.origin = { locate: () => ({ row: batch.first + vectors.at }) };
    item.id = Number.NaN;
    tree.decimal = findDecimalMark(findRowShape(table));
    root.own.note(TYPE.object, item, rows.length);
    root.objects += rows.length;
    collector.items += rows.length;
    for (const [column, name] of listColumnNames(table).entries()) {
      const field = tree.enterMember(root.own, name)?.field;
      if (!field) continue;
      const vector = getVector(batch, column);
      const isFast = usesShortcuts() && !collector.isMasked;
      if (!isFast || !vectors.add(field, vector, rows, table.columns[column]?.type ?? "", first))
        for (let index = 0; index < rows.length; index++) {
          vectors.at = rows[index] as number;
          item.id = first + index;
          const cell = readCell(vector, vectors.at);
          if (cell !== undefined) tree.add(field, cell);
          if (index % 256 === 255 && slice.isOver) await slice.next(signal);
        }
      if (slice.isOver) await slice.next(signal);
    }
  }
}
