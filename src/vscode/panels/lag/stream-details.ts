import { shown } from "../../../core/bytes";
import type { GroupSample, StreamFigures } from "../../../core/contract/lag";
import { isReleased, type PendingRow } from "../../../core/contract/pending";
import { formatReason } from "../../../core/failure";
import { count, duration, type Text, text, verbatim } from "../../../core/text";
import type { Section } from "../../../webview/panel/protocol/sections";
import type { Row } from "../../../webview/panel/protocol/table";
import type { TableWriter } from "../table-writer";
import { PENDING_ACTIONS, type PendingList } from "./pending-browser";

/** The parts of the lag of a stream's group, and its position. */
export function streamFacts(stream: StreamFigures): readonly (readonly [Text, Text | undefined])[] {
  const { pending, lost, lastDelivered, length } = stream;
  return [
    [text("Undelivered"), undeliveredText(stream)],
    [text("Pending"), count(pending)],
    [text("Removed before delivery"), typeof lost === "bigint" ? count(lost) : lost && LOST[lost]],
    [text("Last delivered ID"), verbatim(lastDelivered)],
    [text("Entries"), count(length)],
  ];
}

const LOST = { some: text("≥ {0}", count(1)), unknown: text("unknown") };

function undeliveredText({ undelivered, isExact }: StreamFigures): Text {
  if (undelivered === undefined) return text("unknown");
  return isExact ? count(undelivered) : text("{0} (reported by Redis, not verified)", count(undelivered));
}

export function consumerTable({ members, phase }: GroupSample, write: TableWriter): Section {
  return write.table(
    "members",
    text("Consumers"),
    [
      write.column("client", text("Consumer"), { grow: 2, minWidth: 120, isName: true }),
      write.figures("pending", text("Pending"), 80, text("Entries that were delivered but not yet acknowledged.")),
      write.figures("idle", text("Idle for"), 110),
    ],
    (members ?? []).map(({ id, clientId, pending = 0n, idle = 0 }) => ({
      id,
      cells: {
        client: clientId,
        pending: write.figure(count(pending), pending.toString()),
        idle: write.figure(duration(idle), idle),
      },
    })),
    members || phase === "empty" ? undefined : text("The consumers are unknown."),
  );
}

/** A page of the pending entries, the oldest first, and a link to the selected one. */
export function pendingSections(
  { cursors, page, failure, selected }: PendingList,
  write: TableWriter,
): readonly Section[] {
  const title = text("Pending Entries");
  if (!page) {
    const message = failure ? text("Not read: {0}", formatReason(failure)) : text("Loading…");
    return [write.sentences("pending", title, [{ text: write.say(message), tone: failure ? "warning" : "muted" }])];
  }
  const link = (label: Text, action: string, row = "") => ({ label: write.say(label), action, row });
  const columns = [
    write.column("id", text("ID"), { grow: 2, minWidth: 130, isName: true }),
    write.column("consumer", text("Consumer"), { grow: 2, minWidth: 80, priority: 2 }),
    {
      ...write.figures("age", text("Age"), 70, text("The time since the entry was added, based on its ID.")),
      priority: 1,
    },
    write.figures("idle", text("Idle for"), 70, text("The time since the entry was last delivered or claimed.")),
    { ...write.figures("deliveries", text("Deliveries"), 76), priority: 1 },
  ];
  const table: Section = {
    kind: "table",
    id: "pending",
    title: write.say(title),
    // Sorting one page would pass for sorting all.
    columns: columns.map((column) => ({ ...column, sortable: false })),
    rows: page.entries.map((entry) => pendingRow(entry, write)),
    selected,
    pager: {
      range: page.cursor || cursors.length ? write.say(text("Page {0}", count(cursors.length + 1))) : "",
      links: [
        ...(cursors.length ? [link(text("Previous Page"), PENDING_ACTIONS.previous)] : []),
        ...(page.cursor ? [link(text("Next Page"), PENDING_ACTIONS.next)] : []),
        ...page.entries
          .filter(({ id }) => id === selected)
          .map(({ id }) => link(text("Open Document"), PENDING_ACTIONS.open, id)),
      ],
    },
  };
  return [table];
}

function pendingRow(entry: PendingRow, write: TableWriter): Row {
  const { id, consumer, addedAt, idle, deliveries } = entry;
  const age = addedAt === undefined ? undefined : Math.max(0, write.reader.now - addedAt);
  return {
    id,
    link: PENDING_ACTIONS.select,
    cells: {
      id,
      consumer: isReleased(entry) ? write.say(text("(released)")) : shown(consumer),
      age: write.figure(age === undefined ? text("unknown") : duration(age), age),
      idle: isReleased(entry) ? write.figure(text("unknown"), undefined) : write.figure(duration(idle), idle),
      deliveries: write.figure(count(deliveries), deliveries),
    },
  };
}
