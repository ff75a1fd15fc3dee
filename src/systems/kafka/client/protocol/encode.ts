import { toDataView } from "../../../../core/bytes";
import { getOrCreate } from "../../../../core/collections/group-by";
import {
  type FieldType,
  inVersion,
  isList,
  isStruct,
  type Layout,
  missing,
  type Plain,
  type Struct,
  type Type,
  type Value,
} from "./schema";

/**
 * Writes a message. All fields of the version are required, except tagged ones. Fields of other versions are left out.
 */
export function encode(type: Type, value: Struct, layout: Layout): Buffer {
  const writer = new ByteWriter();
  writing(type, layout, "message")(writer, value);
  return writer.bytes;
}

type Writing = (writer: ByteWriter, value: Value | undefined) => void;

const known = new WeakMap<Type, Map<string, Writing>>();

/**
 * Prepares the writer of a type for one version of its message, since a request may contain a type 10,000 times.
 * @param name the field, for error messages
 */
function writing(type: Type, layout: Layout, name: string): Writing {
  const versions = getOrCreate(known, type, () => new Map<string, Writing>());
  const key = `${layout.version}${layout.flexible ? "+" : ""}`;
  return getOrCreate(versions, key, () => nullable(type, layout, compileWriter(type, layout, name)));
}

function nullable(type: Type, layout: Layout, write: Writing): Writing {
  if (!type.nullable) return write;
  return (writer, value) => {
    if (value !== null) write(writer, value);
    else if (type.is === "struct") writer.int8(-1);
    else writeLength(writer, layout, -1, type.is === "string" ? 2 : 4);
  };
}

function compileWriter(type: Type, layout: Layout, name: string): Writing {
  switch (type.is) {
    case "struct": {
      const write = structWriting(type.fields, layout, name);
      if (!type.nullable) return write;
      return (writer, value) => {
        writer.int8(1);
        write(writer, value);
      };
    }
    case "array": {
      const write = writing(type.of, layout, name);
      return (writer, value) => {
        if (value === undefined || !isList(value)) throw missing(name);
        writeLength(writer, layout, value.length, 4);
        for (const item of value) write(writer, item);
      };
    }
    case "string":
      return (writer, value) => {
        if (typeof value !== "string") throw missing(name);
        writeSized(writer, layout, Buffer.from(value), 2);
      };
    case "bytes":
    case "records":
      return (writer, value) => {
        if (!(value instanceof Uint8Array)) throw missing(name);
        writeSized(writer, layout, value, 4);
      };
    default:
      return plainWriting(type.is, name);
  }
}

function plainWriting(is: Plain, name: string): Writing {
  switch (is) {
    case "boolean":
      return (writer, value) => (typeof value === "boolean" ? writer.int8(value ? 1 : 0) : fail(name));
    case "int64":
      return (writer, value) => (typeof value === "bigint" ? writer.int64(value) : fail(name));
    case "uuid":
      return (writer, value) => (typeof value === "string" ? writer.raw(Buffer.from(value, "base64url")) : fail(name));
    default:
      return (writer, value) => (typeof value === "number" ? writer[is](value) : fail(name));
  }
}

function structWriting(fields: readonly FieldType[], layout: Layout, name: string): Writing {
  const present = fields.filter((field) => inVersion(field, layout.version));
  const writers = present.map((field) => ({ ...field, write: writing(field.type, layout, field.name) }));
  const plain = writers.filter(({ tag }) => tag === undefined);
  const tagged = writers.flatMap(({ name, tag, write }) => (tag === undefined ? [] : { name, tag, write }));
  tagged.sort((one, other) => one.tag - other.tag);
  return (writer, struct) => {
    if (struct === undefined || !isStruct(struct)) throw missing(name);
    for (const field of plain) field.write(writer, struct[field.name]);
    if (layout.flexible) writeTagged(writer, tagged, struct);
  };
}

interface Tagged {
  readonly name: string;
  readonly tag: number;
  readonly write: Writing;
}

function writeTagged(writer: ByteWriter, tagged: readonly Tagged[], struct: Struct): void {
  const fields = tagged.length ? tagged.filter(({ name }) => struct[name] !== undefined) : tagged;
  writer.unsignedVarint(fields.length);
  for (const { name, tag, write } of fields) {
    const inner = new ByteWriter();
    write(inner, struct[name]);
    writer.unsignedVarint(tag);
    writer.unsignedVarint(inner.bytes.length);
    writer.raw(inner.bytes);
  }
}

function writeSized(writer: ByteWriter, layout: Layout, bytes: Uint8Array, size: 2 | 4): void {
  writeLength(writer, layout, bytes.length, size);
  writer.raw(bytes);
}

function writeLength(writer: ByteWriter, { flexible }: Layout, length: number, size: 2 | 4): void {
  if (flexible) writer.unsignedVarint(length + 1);
  else if (size === 2) writer.int16(length);
  else writer.int32(length);
}

function fail(name: string): never {
  throw missing(name);
}

export class ByteWriter {
  private buffer = Buffer.allocUnsafe(256);
  /** Writes numbers faster than a Buffer's own methods: a request may have 10,000 of them. */
  private view = toDataView(this.buffer);
  private length = 0;

  get bytes(): Buffer {
    return this.buffer.subarray(0, this.length);
  }

  int8(value: number): void {
    const at = this.grow(1);
    this.view.setInt8(at, value);
  }

  int16(value: number): void {
    const at = this.grow(2);
    this.view.setInt16(at, value);
  }

  uint16(value: number): void {
    const at = this.grow(2);
    this.view.setUint16(at, value);
  }

  int32(value: number): void {
    const at = this.grow(4);
    this.view.setInt32(at, value);
  }

  int64(value: bigint): void {
    const at = this.grow(8);
    this.view.setBigInt64(at, value);
  }

  unsignedVarint(value: number): void {
    let left = value;
    for (; left >= 0x80; left = Math.floor(left / 128)) this.uint8((left % 128) + 128);
    this.uint8(left);
  }

  raw(value: Uint8Array): void {
    const at = this.grow(value.length);
    this.buffer.set(value, at);
  }

  private uint8(value: number): void {
    const at = this.grow(1);
    this.view.setUint8(at, value);
  }

  /** Makes room and returns its position. The buffer may be replaced by a larger one. */
  private grow(by: number): number {
    const start = this.length;
    this.length += by;
    if (this.length > this.buffer.length) {
      // The few bytes after a large field must not cause another copy.
      const larger = Buffer.allocUnsafe(this.length + this.buffer.length);
      this.buffer.copy(larger, 0, 0, start);
      this.buffer = larger;
      this.view = toDataView(larger);
    }
    return start;
  }
}
