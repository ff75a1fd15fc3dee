import { formatAddress, shownPath } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { SearchedItem, SearchHit, SearchRequest } from "../../../core/contract/search";
import { TimeSlice } from "../../../core/deadline";
import type { Decoded } from "../../../core/decoded";
import { decodedLine } from "../../../core/decoded-json";
import { count, type LocaleContext, size, type Text, text, time } from "../../../core/text";
import { fieldOf } from "../../../features/search/fields";
import { hitId, type SearchSnapshot } from "../../../features/search/running-search";
import { seenFields } from "../../../features/search/seen-fields";
import { type Cell, FIELD, type Row, type SearchView } from "../../../webview/panel/protocol";
import type { FrameParts, RowView, Table } from "../kind";
import { TableWriter } from "../table-writer";
import type { PlacesSnapshot } from "./panel-search";

/** characters of a value in a cell */
const CELL_MOST = 400;
/** hits whose fields are offered for columns and conditions */
const SAMPLES = 50;
const BARS = 60;

/** what can be done with a hit; only records can be sent again */
const ACTIONS = ["open", "compare", "copyAddress"];
const RECORD_ACTIONS = ["open", "compare", "send", "hide", "copyAddress"];
export const actionsOf = ({ item }: SearchHit): readonly string[] =>
  item.facts.has("offset") ? RECORD_ACTIONS : ACTIONS;

/** @param mayEdit whether there is a profile that records can be sent to */
export function searchFrame(reader: LocaleContext, mayEdit: boolean): FrameParts {
  const write = new TableWriter(reader);
  const send = { id: "send", label: write.say(text("Send Again…")), icon: "export" };
  return {
    searches: true,
    readsOnce: true,
    columns: [
      write.column("time", text("Time"), { minWidth: 205 }),
      write.column("place", text("Location"), { grow: 3, minWidth: 110 }),
      write.column("key", text("Key"), { grow: 2, minWidth: 100 }),
      write.column("value", text("Value"), { grow: 8, minWidth: 200 }),
    ],
    actions: [
      { id: "open", label: write.say(text("Open Document")), icon: "go-to-file" },
      { id: "compare", label: write.say(text("Compare with…")), icon: "arrow-swap" },
      ...(mayEdit ? [send] : []),
      { id: "hide", label: write.say(text("Hide Similar…")), icon: "eye-closed" },
      { id: "copyAddress", label: write.say(text("Copy Address")), icon: "copy" },
    ],
    ...(mayEdit ? { allActions: [{ ...send, label: write.say(text("Send All Again…")) }] } : {}),
    noRows: write.say(text("No results found.")),
  };
}

export async function searchTable(snapshot: PlacesSnapshot, { reader, choices }: RowView): Promise<Table> {
  const write = new TableWriter(reader);
  const { hits, takenAt, places } = snapshot;
  const { fields = [] } = choices.search ?? {};
  const placeOf = (hit: SearchHit) => `${hit.address.connection} › ${placeName(hit)}`;
  const rows: Row[] = [];
  const slice = new TimeSlice();
  for (const hit of hits) {
    rows.push(await rowOf(hit, write, fields));
    if (slice.isOver) await slice.next(new AbortController().signal);
  }
  // A key or a file is one hit, however often it matches.
  const found = hits.every(({ item }) => item.facts.has("offset"))
    ? text("Found: {0}", count(hits.length))
    : text("Items with a match: {0}", count(hits.length));
  const dropped = places.reduce((sum, place) => sum + place.dropped, 0);
  return {
    rows,
    facets:
      places.length > 1
        ? [write.facet("place", text("Location"), { rows: hits, valuesOf: (hit) => [placeOf(hit)] })]
        : [],
    takenAt,
    summary: write.say(dropped ? text("{0}, older ones dropped: {1}", found, count(dropped)) : found),
    search: await searchView(snapshot, write),
    missing: places.flatMap(({ searched }) =>
      searched.flatMap(({ what, problem }) =>
        problem ? [{ text: write.say(text("{0}: {1}", what, problem)), tone: "warning" as const }] : [],
      ),
    ),
  };

  async function rowOf(hit: SearchHit, write: TableWriter, fields: readonly string[]): Promise<Row> {
    const { item, time: at, outcome, found } = hit;
    const { key, value } = await readParts(item);
    const where = [places.length > 1 ? placeOf(hit) : placeName(hit), item.facts.get("offset")]
      .filter((part) => part !== undefined)
      .join("@");
    const shownValue = item.value ? cellOf(item.text("value") ?? value) : undefined;
    const cells: Record<string, Cell> = {
      time: at === undefined ? write.muted() : write.cell(time(at), { sort: at }),
      place: { text: where, sort: where.replace(/\d+/g, (digits) => digits.padStart(20, "0")) },
      key: item.key ? cellOf(item.text("key") ?? key) : write.muted(),
      // What was found may stand far behind the beginning.
      value:
        shownValue === undefined
          ? write.muted(item.facts.size ? text("null") : undefined)
          : withMatch(shownValue, found),
    };
    for (const field of fields) {
      const { values: all } = await fieldOf(field).read(item);
      // A list is followed by its items.
      const values = all.filter((one, at) => !(Array.isArray(one) && one.length > 0 && all[at + 1] === one[0]));
      cells[FIELD + field] = values.length ? clip(values.map(cellOf).join(", "), CELL_MOST) : write.muted();
    }
    if (outcome === "aborted") {
      const title = write.say(text("Part of an aborted transaction"));
      cells.place = { text: where, tone: "warning", title };
    }
    return {
      id: hitId(hit),
      cells,
      actions: actionsOf(hit),
      ...(places.length > 1 ? { facets: { place: [placeOf(hit)] } } : {}),
    };
  }
}

