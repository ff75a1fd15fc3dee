import type { Encoding, SchemaElement } from "hyparquet";
import { alpDecode } from "hyparquet/src/alp.js";
import { toDataView } from "../../../core/bytes";
import { text } from "../../../core/text";
import { DecodeError, endsEarly } from "../../budget";
import { Reader } from "../../reader";
import { RunReader, readDeltas } from "./packed";

/** as it is stored, before the schema says what it means */
export type Stored = number | bigint | boolean | Uint8Array;

/** Reads the next value of a page. */
export type NextValue = () => Stored;

/**
 * The values of a data page; for a dictionary's the places in it.
 * @param cut true: only the beginning of the page is there
 */
export function valueReader(
  reader: Reader,
  encoding: Encoding | undefined,
  element: SchemaElement,
  cut: boolean,
): NextValue {
  switch (encoding) {
    case "PLAIN":
      return plainReader(reader, element);
    case "RLE": {
      // The length of all runs stands before them.
      reader.take(4);
      const flags = new RunReader(reader, 1);
      return () => flags.next() === 1;
    }
    case "PLAIN_DICTIONARY":
    case "RLE_DICTIONARY": {
      const indexes = new RunReader(reader, reader.uint8());
      return () => indexes.next();
    }
    case "DELTA_BINARY_PACKED":
      return toNextValue(readDeltas(reader, element.type === "INT32" ? 32 : 64));
    case "DELTA_LENGTH_BYTE_ARRAY": {
      const length = lengthReader(reader);
      return () => reader.take(length());
    }
    case "DELTA_BYTE_ARRAY":
      return prefixReader(reader);
    case "BYTE_STREAM_SPLIT":
      if (cut) throw endsEarly();
      return splitReader(reader, element);
    case "ALP":
      if (cut) throw endsEarly();
      return alpReader(reader, element);
    default:
      throw new DecodeError(text("The encoding {0} is not supported.", `${encoding}`));
  }
}

function toNextValue(values: Iterator<Stored, undefined>): NextValue {
  return () => {
    const { value } = values.next();
    if (value === undefined) throw endsEarly();
    return value;
  };
}

function bitReader(reader: Reader): NextValue {
  let [byte, count] = [0, 0];
  return () => {
    if (count % 8 === 0) byte = reader.uint8();
    return ((byte >> (count++ % 8)) & 1) === 1;
  };
}

export function plainReader(reader: Reader, element: SchemaElement): NextValue {
  const { type } = element;
  if (type === "BOOLEAN") return bitReader(reader);
  if (type === "INT32") return () => reader.int32(true);
  const view = toDataView(reader.bytes);
  const pass = (length: number): number => {
    // `take` reports the end, but its view would cost more than the number.
    if (reader.left < length) reader.take(length);
    reader.at += length;
    return reader.at - length;
  };
  if (type === "INT64") return () => readInt64(view, pass(8));
  if (type === "FLOAT") return () => view.getFloat32(pass(4), true);
  if (type === "DOUBLE") return () => view.getFloat64(pass(8), true);
  const width = fixedWidth(element);
  return () => reader.take(width ?? reader.uint32(true));
}

function readInt64(view: DataView, at: number): number | bigint {
  const nearest = view.getInt32(at + 4, true) * 2 ** 32 + view.getUint32(at, true);
  return Number.isSafeInteger(nearest) ? nearest : view.getBigInt64(at, true);
}

/** bytes of each value, where all have the same */
export function fixedWidth({ type, type_length: length = 0 }: SchemaElement): number | undefined {
  if (type === "BYTE_ARRAY") return undefined;
  if (type === "FIXED_LEN_BYTE_ARRAY") {
    if (length > 0) return length;
    throw new DecodeError(text("The encoding {0} is not supported.", "FIXED_LEN_BYTE_ARRAY(0)"));
  }
  if (type === "INT96") return 12;
  return type === "INT32" || type === "FLOAT" ? 4 : 8;
}

/** All lengths come first, and then the bytes of all values, to which `reader` advances. */
function lengthReader(reader: Reader): () => number {
  const next = toNextValue(readDeltas(new Reader(reader.bytes.subarray(reader.at), reader.budget), 32));
  for (const _ of readDeltas(reader, 32));
  return () => Number(next());
}

/** Each value repeats the beginning of the one before it: few bytes may stand for very many. */
function prefixReader(reader: Reader): NextValue {
  const [prefixLength, restLength] = [lengthReader(reader), lengthReader(reader)];
  let last = new Uint8Array();
  return () => {
    const rest = reader.take(restLength());
    const prefix = last.subarray(0, prefixLength());
    reader.budget.decompress(prefix.length + rest.length);
    last = new Uint8Array(prefix.length + rest.length);
    last.set(prefix);
    last.set(rest, prefix.length);
    return last;
  };
}

/** The first bytes of all values, then the second ones, and so on. */
function splitReader(reader: Reader, element: SchemaElement): NextValue {
  const width = fixedWidth(element) ?? 0;
  const count = reader.left / width;
  if (!Number.isInteger(count)) throw reader.error();
  const bytes = reader.take(reader.left);
  reader.budget.decompress(bytes.length);
  const joined = new Uint8Array(bytes.length);
  for (let at = 0; at < count; at++)
    for (let part = 0; part < width; part++) joined[at * width + part] = bytes[part * count + at] ?? 0;
  return plainReader(new Reader(joined, reader.budget), element);
}

/** Floating-point numbers as whole ones with a factor. The count of all stands behind three bytes. */
function alpReader(reader: Reader, element: SchemaElement): NextValue {
  const bytes = reader.take(reader.left);
  const count = new Reader(bytes.subarray(3)).uint32(true);
  reader.budget.decompress(count * 8);
  // In memory of its own: hyparquet can reach beyond a view of a larger one.
  const view = toDataView(new Uint8Array(bytes));
  return toNextValue(alpDecode({ view, offset: 0 }, count, element.type ?? "DOUBLE").values());
}
