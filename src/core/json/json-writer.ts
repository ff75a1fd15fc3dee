import { Decimal } from "../values/decoded";
import { decodedLine } from "../values/decoded-json";

const MAX_DEPTH = 200;
/** Longer text is copied natively. For shorter text, that call costs more than a loop. */
const MAX_LOOPED_LENGTH = 400;
const MAX_LOOPED_BYTES = 24;
/** Shorter text is read by character. Longer text may be joined or sliced, which makes that slow. */
const MIN_ENCODED_LENGTH = 13;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const [SPACE, ZERO, LETTER_N, LETTER_U] = [0x20, 0x30, 0x4e, 0x75];

/** 1 for the bytes of UTF-8 that are copied into a string: all but those that may start a control or an invisible mark. */
const IS_COPIED = new Uint8Array(256).fill(1, SPACE);
for (const code of [QUOTE, BACKSLASH, 0x7f, 0xc2, 0xd8, 0xe2, 0xef]) IS_COPIED[code] = 0;

/** Valid JSON without needless escapes or duplicate names, which stands for the plain value that `parse` returns. */
export class StoredJson {
  constructor(
    readonly bytes: Uint8Array,
    readonly parse: (bytes: Uint8Array) => unknown,
  ) {}
}

/** Holds the UTF-8 of one string. */
const ENCODED = Buffer.allocUnsafe(3 * MAX_LOOPED_LENGTH);

/**
 * Writes plain values as UTF-8, in the JSON of `decodedLine`. It builds no strings, since printing a topic or a table
 * would spend most of its time on them. As in `JSON.stringify`, undefined is left out of an object, and is null in a list.
 */
export class JsonWriter {
  private bytes = Buffer.allocUnsafe(1024);
  private length = 0;

  /** @param quote converts text to a JSON string; it may also escape controls and invisible marks */
  constructor(readonly quote: (text: string) => string = JSON.stringify) {}

  write(value: unknown, depth = 0): this {
    if (typeof value === "string") this.writeString(value);
    else if (typeof value === "number") this.writeNumber(value);
    else if (value === undefined || value === null) this.writeAscii("null");
    else if (typeof value !== "object") this.writeAscii(String(value));
    else if (value instanceof StoredJson) this.writeStored(value, depth);
    else if (value instanceof Decimal) this.writeAscii(value.digits);
    else if (value instanceof Uint8Array) this.writeText(decodedLine(value));
    else if (depth >= MAX_DEPTH) this.writeAscii('{ "$omitted": "too deep" }');
    else if (Array.isArray(value)) this.writeList(value, depth + 1);
    else this.writeObject(value as Record<string, unknown>, depth + 1);
    return this;
  }

  writeLine(value: unknown): void {
    this.write(value).writeByte(0x0a);
  }

  /** Writes a range of valid UTF-8 as a string. */
  writeUtf8(text: Uint8Array, from: number, to: number): void {
    if (!this.tryUtf8(text, from, to)) this.writeText(this.quote(Buffer.from(text.subarray(from, to)).toString()));
  }

  private tryUtf8(text: Uint8Array, from: number, to: number): boolean {
    const bytes = this.reserve(2 * (to - from) + 2);
    let end = this.length;
    bytes[end++] = QUOTE;
    for (let at = from; at < to; at++) {
      const code = text[at] as number;
      if (IS_COPIED[code] === 0) {
        if (code === QUOTE || code === BACKSLASH) bytes[end++] = BACKSLASH;
        // Nearly every excerpt has an ellipsis.
        else if (code !== 0xe2 || text[at + 1] !== 0x80 || text[at + 2] !== 0xa6) return false;
      }
      bytes[end++] = code;
    }
    bytes[end++] = QUOTE;
    this.length = end;
    return true;
  }

  /** Copies a range of `Values.json` without its spaces. Returns false, without a change, if `write` might differ. */
  tryJson(json: Uint8Array, from: number, to: number): boolean {
    const bytes = this.reserve(to - from);
    let end = this.length;
    let initial = 0;
    // The bundle turns constants into variables, which each iteration would load and check.
    const isCopied = IS_COPIED;
    for (let at = from; at < to;) {
      let code = json[at++] as number;
      if (code <= SPACE) continue;
      // NaN gets quotes, and an object lists the names that are numbers first.
      if (code === LETTER_N || (code === COLON && initial >= ZERO && initial < COLON)) return false;
      bytes[end++] = code;
      if (code !== QUOTE) continue;
      initial = json[at] as number;
      while (at < to) {
        code = json[at++] as number;
        bytes[end++] = code;
        if (isCopied[code] === 1) continue;
        if (code === QUOTE) break;
        if (code !== BACKSLASH || json[at] === LETTER_U) return false;
        bytes[end++] = json[at++] as number;
      }
    }
    this.length = end;
    return true;
  }