/** `orders/2` for a record, the folder for everything else */
function placeName({ address, item }: SearchHit): string {
  const topic = item.facts.get("topic");
  if (topic !== undefined) return `${String(topic)}/${String(item.facts.get("partition"))}`;
  return shownPath(address.path.slice(0, -1)) || "/";
}

const withMatch = (value: string, found: string): string =>
  value.length < CELL_MOST || value.includes(found.replace(/^…|…$/g, "")) ? value : found;

/** A hit is decoded once, when its row is written. */
export interface HitParts {
  readonly key: Decoded;
  readonly value: Decoded;
  readonly headers: readonly (readonly [name: string, value: Decoded])[];
}

const parts = new WeakMap<SearchedItem, HitParts>();

/** undefined until the row of the hit was written */
export const partsOf = ({ item }: SearchHit): HitParts | undefined => parts.get(item);

async function readParts(item: SearchedItem): Promise<HitParts> {
  const known = parts.get(item);
  if (known) return known;
  const headers = item.headers.map(async ({ key }, at) => [shown(key), await item.decodedHeader(at)] as const);
  const read = {
    key: await item.decoded("key"),
    value: await item.decoded("value"),
    headers: await Promise.all(headers),
  };
  parts.set(item, read);
  return read;
}

/** A value in one line. */
const cellOf = (value: Decoded): string =>
  shown(
    clip(
      (typeof value === "string" ? clip(value, CELL_MOST * 2) : decodedLine(value, CELL_MOST))
        .replace(/\s*\n\s*/g, " ")
        .trim(),
      CELL_MOST,
    ),
  );

/** Only records are searched in time order; keys and files arrive in the order of their listing. */
function limitText(hits: readonly SearchHit[], order: SearchRequest["order"]): Text {
  if (!hits.every(({ item }) => item.facts.has("offset"))) return text("Showing the first {0}.", count(hits.length));
  return order === "oldest"
    ? text("Showing the oldest {0}.", count(hits.length))
    : text("Showing the newest {0}.", count(hits.length));
}

/** Why the hits of a place may not be all: where the search stopped, and what it skipped. */
export function placeWarning(
  { failure, state, hits, why }: SearchSnapshot,
  order: SearchRequest["order"],
): Text | undefined {
  const stop = failure?.what ?? (state === "enough" ? limitText(hits, order) : undefined);
  return stop && why ? text("{0} {1}", stop, why) : (stop ?? why);
}

async function searchView({ places, hits, hidden, order }: PlacesSnapshot, write: TableWriter): Promise<SearchView> {
  const sum = (of: "records" | "bytes" | "spent") => places.reduce((all, place) => all + place[of], 0);
  const seconds = Math.max(...places.map(({ spent }) => spent)) / 1_000;
  const isSearching = places.some(({ state }) => state === "searching");
  const speed = (of: "records" | "bytes") => Math.round(sum(of) / seconds);
  const rates = places.flatMap(({ rate }) => rate ?? []);
  const rate = rates.length
    ? text("New records per second: {0}", count(rates.reduce((all, one) => all + one, 0)))
    : undefined;
  return {
    places: places.map((place) => {
      const { address, searched, state, progress, canContinue } = place;
      let [read, all] = [0n, 0n];
      for (const { from, to, of = 0n } of searched) [read, all] = [read + to - from, all + of];
      const reason = placeWarning(place, order);
      const path = shownPath(address.path);
      return {
        id: formatAddress(address),
        label: path ? `${address.connection} › ${path}` : address.connection,
        state,
        text: progress ? write.say(progress) : "",
        ...(all > 0n ? { progress: Number(read) / Number(all) } : {}),
        ...(reason ? { why: write.say(reason) } : {}),
        canContinue,
      };
    }),
    ...(isSearching && seconds > 0
      ? { speed: write.say(text("{0} records and {1} per second", count(speed("records")), size(speed("bytes")))) }
      : rate && { speed: write.say(rate) }),
    ...(hidden ? { hidden: write.say(text("Hidden by the rules in your settings: {0}", count(hidden))) } : {}),
    fields: await seenFields(hits.slice(0, SAMPLES).map(({ item }) => item)),
    times: histogram(hits),
  };
}

/** Round steps, so that bars begin at full minutes and hours. */
const STEPS = [1, 10, 100, 1_000, 5_000, 10_000, 30_000, 60_000, 300_000, 600_000, 1_800_000, 3_600_000, 21_600_000];
const DAY = 86_400_000;

function histogram(hits: readonly SearchHit[]): SearchView["times"] {
  const times = hits.flatMap(({ time: at }) => (at === undefined ? [] : [at]));
  if (times.length < 2) return undefined;
  let [first, last] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const at of times) [first, last] = [Math.min(first, at), Math.max(last, at)];
  const least = (last - first) / BARS;
  const step = STEPS.find((one) => one >= least) ?? Math.ceil(least / DAY) * DAY;
  const from = Math.floor(first / step) * step;
  const barOf = (at: number) => Math.floor((at - from) / step);
  const counts = new Array<number>(barOf(last) + 1).fill(0);
  for (const at of times) counts[barOf(at)] = (counts[barOf(at)] ?? 0) + 1;
  return { from, step, counts };
}
