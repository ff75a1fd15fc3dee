import { getOrCreate } from "../../../../core/collections/group-by";
import { TimeSlice } from "../../../../core/deadline";
import {
  Columns,
  Fields,
  type FieldType,
  inVersion,
  isStruct,
  type Layout,
  MalformedError,
  type Plain,
  type Struct,
  type Type,
  type Value,
} from "./schema";

/**
 * Reads a message. Throws a `MalformedError` if the bytes are not valid. Extra bytes at the end are ignored, since a
 * newer server may send them.
 */
export function decode(type: Type, bytes: Uint8Array, layout: Layout): Struct {
  const value = reading(type, layout)(new ByteReader(bytes));
  if (!isStruct(value)) throw new MalformedError("the message is no structure");
  return value;
}

/** Selects a list of a large message whose items are processed while it is being read. */
export interface Pieces {
  /** The name of the list, which must be a top-level field. */
  readonly list: string;
  /**
   * The name of a list within the items, at any depth, that is read as `Columns`. Its own items must contain only plain
   * values.
   */
  readonly columns?: string;
  readonly cache?: ItemCache;
  take(item: Fields): void;
}

/** The last response to a repeated request. An item with the same index and bytes is not decoded again. */
export interface ItemCache {
  last?: { readonly version: number; readonly bytes: Buffer; readonly items: readonly CachedItem[] };
}

interface CachedItem {
  readonly start: number;
  readonly end: number;
  readonly fields: Fields;
}

function readItem(read: ReadValue, reader: ByteReader, list: string): Fields {
  const item = read(reader);
  if (!isStruct(item)) throw new MalformedError(`the list ${list} has something else than structures`);
  return new Fields(item);
}

/** Returns a function that reads the next item, and replaces the content of the cache. */
function withCache(
  cache: ItemCache,
  bytes: Uint8Array,
  version: number,
  reader: ByteReader,
  read: () => Fields,
): () => Fields {
  const last = cache.last?.version === version ? cache.last : undefined;
  const items: CachedItem[] = [];
  cache.last = { version, bytes: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), items };
  return () => {
    const start = reader.offset;
    const old = last?.items[items.length];
    const end = old ? start + old.end - old.start : start;
    const isSame = old && end <= bytes.length && last?.bytes.compare(bytes, start, end, old.start, old.end) === 0;
    if (isSame) reader.slice(end - start);
    const fields = isSame ? old.fields : read();
    items.push({ start, end: reader.offset, fields });
    return fields;
  };
}

/**
 * Reads a message like `decode`, but passes on the items of one list one by one, without keeping them. It yields to the
 * event loop in between, and rejects there if `signal` is aborted.
 */
export async function decodeInPieces(
  type: Type,
  bytes: Uint8Array,
  layout: Layout,
  { list, columns, cache, take }: Pieces,
  signal: AbortSignal,
): Promise<Struct> {
  if (type.is !== "struct") throw new MalformedError("the message is no structure");
  const reader = new ByteReader(bytes);
  const struct: Record<string, Value> = {};
  const slice = new TimeSlice();
  for (const field of type.fields) {
    if (field.tag !== undefined || !inVersion(field, layout.version)) continue;
    if (field.name !== list || field.type.is !== "array") {
      struct[field.name] = reading(field.type, layout)(reader);
      continue;
    }
    const read = reading(field.type.of, columns === undefined ? layout : { ...layout, columns });
    const decodeNext = () => readItem(read, reader, list);
    const next = cache ? withCache(cache, bytes, layout.version, reader, decodeNext) : decodeNext;
    for (let left = reader.plausible(Math.max(0, readLength(reader, layout, 4))); left > 0; left--) {
      take(next());
      if (slice.isOver) await slice.next(signal);
    }
  }
  if (layout.flexible) readTagged(type.fields, layout, reader, struct);
  return struct;
}

type ReadValue = (reader: ByteReader) => Value;

interface ReadLayout extends Layout {
  /** The name of the lists that are read as columns. */
  readonly columns?: string;
}

const known = new WeakMap<Type, Map<string, ReadValue>>();

/** Prepares the reader of a type for one version of its message, since large messages contain a type 100,000 times. */
function reading(type: Type, layout: ReadLayout): ReadValue {
  const versions = getOrCreate(known, type, () => new Map<string, ReadValue>());
  const key = `${layout.version}${layout.flexible ? "+" : ""}${layout.columns ?? ""}`;
  return getOrCreate(versions, key, () => compileReader(type, layout));
}

function compileReader(type: Type, layout: ReadLayout): ReadValue {
  switch (type.is) {
    case "struct": {
      const read = structReading(type.fields, layout);
      // Null is -1, or 0 in a tagged field.
      return type.nullable ? (reader) => (reader.int8() <= 0 ? null : read(reader)) : read;
    }
    case "array": {
      const read = reading(type.of, layout);
      return (reader) => {
        const count = readLength(reader, layout, 4);
        if (count < 0) return readNull(type);
        const values: Value[] = [];
        for (let left = reader.plausible(count); left > 0; left--) values.push(read(reader));
        return values;
      };
    }
    case "string":
      return (reader) => {
        const length = readLength(reader, layout, 2);
        return length < 0 ? readNull(type) : reader.string(length);
      };
    case "bytes":
    case "records":
      return (reader) => {
        const length = readLength(reader, layout, 4);
        return length < 0 ? readNull(type) : reader.slice(length);
      };
    default:
      return PLAIN[type.is];
  }
}

