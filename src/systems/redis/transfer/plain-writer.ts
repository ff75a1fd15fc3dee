// The fast path of an export: keys of plain text go from the response to the line without becoming strings. The lines
// equal those of `formatKeyLine`.
import { isUtf8 } from "node:buffer";
import { type ByteList, copyBytes } from "../../kit/names/byte-list";
import { ReplyReader } from "../values/encoding";
import { UNESCAPED } from "./plain-reader";

/** For each byte: 0 if it is copied, 1 if it needs the general path, or else the letter of its escape. */
const ESCAPES = new Uint8Array(256).fill(1, 0, 0x20);
// These begin line separators and U+FFFD.
for (const code of [0x7f, 0xe2, 0xef]) ESCAPES[code] = 1;
for (const [letter, code] of UNESCAPED.entries()) if (code) ESCAPES[code] = letter;

/** More than a line has beside its key and its value. */
const HEAD_BYTES = 128;
const FIRST_BYTES = 384 * 1024;
const TYPES = new Map(["string", "hash", "list", "set"].map((type) => [type, Buffer.from(`,"type":"${type}"`)]));
const VALUE = Buffer.from(',"value":');

export class PlainLineWriter {
  lines = 0;
  private bytes = Buffer.alloc(0);
  private end = 0;
  /** All bytes of the line's strings in a bitwise OR. */
  private seen = 0;
  private readonly head: Buffer;

  constructor(db: number | undefined) {
    this.head = Buffer.from(db === undefined ? '{"key":' : `{"db":${db},"key":`);
  }

  get written(): Buffer {
    return this.bytes.subarray(0, this.end);
  }

  /** Returns false, without a change, for a key that needs the general path. @param value see `StoredValue` */
  write(keys: ByteList, index: number, type: string, ttlMs: number | undefined, value: Buffer): boolean {
    const typeJson = TYPES.get(type);
    if (!typeJson) return false;
    const start = this.end;
    this.reserve(HEAD_BYTES + 2 * (keys.size(index) + value.length));
    this.seen = 0;
    this.copy(this.head);
    let isPlain = this.writeString(keys.bytes, keys.start(index), keys.end(index));
    this.copy(typeJson);
    if (ttlMs !== undefined) this.end += this.bytes.write(`,"ttlMs":${ttlMs}`, this.end, "latin1");
    this.copy(VALUE);
    isPlain &&= type === "string" ? this.writeString(value, 0, value.length) : this.writeList(value, type === "hash");
    this.bytes[this.end++] = 0x7d;
    this.bytes[this.end++] = 0x0a;
    isPlain &&= this.seen < 0x80 || isUtf8(this.bytes.subarray(start, this.end));
    if (isPlain) this.lines++;
    else this.end = start;
    return isPlain;
  }

  private writeList(value: Buffer, hasPairs: boolean): boolean {
    const { bytes } = this;
    const reader = new ReplyReader(value);
    for (let index = 0, strings = reader.readArrayLength(); index < strings; index++) {
      bytes[this.end++] = index ? 0x2c : 0x5b;
      if (hasPairs && index % 2 === 0) bytes[this.end++] = 0x5b;
      const length = value[reader.at] === 0x24 ? reader.readLength() : -1;
      if (length < 0 || !this.writeString(value, reader.at, reader.at + length)) return false;
      reader.at += length + 2;
      if (hasPairs && index % 2 === 1) bytes[this.end++] = 0x5d;
    }
    bytes[this.end++] = 0x5d;
    return true;
  }

  private writeString(source: Buffer, from: number, to: number): boolean {
    const { bytes } = this;
    const escapes = ESCAPES;
    let { end, seen } = this;
    bytes[end++] = 0x22;
    for (let at = from; at < to; at++) {
      const code = source[at] as number;
      const letter = escapes[code] as number;
      seen |= code;
      if (letter === 0) bytes[end++] = code;
      else if (letter === 1) return false;
      else {
        bytes[end++] = 0x5c;
        bytes[end++] = letter;
      }
    }
    bytes[end] = 0x22;
    this.end = end + 1;
    this.seen = seen;
    return true;
  }

  private copy(json: Buffer): void {
    this.end = copyBytes(json, 0, json.length, this.bytes, this.end);
  }

  private reserve(count: number): void {
    if (this.end + count <= this.bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(FIRST_BYTES, 2 * this.end + count));
    larger.set(this.written);
    this.bytes = larger;
  }
}
