import { child, segment } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import type { Edit } from "../../../../core/contract/edit";
import { gap, isComplete, warningLines } from "../../../../core/coverage";
import {
  count,
  duration,
  english,
  joinWithComma,
  type LocaleContext,
  plural,
  render,
  size,
  type Text,
  text,
  verbatim,
} from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { OTHER_PATTERNS } from "../../../../features/usage/pattern-tree";
import { type Selection, select } from "../../../../features/usage/select";
import type { UsageSum } from "../../../../features/usage/usage-sum";
import {
  EXPIRY,
  findExpiryBucket,
  MEASURES,
  NO_EXPIRY_SORT_KEY,
  type UsageTable,
} from "../../../../features/usage/usage-table";
import type { UsageSnapshot } from "../../../../features/usage/usage-task";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { Facet, Row } from "../../../../webview/panel/protocol/table";
import type { FrameParts, InitialChoices, Matches, PageRow, RowView, Table } from "../../frame/kind";
import { NONE, TableWriter } from "../../frame/table-writer";
import { toMatchedRow } from "../../frame/values/cell-value";

/**
 * rows that are sent: of a million keys the first ones in the chosen order
 * @limit Views | Key analysis: rows shown | {count}
 */
export const MAX_ROWS = 2_000;

const SORTS = [...MEASURES, "name"] as const;

const TABS = {
  keys: inSense("list", text("Keys")),
  patterns: text("Patterns"),
  types: text("Types"),
  expiry: text("Expiry"),
} as const;

const [, ...SUMS] = Object.keys(TABS);
const KEYS = ["keys"];
const SIZE = text("Memory used on the server. Redis estimates that of a large collection from 100 entries.");
/** The expiry view has a size column of its own, so that the default order by size leaves its rows in the order of time. */
const EXPIRY_BYTES = "expiryBytes";
const LENGTH = text(
  "Elements in a collection, or bytes in a string. Unknown if reading it would reset the key's idle time.",
);

const SUM_ID = /^(pattern|type|expiry) (.*)$/s;

export const FIND_LASTING = "findLasting";
export const KEY_ACTIONS = ["open", "reveal"];

/** Up to 0.5.0, the tab was stored as `view`. */
const findTab = ({ tab, view }: Partial<Choices> = {}): string => SUMS.find((id) => id === (tab ?? view)) ?? "keys";

export function usageFrame(
  reader: LocaleContext,
  edits: readonly Edit[],
  snapshot?: UsageSnapshot,
  choices?: Choices,
): FrameParts {
  const write = new TableWriter(reader);
  const selected = findTab(choices);
  const selection = edits.flatMap(({ id, onMatches }) =>
    onMatches ? { id, label: write.say(onMatches.several), labelForOne: write.say(onMatches.one) } : [],
  );
  return {
    filtering: "select",
    updates: "onRequest",
    heading: {
      name: write.say(text("Key Analysis")),
      icon: "graph",
      facts: snapshot ? listFacts(snapshot).map((fact) => write.fact(fact)) : [],
    },
    tabs: { all: Object.entries(TABS).map(([id, label]) => ({ id, label: write.say(label) })), selected },
    columns: [
      write.column("name", text("Name"), {
        grow: 6,
        minWidth: 200,
        essential: true,
        isName: true,
        narrow: { minWidth: 130 },
      }),
      write.column("type", text("Type"), { minWidth: 70, views: KEYS, priority: 1 }),
      { ...write.figures("count", text("Keys"), 80), priority: 2, views: SUMS },
      { ...write.figures("bytes", text("Size"), 90, SIZE), priority: 3, views: ["keys", "patterns", "types"] },
      { ...write.figures(EXPIRY_BYTES, text("Size"), 90, SIZE), priority: 3, views: ["expiry"] },
      { ...write.figures("length", text("Length"), 90, LENGTH), views: KEYS, optional: true },
      { ...write.figures("ttl", text("Expires In"), 110), priority: 1 },
      write.figures("idle", text("Idle For"), 110, text("Time since it was last read or written.")),
    ].flatMap(({ views, ...column }) => (views?.includes(selected) === false ? [] : column)),
    sort: { column: "bytes", descending: true },
    actions: [
      { id: "open", label: write.say(text("Open")), icon: "go-to-file", isDefault: true },
      { id: "reveal", label: write.say(text("Show in Tree")), icon: "list-tree" },
      { id: "keysOf", label: write.say(text("Show Keys")), icon: "search", hasLabel: true, isDefault: true },
      { id: FIND_LASTING, label: write.say(text("Find Keys That Never Expire")), icon: "search" },
    ],
    ...(selected === "keys" && { selection }),
    noRows: write.say(text("No keys were found.")),
  };
}

