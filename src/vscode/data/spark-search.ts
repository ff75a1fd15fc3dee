import type { Gap } from "../../core/contract/coverage";
import { coverageOf, coverageWarning } from "../../core/coverage";
import { TimeSlice } from "../../core/deadline";
import { type LocaleContext, render, type Text } from "../../core/text";
import { type Column, type Row, rowPage, type Table } from "../../decoders/table";
import type { SparkPlace } from "../../observer/tables/spark";
import { listColumnNames } from "../../tables/column-names";
import type { RowsQuestion } from "../../tables/spark/question";
import type { SparkRows } from "../../tables/spark/spark-table";
import type { ToData } from "../../webview/data/protocol";
import { formatCell } from "./cells";
import { MAX_REPORTED_ROWS } from "./row-search";
import { SparkJob } from "./spark-query";

type Found = Extract<ToData, { type: "found" }>;
export type SparkFound = Pick<
  Found,
  "rows" | "kept" | "searched" | "state" | "matched" | "hint" | "undecided" | "spark"
>;

/** The rows that Spark has found for a table editor. Each further page is a job of its own. */
export class SparkSearch {
  /** The rows so far. Other files may have given it further columns. */
  readonly table: Table;
  private readonly columns: Column[];
  private readonly rows: Row[] = [];
  private job: SparkJob | undefined;
  private last: { readonly gaps: readonly Gap[]; readonly hint?: Text; readonly matched?: number } = { gaps: [] };

  constructor(
    whole: Table,
    private readonly reader: () => LocaleContext,
    private readonly report: (found: SparkFound) => void,
  ) {
    this.columns = [...whole.columns];
    this.table = {
      format: whole.format,
      columns: this.columns,
      facts: [],
      rows: async (first, limit) =>
        rowPage(this.rows.slice(first, first + limit), first + limit >= this.rows.length, ...this.last.gaps),
    };
  }

  get size(): number {
    return this.rows.length;
  }

  /** Adds the rows from the question's `offset` on, which must be `size`. */
  run(place: SparkPlace, question: RowsQuestion): Promise<void> {
    this.dispose();
    const job = new SparkJob(() => this.tell(job, this.size, this.size));
    this.job = job;
    return job.run(
      async (run) => ({
        ...(await (await import("../../observer/tables/spark")).findRowsOnSpark(place, question, run, true)),
        signal: run.signal,
      }),
      async ({ signal, ...found }) => {
        this.add(found);
        for (let at = question.offset; at < this.size; at += MAX_REPORTED_ROWS) {
          await new TimeSlice().next(signal);
          this.tell(job, at, at + MAX_REPORTED_ROWS);
        }
      },
    );
  }

  cancel(): void {
    this.job?.cancel();
  }

  dispose(): void {
    this.job?.dispose();
  }

  private add({ rows, gaps, hint, matched }: SparkRows): void {
    const known = new Set(listColumnNames(this.table));
    for (const name of new Set(rows.flatMap((row) => [...row.keys()])))
      if (!known.has(name)) this.columns.push({ name, type: "" });
    const names = listColumnNames(this.table);
    for (const row of rows) this.rows.push(names.map((name) => row.get(name)));
    this.last = { gaps, hint, matched };
  }

  /** The rows have no place in the table, so they count down from -1. */
  private tell(job: SparkJob, from: number, to: number): void {
    const { gaps, hint, matched } = this.last;
    const reader = this.reader();
    const warning = coverageWarning(coverageOf(0, ...gaps));
    this.report({
      rows: this.rows.slice(from, to).map((row, at) => ({ index: -1 - from - at, cells: row.map(formatCell) })),
      kept: from,
      searched: 0,
      state: job.state === "running" ? "searching" : job.state === "done" ? "done" : "paused",
      matched,
      hint: hint && render(hint, reader),
      undecided: warning && render(warning, reader),
      spark: job.describe(reader),
    });
  }
}
