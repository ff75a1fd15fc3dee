// A decoded value as typed fields, which is the form in which all rules of this folder read it.
import { hash } from "node:crypto";
import { detach } from "../../../../core/bytes";
import { Decimal, type Decoded, NumberLiteral, Tagged } from "../../../../core/values/decoded";
import { decodedLine } from "../../../../core/values/decoded-json";
import type { FieldType } from "../../../../core/values/field-types";
import { hasDataKeys, MAX_NAME_LENGTH } from "../../../fields/member-names";
import { readTagged, type ValueVisitor, walkValue } from "../../../fields/walk";
import type { CellType } from "../../cell-types";
import type { Change } from "../../change";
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
  readonly type: CellType;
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
const MAX_PATHS = 5_000;
/** Enough for about two megabytes of ordinary JSON. */
const MAX_CELLS = 100_000;
const MAX_TEXT_LENGTH = 1_000;

const ISO_DATE = /^\+?\d{4,6}-\d\d-\d\d(?:$|[T ]\d\d:\d\d[\d:.]*(?:Z|[+-][\d:]+)?$)/;
const NUMBER = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

interface Position extends Pick<Cell, "path" | "parent"> {
  /** true: the object here has data as keys. */
  isTable?: boolean;
}

/** A record, a document, a row, the value of a key, or one member of a collection. */
export class FlatValue implements ValueVisitor<Position> {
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
    private readonly maxCells = MAX_CELLS,
  ) {}

  private get isFull(): boolean {
    return this.cells.length >= this.maxCells || this.fields.size >= MAX_PATHS;
  }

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
    walkValue(value, { path, parent }, this, depth);
    return this;
  }

  visit(position: Position, type: FieldType, value: Decoded, depth: number): boolean {
    const { path, parent } = position;
    const tagged = typeof value === "object" ? readTagged(value) : undefined;
    if (this.isFull) this.isCut = true;
    else if (typeof value === "string") this.addText(value, path, parent, false);
    else if (typeof value === "number") this.addNumber(value, path, parent);
    else if (typeof value !== "object") this.put(path, parent, type, `${value}`);
    else if (value === null) this.put(path, parent, type);
    else if (value instanceof UntypedText) this.addText(value.content, path, parent, true);
    else if (value instanceof Decimal)
      this.addNumber(this.detach(value.digits), path, parent, !(value instanceof NumberLiteral));
    else if (value instanceof Uint8Array) this.put(path, parent, type, hash("sha1", value));
    else if (depth >= MAX_DEPTH) this.isCut = true;
    else if (tagged) this.addTagged(type, tagged, position, depth + 1);
    else {
      this.put(path, parent, type);
      if (value instanceof Map) position.isTable = hasDataKeys(value.keys(), value.size);
      return true;
    }
    return false;
  }

  enterMember({ path, isTable }: Position, key: Decoded, depth: number): Position | undefined {
    if (this.isCut && this.isFull) return undefined;
    const isNamed = !isTable && typeof key === "string" && key !== "" && key.length <= MAX_NAME_LENGTH;
    if (!isNamed || findPlaceholder(key)) this.add(key, FIELD_NAME, undefined, depth + 1);
    const name = isNamed ? this.detach(key) : "*";
    return { path: path ? `${path}.${name}` : name, parent: path };
  }

  enterItem({ path }: Position): Position | undefined {
    return this.isCut && this.isFull ? undefined : { path: `${path}[]`, parent: path };
  }

  put(
    path: string,
    parent: string | undefined,
    type: CellType,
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
    return this.copiesTexts ? detach(text) : text;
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
    let type: CellType = "string";
    if (!content) type = "empty";
    else if (placeholder?.token === content) type = "placeholder";
    else if (ISO_DATE.test(content)) type = "dateText";
    else if (isUntyped && NUMBER.test(content)) type = "number";
    else if (isUntyped && (content === "true" || content === "false")) type = "boolean";
    this.put(path, parent, type, content, isUntyped, placeholder);
  }

  /** The tags are those of decoders, and of MongoDB's Extended JSON. */
  private addTagged(type: FieldType, { tag, value }: Tagged, { path, parent }: Position, depth: number): void {
    const content = typeof value === "string" ? value : "";
    if (type === "objectId" || type === "uuid") this.put(path, parent, type, content);
    else if (type === "date")
      this.put(path, parent, type, value instanceof Map ? Number(value.get("$numberLong")) : Date.parse(content));
    else if (type === "number") this.addNumber(content, path, parent, tag === "numberDecimal");
    else if (tag === "undefined") this.put(path, parent, "null");
    else if (value instanceof Map && tag !== "binary" && !tag.includes("(")) {
      this.put(path + CLASS, undefined, "string", tag);
      this.add(value, path, parent, depth);
    } else this.put(path, parent, "binary", hash("sha1", tag + decodedLine(value, MAX_TEXT_LENGTH)));
  }
}