function listFacts({ table: { total }, coverage, origin }: UsageSnapshot): readonly Text[] {
  const { of = 0 } = coverage;
  const hasAll = isComplete(coverage) || of <= total.count;
  return [
    hasAll ? plural(total.count, "1 key", "{0} keys") : text("{0} of about {1} keys", count(total.count), count(of)),
    sizeText(total),
    ...(origin ? [origin.label] : []),
  ];
}

export async function usageTable(snapshot: UsageSnapshot, view: RowView): Promise<Table> {
  const write = new TableWriter(view.reader);
  const { table, takenAt, coverage } = snapshot;
  const { size: kept, left } = table;
  const { rows, note } = await buildRows(snapshot, view, write);
  return {
    rows,
    facets: findTab(view.choices) === "keys" ? keyFacets(table, write) : [],
    takenAt,
    summary: write.say(listFacts(snapshot).reduce(joinWithComma)),
    missing: [
      ...warningLines(coverage).map((what): Sentence => ({ text: write.say(what), tone: "warning" })),
      ...(left
        ? [
            {
              text: write.say(describeKept(kept)),
              tone: "info" as const,
            },
          ]
        : []),
    ],
    ...(note ? { extent: { text: write.say(note) } } : {}),
  };
}

function keyFacets({ types, expiry }: UsageTable, write: TableWriter): readonly Facet[] {
  const typeOptions = [...types].map(([value, { count: keys }]) => ({ value, label: value || "–", count: keys }));
  const ttlOptions = expiry.flatMap(({ count: keys }, at) =>
    keys ? [{ value: `${at}`, label: write.say(expiryText(at)), count: keys }] : [],
  );
  return [
    { id: "type", label: write.say(text("Type")), options: typeOptions },
    { id: "ttl", label: write.say(text("TTL")), options: ttlOptions },
  ];
}

async function buildRows(
  { table, top }: UsageSnapshot,
  { choices }: RowView,
  write: TableWriter,
): Promise<{ rows: PageRow[]; note?: Text }> {
  const sums = (of: string, all: Iterable<readonly [string, Text, UsageSum]>) => ({
    rows: [...all].map(([id, name, sum]) => ({
      ...sumRow(`${of} ${id}`, name, sum, write, sumActions(table, `${of} ${id}`)),
      // The facets of the keys view can still be selected here, and must not hide any sum.
      facets: choices.facets,
    })),
  });
  switch (findTab(choices)) {
    case "patterns":
      return sums("pattern", named(table.patterns));
    case "types":
      return sums("type", named(table.types));
    case "expiry": {
      const { rows } = sums(
        "expiry",
        table.expiry.map((sum, at) => [`${at}`, expiryText(at), sum]),
      );
      return {
        rows: rows.map(({ cells: { bytes = "", ...cells }, ...row }, at) => ({
          ...row,
          cells: { ...cells, name: write.figure(expiryText(at), at), [EXPIRY_BYTES]: bytes },
        })),
      };
    }
    default: {
      const { indexes, count: matching } = await select(
        table,
        { ...toSelection(choices, write), limit: MAX_ROWS },
        new AbortController().signal,
      );
      const rows = indexes.map((index) => ({
        ...keyRow(table, index, write),
        actions: KEY_ACTIONS,
        item: { address: child(top, table.nameAt(index)), type: table.typeAt(index) },
      }));
      const note = matching > rows.length ? text("Showing {0} of {1}", count(rows.length), count(matching)) : undefined;
      return note ? { rows, note } : { rows };
    }
  }
}

function toSelection(choices: Choices, write: TableWriter): Omit<Selection, "limit"> {
  const { column = "bytes", descending = true } = choices.sort ?? {};
  const sort = SORTS.find((one) => one === column) ?? "bytes";
  const { filter, facets } = choices;
  const matchesLasting = filter.trim().toLowerCase() === write.say(text("never")).toLowerCase();
  const [types, expiry] = [facets.type ?? [], facets.ttl?.map(Number)];
  return { filter, types, expiry, matchesLasting, sort, descending };
}

