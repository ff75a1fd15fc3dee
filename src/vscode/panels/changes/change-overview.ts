// What stands above the table: the heading, the note, the findings and the totals.

import { type Address, containsAddress } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import { gapText, isComplete } from "../../../core/coverage";
import { countBy } from "../../../core/group-by";
import { count, joinSentences, plural, type Text, text, time } from "../../../core/text";
import { countEarlier, listEarlier } from "../../../features/changes/earlier-findings";
import { type CountedFailure, describeFailure } from "../../../features/changes/failed-commands";
import { type ChangeGroup, countMade, type GroupedReport } from "../../../features/changes/groups";
import { describeChecked } from "../../../features/changes/judge";
import { listShownGaps, type MarkState } from "../../../observer/changes/current-mark";
import type { Mark } from "../../../observer/changes/mark";
import { formatPlace, formatPlaces } from "../../../observer/changes/place-names";
import type { Overview } from "../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../webview/panel/protocol/sections";
import type { TableWriter } from "../table-writer";
import { formatCounts, formatGroupName, formatScope, spellCounts, toGroupId, toPlaceId } from "./change-texts";
import { buildDifferences } from "./difference-lines";
import { buildFindingLines, MAX_FINDINGS } from "./finding-lines";
import type { Selected } from "./selection";

/** The state, with as much of its mark as the panel shows. */
export type ShownState = MarkState<Pick<Mark, "takenAt" | "places" | "coverage">>;

const MAX_TOTALS = 10;
/** Smaller groups that are named too because something was deleted in them. */
const MAX_DELETION_TOTALS = 5;
/** Number of rules up to which the verdict names them. Otherwise a click does. */
const MAX_NAMED_RULES = 3;
const MAX_NAMED_FAILURES = 3;

export function formatHeading(state: ShownState, grouped: GroupedReport | undefined): Text {
  const { phase, progress = 0, mark, report } = state;
  if (phase === "marking")
    return progress ? plural(progress, "Marking… 1 item read", "Marking… {0} items read") : text("Marking…");
  if (phase === "comparing")
    return progress ? plural(progress, "Comparing… 1 item read", "Comparing… {0} items read") : text("Comparing…");
  if (!mark) return text("There is no mark");
  if (!report || !grouped) return listShownGaps(state).length === 0 ? text("Marked") : text("Partly marked");
  const [made, findings] = [countMade(grouped.counts), grouped.findings.size];
  const parts = [
    made === 0 ? text("No changes") : plural(made, "1 change", "{0} changes"),
    ...(findings ? [plural(findings, "1 finding", "{0} findings")] : []),
    ...countEarlier(report),
    ...(report.ignored ? [text("{0} ignored", count(report.ignored))] : []),
    ...(isComplete(report.coverage) ? [] : [text("partial result")]),
  ];
  return parts.reduce((first, second) => text("{0} · {1}", first, second));
}

/** The overview while there is no report: it explains the next step. */
export function buildIntroduction({ phase, mark }: ShownState, canRestore: boolean, write: TableWriter): Overview {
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
  const marked = text("{0} was marked at {1}.", formatPlaces(mark.places), time(mark.takenAt));
  if (phase !== "marked") return build(marked, "stop", text("Stop"));
  const ready = build(joinSentences(marked, text("Now run your program.")), "compare", text("Show Changes"));
  const save = {
    id: "saveCheckpoint",
    label: write.say(text("Save Checkpoint")),
    title: write.say(text("Saves these places, so that you can restore them after the run.")),
  };
  return { ...ready, links: [...buildLinks({ phase }, write), ...(canRestore ? [save] : [])] };
}

