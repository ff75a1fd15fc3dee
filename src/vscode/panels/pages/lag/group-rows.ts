import { shown } from "../../../../core/bytes";
import type { GroupSample, LagKind } from "../../../../core/contract/lag";
import { count, duration, joinSentences, type LocaleContext, type Text, text } from "../../../../core/text";
import { explainDeadLetters } from "../../../../core/wording/dead-letter-text";
import { getLeadingNote } from "../../../../features/lag/containers/group-containers";
import { describeVerdict } from "../../../../features/lag/group-text";
import { nameMember } from "../../../../features/lag/member-name";
import { OWN_ACTIONS } from "../../../../features/lag/own-actions";
import {
  type GroupLag,
  getDeadLetters,
  groupRank,
  isPausedNow,
  type LagSnapshot,
  listMissing,
  VERDICTS,
  type VerdictState,
} from "../../../../features/lag/snapshot";
import type { Period } from "../../../../webview/panel/protocol/sections";
import type { Cell, Row } from "../../../../webview/panel/protocol/table";
import type { Table } from "../../frame/kind";
import { isTrouble, NONE, TableWriter, writeRows } from "../../frame/table-writer";
import { cellWords, findLagCaveat, groupLag, rowTone, timeLagCell, VERDICT } from "../monitors/lag-figures";
import type { KindView } from "./kind-view";
import { KIND_VIEWS, listViews } from "./kinds";
import { sparkCell } from "./lag-spark";

export const formatRowCount = ([view, other]: readonly KindView[], all: number): Text =>
  view && !other ? view.summarize(all) : text("{0} queues and groups", count(all));

/** Whether a row is in trouble, or may be: a silent consumer can be one that hangs. A paused one is being debugged. */
export const needsLook = (group: GroupLag): boolean =>
  isTrouble(rowTone(group)) ||
  group.verdict.state === "SILENT" ||
  isPausedNow(group) ||
  getLeadingNote(group) !== undefined;

/** All rows of the panel, worst first, and their facets. Without the parts that only visible rows need. */
export async function groupTable(
  snapshot: LagSnapshot,
  reader: LocaleContext,
  actions: (sample: GroupSample) => readonly string[],
  offered?: readonly LagKind[],
): Promise<Table> {
  const { groups, takenAt } = snapshot;
  const write = new TableWriter(reader);
  const views = listViews(groups, offered);
  const verdicts = groups.map(({ verdict }) => verdict.state);
  // A filter stays when its last row has gone, since it may still hide the others.
  const facets = listViews([], offered).flatMap((view) => {
    const rows = groups.filter(({ sample }) => KIND_VIEWS[sample.kind] === view);
    return view.facets.map(({ id, label, ...parts }) => write.facet(id, label, { rows, ...parts }));
  });
  // The snapshot is sorted by verdict, which does not count failed jobs.
  const urgent = groups.filter(needsLook);
  const sorted = [...urgent, ...groups.filter((group) => !needsLook(group))];
  return {
    ...(urgent[0] && { suggested: urgent[0].sample.id }),
    rows: await writeRows(sorted, (group) => groupRow(group, reader, actions(group.sample))),
    facets: [write.states("verdict", text("Verdict"), VERDICTS, VERDICT, verdicts), ...facets],
    takenAt,
    summary: write.summary(groups, rowTone, (all) => formatRowCount(views, all)),
    missing: write.missing(listMissing(snapshot)),
  };
}

