import { type BsonElement, type BsonValue, TYPE } from "./elements";

/**
 * What commands are written from. Whole numbers become 32-bit integers if they fit, a `Buffer` is a document, and a
 * `BsonValue` stays as it is.
 */
export type Written = string | number | bigint | boolean | Buffer | BsonValue | readonly Written[] | Fields;
/** Fields without a value are left out. */
export interface Fields {
  readonly [name: string]: Written | undefined;
}

/** Writes a document. Names of fields must not look like numbers, since JavaScript would reorder them. */
export const encodeDocument = (fields: Fields): Buffer =>
  joinElements(
    Object.entries(fields).flatMap(([name, value]) =>
      value === undefined ? [] : [{ ...encodeValue(value), name: Buffer.from(name) }],
    ),
  );

export function encodeValue(value: Written): BsonValue {
  if (typeof value === "string") return stringValue(Buffer.from(value));
  if (typeof value === "boolean") return { type: TYPE.boolean, bytes: Buffer.of(value ? 1 : 0) };
  if (typeof value === "bigint") return int64Value(value);
  if (typeof value === "number") return Number.isInteger(value) ? integerValue(BigInt(value)) : doubleValue(value);
  if (Buffer.isBuffer(value)) return { type: TYPE.document, bytes: value };
  if (isList(value)) return arrayValue(value.map(encodeValue));
  return isValue(value) ? value : { type: TYPE.document, bytes: encodeDocument(value) };
}

const isList = (value: Written): value is readonly Written[] => Array.isArray(value);
const isValue = (value: BsonValue | Fields): value is BsonValue => Buffer.isBuffer(value.bytes);

export const arrayValue = (items: readonly BsonValue[]): BsonValue => ({
  type: TYPE.array,
  bytes: joinValues(items, (_, index) => `${index}`),
});

export const joinElements = (elements: readonly BsonElement[]): Buffer => joinValues(elements, ({ name }) => name);

/** Fills one buffer, since an import sends arrays of a thousand values. A name that is a string is ASCII. */
function joinValues<T extends BsonValue>(
  values: readonly T[],
  getName: (value: T, index: number) => string | Buffer,
): Buffer {
  const length = values.reduce((sum, value, index) => sum + 2 + getName(value, index).length + value.bytes.length, 5);
  const document = Buffer.allocUnsafe(length);
  let at = document.writeInt32LE(length);
  for (const [index, value] of values.entries()) {
    const name = getName(value, index);
    document[at++] = value.type;
    at += typeof name === "string" ? document.write(name, at) : name.copy(document, at);
    document[at++] = 0;
    at += value.bytes.copy(document, at);
  }
  document[at] = 0;
  return document;
}

const ZERO = Buffer.of(0);

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}

/** A string by its bytes, which may be any. */
export const stringValue = (bytes: Uint8Array, type: number = TYPE.string): BsonValue => ({
  type,
  bytes: Buffer.concat([int32(bytes.length + 1), bytes, ZERO]),
});

export const binaryValue = (bytes: Uint8Array, subtype = 0): BsonValue => ({
  type: TYPE.binary,
  bytes: Buffer.concat([int32(bytes.length), Buffer.of(subtype), bytes]),
});

/** The smallest integer type that holds the value. It must fit into 64 bits. */
export const integerValue = (value: bigint): BsonValue =>
  BigInt.asIntN(32, value) === value ? { type: TYPE.int32, bytes: int32(Number(value)) } : int64Value(value);

export function int64Value(value: bigint, type: number = TYPE.int64): BsonValue {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(value);
  return { type, bytes };
}

export function doubleValue(value: number): BsonValue {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(value);
  return { type: TYPE.double, bytes };
}

/** A value that is written step by step, so that a large one takes no more memory than its bytes. */
export class Output {
  private bytes = Buffer.alloc(1024);
  private length = 0;

  get at(): number {
    return this.length;
  }

  add({ type, bytes }: BsonValue): number {
    this.addRange(bytes, 0, bytes.length);
    return type;
  }

  /** Copies short ranges in a loop, since a native call costs more. */
  addRange(source: Buffer, from: number, to: number): void {
    this.reserve(to - from);
    const { bytes, length } = this;
    if (to - from > 64) source.copy(bytes, length, from, to);
    else for (let at = from, end = length; at < to; at++) bytes[end++] = source[at] as number;
    this.length += to - from;
  }

  clear(): void {
    this.length = 0;
  }

  addByte(byte: number): void {
    this.reserve(1);
    this.bytes[this.length++] = byte;
  }

  /** The name of a field, or the text of a value. */
  addText(text: string): void {
    this.reserve(3 * text.length);
    this.length += this.bytes.write(text, this.length);
  }

  /** Space for a length, which `setInt32` fills in. */
  addInt32(value = 0): void {
    this.reserve(4);
    this.length = this.bytes.writeInt32LE(value, this.length);
  }

  setByte(at: number, byte: number): void {
    this.bytes[at] = byte;
  }

  setInt32(at: number, value: number): void {
    this.bytes.writeInt32LE(value, at);
  }

  /** Removes what was written since an offset, and returns it. */
  takeFrom(at: number): Buffer {
    const taken = Buffer.from(this.bytes.subarray(at, this.length));
    this.length = at;
    return taken;
  }

  private reserve(more: number): void {
    if (this.length + more <= this.bytes.length) return;
    const larger = Buffer.alloc((this.length + more) * 2);
    this.bytes.copy(larger, 0, 0, this.length);
    this.bytes = larger;
  }
}