export function buildOverview(
  state: ShownState,
  selected: Selected,
  canRestore: boolean,
  write: TableWriter,
): Overview {
  const { mark, phase, report } = state;
  const { grouped } = selected;
  const groups = listTotals(grouped);
  const names = countBy(groups, (group) => [formatGroupName(group)]);
  const more = grouped.groups.length - groups.length;
  const note =
    mark &&
    text(
      "Changes in {0} by anyone since {1}. What was undone in between is not seen.",
      formatPlaces(mark.places),
      time(mark.takenAt),
    );
  const restore = {
    id: "restoreAndRunAgain",
    label: write.say(text("Restore and Run Again")),
    title: write.say(text("Restore Checkpoint")),
  };
  return {
    note: mark ? formatPlaces(mark.places) : "",
    help: note && write.say(note),
    links: [...buildLinks(state, write), ...(canRestore ? [restore] : [])],
    findings: report ? buildFindingLines(report, selected, write) : [],
    verdict: buildVerdict(state, grouped, write),
    ...(report?.failedCommands?.length && { evidence: buildEvidence(report.failedCommands, write) }),
    ...(report?.shapes && { differences: buildDifferences(selected.comparison, write) }),
    totals: groups.map((group) => {
      const [name, scope] = [formatGroupName(group), formatScope(group.first)];
      return {
        facet: "group",
        value: toGroupId(group),
        label: names.get(name) === 1 ? name : `${scope} › ${name}`,
        counts: formatCounts(group.counts, write),
        title: `${scope} · ${spellCounts(group.counts, write)}`,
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
  if (findings.size + (report?.previous.filter(({ status }) => status !== "stillThere").length ?? 0) > MAX_FINDINGS)
    return say(text("Only the first {0} findings are listed.", MAX_FINDINGS), "info");
  if (countMade(counts) === 0 && !report?.consumed.length) return undefined;
  if (isPaused) return say(text("The program is paused, so held locks and unread records are not reported."), "info");
  if (findings.size || !report) return undefined;
  const { checked, coverage, unchecked } = report;
  const isWhole = isComplete(coverage) && unchecked.length === 0;
  const none = listEarlier(report, "unknown").length
    ? text("No new findings.")
    : isWhole
      ? text("No findings.")
      : text("No findings in what could be read.");
  const all = describeChecked(checked);
  const brief =
    checked.length > MAX_NAMED_RULES
      ? text("The places above were checked for {0} kinds of bugs.", checked.length)
      : all;
  return { ...say(joinSentences(none, brief), "info"), ...(brief !== all && { note: write.say(all) }) };
}

/** The most frequent failures. A click shows the others, and whose they are. */
function buildEvidence(failures: readonly CountedFailure[], write: TableWriter): Sentence {
  const join = (parts: readonly Text[]) => parts.map((part) => write.say(part)).join(" · ");
  const all = failures.map(describeFailure);
  const rest = all.slice(MAX_NAMED_FAILURES);
  const servers = [...new Set(failures.map(({ address }) => formatPlace(address)))].join(", ");
  const scope = text(
    "Counted by the server of {0}, for all its clients and databases. A program may expect such errors.",
    servers,
  );
  return {
    text: join([
      ...all.slice(0, MAX_NAMED_FAILURES),
      ...(rest.length ? [text("and {0} more", count(rest.length))] : []),
    ]),
    tone: "info",
    note: join([...rest, scope]),
  };
}

function buildLinks({ excluded }: ShownState, write: TableWriter): NonNullable<Overview["links"]> {
  const change = { id: "places", label: write.say(text("Change…")), title: write.say(text("Marked Places")) };
  if (!excluded) return [change];
  const { changes, findings, gaps, consumers } = excluded;
  const title = text(
    "Excludes {0}, {1}, {2} and {3}. Click to show a place again.",
    plural(changes, "1 change", "{0} changes"),
    plural(findings, "1 finding", "{0} findings"),
    plural(gaps, "1 warning", "{0} warnings"),
    plural(consumers, "1 consumer", "{0} consumers"),
  );
  const label = text("{0} excluded", count(changes + findings + gaps + consumers));
  return [change, { id: "include", label: write.say(label), title: write.say(title) }];
}

export const listAllGaps = (state: ShownState): readonly Gap[] => [
  ...listShownGaps(state),
  ...(state.report?.unchecked ?? []),
];

/** What was not read or checked, each with a link that excludes its place. */
export function buildWarnings(state: ShownState, grouped: GroupedReport | undefined, write: TableWriter): Sentence[] {
  // A gap of a whole marked place, such as "names only", is no reason to hide its changes.
  const isOwn = (place: Address) =>
    state.mark?.places.some((marked) => containsAddress(place, marked)) &&
    (grouped?.groups.some(({ first }) => containsAddress(place, first.address)) ?? true);
  const toLink = (place: Address) => ({
    label: write.say(text("Exclude {0}", formatPlace(place))),
    action: "exclude",
    row: toPlaceId(place),
  });
  return [
    ...listAllGaps(state).map((gap) => ({
      text: write.say(gapText(gap)),
      ...(gap.place && !isOwn(gap.place) && { link: toLink(gap.place) }),
    })),
    ...[state.report?.caveats ?? [], state.report?.settingProblems ?? [], state.report?.storeProblem ?? []]
      .flat()
      .map((sentence) => ({ text: write.say(sentence) })),
  ];
}