/** All keys that match; undefined if the table can list them all. */
export function listUsageMatches(
  { table, coverage }: UsageSnapshot,
  { reader, choices }: RowView,
): Matches | undefined {
  if (findTab(choices) !== "keys" || table.size <= MAX_ROWS) return undefined;
  const write = new TableWriter(reader);
  return {
    async *read(gaps, signal) {
      gaps.push(...coverage.gaps, ...(table.left ? [gap(describeKept(table.size))] : []));
      const { indexes } = await select(table, { ...toSelection(choices, write), limit: table.size }, signal);
      for (const index of indexes) yield toMatchedRow(keyRow(table, index, write), reader);
    },
  };
}

const describeKept = (kept: number): Text =>
  text("Only the first {0} are listed; totals include all keys.", count(kept));

const named = (sums: ReadonlyMap<string, UsageSum>) =>
  [...sums].map(([name, sum]) => [name, verbatim(shown(name) || "–"), sum] as const);

function keyRow(table: UsageTable, index: number, write: TableWriter): Row {
  const name = table.nameAt(index);
  const type = table.typeAt(index);
  const [bytes, length, ttl, idle] = MEASURES.map((measure) => table.at(measure, index));
  const figure = (value: number | undefined, format: (value: number) => Text) =>
    write.figure(value === undefined ? NONE : format(value), value);
  return {
    id: rowId(name, index),
    cells: {
      name: shown(name) || '""',
      type: shown(type),
      bytes: figure(bytes, size),
      length: figure(length, count),
      ttl: ttl === -1 ? write.cell(text("never"), { tone: "muted", sort: NO_EXPIRY_SORT_KEY }) : figure(ttl, duration),
      idle: figure(idle, duration),
    },
    facets: { type: [type], ttl: ttl === undefined ? [] : [`${findExpiryBucket(ttl)}`] },
  };
}

function sumRow(id: string, name: Text, sum: UsageSum, write: TableWriter, actions: readonly string[]): Row {
  const link = actions.find((action) => action === FIND_LASTING);
  const { count: keys, bytes, lasting, idle } = sum;
  return {
    id,
    actions,
    cells: {
      name: write.say(name),
      count: write.figure(count(keys), keys),
      bytes: write.figure(sizeText(sum), bytes),
      ttl: lasting ? { text: write.say(text("never for {0}", count(lasting))), sort: lasting, link } : write.muted(),
      idle: write.figure(idle === undefined ? NONE : text("up to {0}", duration(idle)), idle),
    },
  };
}

/** The choices that list the keys of a sum; undefined if it has none, or no filter describes them. */
export function keysOfSum(table: UsageTable, id: string): InitialChoices | undefined {
  const [, of, name = ""] = SUM_ID.exec(id) ?? [];
  if (!sumAt(table, id)?.sum.count || (of === "pattern" && name === OTHER_PATTERNS)) return undefined;
  const facets = { type: of === "type" ? [name] : [], ttl: of === "expiry" ? [name] : [] };
  return { tab: "keys", filter: of === "pattern" ? name : "", facets };
}

export const sumActions = (table: UsageTable, id: string): readonly string[] =>
  keysOfSum(table, id) ? ["keysOf", ...(sumAt(table, id)?.sum.lasting ? [FIND_LASTING] : [])] : [];

/** An unknown size never counts as zero. */
export function sizeText({ count: keys, withSize, bytes }: UsageSum): Text {
  if (withSize === keys) return size(bytes);
  return withSize ? text("≥ {0}", size(bytes)) : text("size unknown");
}

function expiryText(at: number): Text {
  const max = EXPIRY[at];
  if (max === undefined) return text("never");
  const last = EXPIRY.at(-2) ?? 0;
  return Number.isFinite(max) ? text("within {0}", duration(max)) : text("in more than {0}", duration(last));
}

const rowId = (name: Uint8Array, index: number): string => `key ${index} ${segment(name)}`;

/** The key of a row; undefined for a row that is a sum, and for one of an earlier scan. */
export function keyAt(table: UsageTable, id: string): number | undefined {
  const [, digits, name] = /^key (\d+) (.*)$/s.exec(id) ?? [];
  const index = Number(digits);
  return digits !== undefined && index < table.size && segment(table.nameAt(index)) === name ? index : undefined;
}

/** The sum that a row shows, with its name. */
export function sumAt(table: UsageTable, id: string): { readonly name: string; readonly sum: UsageSum } | undefined {
  const [, of, name = ""] = SUM_ID.exec(id) ?? [];
  const sum = { pattern: table.patterns.get(name), type: table.types.get(name), expiry: table.expiry[Number(name)] }[
    of ?? ""
  ];
  return sum && { name: of === "expiry" ? render(expiryText(Number(name)), english()) : name, sum };
}
