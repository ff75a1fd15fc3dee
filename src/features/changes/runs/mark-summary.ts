import { age, count, duration, plural, type Text, text } from "../../../core/text";
import type { Change, ChangeKind } from "../change";
import { countEarlier, listOpenFindings } from "../earlier-findings";
import type { Mark } from "../mark";
import { listShownGaps, type MarkState } from "./current-mark";

/** The state of the window's mark in a few words. */
export interface MarkSummary {
  readonly isBusy: boolean;
  /** The phrases of the summary, which begin with the mark's age or with the counts of the last comparison. */
  readonly parts: readonly Text[];
  readonly findings: number;
  /** The lines of the tooltip. */
  readonly details: readonly Text[];
}

type Counts = Record<ChangeKind, number>;

const FIGURES: Readonly<Record<ChangeKind, (number: Text) => Text>> = {
  added: (number) => text("{0} added", number),
  changed: (number) => text("{0} changed", number),
  deleted: (number) => text("{0} deleted", number),
};
/** The counts of each list of changes. The summary is rebuilt each second, and a report may have 500,000 changes. */
const knownCounts = new WeakMap<readonly Change[], Counts>();

/** Summarizes a state for the status bar. Returns undefined if there is no mark, and none is being taken. */
export function summarizeMark(
  state: MarkState<Pick<Mark, "takenAt" | "coverage">>,
  now: number,
): MarkSummary | undefined {
  const { phase, mark, report, isPartial, isPaused, failure, excluded } = state;
  if (phase === "marking") return { isBusy: true, parts: [text("Marking…")], findings: 0, details: [] };
  if (!mark) return undefined;
  const isBusy = phase !== "marked";
  const marked = text("Marked {0}", formatAge(mark.takenAt, now));
  const isIncomplete = listShownGaps(state).length > 0 || (isPartial && !isBusy);
  const warnings = [...(isIncomplete ? [text("partial result")] : []), ...(failure ? [text("refresh failed")] : [])];
  if (!report) return { isBusy, parts: [marked, ...warnings], findings: 0, details: [] };
  const counts = countKinds(report.changes);
  const kinds = (Object.keys(FIGURES) as ChangeKind[]).filter((kind) => counts[kind] > 0);
  const figures = kinds.map((kind) => FIGURES[kind](count(counts[kind])));
  const findings = listOpenFindings(report).length;
  const compared = formatAge(report.comparedAt, now);
  return {
    isBusy,
    parts: [...(figures.length ? figures : [text("No changes")]), ...countEarlier(report), ...warnings],
    findings,
    details: [
      marked,
      isPaused ? text("Compared {0}, at a breakpoint", compared) : text("Compared {0}", compared),
      plural(findings, "1 finding", "{0} findings"),
      ...(excluded?.changes ? [text("{0} excluded", count(excluded.changes))] : []),
      ...(report.ignored ? [text("{0} ignored", count(report.ignored))] : []),
    ],
  };
}

function formatAge(time: number, now: number): Text {
  const passed = now - time;
  return passed < 1_000 || passed >= 60_000 ? age(time) : text("{0} ago", duration(passed));
}

/** Counts the changes of each kind, without the items that have only expired. */
export function countKinds(changes: readonly Change[]): Counts {
  let counts = knownCounts.get(changes);
  if (!counts) {
    counts = { added: 0, changed: 0, deleted: 0 };
    for (const { kind, isExpired } of changes) if (!isExpired) counts[kind]++;
    knownCounts.set(changes, counts);
  }
  return counts;
}
