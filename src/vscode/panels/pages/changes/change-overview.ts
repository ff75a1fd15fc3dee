// The Summary tab: findings, differences, what others write, and the totals of the groups.

import { clip } from "../../../../core/bytes";
import { count, joinSentences, joinWithComma, plural, type Text, text } from "../../../../core/text";
import { abbreviateNames, MAX_NAMES } from "../../../../core/wording/abbreviate-names";
import { formatPlace, formatPlaces } from "../../../../core/wording/place-names";
import { type CountedFailure, describeFailure } from "../../../../features/changes/failed-commands";
import { type ChangeGroup, countMade, type GroupedReport, LISTED_KINDS } from "../../../../features/changes/groups";
import type { JudgedReport } from "../../../../features/changes/judge";
import { listRunDifferences } from "../../../../features/changes/runs/last-result";
import type { Block, Overview } from "../../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import { formatGroupName, formatName, formatScope, toGroupId, toPlaceId } from "./change-texts";
import { buildDifferences, noteLimit } from "./difference-lines";
import { buildEarlierFindings, buildFindings, buildHints, putNewsFirst } from "./finding-lines";
import { ROWS_TAB, type RunContext, type ShownState } from "./run-context";
import type { Selected } from "./selection";

const MAX_NAME_LENGTH = 40;
const MAX_TOTALS = 10;
/** Smaller groups that are named too because something was deleted in them. */
const MAX_DELETION_TOTALS = 5;
const MAX_NAMED_FAILURES = 3;

/** The overview while there is no report: it explains the next step. */
export function buildIntroduction(
  { phase, mark }: ShownState,
  { run, canRestore }: RunContext,
  write: TableWriter,
): Overview {
  const build = (title: Text, note: Text, ...more: readonly Sentence[]): Overview => ({
    blocks: [{ id: "next", title: write.say(title), remarks: [{ text: write.say(note) }, ...more] }],
    isBusy: phase !== "none" && phase !== "marked",
  });
  if (phase === "marking") return build(text("Marking…"), text("Start your program when the mark is ready."));
  if (!mark)
    return build(
      text("See what your program changes"),
      text("Mark the current state of your servers, run your program, and compare. A mark only reads."),
    );
  const marked = text("The state of {0} is marked.", formatPlaces(mark.places));
  if (phase !== "marked") return build(text("Comparing…"), marked);
  if (run) return build(text("The changes appear when the program pauses or ends"), marked);
  const save = {
    text: write.say(text("A checkpoint lets you restore this state after the run.")),
    link: { label: write.say(text("Save Checkpoint")), action: "saveCheckpoint", row: "" },
  };
  return build(text("Now run your program"), marked, ...(canRestore ? [save] : []));
}

export function buildOverview(
  state: ShownState,
  report: JudgedReport,
  selected: Selected,
  context: RunContext,
  write: TableWriter,
): Overview {
  const { grouped, comparison } = selected;
  const differences = comparison && listRunDifferences(comparison, (message) => write.say(message));
  const link = {
    id: "saveBaseline",
    label: write.say(text("Save as Baseline")),
    title: write.say(text("Saves this run in a file, with which the command line compares later runs.")),
  };
  const remarks = [
    ...(context.busy.length ? [offerExclusion(state, context, write)] : []),
    ...(context.excluded.length ? [describeExclusion(state, context, write)] : []),
  ];
  const findings = buildFindings(state, report, selected, write);
  const evidence = report.failedCommands?.length ? [buildEvidence(report.failedCommands, write)] : [];
  return {
    blocks: [
      ...putNewsFirst([
        { ...findings, remarks: [...(findings.remarks ?? []), ...evidence] },
        ...(report.shapes ? [{ ...buildDifferences(differences, comparison, write), link }] : []),
        ...buildHints(selected, write),
      ]),
      ...(remarks.length ? [{ id: "others", remarks }] : []),
      ...buildEarlierFindings(report, selected, write),
      ...(grouped.groups.length ? [buildTotals(grouped, write)] : []),
    ],
    isBusy: state.phase !== "marked",
  };
}

