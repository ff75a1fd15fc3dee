import { clip } from "../../../../core/bytes";
import type { Entry, EntryContent } from "../../../../core/contract/entries";
import { TimeSlice } from "../../../../core/deadline";
import { count, plural, size, type Text, text, verbatim } from "../../../../core/text";
import { COLLECTION_WORDS } from "../../../../core/wording/collection-words";
import type { EntriesSnapshot } from "../../../../features/entries/entry-list";
import { decodeGeohash } from "../../../../features/entries/geohash";
import type { ListedEntry } from "../../../../features/entries/row-identities";
import { findTimes } from "../../../../observer/decoding/find-times";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import { type Cell, type Column, FIELD, type Fields, type Row } from "../../../../webview/panel/protocol/table";
import {
  buildFieldCells,
  FieldColumns,
  MAX_CELL_LENGTH,
  markWhitespace,
  type RowFields,
} from "../../frame/field-columns";
import type { RowView, Table } from "../../frame/kind";
import { TableWriter, writeRows } from "../../frame/table-writer";
import { explainFixedColumn, findEditable, listEntryFields } from "./entry-fields";

/** IDs outside the years 2001 to 2286 are taken for counters. */
const TIME_ID = /^([1-9]\d{12})-/;

export async function entryTable(snapshot: EntriesSnapshot, view: RowView): Promise<Table> {
  const write = new TableWriter(view.reader);
  const { takenAt, warning, hint, type, total, entries } = snapshot;
  const parsed = await parseEntries(entries);
  const values = parsed.map(([, own]) => own);
  // Most hashes are one record, whose few JSON values have nothing in common.
  const isRecord = type === "hash" && !snapshot.query.find && !haveCommonField(values);
  const memory = (view.fieldColumns ?? new FieldColumns()).follow(snapshot.query.find);
  const selected = isRecord ? undefined : memory.select(values, view.choices.fields);
  const fields = selected?.offered.length
    ? { ...selected, columns: withInstead(selected.columns, snapshot, write) }
    : undefined;
  return {
    rows: await writeRows(parsed, ([entry, own]) => buildRow(entry, own, fields, snapshot, write)),
    facets: [],
    fields,
    takenAt,
    summary: write.say(total === undefined ? text("unknown length") : COLLECTION_WORDS[type].count(total)),
    missing: [warning, hint].flatMap((one): Sentence[] => (one ? [{ text: write.say(one), tone: "warning" }] : [])),
    extent: describeExtent(snapshot, write),
    isPartial: isPartial(snapshot),
  };
}

/** Adds what F2 does in the cells that cannot be typed in. */
export const withInstead = (columns: readonly Column[], { type }: EntriesSnapshot, write: TableWriter): Column[] =>
  columns.map((column) => {
    const whyNot = explainFixedColumn(type, column.id);
    return { ...column, instead: whyNot ? { whyNot: write.say(whyNot) } : { action: "change" } };
  });

async function parseEntries(entries: readonly ListedEntry[]): Promise<(readonly [ListedEntry, RowFields])[]> {
  const parsed: (readonly [ListedEntry, RowFields])[] = [];
  const slice = new TimeSlice();
  const { signal } = new AbortController();
  for (const entry of entries) {
    parsed.push([entry, listEntryFields(entry)]);
    if (slice.isOver) await slice.next(signal);
  }
  return parsed;
}

function haveCommonField(values: readonly RowFields[]): boolean {
  const seen = new Set<string>();
  return values.some((own) => [...own.keys()].some((name) => seen.size === seen.add(name).size));
}

export const isPartial = ({ rest, dropped, query }: EntriesSnapshot): boolean =>
  rest !== "end" || dropped > 0 || (query.start !== undefined && !query.find);

function describeExtent(snapshot: EntriesSnapshot, write: TableWriter): Sentence | undefined {
  const note = progressText(snapshot);
  const [action, label] = snapshot.rest === "full" ? ["nextRows", text("Next Rows")] : ["more", text("Load More")];
  const link = snapshot.rest === "end" ? undefined : { label: write.say(label), action, row: "" };
  return note && { text: write.say(note), link };
}

