import { exactInteger } from "../../../core/values/decoded";
import { Reader } from "../../reader";
import { modifiedUtf8 } from "../java-string";

/** Longer ASCII strings are written with their length. */
const MAX_ASCII_LENGTH = 32;

/** Kryo 5's encodings of numbers and strings. Padded numbers, which Kryo never writes, are rejected. */
export class KryoInput extends Reader {
  /** Unlike in Protobuf, the ninth byte has eight bits and is the last. */
  private varBits(): bigint {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = this.uint8();
      if (byte === 0 && shift > 0n) throw this.error(this.at - 1);
      if (byte < 0x80 || shift === 56n) return value | (BigInt(byte) << shift);
      value |= BigInt(byte & 0x7f) << shift;
    }
  }

  varLong(): bigint {
    return BigInt.asIntN(64, this.varBits());
  }

  zigzagLong(): number | bigint {
    const value = this.varBits();
    return exactInteger((value >> 1n) ^ -(value & 1n));
  }

  varInt(): number {
    const { at } = this;
    const value = this.varBits();
    if (value > 0xffffffffn) throw this.error(at);
    return Number(value) | 0;
  }

  zigzagInt(): number {
    const value = this.varInt();
    return (value >>> 1) ^ -(value & 1);
  }

  boolean(): boolean {
    const byte = this.uint8();
    if (byte > 1) throw this.error(this.at - 1);
    return byte === 1;
  }

  /** A length plus one; 0 stands for null. */
  length(): number | null {
    const written = this.size(this.varInt());
    return written === 0 ? null : written - 1;
  }

  /** The same with a flag in the highest bit. */
  flaggedLength(): readonly [flag: boolean, length: number | null] {
    const first = this.uint8();
    const high = first & 0x40 ? this.size(this.varInt()) : undefined;
    if (high === 0) throw this.error(this.at - 1);
    const written = (first & 0x3f) + (high ?? 0) * 64;
    return [first >= 0x80, written === 0 ? null : written - 1];
  }

  string(): string | null {
    const { at, bytes } = this;
    if ((bytes[at] ?? 0) < 0x80) {
      while (this.uint8() < 0x80);
      return ascii(bytes.subarray(at, this.at));
    }
    const [, length] = this.flaggedLength();
    if (length === null) return null;
    const start = this.at;
    for (let left = length; left > 0; left--) {
      const extra = extraBytes(this.uint8());
      this.at += extra;
    }
    const content = modifiedUtf8(bytes.subarray(start, this.at));
    if (content === undefined) throw this.error(at);
    return content;
  }
}

/** Node's "ascii" clears the highest bit, which marks the last character. */
const ascii = (bytes: Uint8Array): string => Buffer.from(bytes).toString("ascii");

const extraBytes = (first: number): number => (first < 0x80 ? 0 : first < 0xe0 ? 1 : 2);

const MAX_SCANNED_BYTES = 64 * 1024;
const ASCII_STRING = new RegExp(`[ -~]{2,${MAX_ASCII_LENGTH * 2}}[\\xa0-\\xfe]`, "y");
const CHARACTER = /[ -~\t\r\n]|[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}/y;

/**
 * What looks like strings among fields of unknown types. Neither a reader nor a search would find them in the bytes,
 * where their last character is changed. A string may begin with bytes of the field before it.
 */
export function likelyStrings(bytes: Uint8Array): string[] {
  const latin1 = Buffer.from(bytes.subarray(0, MAX_SCANNED_BYTES)).toString("latin1");
  const found: string[] = [];
  for (let at = 0; at < latin1.length;) {
    ASCII_STRING.lastIndex = at;
    const end = ASCII_STRING.test(latin1) ? ASCII_STRING.lastIndex : sizedStringEnd(latin1, at);
    if (end) found.push(new KryoInput(bytes.subarray(at, end)).string() ?? "");
    at = end ?? at + 1;
  }
  return found;
}

/** The end of a printable string behind a length of one or two bytes. */
function sizedStringEnd(latin1: string, at: number): number | undefined {
  const first = latin1.charCodeAt(at);
  const high = first & 0x40 ? latin1.charCodeAt(at + 1) : undefined;
  if (first < 0x80 || (high !== undefined && !(high > 0 && high < 0x80))) return undefined;
  const length = (first & 0x3f) + (high ?? 0) * 64 - 1;
  const start = at + (high ? 2 : 1);
  CHARACTER.lastIndex = start;
  for (let left = length; left > 0; left--) if (!CHARACTER.test(latin1)) return undefined;
  const end = CHARACTER.lastIndex;
  return length > 0 && (length > MAX_ASCII_LENGTH || end - start > length) ? end : undefined;
}
