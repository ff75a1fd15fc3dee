// The heading, tabs and columns of the table of queues, and of a queue's page.
import type { QueuePlace, QueueTab } from "../../../core/contract/queues";
import { count, type Text, text } from "../../../core/text";
import type { QueueSnapshot } from "../../../observer/pages/queue-reading";
import type { Column } from "../../../webview/panel/protocol/table";
import type { Action } from "../../../webview/shared/heading";
import type { FrameParts } from "../kind";
import type { TableWriter } from "../table-writer";
import { getTable, tabFrame } from "../tabs/system-tab";
import { messageFrame } from "./message-rows";
import { QUEUE_EDITS } from "./queue-edits";

export const MESSAGES_TAB = "messages";
export const OPEN_QUEUE = "openQueue";
export const OPEN_JSON = "openJson";
export const SHOW_LAG = "showLag";
export const REVEAL = "reveal";

const TABS: readonly { readonly id: QueueTab; readonly label: Text }[] = [
  { id: "consumers", label: text("Consumers") },
  { id: "bindings", label: text("Bindings") },
  { id: "configuration", label: text("Configuration") },
];

const SHOW_IN_TREE = { id: REVEAL, label: text("Show in Tree"), icon: "list-tree" };
const LINKS = [
  { id: SHOW_LAG, label: text("Show in Consumer Lag"), icon: "graph-line" },
  { id: OPEN_JSON, label: text("Open as JSON"), icon: "json" },
  SHOW_IN_TREE,
];

export const resolveTab = (chosen: string | undefined): QueueTab | typeof MESSAGES_TAB =>
  TABS.find(({ id }) => id === chosen)?.id ?? MESSAGES_TAB;

/** The figures stay beside the name. In a narrow panel, the problem gives way only to Ready and Unacked. */
const arrangeColumns = (columns: readonly Column[]): readonly Column[] => [
  ...columns.filter(({ id }) => id !== "problem").map((one) => (one.id === "unacked" ? { ...one, priority: 2 } : one)),
  ...columns
    .filter(({ id }) => id === "problem")
    .map((one) => ({ ...one, minWidth: 240, grow: 4, essential: false, priority: 1 })),
];

export function queueFrame(
  write: TableWriter,
  { queue, vhost }: QueuePlace,
  snapshot: QueueSnapshot | undefined,
  chosen: string | undefined,
): FrameParts {
  const toAction = (action: typeof SHOW_IN_TREE): Action => ({ ...action, label: write.say(action.label) });
  const facts = (snapshot?.facts ?? []).map((fact) =>
    write.fact(fact.text, { title: fact.note, ...((fact.isTrouble || fact.isMissing) && { tone: "warning" }) }),
  );
  if (queue === undefined) {
    const { columns, noRows } = tabFrame(
      write,
      getTable(snapshot && "list" in snapshot ? snapshot.list : undefined),
      [],
    );
    return {
      heading: { name: write.say(text("Queues")), icon: "inbox", badge: vhost, facts },
      columns: arrangeColumns(columns),
      actions: [toAction(SHOW_IN_TREE)],
      noRows,
    };
  }
  const page = snapshot && "tabs" in snapshot ? snapshot : undefined;
  const tab = resolveTab(chosen);
  const { publish, peek, sendBack, move, purge } = QUEUE_EDITS;
  const primary = page?.deadLetters ? sendBack : publish;
  const edits = [publish, ...(page?.unreadable ? [] : [peek, sendBack, move, purge]), QUEUE_EDITS.delete];
  const tabs = TABS.map(({ id, label }) => {
    const rows = page?.tabs[id].count;
    return { id, label: write.say(label), ...(rows !== undefined && { count: write.say(count(rows)) }) };
  });
  return {
    ...(tab === MESSAGES_TAB ? messageFrame(write) : tabFrame(write, getTable(page?.tabs[tab]), [])),
    readsOnce: false,
    heading: {
      name: queue,
      icon: "inbox",
      badge: [write.say(page?.kind ?? text("Queue")), vhost].filter(Boolean).join(" · "),
      facts,
      primary: page && { id: primary.id, label: write.say(primary.label) },
      menu: [...LINKS, ...edits.filter((edit) => edit !== primary)].map(toAction),
    },
    tabs: { all: [{ id: MESSAGES_TAB, label: write.say(text("Messages")) }, ...tabs], selected: tab },
  };
}
