import { clip, shown } from "../../../../core/bytes";
import { isReleased, type PendingRow } from "../../../../core/contract/pending";
import { count, duration, plural, type Text, text, timestamp, verbatim } from "../../../../core/text";
import { decodedJson, decodedLine } from "../../../../core/values/decoded-json";
import { inSense } from "../../../../core/wording/in-sense";
import { findItem } from "../../../../features/lag/list-feed";
import type { Cell } from "../../../../webview/panel/protocol/table";
import { buildFieldCells, FieldColumns, formatCell, listFields } from "../../frame/field-columns";
import type { Details, RowView, Table } from "../../frame/kind";
import { MAX_CODE_LENGTH, TableWriter, writeRows } from "../../frame/table-writer";
import {
  buildAgeCell,
  describeList,
  describeLoading,
  LIST_ACTIONS,
  listNotes,
  MAX_SEARCH_LENGTH,
} from "../jobs/list-page";
import { ACKNOWLEDGE, CLAIM, countPending, type PendingSnapshot } from "./pending-frame";

const formatConsumer = (entry: PendingRow): Text =>
  isReleased(entry) ? text("(released)") : verbatim(shown(entry.consumer));

const formatIdle = (entry: PendingRow): Text => (isReleased(entry) ? text("unknown") : duration(entry.idle));

const listActions = ({ isDeleted }: PendingRow): readonly string[] =>
  isDeleted ? [ACKNOWLEDGE.id] : [CLAIM.id, ACKNOWLEDGE.id, LIST_ACTIONS.open];

export async function buildPendingTable(snapshot: PendingSnapshot, view: RowView): Promise<Table> {
  const write = new TableWriter(view.reader);
  const { list, tab } = snapshot;
  const entries = [...(list?.items.values() ?? [])].map((entry, at) => ({ entry, at, own: listFields(entry.fields) }));
  const fields = (view.fieldColumns ?? new FieldColumns()).select(
    entries.map(({ own }) => own),
    view.choices.fields,
  );
  return {
    ...describeList(snapshot, countPending(snapshot, tab), write),
    fields,
    rows: await writeRows(entries, ({ entry, at, own }) => ({
      id: entry.id,
      cells: {
        // The server lists the entries by ID.
        id: { text: entry.id, sort: at },
        consumer: write.say(formatConsumer(entry)),
        idle: write.figure(formatIdle(entry), isReleased(entry) ? undefined : entry.idle),
        deliveries: write.figure(count(entry.deliveries), entry.deliveries),
        fields: buildValueCell(entry, write),
        added: buildAgeCell(entry.addedAt, write),
        ...buildFieldCells(own, fields),
      },
      search: clip(decodedLine(entry.fields ?? "", MAX_SEARCH_LENGTH), MAX_SEARCH_LENGTH),
      actions: listActions(entry),
      ...(list?.added.has(entry.id) && { changedAt: list.takenAt }),
    })),
    summary: list ? write.say(plural(entries.length, "1 entry", "{0} entries")) : "",
  };
}

function buildValueCell({ fields, isDeleted }: PendingRow, write: TableWriter): Cell {
  if (isDeleted) return write.cell(text("deleted from the stream"), { tone: "warning" });
  return fields === undefined ? write.muted(text("not read")) : formatCell(fields);
}

export function buildPendingDetails(snapshot: PendingSnapshot, row: string, { reader }: RowView): Details | undefined {
  const write = new TableWriter(reader);
  const entry = findItem(snapshot, row);
  if (!entry) return describeLoading(snapshot, write);
  const { id, fields, isDeleted, addedAt, deliveries } = entry;
  const hasLeft = !snapshot.list?.items.has(row);
  const notes = [
    hasLeft && text("This entry has left the list. It is shown as it was."),
    isDeleted && text("It was trimmed or deleted from the stream before it was acknowledged."),
  ];
  return {
    title: id,
    sections: [
      listNotes(notes, write),
      ...(fields ? [write.code("fields", text("Fields"), decodedJson(fields, { maxLength: MAX_CODE_LENGTH }))] : []),
      write.facts("facts", [
        [text("Consumer"), formatConsumer(entry)],
        [text("Idle for"), formatIdle(entry)],
        [text("Deliveries"), count(deliveries)],
        [inSense("time", text("Added")), addedAt === undefined ? undefined : timestamp(addedAt)],
      ]),
    ],
    actions: listActions(entry).filter((action) => !hasLeft || action === LIST_ACTIONS.open),
  };
}
