// The groups that read a page's topic, with the verdicts of Consumer Lag.

import type { Address } from "../../../../../core/address";
import { shown } from "../../../../../core/bytes";
import type { PageEdit } from "../../../../../core/contract/place-page";
import { coverageOf, missingGap } from "../../../../../core/coverage";
import { plural, type Text, text } from "../../../../../core/text";
import { inSense } from "../../../../../core/wording/in-sense";
import { type GroupLag, groupRank } from "../../../../../features/lag/snapshot";
import type { TopicReaders } from "../../../../../features/lag/topic-readers";
import type { ExportedRows } from "../../../../../observer/exports/exported-rows";
import { lagRecords } from "../../../../../observer/exports/lag-export";
import { CONSUMERS_TAB, type PagePart } from "../../../../../observer/pages/page-reading";
import type { Action } from "../../../../../webview/shared/heading";
import { NO_ROWS, type PageItem, type Table } from "../../../frame/kind";
import { listEditActions } from "../../../frame/place-offer";
import { formatLowerBound, isTrouble, TableWriter, writeRows } from "../../../frame/table-writer";
import type { PageTab, TabFrame } from "../../../frame/tabs/select-tab";
import { WITHOUT_ROWS } from "../../../frame/tabs/system-tab";
import { canBeReset } from "../../lag/group-fixes";
import { headline } from "../../lag/group-rows";
import { editGroup, findGroupItem } from "../../monitors/group-item";
import { groupLag, membersCell, rowTone, rowWords, timeLagCell } from "../../monitors/lag-figures";
import type { PageHost } from "./page-search";

const SHOW_LAG = "showLag";
const SHOW_UNREAD = "showUnread";

export function createConsumersTab(
  host: PageHost,
  address: Address,
  edits: readonly PageEdit[],
  { snapshot: readers, failure }: PagePart<TopicReaders> = {},
): PageTab<unknown> {
  const { sessions, lag } = host;
  const listEdits = (write: TableWriter) => listEditActions(write, sessions, address, edits);
  const findGroup = (id?: string) => readers?.groups.find(({ sample }) => sample.id === id);
  const findItem = (group: GroupLag) => findGroupItem(lag, address, group, ["search"]);
  return {
    ...WITHOUT_ROWS,
    id: CONSUMERS_TAB,
    label: text("Consumers"),
    ...(readers && !failure && summarize(readers)),
    frame: (reader) => consumersFrame(new TableWriter(reader), readers, listEdits(new TableWriter(reader))),
    async table(_snapshot, { reader }) {
      const write = new TableWriter(reader);
      return readers ? consumersTable(write, readers, listEdits(write), findItem) : { ...NO_ROWS, isLoading: !failure };
    },
    ...(readers && { exported: (_snapshot, ids) => exportConsumers(readers, ids) }),
    wrapItemEdit: (run, [id]) => editGroup(lag, address, findGroup(id), run),
    async act(action, id) {
      const group = findGroup(id);
      if (!group) return;
      if (action === SHOW_UNREAD)
        return host.showRange(address, { from: { kind: "group", group: id }, order: "oldest" });
      const target = await lag.groupAddress(address, id, new AbortController().signal);
      if (action === SHOW_LAG) return host.showLag(target);
      const edit = edits.find((one) => one.id === action);
      if (!edit) return;
      await editGroup(lag, address, group, () => host.runEdit(edit.id, target, edit.answers ?? {}));
    },
  };
}

function summarize({ groups, areAll }: TopicReaders): Pick<PageTab<unknown>, "count" | "problem"> {
  const tones = groups.map(rowTone).filter(isTrouble);
  const words = plural(tones.length, "1 group needs attention", "{0} groups need attention");
  return {
    ...((areAll || groups.length > 0) && { count: formatLowerBound(groups.length, areAll) }),
    ...(tones.length > 0 && { problem: { text: words, severity: tones.includes("error") ? "error" : "warning" } }),
  };
}

export const explainNoReaders = ({ areAll }: TopicReaders): Text =>
  areAll
    ? text("No consumer group reads this topic.")
    : text("None of the groups that could be read consumes this topic.");

function consumersFrame(write: TableWriter, readers: TopicReaders | undefined, edits: readonly Action[]): TabFrame {
  return {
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
    noRows: readers ? write.say(explainNoReaders(readers)) : "",
  };
}

async function consumersTable(
  write: TableWriter,
  { groups, takenAt, missing }: TopicReaders,
  edits: readonly Action[],
  findItem: (group: GroupLag) => PageItem | undefined,
): Promise<Table> {
  const resets = edits.map(({ id }) => id);
  const rows = await writeRows(groups, (group) => {
    const { sample, lag } = group;
    const reason = write.say(headline(group));
    return {
      id: sample.id,
      link: SHOW_LAG,
      item: findItem(group),
      actions: sample.query ? [SHOW_LAG] : [SHOW_LAG, SHOW_UNREAD, ...(canBeReset(group) ? resets : [])],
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

const exportConsumers = (readers: TopicReaders, ids: readonly string[]): ExportedRows => ({
  ...lagRecords(readers, ids),
  prefix: "consumers",
  coverage: coverageOf(ids.length, ...readers.missing.map(missingGap)),
});
