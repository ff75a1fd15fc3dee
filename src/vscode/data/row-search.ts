import { TimeSlice } from "../../core/deadline";
import { count, type Text, text } from "../../core/text";
import { DecodeError } from "../../decoders/budget";
import type { Table } from "../../decoders/table";
import type { RowFilter } from "../../observer/tables/row-filter";
import { damaged, rowsAtOnce } from "../../observer/tables/rows";
import type { SeenGaps } from "../../observer/tables/seen-gaps";
import type { DataRow, DataSort, ToData } from "../../webview/data/protocol";
import { formatCell } from "./cells";
import { TopRows } from "./top-rows";

export type SearchProgress = Pick<
  Extract<ToData, { type: "found" }>,
  "rows" | "searched" | "state" | "total" | "matched"
>;

/** matches after which an unsorted search pauses until the user continues it */
const FOUND_AT_ONCE = 200;

/** One pass over a table for the rows that match a filter, in the order of the file or sorted. */
export class RowSearch {
  private undecided: { readonly rows: number; readonly why: Text } | undefined;

  constructor(
    private readonly table: Table,
    readonly filter: RowFilter,
    private readonly gaps: SeenGaps,
    private readonly sort?: DataSort,
  ) {
    gaps.startSearch();
  }

  get warning(): Text | undefined {
    if (!this.undecided) return undefined;
    const { rows, why } = this.undecided;
    return text("Rows not shown because the condition cannot be decided: {0}. {1}", count(rows), why);
  }

  /**
   * Reads until the table ends, the signal is aborted or, without a sort order, there are enough matches.
   * @param from 0 if there is a sort order
   */
  async run(from: number, signal: AbortSignal, tell: (progress: SearchProgress) => void): Promise<void> {
    const { table, sort } = this;
    const top = sort && new TopRows(table, sort);
    const enough = top ? Number.POSITIVE_INFINITY : FOUND_AT_ONCE;
    const slice = new TimeSlice();
    let matched = 0;
    for (let first = from; !signal.aborted; ) {
      const read = await table.rows(first, rowsAtOnce(table), signal).catch((error: unknown) => {
        if (signal.aborted) return undefined;
        // “Try Again” continues from here.
        if (!(error instanceof DecodeError)) tell({ rows: [], searched: first, state: "paused" });
        return damaged(error);
      });
      if (!read) return;
      const { rows, end, coverage } = read;
      const hits: DataRow[] = [];
      let looked = 0;
      for (const row of rows) {
        if (matched >= enough) break;
        const index = first + looked++;
        const result = this.filter.test(row, coverage.gaps.length > 0);
        const truth = result instanceof Promise ? await result : result;
        if (truth === true) {
          matched++;
          if (top) top.add(index, row);
          else hits.push({ index, cells: row.map(formatCell) });
        } else if (truth) this.undecided = { why: truth.why, rows: (this.undecided?.rows ?? 0) + 1 };
      }
      if (signal.aborted) return;
      first += looked;
      const isConsumed = looked === rows.length;
      const state = (end || rows.length === 0) && isConsumed ? "done" : matched >= enough ? "paused" : "searching";
      this.gaps.addSearched(coverage.gaps, isConsumed);
      tell({
        ...(top && state === "done" ? { rows: top.rows(), matched } : { rows: hits }),
        searched: first,
        state,
        total: end && isConsumed ? first : table.total,
      });
      if (state !== "searching") return;
      // Rows may come from memory, and a request to cancel has to get through. The loop checks the signal.
      if (slice.isOver) await slice.next(signal).catch(() => {});
    }
  }
}
