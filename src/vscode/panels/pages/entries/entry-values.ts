// The whole values behind the cells of a collection, for its loaded rows and for all its matches.
import type { Gap } from "../../../../core/contract/coverage";
import type { CollectionType, Entry, EntryContent, EntryPage, EntryRequest } from "../../../../core/contract/entries";
import { gap } from "../../../../core/coverage";
import { text } from "../../../../core/text";
import { Decimal } from "../../../../core/values/decoded";
import { type EntriesSnapshot, typeChanged } from "../../../../features/entries/entry-list";
import { compileFilter } from "../../../../features/search/filter";
import { sortKey } from "../../../../webview/panel/lines";
import { FIELD } from "../../../../webview/panel/protocol/table";
import type { RowFields } from "../../frame/field-columns";
import type { CellValue, Matches, RowView } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import { createIndex, readShownCell, toIsoTime } from "../../frame/values/cell-value";
import { copiedValue } from "./entry-details";
import { listEntryFields } from "./entry-fields";
import { buildCells, isPartial, parseIdTime } from "./entry-rows";

type ReadPage = (request: EntryRequest, signal: AbortSignal) => Promise<EntryPage>;

/** The IDs that an export remembers to leave out repeated entries. */
const MAX_REMEMBERED = 2_000_000;

const findEntry = createIndex(({ rowId }: EntriesSnapshot["entries"][number]) => rowId);

export async function readEntryCell(
  { type, entries }: EntriesSnapshot,
  row: string,
  column: string,
): Promise<CellValue | undefined> {
  const entry = findEntry(entries, row);
  return entry && readValue(type, entry, listEntryFields(entry), column);
}

function readValue(type: CollectionType, entry: Entry, fields: RowFields, column: string): CellValue | undefined {
  if (column.startsWith(FIELD)) {
    const name = column.slice(FIELD.length);
    const own = fields.get(name);
    const isPart = entry.fields?.some(([field, content]) => field.text === name && content.isTruncated);
    return own && { value: own.value, field: `value.${name}`, isPart };
  }
  const { name, value, score, position, id } = entry;
  switch (column) {
    case "name":
      return readContent(name, type === "hash" ? "field" : "value");
    case "value": {
      if (type !== "stream") return readContent(value, "value");
      const whole = copiedValue(entry);
      return { value: whole ?? "", isPart: whole === undefined };
    }
    case "score":
      return score === undefined
        ? undefined
        : { value: score.includes("inf") ? score : new Decimal(score), field: "score" };
    case "position":
      return position === undefined ? undefined : { value: position, field: type === "list" ? "index" : undefined };
    case "id":
      return { value: id, field: "id" };
    case "time": {
      const at = parseIdTime(entry);
      return at === undefined ? undefined : { value: toIsoTime(at), field: "time" };
    }
    default:
      return undefined;
  }
}

const readContent = (content: EntryContent | undefined, field: string): CellValue | undefined =>
  content && { value: content.text, field, isPart: content.isTruncated };

/** Reads the collection again from its first entry. Undefined if the table has all matches. */
export function listEntryMatches(
  snapshot: EntriesSnapshot,
  { reader, choices }: RowView,
  readPage: ReadPage,
): Matches | undefined {
  if (!isPartial(snapshot)) return undefined;
  const { type, query } = snapshot;
  // A sorted set is searched in the order of its hash table.
  const sort = choices.sort ?? (type === "zset" && query.find ? { column: "position", descending: false } : undefined);
  const sorted = { columns: sort?.column.startsWith(FIELD) ? [{ id: sort.column, label: "" }] : [], offered: [] };
  const write = new TableWriter(reader);
  return {
    order: sort && [sort],
    async *read(gaps, signal) {
      for await (const entry of readEntries(snapshot, readPage, gaps, signal)) {
        const fields = listEntryFields(entry);
        const cells = buildCells(entry, fields, sorted, write);
        yield {
          sortKeys: sort && [sortKey(cells[sort.column])],
          readCell: (column) => readValue(type, entry, fields, column) ?? readShownCell(cells[column], reader),
        };
      }
    },
  };
}

async function* readEntries(
  { type, query: { condition, ...query } }: EntriesSnapshot,
  readPage: ReadPage,
  gaps: Gap[],
  signal: AbortSignal,
): AsyncGenerator<Entry> {
  const filter = condition && compileFilter({ expression: query.find, ...condition });
  // A scan may return an entry again. Lists and streams are read by position, so they need no such memory.
  const seen = type === "list" || type === "stream" ? undefined : new Set<string>();
  let cursor: string | undefined;
  let warning: EntryPage["warning"];
  do {
    const page = await readPage({ ...query, start: undefined, filter, cursor }, signal);
    if (page.type !== type) throw typeChanged();
    for (const entry of page.entries) {
      if (!seen?.has(entry.id)) yield entry;
      if (seen && seen.size < MAX_REMEMBERED) seen.add(entry.id);
    }
    warning ??= page.warning;
    ({ cursor } = page);
  } while (cursor !== undefined);
  if (warning) gaps.push(gap(warning));
  if (seen?.size === MAX_REMEMBERED) gaps.push(gap(text("In a key this large, a row may be listed twice.")));
}
