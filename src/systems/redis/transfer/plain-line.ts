// The fast path of an import. Most lines hold a whole string, hash, list or set, exactly as `formatKeyLine` writes it. Such
// a *plain* line is checked in its bytes, and its elements go from there into the request, without a string for each.
// Any other line, and so every invalid one, is left to `parseKeyLine`.
import { isUtf8 } from "node:buffer";
import type { InputLine } from "../../../core/contract/transfer";
import { type LazyArguments, writeLength, writeLineEnd } from "../client/write-command";
import type { KeyLine, LineType } from "./key-line";

const QUOTE = 0x22;
const COMMA = 0x2c;
const ZERO = 0x30;
const OPEN = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE = 0x5d;
const END = 0x7d;
/** A number with this many digits is a safe integer. */
const MAX_DIGITS = 15;
/** An export continues a larger value in further lines. */
const MAX_PLAIN_BYTES = 1024 * 1024;

/** The byte that an escape stands for, by its letter. It is 0 for `\u`, which an export rarely has. */
const UNESCAPED = new Uint8Array(256);
for (const letter of '"\\/bfnrt') UNESCAPED[letter.charCodeAt(0)] = JSON.parse(`"\\${letter}"`).charCodeAt(0);

const TYPES = (["string", "hash", "list", "set"] as const).map((type) => ({ type, field: `,"type":"${type}"` }));
const NONE: readonly never[] = [];

/** Undefined unless the line is plain and valid. */
export const parsePlainLine = (source: InputLine): PlainLine | undefined =>
  source.bytes.length <= MAX_PLAIN_BYTES ? new LineScanner(source.bytes).readLine(source.number) : undefined;

export class PlainLine implements KeyLine, LazyArguments {
  readonly isFirst = true;
  readonly more = false;
  readonly discard = false;
  readonly fieldTtls = undefined;
  readonly entries = NONE;
  readonly stream = undefined;

  /** @param lengths the bytes of each string of the value, after its escapes are resolved */
  constructor(
    readonly number: number,
    readonly bytes: Buffer,
    readonly db: number | undefined,
    readonly key: string,
    readonly type: LineType,
    readonly ttlMs: number | undefined,
    private readonly valueStart: number,
    private readonly lengths: readonly number[],
  ) {}

  get itemCount(): number {
    return this.lengths.length;
  }

  /** Parses the value again at each call. */
  get items(): readonly string[] {
    const { bytes, valueStart } = this;
    return [JSON.parse(bytes.toString("latin1", valueStart, bytes.length - 1))].flat(2);
  }

  get maxItemBytes(): number {
    return this.bytes.length - this.valueStart;
  }

  encodeItems(request: Buffer, start: number): number {
    const { bytes, lengths } = this;
    let from = this.valueStart;
    let to = start;
    for (const length of lengths) {
      while (bytes[from++] !== QUOTE);
      to = writeLength(request, to, length);
      for (const end = to + length; to < end; to++) {
        const byte = bytes[from++] as number;
        request[to] = byte === BACKSLASH ? (UNESCAPED[bytes[from++] as number] as number) : byte;
      }
      from++;
      to = writeLineEnd(request, to);
    }
    return to;
  }
}

/** Each method moves past what it has recognized. */
class LineScanner {
  private at = 0;
  /** All bytes of strings, combined by OR. */
  private bits = 0;

  constructor(private readonly bytes: Buffer) {}

  readLine(number: number): PlainLine | undefined {
    const { bytes } = this;
    const db = this.skip('{"db":') ? this.readInteger() : undefined;
    if (db === -1 || !this.skip(db === undefined ? '{"key":' : ',"key":')) return undefined;
    const key = this.readKey();
    const type = TYPES.find(({ field }) => this.skip(field))?.type;
    const ttlMs = this.skip(',"ttlMs":') ? this.readInteger() : undefined;
    if (key === undefined || !type || (ttlMs ?? 1) < 1 || !this.skip(',"value":')) return undefined;
    const valueStart = this.at;
    const lengths = type === "string" ? [this.measureString()] : this.measureElements(type === "hash");
    if (!lengths || lengths.includes(-1) || !this.skipByte(END) || this.at < bytes.length) return undefined;
    if (this.bits >= 0x80 && !isUtf8(bytes)) return undefined;
    return new PlainLine(number, bytes, db, key, type, ttlMs, valueStart, lengths);
  }

  private readKey(): string | undefined {
    const start = this.at;
    const length = this.measureString();
    if (length < 0) return undefined;
    const { bytes, at } = this;
    const hasEscapes = length < at - start - 2;
    return hasEscapes ? JSON.parse(bytes.toString("latin1", start, at)) : bytes.toString("latin1", start + 1, at - 1);
  }

  private measureElements(arePairs: boolean): number[] | undefined {
    const lengths: number[] = [];
    if (!this.skipByte(OPEN)) return undefined;
    do {
      if (arePairs && !this.skipByte(OPEN)) return undefined;
      lengths.push(this.measureString());
      if (!arePairs) continue;
      if (!this.skipByte(COMMA)) return undefined;
      lengths.push(this.measureString());
      if (!this.skipByte(CLOSE)) return undefined;
    } while (this.skipByte(COMMA));
    return this.skipByte(CLOSE) ? lengths : undefined;
  }

  /** The number of bytes that a string stands for, or -1. */
  private measureString(): number {
    if (!this.skipByte(QUOTE)) return -1;
    const { bytes, at: start } = this;
    let escapes = 0;
    let bits = 0;
    for (let at = start, end = bytes.length - 1; at < end; at++) {
      const byte = bytes[at] as number;
      bits |= byte;
      if (byte === QUOTE) {
        this.at = at + 1;
        this.bits |= bits;
        return at - start - escapes;
      }
      if (byte < 0x20) return -1;
      if (byte !== BACKSLASH) continue;
      if (!UNESCAPED[bytes[++at] as number]) return -1;
      escapes++;
    }
    return -1;
  }

  /** -1 unless it is a safe integer without a sign. */
  private readInteger(): number {
    const { bytes, at: start } = this;
    let value = 0;
    for (; this.at < bytes.length; this.at++) {
      const digit = (bytes[this.at] as number) - ZERO;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    const digits = this.at - start;
    return digits === 1 || (digits > 1 && digits <= MAX_DIGITS && bytes[start] !== ZERO) ? value : -1;
  }

  private skip(text: string): boolean {
    const { bytes, at } = this;
    for (let index = 0; index < text.length; index++) if (bytes[at + index] !== text.charCodeAt(index)) return false;
    this.at += text.length;
    return true;
  }

  private skipByte(byte: number): boolean {
    if (this.bytes[this.at] !== byte) return false;
    this.at++;
    return true;
  }
}
