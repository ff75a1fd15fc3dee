import { TimeSlice } from "../../core/deadline";
import type { Table } from "../../decoders/table";
import { ASK, replaceOpen } from "./columns/judge";
import { FieldSamples } from "./field-samples";
import { flattenBatch, hasLeaves, mayHaveUnreadCells, readSparseRow } from "./read-batches";
import type { RowFilter } from "./row-filter";

/**
 * Decides a condition by the leaves of the batches that have some.
 * @param testRow the same condition, which also notices absent fields. It gets samples of these batches, and all other rows.
 */
export function preferLeaves(table: Table, condition: RowFilter, testRow: RowFilter["test"]): RowFilter {
  const fields = new FieldSamples(table, condition.paths);
  let isByLeaf = false;
  return {
    kind: "condition",
    paths: condition.paths,
    judge(batch, verdicts) {
      isByLeaf = hasLeaves(batch);
      if (isByLeaf) condition.judge?.(batch, verdicts);
      else replaceOpen(verdicts, ASK);
    },
    test: (row, hasGaps) => (isByLeaf ? condition.test(row, hasGaps) : testRow(row, hasGaps)),
    async inspect(batch, rows, signal) {
      const { samples, witnesses } = fields.choose(batch, rows);
      if (!isByLeaf) return;
      for await (const { at, row } of fields.readWhole(batch, samples, signal))
        await testRow(row, mayHaveUnreadCells(batch, at));
      const slice = new TimeSlice();
      for (const at of flattenBatch(batch, condition.paths) ? witnesses : rows.subarray(samples.length)) {
        await testRow(readSparseRow(batch, at), mayHaveUnreadCells(batch, at));
        if (slice.isOver) await slice.next(signal);
      }
    },
  };
}
