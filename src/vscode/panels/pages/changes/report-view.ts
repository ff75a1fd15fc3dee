import { inSlices, TimeSlice } from "../../../../core/deadline";
import { hasCode } from "../../../../core/failure";
import type { Text } from "../../../../core/text";
import { compareRun, type RunComparison } from "../../../../features/changes/baseline/compare-run";
import type { Change } from "../../../../features/changes/change";
import type { ChangeValues, ReadValues } from "../../../../features/changes/change-values";
import { listOpenFindings } from "../../../../features/changes/earlier-findings";
import { summarizeFields } from "../../../../features/changes/fields";
import { type GroupedReport, groupChanges } from "../../../../features/changes/groups";
import {
  examineChanges,
  findHints,
  type Hint,
  type HintSource,
  type ReportHints,
} from "../../../../features/changes/hints";
import type { JudgedReport } from "../../../../features/changes/judge";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import type { GroupFields } from "./change-details";
import { MORE } from "./change-rows";
import { formatPreview } from "./change-texts";
import { toFileValues } from "./file-lines";
import { toPlainValues } from "./plain-values";
import { type Selected, type SelectedGroup, selectChanges } from "./selection";

/** What a row stands for: a change, or else its whole group. */
export interface RowTarget {
  readonly group: SelectedGroup;
  readonly change?: Change;
}

/** The reports of one comparison share their changes, and so their hints. */
const knownHints = new WeakMap<readonly Change[], ReportHints>();
const NO_HINTS: ReportHints = { hints: [], unexamined: 0 };

/** One report in the panel: its groups, the rows for the user's choices, and the values decoded for visible rows. */
export class ReportView {
  /** of the latest choices for which selecting has ended */
  selected?: Selected;
  readonly comparison?: RunComparison;
  private readonly closing = new AbortController();
  private grouping?: Promise<GroupedReport>;
  private selecting?: { readonly key: string; readonly stop: AbortController; readonly result: Promise<Selected> };
  private loading = new AbortController();
  /** true: something was decoded that the panel does not show yet */
  private hasNews = false;
  private opened?: { readonly target: Change | SelectedGroup; values?: ChangeValues; fields?: GroupFields };

  /** @param previews shared with the other reports of the same comparison */
  constructor(
    readonly report: JudgedReport,
    readonly readValues: ReadValues,
    readonly previews: WeakMap<Change, Text>,
  ) {
    const { shapes, previousRun } = report;
    this.comparison = shapes && previousRun && compareRun(previousRun, shapes);
  }

  private readonly readPlain: ReadValues = async (change, signal) =>
    toPlainValues(change, await this.readValues(change, signal));

  /** Like `readValues`, but without wrappers, and with the lines of a file where they are known. */
  readonly readShown: ReadValues = async (change, signal) => toFileValues(change) ?? this.readPlain(change, signal);

  /** Resolves with undefined if other choices or another report came first. */
  select({ filter, facets }: Choices): Promise<Selected | undefined> {
    const found = knownHints.get(this.report.changes) ?? NO_HINTS;
    const key = JSON.stringify([filter.trim(), facets, found.hints.length, found.unexamined]);
    if (this.selecting?.key !== key) {
      this.selecting?.stop.abort();
      const stop = new AbortController();
      const signal = AbortSignal.any([stop.signal, this.closing.signal]);
      const result = this.group().then(async (grouped) => {
        const hints = listNewHints(found, grouped);
        const { comparison } = this;
        const selected = {
          grouped,
          comparison,
          hints,
          unexamined: found.unexamined,
          selection: await selectChanges(grouped, hints, { filter, facets, comparison }, this.readShown, signal),
        };
        if (!signal.aborted) this.selected = selected;
        return selected;
      });
      this.selecting = { key, stop, result };
    }
    return this.selecting.result.catch(ignoreCancellation);
  }

  /** Finds the hints, for which the first table does not wait. */
  async loadHints(onLoaded: () => void): Promise<void> {
    if (knownHints.has(this.report.changes)) return;
    const found = await this.group()
      .then(({ groups }) => findHints(groups, this.hintSource, this.closing.signal))
      .catch(ignoreCancellation);
    if (!found) return;
    knownHints.set(this.report.changes, found);
    onLoaded();
  }

  find(id: string): RowTarget | undefined {
    for (const group of this.selected?.selection.groups ?? []) {
      const change = group.rows.get(id);
      if (change || id === group.id || id === MORE + group.id) return { group, change };
    }
    return undefined;
  }

  /** What has been decoded for the details of a row. */
  getDecoded({ change, group }: RowTarget): { readonly values?: ChangeValues; readonly fields?: GroupFields } {
    return this.opened?.target === (change ?? group) ? this.opened : {};
  }

  /**
   * Decodes what these rows still lack, and cancels the last call.
   * @param onLoaded called after the previews, and after the details
   */
  async load(ids: readonly string[], open: string | undefined, onLoaded: () => void): Promise<void> {
    this.loading.abort();
    this.loading = new AbortController();
    const signal = AbortSignal.any([this.loading.signal, this.closing.signal]);
    const target = open === undefined ? undefined : this.find(open);
    const parts = [this.loadPreviews(ids, signal), ...(target ? [this.loadDetails(target, signal)] : [])];
    const announce = () => {
      if (!this.hasNews) return;
      this.hasNews = false;
      onLoaded();
    };
    await Promise.all(parts.map((part) => part.catch(ignoreCancellation).then(announce)));
  }

  close(): void {
    this.closing.abort();
  }

  private group(): Promise<GroupedReport> {
    const { report } = this;
    this.grouping ??= inSlices(groupChanges({ ...report, findings: listOpenFindings(report) }), this.closing.signal);
    return this.grouping;
  }

  private async loadPreviews(ids: readonly string[], signal: AbortSignal): Promise<void> {
    const changes = ids.flatMap((id) => this.find(id)?.change ?? []).filter((change) => !this.previews.has(change));
    const slice = new TimeSlice();
    for (const change of changes) {
      this.previews.set(change, formatPreview(change, await this.readShown(change, signal)));
      this.hasNews = true;
      if (slice.isOver) await slice.next(signal);
    }
  }

  private async loadDetails({ change, group }: RowTarget, signal: AbortSignal): Promise<void> {
    const target = change ?? group;
    if (this.opened?.target === target) return;
    const decoded = change
      ? { values: await this.readShown(change, signal) }
      : { fields: await this.summarize(group, signal) };
    if (signal.aborted) return;
    this.opened = { target, ...decoded };
    this.hasNews = true;
  }

  private async summarize({ matches }: SelectedGroup, signal: AbortSignal): Promise<GroupFields> {
    const { values, hints } = await examineChanges(matches, this.hintSource, signal);
    return { fields: summarizeFields(values.flatMap(({ fields }) => fields)), read: values.length, hints };
  }

  private get hintSource(): HintSource {
    return { readValues: this.readPlain, comparedAt: this.report.comparedAt };
  }
}

/** Leaves out a hint about the same items as a finding, which says more. */
function listNewHints({ hints }: ReportHints, { flagged }: GroupedReport): Selected["hints"] {
  const isFound = ({ changes }: Hint) =>
    changes[0] &&
    flagged
      .get(changes[0])
      ?.some(
        (finding) =>
          finding.items.length === changes.length && changes.every((change) => flagged.get(change)?.includes(finding)),
      );
  return new Map(hints.flatMap((hint, at) => (isFound(hint) ? [] : [[`hint ${at}`, hint]])));
}

function ignoreCancellation(error: unknown): undefined {
  if (!hasCode(error, "cancelled")) throw error;
}
