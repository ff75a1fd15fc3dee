// A decoded value as typed fields, which is the form in which all rules of this folder read it.
import { hash } from "node:crypto";
import { isIdentifier } from "../../../../core/names/name-patterns";
import { Decimal, type Decoded, NumberLiteral, Tagged } from "../../../../core/values/decoded";
import { decodedLine } from "../../../../core/values/decoded-json";
import type { Change } from "../../change";
import type { FieldType } from "../../field-types";
import { findPlaceholder, type Placeholder } from "../../placeholders";

/** Paths of what accompanies a value. These cells have no parent. */
export const KEY = "(key)";
export const TIMESTAMP = "(timestamp)";
export const SCORE = "(score)";
export const FIELD_NAME = "(field name)";
export const HEADER = "(header) ";
export const CLASS = "(class)";

/** One field of one value. */
export interface Cell {
  readonly owner: FlatValue;
  /** `items[].price`, or `stock.*` in a map with data as keys. It is empty for the value itself. */
  readonly path: string;
  readonly parent: string | undefined;
  readonly type: FieldType;
  /** A date is in milliseconds since 1970. Objects and lists have none. */
  readonly content: string | number | undefined;
  /** true: the store has only text here, as in a Redis hash, so the type is what the text looks like. */
  readonly isUntyped: boolean;
  readonly placeholder: Placeholder | undefined;
  /** true: a number of a type that keeps its decimal digits, such as Decimal128 or BigDecimal. */
  readonly isDecimal: boolean;
}

/** Text in a place that has no types. */
export class UntypedText extends Tagged {
  constructor(readonly content: string) {
    super("text", content);
  }
}

/** A value may contain itself, or share its parts many times. */
const MAX_DEPTH = 12;
export const MAX_CELLS = 5_000;
/** An object with more fields is a map with data as keys. */
const MAX_NAMED_FIELDS = 200;
const MAX_NAME_LENGTH = 100;
const MAX_TEXT_LENGTH = 1_000;

const ISO_DATE = /^\+?\d{4,6}-\d\d-\d\d(?:$|[T ]\d\d:\d\d[\d:.]*(?:Z|[+-][\d:]+)?$)/;
const NUMBER = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

const isData = (key: Decoded): boolean =>
  typeof key !== "string" ||
  key.length > MAX_NAME_LENGTH ||
  (/[\d@/]/.test(key) && (key.includes("/") || isIdentifier(key)));

/** Whether the keys of a map are data, such as product IDs, and not the names of fields. */
export function hasDataKeys(keys: Iterable<Decoded>, size: number): boolean {
  if (size > MAX_NAMED_FIELDS) return true;
  let data = 0;
  for (const key of keys) if (isData(key)) data++;
  return data * 2 > size;
}

/** A record, a document, a row, the value of a key, or one member of a collection. */
export class FlatValue {
  readonly cells: Cell[] = [];
  /** The first cell of each path. */
  readonly fields = new Map<string, Cell>();
  /** The same item or member at the mark. */
  previous?: FlatValue;
  /** true: a schema says which fields are optional. */
  hasSchema = false;
  /** true: it has more fields than are kept. */
  isCut = false;
  /** true: its cells get copies of their texts, since a slice would keep the whole of a large value in memory. */
  copiesTexts = false;
  private knownShape?: string;

  /** @param isMember true: one of several values of its item */
  constructor(
    readonly change: Change,
    readonly isMember = false,
  ) {}

  /** Equal for values with the same fields at the top. */
  get shape(): string {
    this.knownShape ??= this.listChildren("").sort().join();
    return this.knownShape;
  }

  listChildren(path: string): string[] {
    const children: string[] = [];
    for (const cell of this.fields.values()) if (cell.parent === path) children.push(cell.path);
    return children;
  }

