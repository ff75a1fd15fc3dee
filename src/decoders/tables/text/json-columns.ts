import { type Decoded, Tagged } from "../../../core/values/decoded";
import { KIND } from "../../json/layout";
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
  private described: readonly Column[] | undefined;

  /** The same list until a row adds a column or a type. */
  get columns(): readonly Column[] {
    this.described ??= this.known.map(({ name, types }) => {
      const type = types.join(" | ") || "null";
      return { name, type, numeric: type === "number" };
    });
    return this.described;
  }

  toRow(value: Decoded): Row {
    const row: (Decoded | undefined)[] = [];
    const place = (cell: Decoded, name: Decoded) => {
      const next = this.known[row.length];
      const column = next?.name === name ? next : (this.byName.get(name) ?? this.add(`${name}`));
      const type = cell === null ? undefined : inferType(cell);
      if (type && !(column.kinds & type.kinds)) {
        column.kinds |= type.kinds;
        column.types.push(type.name);
        this.described = undefined;
      }
      // Without holes, whatever the order of the fields.
      while (row.length < column.index) row.push(undefined);
      row[column.index] = cell;
    };
    if (value instanceof Map) value.forEach(place);
    else place(value, VALUE);
    return row;
  }

  private add(name: string): JsonColumn {
    const column = { name, index: this.known.length, types: [], kinds: KIND.null };
    this.known.push(column);
    this.byName.set(name, column);
    this.described = undefined;
    return column;
  }
}

function inferType(value: Decoded) {
  if (typeof value === "string" || value instanceof Tagged) return TYPES.text;
  if (value instanceof Map) return TYPES.object;
  if (Array.isArray(value)) return TYPES.list;
  return typeof value === "boolean" ? TYPES.boolean : TYPES.number;
}