  /** Writes a piece of finished JSON. */
  writeRaw(json: Uint8Array): void {
    const count = json.length;
    const bytes = this.reserve(count);
    const start = this.length;
    if (count > MAX_LOOPED_BYTES) bytes.set(json, start);
    else for (let at = 0; at < count; at++) bytes[start + at] = json[at] as number;
    this.length += count;
  }

  /** the bytes that `take` would return */
  get size(): number {
    return this.length;
  }

  /** Takes back what was written after an earlier `size`. */
  truncate(size: number): void {
    this.length = size;
  }

  /** What was written since the last call. */
  take(): Buffer {
    const written = this.bytes.subarray(0, this.length);
    this.bytes = Buffer.allocUnsafe(Math.min(this.bytes.length, 2 * this.length));
    this.length = 0;
    return written;
  }

  private writeStored({ bytes, parse }: StoredJson, depth: number): void {
    if (!this.tryJson(bytes, 0, bytes.length)) this.write(parse(bytes), depth);
  }

  private writeList(items: readonly unknown[], depth: number): void {
    this.writeByte(0x5b);
    for (let at = 0; at < items.length; at++) {
      if (at > 0) this.writeByte(COMMA);
      this.write(items[at], depth);
    }
    this.writeByte(0x5d);
  }

  private writeObject(members: Readonly<Record<string, unknown>>, depth: number): void {
    this.writeByte(0x7b);
    const start = this.length;
    for (const name in members) {
      const value = members[name];
      if (value === undefined) continue;
      if (this.length > start) this.writeByte(COMMA);
      this.writeString(name);
      this.writeByte(COLON);
      this.write(value, depth);
    }
    this.writeByte(0x7d);
  }

  private writeNumber(value: number): void {
    if (Object.is(value & 0x7fffffff, value)) this.writeDigits(value, 1);
    else if (value > 0 && Number.isSafeInteger(value)) {
      const low = value % 1e9;
      this.writeDigits((value - low) / 1e9, 1);
      this.writeDigits(low, 9);
    } else this.writeAscii(value && Number.isFinite(value) ? `${value}` : decodedLine(value));
  }

  private writeDigits(value: number, minDigits: number): void {
    const bytes = this.reserve(10);
    const start = this.length++;
    for (let power = 10; power <= value || this.length - start < minDigits; power *= 10) this.length++;
    for (let at = this.length - 1, rest = value | 0; at >= start; at--, rest = (rest / 10) | 0)
      bytes[at] = 0x30 + (rest % 10);
  }

  private writeString(text: string): void {
    const { length } = text;
    if (length < MIN_ENCODED_LENGTH && this.tryAsciiString(text)) return;
    if (length > MAX_LOOPED_LENGTH || !this.tryUtf8(ENCODED, 0, ENCODED.write(text))) this.writeText(this.quote(text));
  }

  private tryAsciiString(text: string): boolean {
    const count = text.length;
    const bytes = this.reserve(2 * count + 2);
    let end = this.length;
    bytes[end++] = QUOTE;
    for (let at = 0; at < count; at++) {
      const code = text.charCodeAt(at);
      if (code < 0x20 || code > 0x7e) return false;
      if (code === QUOTE || code === BACKSLASH) bytes[end++] = BACKSLASH;
      bytes[end++] = code;
    }
    bytes[end++] = QUOTE;
    this.length = end;
    return true;
  }

  private writeAscii(text: string): void {
    const count = text.length;
    const bytes = this.reserve(count);
    const start = this.length;
    for (let at = 0; at < count; at++) bytes[start + at] = text.charCodeAt(at);
    this.length += count;
  }

  /** Writes finished JSON. */
  writeText(text: string): void {
    const maxBytes = text.length > MAX_LOOPED_LENGTH ? Buffer.byteLength(text) : 3 * text.length;
    this.length += this.reserve(maxBytes).write(text, this.length);
  }

  private writeByte(byte: number): void {
    this.reserve(1)[this.length++] = byte;
  }

  private reserve(count: number): Buffer {
    if (this.length + count > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * this.length + count);
    return this.bytes;
  }
}
