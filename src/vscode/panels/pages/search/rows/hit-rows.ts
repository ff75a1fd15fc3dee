import { type Address, formatAddress } from "../../../../../core/address";
import type { Edit } from "../../../../../core/contract/edit";
import { ENTRY_FACTS, type SearchHit } from "../../../../../core/contract/search";
import { TimeSlice } from "../../../../../core/deadline";
import { type LocaleContext, type Text, text } from "../../../../../core/text";
import { namedSchema } from "../../../../../decoders/schemas/wire-format";
import { hitId, inOrder } from "../../../../../features/search/kept-hits";
import { type HitParts, readParts } from "../../../../../observer/search/hit-parts";
import { cellText } from "../../../../../webview/panel/lines";
import { type Cell, FIELD, type Row } from "../../../../../webview/panel/protocol/table";
import { compileHighlight } from "../../../../../webview/panel/search/highlight";
import { formatCell, MAX_CELL_LENGTH } from "../../../frame/field-columns";
import type { FrameParts, PageItem, PageRow, RowView, Table } from "../../../frame/kind";
import { TableWriter } from "../../../frame/table-writer";
import type { PlacesSnapshot } from "../reading/snapshot";
import { listFailureColumns } from "./dead-letters";
import { describeForm } from "./form-titles";
import { buildHitFieldCells, hasValueField, selectFields } from "./hit-fields";
import { UNREAD_VALUES } from "./hit-keys";
import { shortenScores } from "./hit-scores";
import { describeHitTime, findHitTime, type HitTime } from "./hit-time";
import { hasMoreHits, hasUnreadPart, listProblems, listSeenFields, searchView, summarizeHits } from "./search-view";
import { getUnitWords } from "./units";

/** The page's own actions. A hit that is an item also has those of the tree. */
export function listActions(hit: SearchHit): readonly string[] {
  if (hit.item.facts.has("offset")) return ["open", "compare", "send", "editAndResend", "hide"];
  return ["open", ...(hit.channel ? [PUBLISH.id] : []), "compare", ...(findHitItem(hit) ? [] : ["copyAddress"])];
}

/** The page's “Compare With…” offers the other hits first, and leads on to that of the tree. */
const OWN_ACTIONS = ["compare"];

/** Undefined for a message, and for a part of an item: Delete on one row of a file must not take the file. */
function findHitItem({ address, item, file, channel }: SearchHit): PageItem | undefined {
  if (channel || item.isEntry || file?.row !== undefined) return undefined;
  if (item.facts.has("offset")) {
    const omits = mayHaveSchema(item) ? OWN_ACTIONS : [...OWN_ACTIONS, "openSchema"];
    return { address, type: item.value === null ? "tombstone" : undefined, omits };
  }
  return { address, type: file?.type ?? item.facts.get("key.type")?.toString(), omits: OWN_ACTIONS };
}

/** False if the key and the value of a record are plain text, and no header names a schema for them. */
const mayHaveSchema = (item: SearchHit["item"]): boolean =>
  (["key", "value"] as const).some((role) => {
    const bytes = item[role];
    return bytes !== null && (item.text(role) === undefined || namedSchema(bytes, { role, headers: item.headers }));
  });

export const PUBLISH: Edit = { id: "publish", title: text("Publish to Channel…"), on: [], group: "create" };

export const ENTRY_TITLES: Readonly<Record<string, Text>> = {
  id: text("ID"),
  index: text("Index"),
  field: text("Field"),
  score: text("Score"),
};

/** The fact that tells the entries of a collection apart, and takes the place of their common key. */
export const findEntryFact = ({ item }: SearchHit): string | undefined =>
  item.isEntry ? ENTRY_FACTS.find((name) => item.facts.has(name)) : undefined;