  add(value: Decoded, path = "", parent?: string, depth = 0): this {
    if (this.cells.length >= MAX_CELLS) this.isCut = true;
    else if (typeof value === "string") this.addText(value, path, parent, false);
    else if (typeof value === "number") this.addNumber(value, path, parent);
    else if (typeof value === "bigint") this.put(path, parent, "number", `${value}`);
    else if (typeof value === "boolean") this.put(path, parent, "boolean", `${value}`);
    else if (value === null) this.put(path, parent, "null");
    else if (value instanceof UntypedText) this.addText(value.content, path, parent, true);
    else if (value instanceof Decimal)
      this.addNumber(this.detach(value.digits), path, parent, !(value instanceof NumberLiteral));
    else if (value instanceof Uint8Array) this.put(path, parent, "other", hash("sha1", value));
    else if (depth >= MAX_DEPTH) this.isCut = true;
    else if (value instanceof Tagged) this.addTagged(value.tag, value.value, path, parent, depth + 1);
    else if (value instanceof Map) this.addMap(value, path, parent, depth + 1);
    else {
      const list = value as readonly Decoded[];
      this.put(path, parent, "list");
      const inner = `${path}[]`;
      for (const element of list.slice(0, MAX_CELLS)) this.add(element, inner, path, depth + 1);
    }
    return this;
  }

  put(
    path: string,
    parent: string | undefined,
    type: FieldType,
    content?: Cell["content"],
    isUntyped = false,
    placeholder?: Placeholder,
    isDecimal = false,
  ): void {
    const cell = { owner: this, path, parent, type, content, isUntyped, placeholder, isDecimal };
    this.cells.push(cell);
    if (!this.fields.has(path)) this.fields.set(path, cell);
  }

  private detach(text: string): string {
    // Slicing a concatenation copies it first.
    return this.copiesTexts ? ` ${text}`.slice(1) : text;
  }

  private addNumber(value: number | string, path: string, parent: string | undefined, isDecimal = false): void {
    if (Number.isNaN(Number(value))) this.addText("NaN", path, parent, false);
    else this.put(path, parent, "number", value, false, undefined, isDecimal);
  }

  private addText(whole: string, path: string, parent: string | undefined, isUntyped: boolean): void {
    // Long texts that differ stay different, and keep both ends.
    const content = this.detach(
      whole.length > MAX_TEXT_LENGTH ? whole.slice(0, MAX_TEXT_LENGTH) + hash("sha1", whole) + whole.at(-1) : whole,
    );
    const placeholder = findPlaceholder(content);
    let type: FieldType = "text";
    if (!content) type = "empty";
    else if (placeholder?.token === content) type = "placeholder";
    else if (ISO_DATE.test(content)) type = "dateText";
    else if (isUntyped && NUMBER.test(content)) type = "number";
    else if (isUntyped && (content === "true" || content === "false")) type = "boolean";
    this.put(path, parent, type, content, isUntyped, placeholder);
  }

  private addMap(map: ReadonlyMap<Decoded, Decoded>, path: string, parent: string | undefined, depth: number): void {
    const [only] = map.size === 1 ? map : [];
    if (typeof only?.[0] === "string" && only[0].startsWith("$")) {
      this.addTagged(only[0].slice(1), only[1], path, parent, depth);
      return;
    }
    this.put(path, parent, "object");
    const isTable = hasDataKeys(map.keys(), map.size);
    for (const [key, value] of map) {
      const isNamed = !isTable && typeof key === "string" && key !== "" && key.length <= MAX_NAME_LENGTH;
      if (!isNamed || findPlaceholder(key)) this.add(key, FIELD_NAME, undefined, depth);
      const name = isNamed ? this.detach(key) : "*";
      this.add(value, path ? `${path}.${name}` : name, path, depth);
      if (this.isCut && this.cells.length >= MAX_CELLS) return;
    }
  }

  /** The tags are those of decoders, and of MongoDB's Extended JSON. */
  private addTagged(tag: string, value: Decoded, path: string, parent: string | undefined, depth: number): void {
    const content = typeof value === "string" ? value : undefined;
    if (tag === "oid" || tag === "ObjectId") this.put(path, parent, "objectId", content);
    else if (tag === "uuid") this.put(path, parent, "uuid", content);
    else if (tag === "undefined") this.put(path, parent, "null");
    else if (tag === "date")
      this.put(
        path,
        parent,
        "date",
        value instanceof Map ? Number(value.get("$numberLong")) : Date.parse(content ?? ""),
      );
    else if (content && /^number[A-Z]/.test(tag)) this.addNumber(content, path, parent, tag === "numberDecimal");
    else if (value instanceof Map && tag !== "binary" && !tag.includes("(")) {
      this.put(path + CLASS, undefined, "text", tag);
      this.add(value, path, parent, depth);
    } else this.put(path, parent, "other", hash("sha1", tag + decodedLine(value, MAX_TEXT_LENGTH)));
  }
}
