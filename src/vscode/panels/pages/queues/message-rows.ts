// The first tab of a queue: the peeked messages, or why there are none to see.
import { shown } from "../../../../core/bytes";
import { chosenBy } from "../../../../core/collections/group-by";
import type { Death, Peek, PeekedMessage, QueuePage } from "../../../../core/contract/queues";
import { coverageOf, gap } from "../../../../core/coverage";
import { count, type Text, text, time, verbatim } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { decodedJson, decodedLine } from "../../../../core/values/decoded-json";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { QueueSnapshot } from "../../../../observer/pages/queue-reading";
import { type Cell, FIELD } from "../../../../webview/panel/protocol/table";
import { buildFieldCell, buildFieldCells, FieldColumns, formatCell, listFields } from "../../frame/field-columns";
import { type Details, NO_ROWS, type RowView, type Table } from "../../frame/kind";
import { MAX_CODE_LENGTH, TableWriter, writeRows } from "../../frame/table-writer";
import type { PageTab, TabFrame } from "../../frame/tabs/select-tab";
import { type Cause, writeCause } from "../monitors/cause";
import { QUEUE_EDITS } from "./queue-edits";

export const MESSAGES_TAB = "messages";
const COPY_PAYLOAD = "copyPayload";

/** Characters of a payload that the filter searches. */
const MAX_FILTERED_LENGTH = 10_000;
const UNLIMITED = Number.POSITIVE_INFINITY;

/** The ID has the time of the peek, so that an open row does not turn into another message after the next one. */
const listRows = (peek: Peek | undefined) =>
  peek?.messages.map((message, at) => ({ ...message, id: `${peek.takenAt} ${at}`, position: at + 1 })) ?? [];

const findMessage = (peek: Peek | undefined, id: string) => listRows(peek).find((row) => row.id === id);

const formatPayload = ({ payload }: PeekedMessage, maxLength = UNLIMITED): string =>
  typeof payload === "string" ? payload : decodedJson(payload, { maxLength });

export const createMessagesTab = (copy: (payload: string) => Promise<void>): PageTab<QueueSnapshot> => ({
  id: MESSAGES_TAB,
  label: text("Messages"),
  frame: (reader) => messageFrame(new TableWriter(reader)),
  table: async ({ page, takenAt }, view) => (page ? { ...(await messageTable(page, view)), takenAt } : NO_ROWS),
  details: ({ page }, id, { reader }) => messageDetails(new TableWriter(reader), page?.peek, id),
  exported: ({ page }, ids) => exportMessages(page?.peek, ids),
  async readCell({ page }, id, column) {
    const message = findMessage(page?.peek, id);
    if (!message || column === "payload") return message && { value: message.payload };
    return column.startsWith(FIELD) ? listFields(message.payload).get(column.slice(FIELD.length)) : undefined;
  },
  async act(action, id, _address, snapshot) {
    const message = findMessage(snapshot?.page?.peek, id);
    if (action === COPY_PAYLOAD && message) await copy(formatPayload(message));
  },
});

const messageFrame = (write: TableWriter): TabFrame => ({
  columns: [
    write.column("payload", text("Payload"), { grow: 8, minWidth: 200, essential: true, holdsFields: true }),
    write.column("reason", text("Reason"), { minWidth: 150, optional: true, essential: true }),
    write.column("origin", text("From Queue"), { minWidth: 120, optional: true, priority: 1 }),
    write.column("died", text("First Dead-Lettered"), { minWidth: 190, optional: true }),
    write.column("originalKey", text("Original Key"), { minWidth: 130, optional: true }),
    write.column("routingKey", text("Routing Key"), { minWidth: 130 }),
    write.column("exchange", text("Exchange"), { minWidth: 100, optional: true }),
  ],
  actions: [{ id: COPY_PAYLOAD, label: write.say(text("Copy Payload")), icon: "copy" }],
  noRows: write.say(text("The queue had no ready messages.")),
});

const describeExtent = ({ messages, total, takenAt }: Peek): Text =>
  text("{0} of {1} peeked on {2}", count(messages.length), count(total), time(takenAt));