/** @param mayEdit whether there is a profile that records can be sent to */
export function searchFrame(
  reader: LocaleContext,
  mayEdit: boolean,
  snapshot?: PlacesSnapshot,
): Omit<FrameParts, "heading"> {
  const write = new TableWriter(reader);
  const send = { id: "send", label: write.say(text("Send Again…")), icon: "export" };
  const hasSeveralPlaces = (snapshot?.places.length ?? 0) > 1;
  const [first] = hasSeveralPlaces ? [] : (snapshot?.hits ?? []);
  const keyField = (first && findEntryFact(first)) ?? "key";
  const position = { grow: 0, align: "end", optional: true, priority: hasSeveralPlaces ? 0 : 1 } as const;
  // The name of a key or file tells its row apart, so field columns must not squeeze it.
  const nameWidth = first?.item.address && !first.item.isEntry ? 200 : 90;
  // The time of a file may have a mark.
  const markWidth = snapshot?.hits.some(({ file }) => file) ? 30 : 0;
  return {
    filtering: "search",
    updates: "onRequest",
    columns: [
      write.column("time", text("Time"), {
        grow: 0,
        minWidth: 190 + markWidth,
        narrow: { minWidth: 120 + markWidth },
        priority: 3,
        optional: true,
      }),
      ...(snapshot?.hits.some(({ item }) => item.facts.has("offset")) ? listFailureColumns(write) : []),
      write.column("place", text("Place"), {
        grow: 3,
        minWidth: hasSeveralPlaces ? 170 : 110,
        narrow: { minWidth: 110 },
        priority: 2,
        optional: true,
        essential: hasSeveralPlaces,
      }),
      write.column("partition", text("Partition"), {
        ...position,
        minWidth: 98,
        narrow: { minWidth: 54, label: "P" },
        field: "partition",
      }),
      write.column("offset", text("Offset"), { ...position, minWidth: 64 }),
      write.column("key", ENTRY_TITLES[keyField] ?? (snapshot?.unit === "files" ? text("File") : text("Key")), {
        field: keyField,
        grow: 2,
        minWidth: keyField === "id" ? 150 : Math.max(nameWidth, 100),
        fitsUpTo: hasMatchInKey(snapshot) ? 250 : undefined,
        narrow: keyField === "id" ? undefined : { minWidth: nameWidth },
        essential: true,
        showsMatches: true,
      }),
      write.column("value", text("Value"), {
        field: "value",
        holdsFields: true,
        grow: 8,
        minWidth: hasSeveralPlaces ? 160 : 200,
        narrow: { minWidth: 130 },
        essential: true,
        showsMatches: true,
      }),
      ...(snapshot?.hits.some(describeForm)
        ? [
            write.column("form", text("Stored As"), {
              grow: 0,
              minWidth: 170,
              narrow: { minWidth: 90 },
              essential: true,
            }),
          ]
        : []),
    ],
    actions: [
      {
        id: "open",
        label: write.say(text("Open Document")),
        icon: "go-to-file",
        isDefault: true,
      },
      ...(mayEdit ? [send, { id: "editAndResend", label: write.say(text("Edit and Send Again…")), icon: "edit" }] : []),
      { id: "compare", label: write.say(text("Compare With…")), icon: "arrow-swap", isRare: true },
      { id: PUBLISH.id, label: write.say(PUBLISH.title), icon: "broadcast" },
      { id: "hide", label: write.say(text("Hide Similar…")), icon: "eye-closed", isRare: true },
      { id: "copyAddress", label: write.say(text("Copy Address")), icon: "link" },
    ],
    noRows: write.say(explainNoRows(snapshot)),
  };
}

/** Characters up to which the Key column grows to show a match, and those that stay before a match beyond them. */
const MAX_KEY_LENGTH = 28;
const KEY_LEAD = 8;

function hasMatchInKey(snapshot: PlacesSnapshot | undefined): boolean {
  const highlight = compileHighlight(snapshot?.wanted);
  return snapshot?.hits.some(({ item }) => highlight?.test(item.text("key") ?? "")) ?? false;
}

function explainNoRows(snapshot: PlacesSnapshot | undefined): Text {
  const { places = [], wanted, unit } = snapshot ?? {};
  if (places.some(hasUnreadPart)) return text("Nothing to show, but not everything could be read.");
  if (places.some(({ state, canContinue }) => canContinue || state === "searching")) return text("No match so far.");
  const live = places.filter((place) => place.live);
  if (!live.length) {
    if (!places.length || !places.every(hasNoRecords)) return getUnitWords(unit).noMatch;
    const hasRange = wanted?.from || wanted?.to || wanted?.partitions;
    return hasRange ? text("There are no records in this range.") : text("There are no records.");
  }
  if (unit === "keys") return text("Waiting for a match…");
  // A subscription has no stored range.
  return live.some(({ searched }) => searched.length) ? text("Waiting for records…") : text("Waiting for messages…");
}

const hasNoRecords = ({ state, why, searched }: PlacesSnapshot["places"][number]): boolean =>
  state === "complete" && !why && searched.length > 0 && searched.every(({ of, problem }) => of === 0n && !problem);

/** The topic of a record, the folder of everything else. */
const placeName = ({ address, item }: SearchHit, formatPath: (address: Address) => string): string =>
  String(item.facts.get("topic") ?? (formatPath({ ...address, path: address.path.slice(0, -1) }) || "/"));

/** `hdfs › data/orders` */
export const formatHitPlace = (hit: SearchHit, formatPath: (address: Address) => string): string =>
  `${hit.address.connection} › ${placeName(hit, formatPath)}`;

