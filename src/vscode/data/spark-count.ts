import { coverageOf } from "../../core/coverage";
import { inSlices } from "../../core/deadline";
import { type LocaleContext, render, type Text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { ExportedRows } from "../../observer/exports/exported-rows";
import type { SparkPlace } from "../../observer/tables/spark";
import type { CountQuestion } from "../../tables/spark/question";
import { type DataFilter, isSameFilter } from "../../webview/data/filter";
import { type CountChoices, countKey } from "../../webview/shared/count";
import { buildGroupRows, findGroupValues, type ListedGroups } from "../count/group-lister";
import { buildGroupsView, type CountSnapshot, exportGroups } from "../count/groups-view";
import { SparkJob } from "./spark-query";
import type { Counted, ShownCount } from "./table-count";

/** A count of a table editor that Spark computes. */
export class SparkCount implements ShownCount {
  private readonly job: SparkJob;
  private listed: ListedGroups | undefined;
  private hint: Text | undefined;

  constructor(
    private readonly input: DataFilter & Pick<Counted, "kind">,
    private readonly choices: CountChoices,
    private readonly onChange: () => void,
  ) {
    this.job = new SparkJob(onChange);
  }

  run(place: SparkPlace, question: CountQuestion): Promise<void> {
    return this.job.run(
      async (run) => {
        const list = await (await import("../../observer/tables/spark")).countOnSpark(place, question, run);
        return { ...list, rows: await inSlices(buildGroupRows(list.groups), run.signal) };
      },
      (list) => {
        this.listed = { ...list, onlyDuplicates: this.choices.onlyDuplicates, isReading: false };
        this.hint = list.hint;
      },
    );
  }

  /** Spark has sent only the listed groups, so it cannot switch between all groups and duplicates. */
  serves(input: DataFilter, choices: CountChoices): boolean {
    const own = this.choices;
    return (
      isSameFilter(input, this.input) &&
      countKey(choices) === countKey(own) &&
      choices.onlyDuplicates === own.onlyDuplicates
    );
  }

  list(): void {
    this.onChange();
  }

  findValues(id: string): readonly Decoded[] | undefined {
    return findGroupValues(this.listed, id);
  }

  stop(): void {
    this.job.cancel();
  }

  dispose(): void {
    this.job.dispose();
  }

  toMessage(reader: LocaleContext): Counted {
    const { listed, hint } = this;
    return {
      type: "counted",
      ...this.input,
      key: countKey(this.choices),
      view: listed && buildGroupsView(this.snapshot, reader),
      read: listed?.total ?? 0,
      state: listed ? "done" : this.job.state === "running" ? "counting" : "stopped",
      hint: hint && render(hint, reader),
      spark: this.job.describe(reader),
    };
  }

  export(ids: readonly string[]): ExportedRows {
    return exportGroups(this.snapshot, ids, coverageOf(this.listed?.total ?? 0));
  }

  private get snapshot(): CountSnapshot {
    const { by, measure } = this.choices;
    return { by, measure, listed: this.listed, state: this.listed ? "complete" : "partial" };
  }
}
