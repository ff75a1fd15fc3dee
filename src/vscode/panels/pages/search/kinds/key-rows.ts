// The columns and rows of a database or key prefix: those of a plain search, with the facts of each key.
import type { Address } from "../../../../../core/address";
import type { SearchHit } from "../../../../../core/contract/search";
import { text } from "../../../../../core/text";
import { comparePositions, toPosition } from "../../../../../systems/kit/tree-order";
import { cellText } from "../../../../../webview/panel/lines";
import type { Cell, Column, Fields, Row } from "../../../../../webview/panel/protocol/table";
import type { RowView, Table } from "../../../frame/kind";
import { TableWriter } from "../../../frame/table-writer";
import { compileNameMatch } from "../actions/match-actions";
import type { PlacesSnapshot } from "../reading/snapshot";
import { describeKey } from "../rows/hit-keys";
import { searchTable } from "../rows/hit-rows";

const UNKNOWN = text("unknown");

/** A value in the table of keys is edited on the page of its key, so F2 leads there. */
const OPENS_KEY = { instead: { action: "open" } };

export const addKeyColumns = (columns: readonly Column[], write: TableWriter): readonly Column[] =>
  columns.flatMap((column) => (column.holdsFields ? [...listKeyColumns(write), { ...column, ...OPENS_KEY }] : column));

export async function writeKeyRows(
  snapshot: PlacesSnapshot,
  view: RowView,
  formatPath: (address: Address) => string,
): Promise<Table> {
  const write = new TableWriter(view.reader);
  const sorted = { ...snapshot, hits: sortLikeTree(snapshot) };
  const table = await searchTable(sorted, view, formatPath, (hit) => ({ place: "", ...buildKeyCells(hit, write) }));
  const { fields, rows, search } = table;
  // A search that has paused before the values asks the same question itself.
  const offersValues = snapshot.hits.some(({ unread }) => unread === "trace") && !snapshot.places[0]?.asksAboutTrace;
  return {
    ...table,
    fields: { ...fields, columns: fields.columns.map((column) => ({ ...column, ...OPENS_KEY })) },
    search: {
      ...search,
      example: suggestCondition(fields, rows),
      ...(offersValues && { unreadValues: write.say(text("Reading values resets their idle time on this server.")) }),
    },
  };
}

/** The keys that have a searched text in their name come before those that only mention it. */
function sortLikeTree(snapshot: PlacesSnapshot): readonly SearchHit[] {
  const matchesName = compileNameMatch(snapshot);
  const ranked = snapshot.hits.map((hit) => {
    const name = hit.item.key ?? new Uint8Array();
    return { hit, ...toPosition(matchesName?.(name) ? 0 : 1, name) };
  });
  return ranked.sort(comparePositions).map(({ hit }) => hit);
}

function listKeyColumns(write: TableWriter): readonly Column[] {
  const figure = { grow: 0, align: "end" } as const;
  return [
    write.column("type", text("Type"), { field: "key.type", grow: 0, minWidth: 76, priority: 2 }),
    write.column("ttl", text("Time to Live"), {
      ...figure,
      field: "key.ttl",
      minWidth: 140,
      priority: 3,
      help: text("When the row was read. In a condition, it is in seconds: {0}", "key.ttl < 60"),
    }),
    write.column("size", text("Size"), {
      ...figure,
      field: "key.size",
      minWidth: 84,
      priority: 1,
      help: text("The server's estimate of the key's memory. In a condition, it is in bytes: {0}", "key.size > 1000"),
    }),
  ];
}

function buildKeyCells(hit: SearchHit, write: TableWriter): Record<string, Cell> {
  return Object.fromEntries(
    Object.entries(describeKey(hit)).map(([id, shown]) => {
      const fact = hit.item.facts.get(`key.${id}`);
      // Words sort after numbers, so `null` is the longest time to live.
      return [id, write.figure(shown ?? UNKNOWN, typeof fact === "number" ? fact : shown && String(fact))];
    }),
  );
}

/** A condition on these very keys, for the search box. */
function suggestCondition({ columns }: Fields, rows: readonly Row[]): string {
  const numeric = columns.filter(({ align, label }) => align === "end" && /^\w+$/.test(label));
  const column = numeric.find(({ label }) => !/^(key|value)$|id$/i.test(label));
  const value = column && rows.map(({ cells }) => cellText(cells[column.id])).find((one) => /^-?\d/.test(one));
  return column && value ? `${column.label} < ${value}` : "key.ttl < 60";
}