/** Says what was seen, and not who wrote it, which is unknown. Its link has the places, so it excludes only those named. */
function offerExclusion({ hasEnded }: ShownState, { busy }: RunContext, write: TableWriter): Sentence {
  const names = busy.map(({ name }) => name).join(", ");
  const later = hasEnded
    ? text("{0} kept changing after the program had ended.", names)
    : text("{0} kept changing after this comparison.", names);
  const before = plural(
    busy.length,
    "{1} was already changing before this run.",
    "{1} were already changing before this run.",
    names,
  );
  const note = text(
    "Another program probably writes there. What you exclude is left out of this and future runs, of restores and of baselines, even if your program writes there too.",
  );
  return {
    text: write.say(busy.every(({ wasBusyBefore }) => wasBusyBefore) ? before : later),
    tone: "info",
    note: write.say(note),
    link: {
      label: write.say(busy.length === 1 ? text("Exclude It") : text("Exclude Them")),
      action: "excludeBusy",
      row: busy.map(({ address }) => toPlaceId(address)).join(),
    },
  };
}

function describeExclusion({ excluded: counts }: ShownState, { excluded }: RunContext, write: TableWriter): Sentence {
  const { changes = 0, findings = 0, gaps = 0, consumers = 0 } = counts ?? {};
  const hidden = [
    changes && plural(changes, "1 change", "{0} changes"),
    findings && plural(findings, "1 finding", "{0} findings"),
    gaps && plural(gaps, "1 warning", "{0} warnings"),
    consumers && plural(consumers, "1 consumer", "{0} consumers"),
  ].flatMap((part) => part || []);
  const names = text("Excluded: {0}.", abbreviateNames(excluded));
  return {
    text: write.say(
      hidden.length ? joinSentences(names, text("That hides {0}.", hidden.reduce(joinWithComma))) : names,
    ),
    tone: "muted",
    ...(excluded.length > MAX_NAMES && { note: excluded.join(", ") }),
    link: { label: write.say(text("Include Again…")), action: "include", row: "" },
  };
}

const KIND_COLUMNS = {
  added: text("Added"),
  changed: text("Changed"),
  deleted: text("Deleted"),
  expired: text("Expired"),
};

function buildTotals(grouped: GroupedReport, write: TableWriter): Block {
  const groups = listTotals(grouped);
  const kinds = LISTED_KINDS.filter((kind) => groups.some(({ counts }) => counts[kind]));
  return {
    id: "totals",
    title: write.say(text("What changed")),
    table: {
      columns: [text("Name"), ...kinds.map((kind) => KIND_COLUMNS[kind])].map((label) => write.say(label)),
      lines: groups.map((group) => ({
        id: toGroupId(group),
        name: group.name || group.queue ? formatGroupName(group) : listNames(group),
        place: formatScope(group.first),
        values: kinds.map((kind) => (group.counts[kind] ? write.say(count(group.counts[kind])) : "")),
        isMuted: countMade(group.counts) === 0,
        show: { tab: ROWS_TAB, facet: "group", value: toGroupId(group) },
      })),
    },
    remarks: noteLimit(groups.length, grouped.groups.length, write).map((remark) => ({
      ...remark,
      link: { label: write.say(text("Show All")), action: "showAll", row: "" },
    })),
  };
}

/** Names without a prefix have nothing in common, so the first ones stand for their group. */
const listNames = ({ changes }: ChangeGroup): string =>
  abbreviateNames(
    changes.slice(0, MAX_NAMES).map((change) => clip(formatName(change), MAX_NAME_LENGTH)),
    changes.length,
  );

function listTotals({ groups }: GroupedReport): readonly ChangeGroup[] {
  // A remark about one more group takes as much room as that one.
  if (groups.length <= MAX_TOTALS + 1) return groups;
  const deletions = groups.filter(({ counts }, at) => at >= MAX_TOTALS && counts.deleted > 0);
  return [...groups.slice(0, MAX_TOTALS), ...deletions.slice(0, MAX_DELETION_TOTALS)];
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
