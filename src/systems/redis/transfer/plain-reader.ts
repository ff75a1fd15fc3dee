// The fast path of an import: a line of text as an export writes it goes from the file to the socket without becoming
// strings. Any other line, valid or not, is left to `parseKeyLine`.
import { isUtf8 } from "node:buffer";
import type { InputLine } from "../../../core/contract/transfer";
import type { KeyLine, PlainValue } from "./key-line";

/** For the character after a backslash: the byte that it stands for, or 0. */
export const UNESCAPED = new Uint8Array(256);
for (const letter of '"\\nrt') UNESCAPED[letter.charCodeAt(0)] = JSON.parse(`"\\${letter}"`).charCodeAt(0);

const MAX_STRINGS = 2_000;
const NONE: readonly never[] = [];
const [DB, KEY, NEXT_KEY, TTL, VALUE] = ['{"db":', '{"key":', ',"key":', ',"ttlMs":', ',"value":'].map((part) =>
  Buffer.from(part),
) as [Buffer, Buffer, Buffer, Buffer, Buffer];
const TYPES = (["string", "hash", "list", "set"] as const).map((type) => ({
  type,
  json: Buffer.from(`,"type":"${type}"`),
}));

export class PlainLineReader {
  private bytes: Buffer = KEY;
  private at = 0;
  private strings = 0;
  /** All bytes of the strings in a bitwise OR, with 0x100 for an escape. */
  private seen = 0;

  read({ number, bytes }: InputLine): KeyLine | undefined {
    this.bytes = bytes;
    this.at = 0;
    this.seen = 0;
    const db = this.pass(DB) ? this.readInteger() : undefined;
    if (db === -1 || !this.pass(db === undefined ? KEY : NEXT_KEY)) return undefined;
    const keyStart = this.at + 1;
    if (!this.passString() || this.seen > 0xff) return undefined;
    const keyEnd = this.at - 1;
    const type = this.readType();
    const ttlMs = this.pass(TTL) ? this.readInteger() : undefined;
    if (!type || (ttlMs ?? 1) < 1 || !this.pass(VALUE)) return undefined;
    const start = this.at;
    this.strings = 0;
    if (!(type === "string" ? this.passString() : this.passList(type === "hash")) || !this.passByte(0x7d))
      return undefined;
    if (this.at < bytes.length || this.strings > MAX_STRINGS || (this.seen & 0x80 && !isUtf8(bytes))) return undefined;
    return {
      number,
      bytes,
      isFirst: true,
      db,
      key: bytes.toString("latin1", keyStart, keyEnd),
      type,
      ttlMs,
      more: false,
      discard: false,
      items: NONE,
      plain: { bytes, start, strings: this.strings },
      fieldTtls: undefined,
      entries: NONE,
      stream: undefined,
    };
  }

  private readType() {
    for (const { type, json } of TYPES) if (this.pass(json)) return type;
    return undefined;
  }

  /** -1 if there is none. */
  private readInteger(): number {
    if (this.passByte(0x30)) return 0;
    let value = 0;
    for (let code = this.bytes[this.at] ?? 0; code >= 0x30 && code <= 0x39; code = this.bytes[++this.at] ?? 0)
      value = value * 10 + (code - 0x30);
    return value > 0 && value <= Number.MAX_SAFE_INTEGER ? value : -1;
  }

  private passList(hasPairs: boolean): boolean {
    if (!this.passByte(0x5b)) return false;
    do if (!(hasPairs ? this.passPair() : this.passString())) return false;
    while (this.passByte(0x2c));
    return this.passByte(0x5d);
  }

  private passPair(): boolean {
    return this.passByte(0x5b) && this.passString() && this.passByte(0x2c) && this.passString() && this.passByte(0x5d);
  }

  private passString(): boolean {
    const { bytes } = this;
    if (bytes[this.at] !== 0x22) return false;
    for (let at = this.at + 1, seen = 0, end = bytes.length; at < end; ) {
      const code = bytes[at++] as number;
      seen |= code;
      if (code > 0x22 && code !== 0x5c) continue;
      if (code === 0x22) {
        this.at = at;
        this.seen |= seen;
        this.strings++;
        return true;
      }
      if (code < 0x20 || (code === 0x5c && !UNESCAPED[bytes[at++] ?? 0])) return false;
      if (code === 0x5c) seen |= 0x100;
    }
    return false;
  }

  private passByte(code: number): boolean {
    if (this.bytes[this.at] !== code) return false;
    this.at++;
    return true;
  }

  private pass(expected: Buffer): boolean {
    const { bytes, at } = this;
    for (let next = 0; next < expected.length; next++) if (bytes[at + next] !== expected[next]) return false;
    this.at += expected.length;
    return true;
  }
}

/** The strings of a value, with one character for each byte. */
export const listStrings = ({ bytes, start }: PlainValue): string[] =>
  [JSON.parse(bytes.toString("latin1", start, bytes.length - 1))].flat(2);
