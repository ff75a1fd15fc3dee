import { shownPath } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { SearchHit } from "../../../core/contract/search";
import { TimeSlice } from "../../../core/deadline";
import type { Decoded } from "../../../core/decoded";
import { decodedLine } from "../../../core/decoded-json";
import { count, type LocaleContext, type Text, text, timestamp } from "../../../core/text";
import { parseField } from "../../../features/search/fields";
import { hitId } from "../../../features/search/running-search";
import { readParts } from "../../../observer/search/hit-parts";
import { type Cell, FIELD, type Row } from "../../../webview/panel/protocol";
import type { FrameParts, RowView, Table } from "../kind";
import { TableWriter } from "../table-writer";
import type { LocationsSnapshot } from "./panel-search";
import { searchView } from "./search-view";

/** characters of a value in a cell */
const MAX_CELL_LENGTH = 400;

/** what can be done with a hit; only records can be sent again */
const ACTIONS = ["open", "compare", "copyAddress"];
const RECORD_ACTIONS = ["open", "copyValue", "compare", "send", "resend", "hide", "copyAddress"];
export const listActions = ({ item }: SearchHit): readonly string[] =>
  item.facts.has("offset") ? RECORD_ACTIONS : ACTIONS;

/** @param mayEdit whether there is a profile that records can be sent to */
export function searchFrame(reader: LocaleContext, mayEdit: boolean, snapshot?: LocationsSnapshot): FrameParts {
  const write = new TableWriter(reader);
  const send = { id: "send", label: write.say(text("Send Again…")), icon: "export" };
  const isUnfinished = snapshot?.locations.some(({ state, canContinue }) => canContinue || state === "searching");
  return {
    searches: true,
    readsOnce: true,
    columns: [
      write.column("time", text("Time"), { grow: 0, minWidth: 190, optional: true }),
      write.column("place", text("Location"), { grow: 3, minWidth: 110 }),
      write.column("key", text("Key"), { grow: 2, minWidth: 100, essential: true }),
      write.column("value", text("Value"), { grow: 8, minWidth: 200, essential: true }),
    ],
    actions: [
      { id: "open", label: write.say(text("Open Document")), icon: "go-to-file", isDefault: true },
      { id: "copyValue", label: write.say(text("Copy Value")), icon: "copy" },
      { id: "compare", label: write.say(text("Compare with…")), icon: "arrow-swap" },
      ...(mayEdit ? [send, { id: "resend", label: write.say(text("Edit and Resend…")), icon: "edit" }] : []),
      { id: "hide", label: write.say(text("Hide Similar…")), icon: "eye-closed" },
      { id: "copyAddress", label: write.say(text("Copy Address")), icon: "link" },
    ],
    ...(mayEdit ? { allActions: [{ ...send, label: write.say(text("Send All Again…")) }] } : {}),
    noRows: write.say(isUnfinished ? text("No match so far.") : text("No results found.")),
  };
}

