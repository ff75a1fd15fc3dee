import { coverageOf, coverageWarning } from "../../core/coverage";
import { asFailure, type Failure, paragraph } from "../../core/failure";
import { type LocaleContext, plural, render, size, type Text, text, verbatim } from "../../core/text";
import type { Table } from "../../decoders/table";
import type { ColumnSummary, SummarizedColumn } from "../../decoders/tables/directory/column-summary";
import { FieldCollector } from "../../features/fields/collector";
import { joinHints } from "../../features/search/remarks";
import { listColumnNames } from "../../tables/column-names";
import { type CollectedRows, collectRows } from "../../tables/fields/collect-rows";
import { isJson } from "../../tables/read-batches";
import type { RowFilter } from "../../tables/row-filter";
import { type DataFilter, hasFilter } from "../../webview/data/filter";
import type { ToData } from "../../webview/data/protocol";
import type { FieldRow } from "../../webview/shared/fields";
import { buildFieldsView, type FieldsSnapshot, MAX_UNASKED_MS } from "../fields/fields-view";

/** The time of reading between two updates of the tab. Only a read that ends by itself leaves whole figures. */
const STEP_MS = 250;

type Facts = Table["facts"];

/** The fields of a table editor's matching rows, with what its files say about their columns. */
export class TableFields {
  private readonly collector = new FieldCollector();
  private readonly running = new AbortController();
  private read: CollectedRows | undefined;
  private summaries: AsyncIterator<ColumnSummary> | undefined;
  private footers: ColumnSummary | undefined;
  private failure: Failure | undefined;
  private spentMs = 0;
  private maxSpentMs = MAX_UNASKED_MS;
  private isShown = false;
  private isReading = false;

  /** @param summarize Present for a directory of Parquet files. Each step reads further footers. */
  constructor(
    private readonly table: Table,
    readonly input: DataFilter,
    private readonly filter: RowFilter,
    private readonly changed: () => void,
    private readonly summarize?: (signal: AbortSignal) => AsyncIterator<ColumnSummary>,
  ) {}

  act(action: "show" | "hide" | "stop" | "rest"): Promise<void> {
    if (action === "show" || action === "hide") this.isShown = action === "show";
    else this.maxSpentMs = action === "rest" ? Number.POSITIVE_INFINITY : 0;
    if (this.read && this.isShown) this.changed();
    return this.isReading ? Promise.resolve() : this.run();
  }

  dispose(): void {
    this.running.abort();
  }

  get snapshot(): FieldsSnapshot {
    const { table, read, total } = this;
    const summary = this.collector.summarize();
    const coverage = read?.coverage ?? coverageOf(0);
    return {
      summary,
      coverage,
      state: !this.hasMore ? "done" : this.spentMs < this.maxSpentMs && !this.failure ? "reading" : "paused",
      items: plural(summary.items, "1 row", "{0} rows"),
      isFiltered: hasFilter(this.input),
      progress: total && !coverage.isNarrowed ? coverage.read / total : undefined,
      schema: table.schema && { label: text("Schema of the File"), content: table.schema.text },
    };
  }

  toMessage(reader: LocaleContext): Extract<ToData, { type: "fields" }> {
    const { snapshot, filter, failure, footers } = this;
    const say = (words: Text) => render(words, reader);
    const view = buildFieldsView(snapshot, reader);
    const warning = coverageWarning(snapshot.coverage);
    const hint = joinHints([filter.hint && text("Searched as text. {0}", filter.hint), this.read?.hint]);
    const summarized = Map.groupBy(footers?.columns ?? [], ({ name }) => name);
    const stored = new Map(
      listColumnNames(this.table).map((name, at): [string, Facts] => {
        const { type = "", facts = [] } = this.table.columns[at] ?? {};
        const merged = summarized.get(name)?.[0];
        const own = footers && merged ? describeFooters(merged, footers) : facts;
        return [name, [{ label: text("Stored as"), value: verbatim(type) }, ...own]];
      }),
    );
    const addStored = (row: FieldRow): FieldRow => {
      const lines = (stored.get(row.path) ?? []).map((fact) => ({
        label: say(fact.label),
        figures: [{ text: say(fact.value) }],
      }));
      const [declared] = lines;
      const type = declared?.figures[0]?.text;
      // Text formats only guess their types.
      const isNew = !isJson(this.table) && !this.table.textOptions && !row.types.some((one) => one.text === type);
      return { ...row, declared: isNew ? type : undefined, details: [...row.details, ...lines] };
    };
    // A table without matching rows still has its columns.
    const unread = [...stored.keys()].map((path) => ({
      path,
      share: 0,
      present: { text: "–" },
      types: [],
      values: [],
      details: [],
    }));
    return {
      type: "fields",
      ...this.input,
      kind: filter.kind,
      view: { ...view, rows: (view.rows.length || hasFilter(this.input) ? view.rows : unread).map(addStored) },
      total: this.total,
      invalid: failure && paragraph(failure, say),
      hint: hint && say(hint),
      warning: warning && say(warning),
    };
  }

  private get total(): number | undefined {
    const { coverage, resume } = this.read ?? {};
    const isAllRead = coverage && !resume && !coverage.isNarrowed && !coverage.gaps.length;
    return this.table.total ?? (isAllRead ? coverage.read : this.footers?.rows);
  }

  private get hasMore(): boolean {
    return !this.read || this.read.resume !== undefined || this.footers?.isAll === false;
  }

  private async run(): Promise<void> {
    const { signal } = this.running;
    this.isReading = true;
    this.failure = undefined;
    try {
      while (this.hasMore && this.isShown && this.spentMs < this.maxSpentMs) {
        const begin = performance.now();
        await Promise.all([this.readRows(begin + STEP_MS, signal), this.readFooters(begin + STEP_MS, signal)]);
        signal.throwIfAborted();
        this.spentMs += performance.now() - begin;
        this.changed();
      }
    } catch (error) {
      if (signal.aborted) return;
      this.failure = asFailure(error);
      this.changed();
    } finally {
      this.isReading = false;
    }
  }

  private async readRows(endsAt: number, signal: AbortSignal): Promise<void> {
    const { table, collector, filter, read } = this;
    if (!read) this.read = await collectRows(table, collector, signal, { filter, endsAt });
    else if (read.resume) this.read = await read.resume(endsAt, signal);
  }

  private async readFooters(endsAt: number, signal: AbortSignal): Promise<void> {
    this.summaries ??= this.summarize?.(signal);
    while (this.summaries && !this.footers?.isAll && performance.now() < endsAt) {
      const next = await this.summaries.next();
      if (next.done) return;
      this.footers = next.value;
    }
  }
}

/** The statistics that the files have stored. They are about all their rows, also those that do not match. */
function describeFooters({ nulls, min, max, bytes }: SummarizedColumn, { files, isAll }: ColumnSummary): Facts {
  const figures = [
    nulls !== undefined && plural(nulls, "1 null", "{0} nulls"),
    min && max && text("from {0} to {1}", min.text, max.text),
    bytes !== undefined && bytes > 0 && size(bytes),
  ].filter((one) => typeof one === "object");
  const label = isAll
    ? plural(files, "In the file", "In all {0} files")
    : plural(files, "In the first file", "In the first {0} files");
  return figures.length ? [{ label, value: figures.reduce((one, other) => text("{0} · {1}", one, other)) }] : [];
}
