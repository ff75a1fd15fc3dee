import type { Coverage } from "../../core/contract/coverage";
import { coverageOf, coverageWarning, isComplete } from "../../core/coverage";
import { type LocaleContext, render, type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { Table } from "../../decoders/table";
import { Counter } from "../../features/count/counter";
import { joinHints } from "../../features/search/remarks";
import type { ExportedRows } from "../../observer/exports/exported-rows";
import type { EstimateCost } from "../../observer/tables/read-meter";
import { countRows } from "../../tables/count/count-rows";
import type { RowFilter } from "../../tables/row-filter";
import { type DataFilter, isSameFilter } from "../../webview/data/filter";
import type { ToData } from "../../webview/data/protocol";
import { type CountChoices, countKey } from "../../webview/shared/count";
import { findGroupValues, GroupLister } from "../count/group-lister";
import { buildGroupsView, type CountSnapshot, exportGroups } from "../count/groups-view";

export type Counted = Extract<ToData, { type: "counted" }>;

/** The count that a table editor shows, whoever computes it. */
export interface ShownCount {
  /** Whether its groups answer this request, too. */
  serves(input: DataFilter, choices: CountChoices): boolean;
  /** Reports the groups again, all of them or only duplicates. */
  list(choices: CountChoices): void;
  /** The values of a listed group. */
  findValues(id: string): readonly Decoded[] | undefined;
  stop(): void;
  dispose(): void;
  toMessage(reader: LocaleContext): Counted;
  export(ids: readonly string[]): ExportedRows;
}

/** One count in a table editor. It keeps reading while the rows of one of its groups are shown. */
export class TableCount implements ShownCount {
  private readonly counter: Counter;
  private readonly lister: GroupLister;
  private readonly running = new AbortController();
  private coverage: Coverage = coverageOf(0);
  private hint: Text | undefined;
  private cost: Text | undefined;
  private state: Counted["state"] = "counting";

  /** @param input what `filter` was compiled from */
  constructor(
    private readonly table: Table,
    private readonly input: DataFilter,
    private readonly filter: RowFilter,
    private choices: CountChoices,
    onChange: () => void,
  ) {
    this.counter = new Counter(choices, {});
    this.lister = new GroupLister(this.counter.groups, onChange);
  }

  serves(input: DataFilter, choices: CountChoices): boolean {
    return isSameFilter(input, this.input) && countKey(choices) === countKey(this.choices);
  }

  /** Reads the whole table, unless it is stopped. */
  async run(estimate?: EstimateCost): Promise<void> {
    const { signal } = this.running;
    this.list();
    try {
      this.coverage = await countRows(this.table, this.counter, signal, {
        filter: this.filter,
        onProgress: (coverage, table) => {
          this.coverage = coverage;
          this.cost = estimate?.(table, coverage.read);
          this.list();
        },
        onHint: (hint) => {
          this.hint = hint;
        },
      });
      this.state = "done";
    } catch (error) {
      this.state = "stopped";
      if (!signal.aborted) throw error;
    } finally {
      this.list();
    }
  }

  list(choices = this.choices): void {
    this.choices = choices;
    this.lister.update({ onlyDuplicates: choices.onlyDuplicates, isReading: this.state === "counting" });
  }

  findValues(id: string): readonly Decoded[] | undefined {
    return findGroupValues(this.lister.listed, id);
  }

  stop(): void {
    this.running.abort();
  }

  dispose(): void {
    this.stop();
    this.lister.dispose();
  }

  toMessage(reader: LocaleContext): Counted {
    const { snapshot, coverage, filter } = this;
    const warning = coverageWarning(coverage);
    const hint = joinHints([
      filter.hint && text("Searched as text. {0}", filter.hint),
      coverage.isNarrowed ? text("Only the matching partitions were read.") : undefined,
      this.hint,
    ]);
    return {
      type: "counted",
      ...this.input,
      kind: filter.kind,
      key: countKey(this.choices),
      view: buildGroupsView(snapshot, reader),
      read: coverage.read,
      state: snapshot.state === "reading" ? "counting" : this.state,
      hint: hint && render(hint, reader),
      warning: warning && render(warning, reader),
      ...(this.cost && this.state === "counting" && { cost: render(this.cost, reader) }),
    };
  }

  export(ids: readonly string[]): ExportedRows {
    return exportGroups(this.snapshot, ids, this.coverage);
  }

  private get snapshot(): CountSnapshot {
    const { by, measure } = this.choices;
    const { listed, isCurrent } = this.lister;
    const atRest = this.state === "done" && isComplete(this.coverage) ? "complete" : "partial";
    return { by, measure, listed, state: this.state === "counting" || !isCurrent ? "reading" : atRest };
  }
}