/** Says which part of the collection the rows are; undefined if they are all of it. */
export function progressText({ type, query, entries, dropped, rest, progress }: EntriesSnapshot): Text | undefined {
  const loaded = dropped + entries.length;
  const parts: Text[] = [];
  if (query.find) {
    const percent = Math.min(99, Math.floor(progress * 100));
    const matches = plural(loaded, "1 match", "{0} matches");
    parts.push(rest === "end" ? matches : text("{0} in about {1}% of the key", matches, percent));
  } else {
    if (rest !== "end" || dropped) parts.push(text("{0} loaded", count(loaded)));
    if (query.start) parts.push(text("earlier rows skipped"));
    if (parts.length && (type === "hash" || type === "set")) parts.push(text("in server order"));
  }
  if (dropped) parts.push(text("the first {0} are no longer shown", count(dropped)));
  return parts.length ? parts.reduce((all, part) => text("{0} · {1}", all, part)) : undefined;
}

export function listActions({ value, fields }: Entry, { edits }: EntriesSnapshot): readonly string[] {
  return [
    "copy",
    ...(edits.change ? ["change"] : []),
    ...(edits.delete ? ["delete"] : []),
    ...(value || fields ? ["open"] : []),
  ];
}

export function parseIdTime({ id, fields }: Entry): number | undefined {
  const [, milliseconds] = (fields && TIME_ID.exec(id)) ?? [];
  return milliseconds === undefined ? undefined : Number(milliseconds);
}

/** The cells of an entry, without the ways to edit them. */
export function buildCells(
  entry: Entry,
  own: RowFields,
  columns: Fields | undefined,
  write: TableWriter,
): Record<string, Cell> {
  const { id, name, value, fields, position, score, expiresAt } = entry;
  const cells: Record<string, Cell> = columns ? buildFieldCells(own, columns) : {};
  const main = value ?? name;
  const at = parseIdTime(entry);
  if (name) cells.name = buildCell(name, write);
  if (value) cells.value = buildCell(value, write);
  // The size matters only where the cell cannot show the whole value.
  if (main && main.size > MAX_CELL_LENGTH) cells.size = write.cell(size(main.size), { tone: "muted", sort: main.size });
  if (main?.format) cells.format = write.muted(verbatim(main.format));
  if (position !== undefined) cells.position = write.cell(count(position), { tone: "muted", sort: position });
  const date = readAsDate(score ?? main?.text, write);
  if (date) cells.date = { ...date, tone: "muted" };
  if (at !== undefined) cells.time = write.time(at);
  if (expiresAt === "unknown") cells.ttl = write.muted(text("unknown"));
  else if (expiresAt !== undefined) cells.ttl = { kind: "countdown", to: expiresAt, sort: expiresAt };
  if (fields) {
    cells.id = id;
    const pairs = fields.slice(0, MAX_CELL_LENGTH).map((pair) => pair.map(formatLine).join(": "));
    cells.value = clip(pairs.join(" · "), MAX_CELL_LENGTH);
  }
  if (score !== undefined) {
    const coordinates = decodeGeohash(Number(score));
    // JSON has no infinity.
    cells.score = { text: score, sort: Number(score.replace("inf", `${Number.MAX_VALUE}`)) };
    for (const axis of ["longitude", "latitude"] as const)
      cells[axis] = coordinates ? { text: coordinates[axis].toFixed(6), sort: coordinates[axis] } : write.muted();
  }
  return cells;
}

function buildRow(
  entry: ListedEntry,
  own: RowFields,
  columns: Fields | undefined,
  snapshot: EntriesSnapshot,
  write: TableWriter,
): Row {
  const cells = buildCells(entry, own, columns, write);
  for (const [column, cell] of Object.entries(cells)) {
    const edit = findEditable(snapshot.type, entry, own, column)?.text;
    const shown = typeof cell === "string" ? { text: cell } : cell;
    if (!("text" in shown)) continue;
    const title = column.startsWith(FIELD) ? readAsDate(shown.text, write)?.text : undefined;
    cells[column] = { ...shown, ...(edit !== undefined && { edit }), ...(title && { title }) };
  }
  return { id: entry.rowId, changedAt: entry.changedAt, cells, actions: listActions(entry, snapshot) };
}

/** The date that a document shows beside the same number. */
function readAsDate(number: string | undefined, write: TableWriter) {
  const [found] = number && /^[\d.]{10,30}$/.test(number) ? findTimes(number, write.reader.now) : [];
  return found && write.time(found.at);
}

function buildCell(content: EntryContent, write: TableWriter): Cell {
  if (content.text === "") return write.muted(content.isTruncated ? text("too large for the table") : text("empty"));
  const line = formatLine(content);
  return content.problem ? { text: line, tone: "warning", title: write.say(content.problem) } : line;
}

/** The line breaks of JSON are only its layout. */
const formatLine = ({ text }: EntryContent): string =>
  /^[[{]/.test(text) ? clip(text, MAX_CELL_LENGTH).replace(/\s*\n\s*/g, " ") : markWhitespace(text);