const PLAIN: Readonly<Record<Plain, ReadValue>> = {
  boolean: (reader) => reader.int8() !== 0,
  uuid: (reader) => Buffer.from(reader.slice(16)).toString("base64url"),
  int8: (reader) => reader.int8(),
  int16: (reader) => reader.int16(),
  uint16: (reader) => reader.uint16(),
  int32: (reader) => reader.int32(),
  int64: (reader) => reader.int64(),
};

function structReading(fields: readonly FieldType[], layout: ReadLayout): ReadValue {
  const present = presentIn(fields, layout).map(({ name, type }) => ({
    name,
    read:
      name === layout.columns && type.is === "array" && type.of.is === "struct"
        ? columnsReading(type.of.fields, layout)
        : reading(type, layout),
  }));
  return (reader) => {
    const struct: Record<string, Value> = {};
    for (const { name, read } of present) struct[name] = read(reader);
    if (layout.flexible) readTagged(fields, layout, reader, struct);
    return struct;
  };
}

const presentIn = (fields: readonly FieldType[], { version }: Layout): readonly FieldType[] =>
  fields.filter((field) => field.tag === undefined && inVersion(field, version));

function columnsReading(fields: readonly FieldType[], layout: Layout): ReadValue {
  const present = presentIn(fields, layout).map(({ name, type }) => ({ name, read: reading(type, layout) }));
  return (reader) => {
    const length = reader.plausible(Math.max(0, readLength(reader, layout, 4)));
    const columns = present.map(({ name, read }) => ({ name, read, values: new Array<Value>(length) }));
    for (let at = 0; at < length; at++) {
      for (const column of columns) column.values[at] = column.read(reader);
      if (layout.flexible) readTagged(NO_FIELDS, layout, reader, {});
    }
    return new Columns(length, new Map(columns.map(({ name, values }) => [name, values])));
  };
}

const NO_FIELDS: readonly FieldType[] = [];

function readTagged(
  fields: readonly FieldType[],
  layout: Layout,
  reader: ByteReader,
  struct: Record<string, Value>,
): void {
  const tags = reader.unsignedVarint();
  for (let left = tags && reader.plausible(tags); left > 0; left--) {
    const tag = reader.unsignedVarint();
    const bytes = reader.slice(reader.unsignedVarint());
    const field = fields.find((candidate) => candidate.tag === tag && inVersion(candidate, layout.version));
    if (field) struct[field.name] = reading(field.type, layout)(new ByteReader(bytes));
  }
}

function readLength(reader: ByteReader, { flexible }: Layout, size: 2 | 4): number {
  if (flexible) return reader.unsignedVarint() - 1;
  return size === 2 ? reader.int16() : reader.int32();
}

/** Accepts null for a nullable type and for records. Throws a `MalformedError` for any other type. */
function readNull(type: Type): null {
  if (type.nullable || type.is === "records") return null;
  throw new MalformedError(`null where a value of type ${type.is} belongs`);
}

const text = new TextDecoder("utf-8", { ignoreBOM: true });

/** Reads Kafka's binary primitives in order. Throws at the end of the bytes. */
export class ByteReader {
  private readonly view: DataView;
  private position = 0;

  constructor(private readonly bytes: Uint8Array) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get offset(): number {
    return this.position;
  }

  get left(): number {
    return this.bytes.length - this.position;
  }

  int8(): number {
    return this.view.getInt8(this.take(1));
  }

  int16(): number {
    return this.view.getInt16(this.take(2));
  }

  uint16(): number {
    return this.view.getUint16(this.take(2));
  }

  int32(): number {
    return this.view.getInt32(this.take(4));
  }

  int64(): bigint {
    return this.view.getBigInt64(this.take(8));
  }

  /** Reads an unsigned number of up to 32 bits, in groups of seven bits. */
  unsignedVarint(): number {
    const first = this.bytes[this.position] ?? 0x80;
    if (first < 0x80) {
      this.position++;
      return first;
    }
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.view.getUint8(this.take(1));
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value <= 0xffffffff ? value : this.fail("a number is too long");
    }
    return this.fail("a number is too long");
  }

  /** Reads a signed number of up to 64 bits in zigzag encoding. */
  varlong(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.view.getUint8(this.take(1));
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) {
        const whole = BigInt.asUintN(64, value);
        return BigInt.asIntN(64, (whole >> 1n) ^ -(whole & 1n));
      }
    }
    return this.fail("a number is too long");
  }

  /** A view of the next bytes, not a copy. */
  slice(length: number): Uint8Array {
    if (length < 0) this.fail(`a length of ${length}`);
    const start = this.take(length);
    return this.bytes.subarray(start, start + length);
  }

  string(length: number): string {
    // A shortcut, since large messages have many empty or short strings.
    return length === 0 ? "" : text.decode(this.slice(length));
  }

  /** Checks a count of items, each of which takes at least one byte, against the remaining length. */
  plausible(count: number): number {
    if (count < 0 || count > this.left) this.fail(`a count of ${count} with ${this.left} bytes left`);
    return count;
  }

  private take(length: number): number {
    const start = this.position;
    if (length > this.left) this.fail(`${length} bytes expected, ${this.left} left`);
    this.position += length;
    return start;
  }

  private fail(message: string): never {
    throw new MalformedError(message);
  }
}
