// The count, filter or order of a table editor as a job on Spark.

import { Failure, isFailure, paragraph } from "../../core/failure";
import { duration, type LocaleContext, render, type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { Table } from "../../decoders/table";
import type { SparkRun } from "../../observer/tables/spark";
import { listColumnNames } from "../../tables/column-names";
import { classifyRowInput } from "../../tables/row-filter";
import type { SparkFilter, SparkQuestion } from "../../tables/spark/question";
import type { DataQuery, SparkStatus } from "../../webview/data/protocol";
import { compileDataFilter } from "./data-query";

/** The rows or groups of one job. */
export const MAX_SPARK_ROWS = 10_000;

/**
 * Throws a `Failure` for an invalid condition.
 * @param group The values of the group whose rows are shown, if they are known.
 */
export function toSparkQuestion(
  query: DataQuery,
  table: Table,
  group: readonly Decoded[] | undefined,
  offset = 0,
): SparkQuestion {
  const { text: input, meaning = classifyRowInput(input, table).kind, conditions = [], sort, count } = query;
  // This gives the usual message for a mistake in a condition.
  compileDataFilter(query, table);
  if (count?.group && !group)
    throw new Failure({
      code: "invalid",
      what: text("The values of this group are no longer known."),
      fix: text("Go back to the groups, and open it again."),
    });
  const expressions = meaning === "condition" ? [input, ...conditions] : conditions;
  const filter: SparkFilter = {
    // Tables show instants in UTC.
    conditions: expressions.map((expression) => ({ expression, timeZone: "UTC" })),
    ...(meaning === "text" && !/^\**$/.test(input.trim()) && { cellPattern: input }),
    ...(count?.group && group && { group: { by: count.by, values: group } }),
  };
  if (count && !count.group)
    return {
      filter,
      by: count.by,
      measure: count.measure,
      minCount: count.onlyDuplicates ? 2 : 1,
      limit: MAX_SPARK_ROWS,
    };
  const order = sort && { column: listColumnNames(table)[sort.column] ?? "", descending: sort.descending };
  return { filter, sort: order, offset, limit: MAX_SPARK_ROWS };
}

/** One job, and what the editor says about it. */
export class SparkJob {
  private readonly running = new AbortController();
  private status: { readonly state: SparkStatus["state"]; readonly line: Text | Failure; readonly share?: number } = {
    state: "running",
    line: text("Spark: connecting"),
  };

  constructor(private readonly onChange: () => void) {}

  get state(): SparkStatus["state"] {
    return this.status.state;
  }

  /** Runs the job. `take` gets its result before the change is reported. Rejects only with an unexpected error. */
  async run<Result>(
    job: (run: SparkRun) => Promise<Result>,
    take: (result: Result) => void | Promise<void>,
  ): Promise<void> {
    const { signal } = this.running;
    const startedAt = performance.now();
    const onProgress: SparkRun["onProgress"] = (line, share) => this.set({ state: "running", line, share });
    this.onChange();
    try {
      await take(await job({ signal, onProgress }));
      this.set({ state: "done", line: text("Computed by Spark in {0}.", duration(performance.now() - startedAt)) });
    } catch (error) {
      const isCancelled = signal.aborted;
      this.set({ state: "failed", line: isFailure(error) ? error : text("The query on Spark has failed.") });
      if (!isCancelled && !isFailure(error)) throw error;
    }
  }

  /** Ends the job on the server. */
  cancel(): void {
    this.set({ state: "cancelled", line: text("The job on Spark was cancelled.") });
    this.dispose();
  }

  dispose(): void {
    this.running.abort();
  }

  describe(reader: LocaleContext): SparkStatus {
    const { state, line, share } = this.status;
    const translate = (sentence: Text) => render(sentence, reader);
    return { state, share, text: isFailure(line) ? paragraph(line, translate) : translate(line) };
  }

  private set(status: SparkJob["status"]): void {
    if (this.running.signal.aborted || this.state !== "running") return;
    this.status = status;
    this.onChange();
  }
}
