import { type Decoded, Tagged } from "../../../core/values/decoded";
import { isNotJson } from "../../../core/values/not-json";
import { KIND } from "../../json/layout";
import { setItem } from "../../sparse-rows";
import type { Column, Row } from "../../table";

/** The column of records that are no objects. */
const VALUE = "value";

const TYPES = {
  text: { name: "text", kinds: KIND.text | KIND.escaped },
  number: { name: "number", kinds: KIND.number },
  boolean: { name: "boolean", kinds: KIND.boolean },
  object: { name: "object", kinds: KIND.object },
  list: { name: "list", kinds: KIND.list },
} as const;

interface JsonColumn {
  readonly name: string;
  readonly index: number;
  /** in the order in which they appeared */
  readonly types: string[];
  /** the kinds of values that add no type */
  kinds: number;
}

/** The columns of JSON records: their fields, in the order in which they first appear. */
export class JsonColumns {
  readonly known: JsonColumn[] = [];
  private readonly byName = new Map<Decoded, JsonColumn>();
  private readonly current: Column[] = [];
  private described: readonly Column[] | undefined;

  /** The same list until a row adds a column or a type. */
  get columns(): readonly Column[] {
    this.described ??= this.current.slice();
    return this.described;
  }

  /** The row may have holes: see `sparse-rows.ts`. */
  toRow(value: Decoded): Row {
    const row: (Decoded | undefined)[] = [];
    const place = (cell: Decoded, name: Decoded) => {
      const next = this.known[row.length];
      const column = next?.name === name ? next : (this.byName.get(name) ?? this.add(`${name}`));
      const type = cell === null ? undefined : inferType(cell);
      if (type && !(column.kinds & type.kinds)) {
        column.kinds |= type.kinds;
        column.types.push(type.name);
        this.describe(column);
      }
      setItem(row, column.index, cell, undefined);
    };
    if (value instanceof Map) value.forEach(place);
    else place(value, VALUE);
    return row;
  }

  private add(name: string): JsonColumn {
    const column = { name, index: this.known.length, types: [], kinds: KIND.null };
    this.known.push(column);
    this.byName.set(name, column);
    this.describe(column);
    return column;
  }

  private describe({ name, index, types }: JsonColumn): void {
    const type = types.join(" | ") || "null";
    this.current[index] = { name, type, numeric: type === "number" };
    this.described = undefined;
  }
}

/** Whether a row of `toRow` is a line that is no JSON. That is its only cell, and so the last one. */
export const isNotJsonLine = (row: Row): boolean => isNotJson(row.at(-1));

function inferType(value: Decoded) {
  if (typeof value === "string" || value instanceof Tagged) return TYPES.text;
  if (value instanceof Map) return TYPES.object;
  if (Array.isArray(value)) return TYPES.list;
  return typeof value === "boolean" ? TYPES.boolean : TYPES.number;
}
