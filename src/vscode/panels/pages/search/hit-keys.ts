// What the table of a database or key prefix shows of each key, besides its name and value.
import type { SearchHit } from "../../../../core/contract/search";
import { duration, size, type Text, text, verbatim } from "../../../../core/text";
import { cellText } from "../../../../webview/panel/lines";
import type { Cell, Column, Fields, Row } from "../../../../webview/panel/protocol/table";
import type { TableWriter } from "../../frame/table-writer";

const UNKNOWN = text("unknown");

export const UNREAD_VALUES: Readonly<Record<NonNullable<SearchHit["unread"]>, Text>> = {
  trace: text("not read"),
  large: text("large value: open the key to see it"),
  unavailable: text("not read: open the key to see more"),
};

export function listKeyColumns(write: TableWriter): readonly Column[] {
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

/** A fact that the server has not reported is undefined. */
export function describeKey({ item: { facts } }: SearchHit): Record<"type" | "ttl" | "size", Text | undefined> {
  const [type, ttl, bytes] = [facts.get("key.type"), facts.get("key.ttl"), facts.get("key.size")];
  return {
    type: typeof type === "string" ? verbatim(type) : undefined,
    ttl: typeof ttl === "number" ? duration(ttl * 1_000) : ttl === null ? text("never") : undefined,
    size: typeof bytes === "number" ? size(bytes) : undefined,
  };
}

export function buildKeyCells(hit: SearchHit, write: TableWriter): Record<string, Cell> {
  return Object.fromEntries(
    Object.entries(describeKey(hit)).map(([id, shown]) => {
      const fact = hit.item.facts.get(`key.${id}`);
      // Words sort after numbers, so `null` is the longest time to live.
      return [id, write.figure(shown ?? UNKNOWN, typeof fact === "number" ? fact : shown && String(fact))];
    }),
  );
}

/** A condition on these very keys, for the search box. */
export function suggestCondition({ columns }: Fields, rows: readonly Row[]): string {
  const numeric = columns.filter(({ align, label }) => align === "end" && /^\w+$/.test(label));
  const column = numeric.find(({ label }) => !/^(key|value)$|id$/i.test(label));
  const value = column && rows.map(({ cells }) => cellText(cells[column.id])).find((one) => /^-?\d/.test(one));
  return column && value ? `${column.label} < ${value}` : "key.ttl < 60";
}