async function messageTable(
  page: QueuePage,
  { reader, choices, fieldColumns = new FieldColumns() }: RowView,
): Promise<Table> {
  const write = new TableWriter(reader);
  const { peek, deadLetters } = page;
  if (!peek) return { ...NO_ROWS, sections: [writeCause(explainPeek(page), "", write)] };
  const messages = listRows(peek).map((message) => ({
    ...message,
    own: listFields(message.payload),
    searched: decodedLine(message.payload, MAX_FILTERED_LENGTH + 1),
  }));
  const fields = fieldColumns.select(
    messages.map(({ own }) => own),
    choices.fields,
  );
  const rows = await writeRows(messages, ({ id, own, payload, death, routingKey, exchange, properties, searched }) => ({
    id,
    cells: {
      payload: buildFieldCell(payload),
      ...buildFieldCells(own, fields),
      ...(death && buildDeathCells(write, death, routingKey)),
      routingKey: shown(routingKey),
      ...(exchange && { exchange: shown(exchange) }),
    },
    search: `${decodedLine(properties)}\n${searched}`,
    actions: [COPY_PAYLOAD],
  }));
  const summary = write.say(deadLetters?.reasons ?? describeExtent(peek));
  const link = { label: write.say(text("Peek Again…")), action: QUEUE_EDITS.peek.id, row: "" };
  const cut = text("The filter sees only the first {0} characters of a payload.", count(MAX_FILTERED_LENGTH));
  const missing = messages.some(({ searched }) => searched.length >= MAX_FILTERED_LENGTH)
    ? [{ text: write.say(cut) }]
    : [];
  return {
    ...NO_ROWS,
    missing,
    rows,
    fields,
    summary,
    extent: { text: summary, link },
    isPartial: peek.total > rows.length,
  };
}

function buildDeathCells(write: TableWriter, death: Death, currentKey: string): Record<string, Cell> {
  const { reason, explanation, queue, count: times = 1, time: at, routingKey = currentKey } = death;
  return {
    reason: write.cell(times > 1 ? text("{0} ({1} times)", reason, count(times)) : reason, { title: explanation }),
    origin: shown(queue),
    ...(at !== undefined && { died: write.time(at) }),
    ...(routingKey !== currentKey && { originalKey: shown(routingKey) }),
  };
}

function explainPeek({ unreadable, deadLetters }: QueuePage): Cause {
  if (unreadable) return { tone: "info", finding: unreadable };
  return {
    tone: "info",
    finding: deadLetters ? text("Peek to see the dead letters and their reasons.") : text("Peek to see the messages."),
    advice: text(
      "Peeking is an edit: RabbitMQ can show a message only by delivering it. The message is put back, and is then marked as redelivered.",
    ),
    button: QUEUE_EDITS.peek,
  };
}

function messageDetails(write: TableWriter, peek: Peek | undefined, id: string): Details | undefined {
  const message = findMessage(peek, id);
  if (!message) return undefined;
  const { position, format, death, exchange, routingKey, isRedelivered, properties } = message;
  const headers = properties.get("headers");
  return {
    title: write.say(text("Message {0}", count(position))),
    actions: [COPY_PAYLOAD],
    sections: [
      { ...write.code("payload", text("Payload"), formatPayload(message, MAX_CODE_LENGTH)), note: format },
      write.sentences("reason", text("Reason"), death ? [{ text: write.say(death.explanation) }] : []),
      {
        title: write.say(text("Properties")),
        ...write.facts("properties", [
          [text("Exchange"), exchange ? verbatim(shown(exchange)) : text("default")],
          [text("Routing Key"), verbatim(shown(routingKey) || '""')],
          [text("Delivered before"), isRedelivered ? text("yes") : text("no")],
          ...[...properties]
            .filter(([name]) => name !== "headers")
            .map(([name, value]) => [verbatim(formatCell(name)), verbatim(formatCell(value))] as const),
        ]),
      },
      ...(headers instanceof Map && headers.size ? [write.code("headers", text("Headers"), decodedJson(headers))] : []),
    ],
  };
}

function exportMessages(peek: Peek | undefined, ids: readonly string[]): ExportedRows {
  const chosen = chosenBy(ids, listRows(peek), ({ id }) => id);
  const toLine = (value: Decoded) => (typeof value === "string" ? value : decodedLine(value, UNLIMITED));
  return {
    header: ["payload", "format", "exchange", "routing_key", "redelivered", "properties"],
    lines: chosen.map((one) =>
      [one.payload, one.format, one.exchange, one.routingKey, one.isRedelivered, one.properties].map(toLine),
    ),
    jsonLines: () => chosen.map(({ document }) => `${toLine(document)}\n`).join(""),
    coverage: coverageOf(
      chosen.length,
      peek && peek.total > peek.messages.length ? gap(describeExtent(peek)) : undefined,
    ),
  };
}
