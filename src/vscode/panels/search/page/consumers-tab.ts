// The groups that read a page's topic, with the verdicts of Consumer Lag.
import { shown } from "../../../../core/bytes";
import { coverageOf, missingGap } from "../../../../core/coverage";
import { plural, text } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { groupRank } from "../../../../features/lag/judge";
import type { TopicReaders } from "../../../../features/lag/topic-readers";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import { lagRecords } from "../../../../observer/exports/lag-export";
import type { Action } from "../../../../webview/shared/heading";
import type { FrameParts, Table } from "../../kind";
import { headline } from "../../lag/group-rows";
import { groupLag, membersCell, rowTone, rowWords, timeLagCell } from "../../monitors/lag-figures";
import { type TableWriter, writeRows } from "../../table-writer";

export const SHOW_LAG = "showLag";
export const SHOW_UNREAD = "showUnread";

export function consumersFrame(
  write: TableWriter,
  readers: TopicReaders | undefined,
  edits: readonly Action[],
): Omit<FrameParts, "heading"> {
  const none = readers?.areAll
    ? text("No consumer group reads this topic.")
    : text("None of the groups that could be read consumes this topic.");
  return {
    readsOnce: true,
    columns: [
      write.column("group", text("Group"), { grow: 2, minWidth: 140, essential: true, isName: true }),
      write.column("verdict", text("Verdict"), { minWidth: 150, essential: true }),
      { ...write.figures("lag", text("Lag"), 80, text("The unread records of this topic.")), priority: 2 },
      { ...write.figures("timeLag", text("Time Lag"), 100), priority: 1 },
      write.figures("members", inSense("count", text("Members")), 90),
      write.column("reason", text("Reason"), { grow: 12, minWidth: 240, sortable: false }),
    ],
    actions: [
      { id: SHOW_LAG, label: write.say(text("Show in Consumer Lag")), icon: "graph-line" },
      { id: SHOW_UNREAD, label: write.say(text("Search Unread Records")), icon: "search" },
      ...edits,
    ],
    noRows: readers ? write.say(none) : "",
  };
}

export async function consumersTable(
  write: TableWriter,
  { groups, takenAt, missing }: TopicReaders,
  edits: readonly Action[],
): Promise<Table> {
  const actions = [SHOW_LAG, SHOW_UNREAD, ...edits.map(({ id }) => id)];
  const rows = await writeRows(groups, (group) => {
    const { sample, lag } = group;
    const reason = write.say(headline(group));
    return {
      id: sample.id,
      link: SHOW_LAG,
      actions,
      cells: {
        group: shown(sample.id),
        verdict: write.state(
          { word: rowWords(group), tone: rowTone(group) },
          { sort: groupRank(group), title: reason },
        ),
        lag: write.figure(groupLag(group), lag.total?.toString(), sample.problem?.why),
        timeLag: timeLagCell(group, write),
        members: membersCell(sample, write),
        reason: { text: reason, title: reason, tone: "muted" },
      },
    };
  });
  const summary = write.summary(groups, rowTone, (all) => plural(all, "1 group", "{0} groups"));
  return { rows, facets: [], takenAt, summary, missing: write.missing(missing) };
}

export const exportConsumers = (readers: TopicReaders, ids: readonly string[]): ExportedRows => ({
  ...lagRecords(readers, ids),
  prefix: "consumers",
  coverage: coverageOf(ids.length, ...readers.missing.map(missingGap)),
});