/**
 * @param formatPath writes the path of a place for the user
 * @param buildOwnCells returns the cells that a kind of page adds to a row
 */
export async function searchTable(
  snapshot: PlacesSnapshot,
  view: RowView,
  formatPath: (address: Address) => string,
  buildOwnCells?: (hit: SearchHit) => Row["cells"],
): Promise<Table & Required<Pick<Table, "fields" | "search">>> {
  const { reader, connection } = view;
  const write = new TableWriter(reader);
  const { hits, takenAt, places, wanted } = snapshot;
  // The values of different places have little in common, and their excerpts show why they were found.
  const fields = await selectFields(snapshot, view, await listSeenFields(hits), places.length === 1);
  const formatPlace = (hit: SearchHit) => formatHitPlace(hit, formatPath);
  const isOwnPlace = places.every(({ address }) => formatAddress(address) === formatAddress(connection));
  const highlight = compileHighlight(wanted);
  const timed: (Pick<SearchHit, "time" | "sequence"> & { readonly row: PageRow })[] = [];
  const slice = new TimeSlice();
  for (const hit of hits) {
    const parts = await readParts(hit.item);
    const time = findHitTime(hit, highlight, reader.timeZone);
    timed.push({ row: await buildRow(hit, parts, time), time: time?.at, sequence: hit.sequence });
    if (slice.isOver) await slice.next(new AbortController().signal);
  }
  const search = await searchView(
    snapshot,
    timed.flatMap(({ time }) => time ?? []),
    write,
    formatPath,
  );
  const rows = inOrder(timed, snapshot.order).map(({ row }) => row);
  return {
    rows,
    facets:
      places.length > 1 && !snapshot.count
        ? [write.facet("place", text("Place"), { rows: hits, getValues: (hit) => [formatPlace(hit)] })]
        : [],
    fields,
    isPartial: hasMoreHits(snapshot),
    // A search that has failed at once has read nothing.
    takenAt: places.every(({ failure, progress }) => failure && !progress) && !hits.length ? undefined : takenAt,
    summary: search.groups?.summary ?? write.say(summarizeHits(snapshot)),
    search,
    missing: listProblems(snapshot, write),
  };

  async function buildRow(hit: SearchHit, parts: HitParts, time: HitTime | undefined): Promise<PageRow> {
    const { item } = hit;
    const fault = parts.jsonError ?? (item.isPart ? undefined : item.problem("value"));
    const warning = fault && write.say(fault);
    const cells: Record<string, Cell> = {
      time: time ? buildTimeCell(time, write) : write.muted(),
      place: namePlace(hit),
      partition: String(item.facts.get("partition") ?? ""),
      offset: formatOffset(hit),
      ...buildOwnCells?.(hit),
      key: item.key ? buildKeyCell(formatKey(hit, parts), highlight) : write.muted(),
      value: item.value
        ? buildValueCell(formatValue(hit, parts, highlight), highlight, warning)
        : write.muted(explainNoValue(hit)),
    };
    const form = describeForm(hit);
    if (form) cells.form = { text: write.say(form.title), title: form.excerpt };
    const fieldCells = await buildHitFieldCells(item, fields);
    // A row without field cells shows its value across their columns, with its match or its warning.
    const showsFields =
      fields.keepsValue || (hasValueField(fieldCells) && !warning && !isMatchOnlyInValue(cells, fieldCells, highlight));
    for (const [id, cell] of Object.entries(fieldCells))
      if (showsFields || id.startsWith(`${FIELD}headers.`)) cells[id] = cell;
    if (hit.outcome) cells.offset = buildTransactionCell(hit, write);
    return {
      id: hitId(hit),
      cells,
      actions: listActions(hit),
      item: findHitItem(hit),
      changedAt: snapshot.arrivals?.get(hit),
      ...(warning && { tone: "warning" }),
      ...(places.length > 1 && { facets: { place: [formatPlace(hit)] } }),
    };
  }

  /** Leaves out what the panel's title already says. */
  function namePlace(hit: SearchHit): string {
    if (!isOwnPlace) return formatPlace(hit);
    return isNamedInTitle(connection, hit) ? "" : placeName(hit, formatPath);
  }
}

const formatOffset = ({ item }: SearchHit): string => String(item.facts.get("offset") ?? "");

/** The offset of a record whose transaction is aborted or still open. */
function buildTransactionCell(hit: SearchHit, write: TableWriter): Cell {
  if (hit.outcome === "aborted") {
    const title = write.say(text("Part of an aborted transaction"));
    return { text: formatOffset(hit), tone: "warning", title, icon: { name: "circle-slash", label: title } };
  }
  const title = write.say(text("held back by an open transaction"));
  return { text: formatOffset(hit), title, icon: { name: "info", label: title } };
}

