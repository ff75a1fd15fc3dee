import { clip } from "../../../core/bytes";
import type { Entry, EntryContent } from "../../../core/contract/entries";
import type { ReadSource } from "../../../core/contract/read-source";
import { count, duration, plural, size, type Text, text, verbatim } from "../../../core/text";
import { decodeGeohash } from "../../../decoders/values/geohash";
import type { EntriesSnapshot } from "../../../features/entries/entry-list";
import type { Cell, Row } from "../../../webview/panel/protocol/table";
import type { RowView, Table } from "../kind";
import { TableWriter, writeRows } from "../table-writer";

const MAX_CELL_LENGTH = 400;
/** IDs outside the years 2001 to 2286 are taken for counters. */
const TIME_ID = /^([1-9]\d{12})-/;

export interface LabeledEntries extends EntriesSnapshot {
  readonly origin?: ReadSource;
}

export async function entryTable(snapshot: LabeledEntries, { reader }: RowView): Promise<Table> {
  const write = new TableWriter(reader);
  const { takenAt, warning, type, total, origin } = snapshot;
  const summary = text(
    "{0} · {1}",
    type,
    total === undefined ? text("unknown length") : plural(total, "1 entry", "{0} entries"),
  );
  const note = progressText(snapshot);
  return {
    rows: await writeRows(snapshot.entries, (entry) => buildRow(entry, snapshot, write)),
    facets: [],
    takenAt,
    summary: write.say(origin ? text("{0} · {1}", summary, origin.label) : summary),
    missing: warning ? [{ text: write.say(warning), tone: "warning" }] : [],
    ...(note && { scan: { text: write.say(note) } }),
  };
}

/** Says which part of the collection the rows are; undefined if they are all of it. */
export function progressText({ type, query, entries, dropped, rest, progress }: EntriesSnapshot): Text | undefined {
  const loaded = dropped + entries.length;
  const parts: Text[] = [];
  if (query.find) {
    const percent = Math.min(99, Math.floor(progress * 100));
    const matches = plural(loaded, "1 match", "{0} matches");
    parts.push(rest === "end" ? matches : text("{0} in about {1}% of the entries", matches, percent));
  } else {
    if (rest !== "end" || dropped) parts.push(text("{0} loaded", count(loaded)));
    if (query.start) parts.push(text("earlier entries skipped"));
    if (parts.length && (type === "hash" || type === "set")) parts.push(text("in server order"));
  }
  if (dropped) parts.push(text("the first {0} are no longer shown", count(dropped)));
  return parts.length ? parts.reduce((all, part) => text("{0} · {1}", all, part)) : undefined;
}

export function listActions({ value }: Entry, { edits }: EntriesSnapshot): readonly string[] {
  return [...(value ? ["open"] : []), ...(edits.change ? ["change"] : []), ...(edits.delete ? ["delete"] : []), "copy"];
}

export function parseIdTime({ id, fields }: Entry): number | undefined {
  const [, milliseconds] = (fields && TIME_ID.exec(id)) ?? [];
  return milliseconds === undefined ? undefined : Number(milliseconds);
}

function buildRow(entry: Entry, snapshot: EntriesSnapshot, write: TableWriter): Row {
  const { id, name, value, fields, position, score, expiresAt } = entry;
  const cells: Record<string, Cell> = {};
  const main = value ?? name;
  const at = parseIdTime(entry);
  if (name) cells.name = buildCell(name, write);
  if (value) cells.value = buildCell(value, write);
  if (main) cells.size = write.muted(size(main.size));
  if (main?.format) cells.format = write.muted(verbatim(main.format));
  if (position !== undefined) cells.position = write.muted(count(position));
  if (at !== undefined) cells.time = write.time(at);
  if (expiresAt === "unknown") cells.ttl = write.muted(text("unknown"));
  else if (expiresAt !== undefined) cells.ttl = write.say(duration(Math.max(0, expiresAt - snapshot.takenAt)));
  if (fields) {
    cells.id = id;
    const pairs = fields.slice(0, MAX_CELL_LENGTH).map((pair) => pair.map(formatLine).join(": "));
    cells.value = clip(pairs.join(" · "), MAX_CELL_LENGTH);
  }
  if (score !== undefined) {
    const coordinates = decodeGeohash(Number(score));
    cells.score = score;
    cells.longitude = coordinates?.longitude.toFixed(6) ?? write.muted();
    cells.latitude = coordinates?.latitude.toFixed(6) ?? write.muted();
  }
  return { id, cells, actions: listActions(entry, snapshot) };
}

function buildCell(content: EntryContent, write: TableWriter): Cell {
  if (content.text === "") return write.muted(content.isTruncated ? text("too large for the table") : text("empty"));
  const line = formatLine(content);
  return content.problem ? { text: line, tone: "warning", title: write.say(content.problem) } : line;
}

const formatLine = ({ text }: EntryContent): string => clip(text, MAX_CELL_LENGTH).replace(/\s*\n\s*/g, " ");