export async function searchTable(snapshot: LocationsSnapshot, { reader, choices }: RowView): Promise<Table> {
  const write = new TableWriter(reader);
  const { hits, takenAt, locations, wanted } = snapshot;
  const { fields = [] } = choices.search ?? {};
  const formatLocation = (hit: SearchHit) => `${hit.address.connection} › ${locationName(hit)}`;
  const rows: Row[] = [];
  const slice = new TimeSlice();
  for (const hit of hits) {
    rows.push(await buildRow(hit, write, fields));
    if (slice.isOver) await slice.next(new AbortController().signal);
  }
  const found = foundText(hits);
  const dropped = locations.reduce((sum, location) => sum + location.dropped, 0);
  return {
    rows,
    facets:
      locations.length > 1
        ? [write.facet("place", text("Location"), { rows: hits, getValues: (hit) => [formatLocation(hit)] })]
        : [],
    takenAt,
    summary: write.say(dropped ? text("{0}, older ones dropped: {1}", found, count(dropped)) : found),
    search: await searchView(snapshot, write),
    missing: locations.flatMap(({ searched }) =>
      searched.flatMap(({ what, problem }) =>
        problem ? [{ text: write.say(text("{0}: {1}", what, problem)), tone: "warning" as const }] : [],
      ),
    ),
  };

  async function buildRow(hit: SearchHit, write: TableWriter, fields: readonly string[]): Promise<Row> {
    const { item, time: at, outcome } = hit;
    const { key, value } = await readParts(item);
    const where = [locations.length > 1 ? formatLocation(hit) : locationName(hit), item.facts.get("offset")]
      .filter((part) => part !== undefined)
      .join("@");
    const shownValue = item.value ? formatCell(item.text("value") ?? value) : undefined;
    const cells: Record<string, Cell> = {
      time: at === undefined ? write.muted() : write.cell(timestamp(at), { sort: at }),
      place: { text: where, sort: where.replace(/\d+/g, (digits) => digits.padStart(20, "0")) },
      key: item.key ? formatCell(item.text("key") ?? key) : write.muted(),
      // What was found may stand far behind the beginning.
      value:
        shownValue === undefined
          ? write.muted(item.facts.size ? text("null") : undefined)
          : withMatch(shownValue, matchedLine(hit, wanted)),
    };
    for (const field of fields) {
      const { values: all } = await parseField(field).read(item);
      // A list is followed by its items.
      const values = all.filter((one, at) => !(Array.isArray(one) && one.length > 0 && all[at + 1] === one[0]));
      cells[FIELD + field] = values.length ? clip(values.map(formatCell).join(", "), MAX_CELL_LENGTH) : write.muted();
    }
    if (outcome === "aborted") {
      const title = write.say(text("Part of an aborted transaction"));
      cells.place = { text: where, tone: "warning", title };
    }
    return {
      id: hitId(hit),
      cells,
      actions: listActions(hit),
      ...(locations.length > 1 ? { facets: { place: [formatLocation(hit)] } } : {}),
    };
  }
}

/** A key or a file is one hit, however often it matches. */
function foundText(hits: readonly SearchHit[]): Text {
  const number = count(hits.length);
  if (hits.every(({ item }) => item.facts.size > 0)) return text("Found: {0}", number);
  return hits.every(({ file }) => file)
    ? text("Files with a match: {0} (first match of each)", number)
    : text("Items with a match: {0} (first match of each)", number);
}

/** characters before a match in its line */
const LEAD = 40;

/** The line of a text that has the match. `found` also has parts of other lines, with escaped line breaks. */
export function matchedLine({ item, found }: SearchHit, wanted: LocationsSnapshot["wanted"]): string {
  const content = item.text("value") ?? "";
  const at = /\\[nrt]/.test(found) ? (compileHighlight(wanted)?.exec(content)?.index ?? -1) : -1;
  if (at < 0) return found;
  const begin = content.lastIndexOf("\n", at) + 1;
  const from = Math.max(begin, at - LEAD);
  const [line = ""] = content.slice(from, from + 2 * MAX_CELL_LENGTH).split("\n", 1);
  return (from > begin ? "…" : "") + formatCell(line.replace(/^\p{Cs}|\p{Cs}$/gu, ""));
}

/** Finds the searched text as it was typed; undefined if there is none. */
export function compileHighlight(wanted: LocationsSnapshot["wanted"]): RegExp | undefined {
  const typed = wanted?.text.trim();
  return typed ? new RegExp(typed.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), wanted?.matchCase ? "" : "i") : undefined;
}

/** `orders/2` for a record, the folder for everything else */
function locationName({ address, item }: SearchHit): string {
  const topic = item.facts.get("topic");
  if (topic !== undefined) return `${String(topic)}/${String(item.facts.get("partition"))}`;
  return shownPath(address.path.slice(0, -1)) || "/";
}

const withMatch = (value: string, found: string): string =>
  value.length < MAX_CELL_LENGTH || value.includes(found.replace(/^…|…$/g, "")) ? value : found;

/** A value in one line. */
const formatCell = (value: Decoded): string =>
  shown(
    clip(
      (typeof value === "string" ? clip(value, MAX_CELL_LENGTH * 2) : decodedLine(value, MAX_CELL_LENGTH))
        .replace(/\s*[\n\t]\s*/g, " ")
        .trim(),
      MAX_CELL_LENGTH,
    ),
  );
