import { hash } from "node:crypto";
import { clip } from "../../../core/bytes";
import { inSlices, TimeSlice } from "../../../core/deadline";
import { hasCode } from "../../../core/failure";
import type { Text } from "../../../core/text";
import type { Change } from "../../../features/changes/change";
import { summarizeFields } from "../../../features/changes/fields";
import { type GroupedReport, groupChanges } from "../../../features/changes/groups";
import type { JudgedReport } from "../../../features/changes/judge";
import { findOutliers, type Sample } from "../../../features/changes/outliers";
import { type ChangeValues, hasValue, type ReadValues } from "../../../observer/changes/change-values";
import type { Choices } from "../../../webview/panel/protocol";
import type { GroupFields } from "./change-details";
import { MORE } from "./change-rows";
import { formatPreview, formatShortName, listAllFields } from "./change-texts";
import { type SelectedGroup, type Selection, selectChanges } from "./selection";

/** Limits of what the details of a group decode. */
const MAX_SUMMARIZED = 2_000;
const MAX_SUMMARIZED_FIELDS = 100_000;
const MAX_SUMMARIZED_LENGTH = 1_000;

/** What a row stands for: a change, or else its whole group. */
export interface RowTarget {
  readonly group: SelectedGroup;
  readonly change?: Change;
}

export interface Selected {
  readonly grouped: GroupedReport;
  readonly selection: Selection;
}

/** One report in the panel: its groups, the rows for the user's choices, and the values decoded for visible rows. */
export class ReportView {
  /** of the latest choices for which selecting has ended */
  selected?: Selected;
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
  ) {}

  /** Resolves with undefined if other choices or another report came first. */
  select({ filter, facets }: Choices): Promise<Selected | undefined> {
    const key = JSON.stringify([filter.trim(), facets]);
    if (this.selecting?.key !== key) {
      this.selecting?.stop.abort();
      const stop = new AbortController();
      const signal = AbortSignal.any([stop.signal, this.closing.signal]);
      this.grouping ??= inSlices(groupChanges(this.report), this.closing.signal);
      const result = this.grouping.then(async (grouped) => {
        const selected = {
          grouped,
          selection: await selectChanges(grouped, { filter, facets }, this.readValues, signal),
        };
        if (!signal.aborted) this.selected = selected;
        return selected;
      });
      this.selecting = { key, stop, result };
    }
    return this.selecting.result.catch(ignoreCancellation);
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

  private async loadPreviews(ids: readonly string[], signal: AbortSignal): Promise<void> {
    const changes = ids.flatMap((id) => this.find(id)?.change ?? []).filter((change) => !this.previews.has(change));
    const slice = new TimeSlice();
    for (const change of changes) {
      this.previews.set(change, formatPreview(await this.readValues(change, signal)));
      this.hasNews = true;
      if (slice.isOver) await slice.next(signal);
    }
  }

  private async loadDetails({ change, group }: RowTarget, signal: AbortSignal): Promise<void> {
    const target = change ?? group;
    if (this.opened?.target === target) return;
    const decoded = change
      ? { values: await this.readValues(change, signal) }
      : { fields: await this.summarize(group, signal) };
    if (signal.aborted) return;
    this.opened = { target, ...decoded };
    this.hasNews = true;
  }

  private async summarize({ matches }: SelectedGroup, signal: AbortSignal): Promise<GroupFields> {
    const slice = new TimeSlice();
    const [values, expiries]: [Sample[], Sample[]] = [[], []];
    let fieldCount = 0;
    for (const change of matches.slice(0, MAX_SUMMARIZED)) {
      if (fieldCount > MAX_SUMMARIZED_FIELDS) break;
      if (slice.isOver) await slice.next(signal);
      const [name, expiresAt] = [formatShortName(change), change.after?.expiresAt];
      // Seconds, and at least one, so that a key that is about to expire still has an order of magnitude.
      const left = expiresAt && Math.max(1, Math.round((expiresAt - this.report.comparedAt) / 1_000));
      if (left) expiries.push({ name, fields: [["", `${left}`]] });
      const { after } = change.after ? await this.readValues(change, signal) : {};
      if (!hasValue(after)) continue;
      const fields = listAllFields(after).map(([path, value]) => [path, shortenValue(value)] as const);
      fieldCount += fields.length;
      values.push({ name, fields });
    }
    return {
      fields: summarizeFields(values.flatMap(({ fields }) => fields)),
      read: values.length,
      outliers: findOutliers(values),
      expiryOutliers: findOutliers(expiries),
    };
  }
}

/** Long values that differ stay different. */
const shortenValue = (value: string): string =>
  value.length > MAX_SUMMARIZED_LENGTH ? clip(value, 100) + hash("sha256", value) : value;

function ignoreCancellation(error: unknown): undefined {
  if (!hasCode(error, "cancelled")) throw error;
}
