// What stands above the table: the heading, the note, the findings and the totals.

import { shownPath } from "../../../core/address";
import { isComplete } from "../../../core/coverage";
import { countBy } from "../../../core/group-by";
import { count, joinSentences, type Text, text, time } from "../../../core/text";
import { type ChangeGroup, countMade, type GroupedReport } from "../../../features/changes/groups";
import { describeChecked } from "../../../features/changes/judge";
import { CHANGE_RULES } from "../../../features/rules/catalog";
import type { MarkState } from "../../../observer/changes/current-mark";
import type { Mark } from "../../../observer/changes/mark";
import type { Overview, Sentence } from "../../../webview/panel/protocol";
import type { TableWriter } from "../table-writer";
import { formatCounts, formatGroupName, formatLocation, spellCounts, toGroupId } from "./change-texts";

/** The state, with as much of its mark as the panel shows. */
export type ShownState = MarkState<Pick<Mark, "takenAt" | "locations" | "coverage">>;

const MAX_TOTALS = 10;
/** Smaller groups that are named too because something was deleted in them. */
const MAX_DELETION_TOTALS = 5;
const MAX_FINDINGS = 100;

export function formatHeading(state: ShownState, grouped: GroupedReport | undefined): Text {
  const { phase, progress = 0, mark, report } = state;
  if (phase === "marking") return progress ? text("Marking… {0} items read", count(progress)) : text("Marking…");
  if (phase === "comparing") return progress ? text("Comparing… {0} items read", count(progress)) : text("Comparing…");
  if (!mark) return text("There is no mark");
  if (!report || !grouped) return isComplete(mark.coverage) ? text("Marked") : text("Partly marked");
  const [made, findings] = [countMade(grouped.counts), report.findings.length];
  const parts = [
    made === 0 ? text("No changes") : made === 1 ? text("1 change") : text("{0} changes", count(made)),
    ...(findings ? [findings === 1 ? text("1 finding") : text("{0} findings", count(findings))] : []),
    ...(report.ignored ? [text("{0} ignored", count(report.ignored))] : []),
    ...(isComplete(report.coverage) ? [] : [text("partial result")]),
  ];
  return parts.reduce((first, second) => text("{0} · {1}", first, second));
}

/** The overview while there is no report: it explains the next step. */
export function buildIntroduction({ phase, mark }: ShownState, write: TableWriter): Overview {
  const build = (note: Text, id: string, label: Text): Overview => ({
    note: write.say(note),
    button: { id, label: write.say(label) },
    findings: [],
    totals: [],
    isBusy: id === "stop",
  });
  if (phase === "marking") return build(text("Start your program when the mark is ready."), "stop", text("Stop"));
  if (!mark) {
    const note = text(
      "Take a mark, run your program, and see here what has changed. A mark stays in memory until the window is reloaded.",
    );
    return build(note, "mark", text("Mark Now"));
  }
  const marked = text("{0} was marked at {1}.", formatMarked(mark), time(mark.takenAt));
  if (phase !== "marked") return build(marked, "stop", text("Stop"));
  return build(joinSentences(marked, text("Now run your program.")), "compare", text("Show Changes"));
}

export function buildOverview(state: ShownState, grouped: GroupedReport, write: TableWriter): Overview {
  const { mark, phase } = state;
  const groups = listTotals(grouped);
  const names = countBy(groups, (group) => [formatGroupName(group)]);
  const more = grouped.groups.length - groups.length;
  const note =
    mark &&
    text(
      "Changes in {0} by anyone since {1}. What was undone in between is not seen.",
      formatMarked(mark),
      time(mark.takenAt),
    );
  return {
    note: note ? write.say(note) : "",
    findings: [...grouped.findings].slice(0, MAX_FINDINGS).map(([value, finding]) => ({
      facet: "finding",
      value,
      label: write.say(finding.text),
      tone: finding.severity,
      fix: write.say(CHANGE_RULES[finding.rule].fix),
      actions: finding.searchText ? ["find", "ignore"] : ["ignore"],
    })),
    verdict: buildVerdict(state, grouped, write),
    totals: groups.map((group) => {
      const [name, location] = [formatGroupName(group), formatLocation(group.first)];
      return {
        facet: "group",
        value: toGroupId(group),
        label: names.get(name) === 1 ? name : `${location} › ${name}`,
        counts: formatCounts(group.counts, write),
        title: `${location} · ${spellCounts(group.counts, write)}`,
        ...(countMade(group.counts) === 0 && { tone: "muted" }),
      };
    }),
    ...(more > 0 && { moreTotals: write.say(text("and {0} more", count(more))) }),
    isBusy: phase !== "marked",
  };
}

function listTotals({ groups }: GroupedReport): readonly ChangeGroup[] {
  // "and 1 more" takes as much room as that one.
  if (groups.length <= MAX_TOTALS + 1) return groups;
  const deletions = groups.filter(({ counts }, at) => at >= MAX_TOTALS && counts.deleted > 0);
  return [...groups.slice(0, MAX_TOTALS), ...deletions.slice(0, MAX_DELETION_TOTALS)];
}

function buildVerdict(
  { phase, isPartial, isPaused, report }: ShownState,
  { findings, counts }: GroupedReport,
  write: TableWriter,
): Sentence | undefined {
  const say = (message: Text, tone?: Sentence["tone"]) => ({ text: write.say(message), ...(tone && { tone }) });
  if (phase === "checking") return say(text("Checking the rules…"));
  if (isPartial) return say(text("Not all rules were checked. Refresh to check them."), "info");
  if (findings.size > MAX_FINDINGS) return say(text("Only the first {0} findings are listed.", MAX_FINDINGS), "info");
  if (countMade(counts) === 0) return undefined;
  if (isPaused) return say(text("The program is paused, so held locks and unread records are not reported."), "info");
  if (findings.size || !report) return undefined;
  const none = isComplete(report.coverage) ? text("No findings.") : text("No findings in what could be read.");
  return say(joinSentences(none, describeChecked(report.checked)), "info");
}

/** `local`, or `local › redis/2/lock:` for a single location. */
function formatMarked({ locations }: Pick<Mark, "locations">): string {
  const [only, other] = locations;
  if (only && !other) return `${only.profile} › ${shownPath([only.connection, ...only.path.filter(Boolean)])}`;
  return [...new Set(locations.map(({ profile }) => profile))].join(", ");
}