const formatKey = (hit: SearchHit, { key }: HitParts): string =>
  formatCell(hit.item.facts.get(findEntryFact(hit) ?? "") ?? hit.item.text("key") ?? key);

function formatValue(hit: SearchHit, { value }: HitParts, highlight: RegExp | undefined): string {
  const content = hit.item.text("value");
  const whole = formatCell(content === undefined ? value : shortenScores(content, hit.item));
  return withMatch(whole, matchedLine(hit, highlight));
}

function explainNoValue({ unread, item }: SearchHit): Text | undefined {
  if (unread) return UNREAD_VALUES[unread];
  return item.facts.size ? text("null") : undefined;
}

/** Whether the value shows the match, and neither the key nor any field does. */
function isMatchOnlyInValue(cells: Row["cells"], fieldCells: Row["cells"], highlight: RegExp | undefined): boolean {
  if (!highlight?.test(cellText(cells.value))) return false;
  return ![cells.key, ...Object.values(fieldCells)].some((cell) => highlight.test(cellText(cell)));
}

function buildTimeCell(time: HitTime, write: TableWriter): Cell {
  const cell = write.time(time.at);
  if (!time.caveat) return cell;
  const title = write.say(describeHitTime(time));
  if (time.caveat === "zone") return { ...cell, text: `~${cell.text}`, short: `~${cell.short}`, title };
  return { ...cell, tone: "muted", suffix: write.say(text("file")), title };
}

/** A key that begins shortly before its match, if the column would cut that off. */
function buildKeyCell(key: string, highlight: RegExp | undefined): Cell {
  const match = highlight?.exec(key);
  if (!match || match.index <= KEY_LEAD || match.index + match[0].length <= MAX_KEY_LENGTH) return key;
  return { text: `…${key.slice(match.index - KEY_LEAD).replace(/^\p{Cs}/u, "")}`, title: key, sort: key };
}

/** Characters that a value's column shows at its usual width, and those that stay before a match beyond them. */
const VISIBLE_LENGTH = 50;
const VISIBLE_LEAD = 20;

/** A value that begins shortly before its match, if the column would cut that off. */
function buildValueCell(value: string, highlight: RegExp | undefined, warning: string | undefined): Cell {
  const at = highlight?.exec(value)?.index ?? 0;
  const visible = at > VISIBLE_LENGTH ? `…${value.slice(at - VISIBLE_LEAD).replace(/^\p{Cs}/u, "")}` : value;
  if (warning) return { text: visible, tone: "warning", badge: true, title: warning };
  return visible === value ? value : { text: visible, title: value };
}

/** The most characters that are shown before a match in its line. */
const MAX_LINE_LEAD = 40;

/**
 * The line of a text that has the match. `found` is no substitute if it spans lines, has lost the spaces around
 * punctuation, or ends inside a long match.
 */
export function matchedLine(hit: SearchHit, highlight: RegExp | undefined): string {
  const { item } = hit;
  const found = shortenScores(hit.found, item);
  const form = describeForm(hit);
  if (form) return form.excerpt;
  const content = shortenScores(item.text("value") ?? "", item);
  const isExact = highlight?.test(found) && content.includes(removeEllipses(found));
  const match = isExact ? undefined : highlight?.exec(content);
  if (!match) return found;
  const at = match.index;
  const begin = content.lastIndexOf("\n", at) + 1;
  const from = Math.max(begin, at - MAX_LINE_LEAD);
  const end = content.indexOf("\n", at + match[0].length);
  const line = content.slice(from, end < 0 ? undefined : end).slice(0, 2 * MAX_CELL_LENGTH);
  return (from > begin ? "…" : "") + formatCell(line.replace(/^\p{Cs}|\p{Cs}$/gu, ""));
}

/** Whether a hit is from the topic or channel that the panel at this address shows as a whole. */
function isNamedInTitle({ path }: Address, { address, item: { facts, isEntry } }: SearchHit): boolean {
  return facts.has("topic")
    ? address.path.slice(0, -2).every((segment, at) => segment === path[at])
    : isEntry || (facts.size > 0 && !facts.has("key.type"));
}

const removeEllipses = (excerpt: string): string => excerpt.replace(/^…|…$/g, "");

/** The match instead of the value, if it is far behind the beginning. */
const withMatch = (value: string, found: string): string =>
  value.length < MAX_CELL_LENGTH || value.includes(removeEllipses(found)) ? value : found;
