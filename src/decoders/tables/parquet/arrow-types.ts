// pandas, Polars and pyarrow store types that Parquet lacks as plain integers, and name them only in `ARROW:schema`.
import { Budget } from "../../budget";

export type ArrowType =
  | { readonly name: "duration"; readonly unit: string }
  /** Parquet has this type, but INT96 does not say whether it has a zone. */
  | { readonly name: "timestamp"; readonly hasZone: boolean }
  /** pandas' Period: a number of units since 1970 */
  | { readonly name: "period"; readonly frequency: string };

/** Positions of fields in the tables of Arrow's Message.fbs and Schema.fbs. */
const MESSAGE_HEADER = 2;
const SCHEMA_FIELDS = 1;
const FIELD = { typeTag: 2, type: 3, children: 5, metadata: 6 };

const TIMESTAMP_TAG = 10;
const TIMESTAMP_ZONE = 1;
const DURATION_TAG = 18;
const TIME_UNITS = ["s", "ms", "us", "ns"];
const MAX_TEXT_BYTES = 100;

/**
 * One entry for each leaf of the schema, in the order of Parquet's columns. Empty if the schema is damaged: the file can
 * be read without it.
 * @param encoded an IPC message in Base64
 */
export function readArrowTypes(encoded: string): readonly (ArrowType | undefined)[] {
  const budget = new Budget();
  const listLeaves = (field: FlatTable): (ArrowType | undefined)[] => {
    const children = field.tables(FIELD.children);
    return children.length ? budget.nest(() => children.flatMap(listLeaves)) : [readType(field)];
  };
  try {
    const bytes = Buffer.from(encoded, "base64");
    // The length comes first, since Arrow 0.15 after a marker.
    const root = new FlatTable(bytes, bytes.readInt32LE(0) === -1 ? 8 : 4, budget);
    return root.table(MESSAGE_HEADER)?.tables(SCHEMA_FIELDS).flatMap(listLeaves) ?? [];
  } catch {
    return [];
  }
}

function readType(field: FlatTable): ArrowType | undefined {
  if (field.byte(FIELD.typeTag) === TIMESTAMP_TAG)
    return { name: "timestamp", hasZone: Boolean(field.table(FIELD.type)?.text(TIMESTAMP_ZONE)) };
  if (field.byte(FIELD.typeTag) === DURATION_TAG) {
    const unit = TIME_UNITS[field.table(FIELD.type)?.byte(0) ?? 1];
    return unit ? { name: "duration", unit } : undefined;
  }
  const metadata = new Map(field.tables(FIELD.metadata).map((pair) => [pair.text(0), pair.text(1)]));
  if (metadata.get("ARROW:extension:name") !== "pandas.period") return undefined;
  const frequency = /"freq": ?"([\w-]+)"/.exec(metadata.get("ARROW:extension:metadata") ?? "")?.[1];
  return frequency ? { name: "period", frequency } : undefined;
}

/** A table of FlatBuffers. Reading outside the buffer throws. */
class FlatTable {
  private readonly start: number;

  /** @param pointer where the offset to the table is stored */
  constructor(
    private readonly bytes: Buffer,
    pointer: number,
    private readonly budget: Budget,
  ) {
    budget.spend();
    this.start = this.follow(pointer);
  }

  byte(field: number): number | undefined {
    const at = this.locate(field);
    return at === undefined ? undefined : this.bytes.readUInt8(at);
  }

  table(field: number): FlatTable | undefined {
    const at = this.locate(field);
    return at === undefined ? undefined : new FlatTable(this.bytes, at, this.budget);
  }

  tables(field: number): readonly FlatTable[] {
    const { first, length } = this.vector(field);
    this.budget.spend(length);
    return Array.from({ length }, (_, index) => new FlatTable(this.bytes, first + 4 * index, this.budget));
  }

  /** The beginning of a string. */
  text(field: number): string {
    const { first, length } = this.vector(field);
    return this.bytes.toString("utf8", first, first + Math.min(length, MAX_TEXT_BYTES));
  }

  private vector(field: number): { readonly first: number; readonly length: number } {
    const at = this.locate(field);
    if (at === undefined) return { first: 0, length: 0 };
    const start = this.follow(at);
    return { first: start + 4, length: this.bytes.readUInt32LE(start) };
  }

  /** Undefined if the field has its default. */
  private locate(field: number): number | undefined {
    const vtable = this.start - this.bytes.readInt32LE(this.start);
    const slot = 4 + 2 * field;
    const offset = slot < this.bytes.readUInt16LE(vtable) ? this.bytes.readUInt16LE(vtable + slot) : 0;
    return offset ? this.start + offset : undefined;
  }

  private follow(pointer: number): number {
    return pointer + this.bytes.readUInt32LE(pointer);
  }
}