/** @param range only for a visible row: adds the tooltips, and the line chart of the lag in that time */
export function groupRow(group: GroupLag, reader: LocaleContext, actions: readonly string[], range?: Period): Row {
  const closely = range !== undefined;
  const remark = needsLook(group) ? undefined : group.cause?.text;
  const caveat = closely ? (remark ?? findLagCaveat(group)) : undefined;
  const write = new TableWriter(reader);
  const { sample, verdict, containers } = group;
  const view = KIND_VIEWS[sample.kind];
  return {
    id: sample.id,
    cells: {
      group: view.formatName(sample.id),
      verdict: {
        ...write.state({ word: cellWords(group), tone: rowTone(group) }),
        ...(closely ? { title: write.say(headline(group)) } : {}),
        sort: groupRank(group),
      },
      lag: {
        ...write.figure(groupLag(group), group.lag.total?.toString(), sample.problem?.why ?? caveat ?? leftLag(group)),
        ...(caveat && { icon: { name: "info", label: write.say(caveat) } }),
      },
      timeLag: timeLagCell(group, write, view.timeLagMethod),
      trend: sparkCell(group, write, range),
      cause: group.cause || needsLook(group) ? write.say(group.cause?.text ?? headline(group)) : "",
      eta: etaCell(group, write),
      ...view.cells(group, write, closely),
    },
    search: [
      sample.id,
      ...(sample.members ?? []).map(
        (one) => `${one.clientId} ${one.host} ${sample.kind === "group" ? nameMember(one, undefined) : ""}`,
      ),
      ...[...(containers?.members.values() ?? [])].map(({ name }) => name),
    ].join("\n"),
    facets: {
      verdict: [verdict.state],
      ...Object.fromEntries(view.facets.map(({ id, getValues }) => [id, getValues(group)])),
    },
    actions,
  };
}

/** The verdict of a group, after its reason if that is the user's own action or a halted connector. A container's fate replaces it. */
export function headline(group: GroupLag): Text {
  const letters = getDeadLetters(group);
  if (letters) return explainDeadLetters(letters);
  if (group.ownAction === "pause") return group.programs?.pause?.text ?? formatVerdict(group);
  const { note } = group.containers ?? {};
  if (note?.kind === "stop") return joinSentences(note.text, formatVerdict(group));
  if (note && note === getLeadingNote(group)) return note.text;
  if (group.ownAction) return joinSentences(OWN_ACTIONS[group.ownAction], formatVerdict(group));
  const { halt, name = "" } = group.sample.connector ?? {};
  if (!halt) return formatVerdict(group);
  const reason =
    halt === "paused"
      ? text("The connector {0} is paused.", shown(name))
      : text("The connector {0} is stopped.", shown(name));
  return joinSentences(reason, formatVerdict(group));
}

/** The verdict of a group as one sentence. It names no partition if it is about all of them. */
export function formatVerdict(group: GroupLag): Text {
  const { verdict, lag, leftLag: left = 0n } = group;
  return verdict.state === "OK" && (lag.total ?? 0n) === left ? verdict.summary : describeVerdict(group);
}

const leftLag = (group: GroupLag): Text | undefined =>
  group.leftLag === undefined
    ? undefined
    : text("Includes {0} in topics that the group has left.", count(group.leftLag));

/**
 * When unread records will be lost, if that is soon; otherwise when the group will have caught up, or how long records
 * are kept.
 */
function etaCell({ verdict: { eta, lossIn, warning } }: GroupLag, write: TableWriter): Cell {
  const loss =
    lossIn === undefined ? undefined : lossIn ? text("loss in {0}", duration(lossIn)) : text("loss imminent");
  if (loss && warning) return write.cell(loss, { tone: "error", sort: -1, title: warning });
  return eta === undefined ? write.muted(loss ?? NONE) : write.cell(duration(eta), { sort: Math.round(eta) });
}

/** Whether the group needs attention. */
const inTrouble = (state: VerdictState): boolean => isTrouble(VERDICT[state].tone);

/** Whether the group keeps up again, or will soon. */
const isWell = (state: VerdictState): boolean => state === "OK" || state === "TXN_TAIL" || state === "CATCHING_UP";

interface Notice {
  readonly kind: "trouble" | "recovered";
}

/**
 * The notification for a watched group, if any: when it gets into trouble, when unread records have been deleted as
 * well, and when it has recovered. A rebalance or a missing sample causes none.
 * @param told the verdict of the last notification
 */
export function buildNotice(told: VerdictState | undefined, state: VerdictState): Notice | undefined {
  const wasInTrouble = told !== undefined && inTrouble(told);
  if (inTrouble(state)) {
    const isWorse = state === "DATA_LOSS" && told !== "DATA_LOSS";
    return !wasInTrouble || isWorse ? { kind: "trouble" } : undefined;
  }
  return wasInTrouble && isWell(state) ? { kind: "recovered" } : undefined;
}
