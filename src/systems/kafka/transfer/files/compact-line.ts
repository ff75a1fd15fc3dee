import { isUtf8 } from "node:buffer";
import type { InputLine } from "../../../../core/contract/transfer";
import { parseLineBytes } from "../../../kit/transfer/lines";
import type { Header } from "../../client/records/record-cursor";
import { CLOSE, COMMA, type FileRecord, MEMBERS, NO_HEADERS, OPEN } from "../lines";

const { offset: OFFSET, timestamp: TIMESTAMP, key: KEY, value: VALUE, headers: HEADERS } = MEMBERS;
const KCAT_TIME = Buffer.from(',"tstype":"create","ts":');
const BROKER = Buffer.from(',"broker":');
const PAYLOAD = Buffer.from(',"payload":');
const NULL = Buffer.from("null");
const BASE64 = Buffer.from('{"base64":"');
const END = Buffer.from("}");
const START = /^\{"topic":"([\w.-]+)","partition":/;
const MAX_START_BYTES = 300;
const MEMORY_BYTES = 512 * 1024;

/** By the byte after a backslash; 0 for `u` and for invalid ones. */
const UNESCAPED = new Uint8Array(256);
for (const letter of '"\\/bfnrt') UNESCAPED[letter.charCodeAt(0)] = JSON.parse(`"\\${letter}"`).charCodeAt(0);

/**
 * Reads a record line as an export or kcat wrote it, without building strings, which would take most of an import's time.
 * Any other line gives undefined, and is left to the JSON parser.
 */
export class CompactLineReader {
  private bytes: Buffer = NULL;
  private at = 0;
  private isUsual = true;
  private topic: string | undefined;
  private start = NULL;
  /** holds the unescaped strings */
  private buffer = new ArrayBuffer(0);
  private memory = new Uint8Array(this.buffer);
  private used = 0;

  /** Lets later records overwrite the content of those that were read. */
  reuseMemory(): void {
    this.used = 0;
  }

  readExported({ number: line, bytes }: InputLine): FileRecord | undefined {
    if (!this.begin(bytes) || !isUtf8(bytes)) return undefined;
    const partition = this.readNumber(9);
    const offset = this.expect(OFFSET).readNumber();
    const timestamp = this.expect(TIMESTAMP).readNumber();
    const key = this.expect(KEY).readPart();
    const value = this.expect(VALUE).readPart();
    const headers = this.readHeaders(true);
    return this.end() ? { line, topic: this.topic, partition, offset, timestamp, key, value, headers } : undefined;
  }

  readKcat({ number: line, bytes }: InputLine): FileRecord | undefined {
    if (!this.begin(bytes)) return undefined;
    const partition = this.readNumber(9);
    const offset = this.expect(OFFSET).readNumber();
    const timestamp = this.expect(KCAT_TIME).readNumber();
    this.expect(BROKER).readNumber();
    const headers = this.readHeaders(false);
    const key = this.expect(KEY).readPart();
    const value = this.expect(PAYLOAD).readPart();
    return this.end() ? { line, topic: this.topic, partition, offset, timestamp, key, value, headers } : undefined;
  }

  readPlace({ bytes }: InputLine): Pick<FileRecord, "topic" | "partition"> | undefined {
    if (!this.begin(bytes)) return undefined;
    const partition = this.readNumber(9);
    return this.expect(OFFSET).isUsual ? { topic: this.topic, partition } : undefined;
  }

  /** Moves to the number of the partition. */
  private begin(bytes: Buffer): boolean {
    this.bytes = bytes;
    this.at = 0;
    this.isUsual = true;
    if (this.used + bytes.length > this.memory.length) {
      this.buffer = new ArrayBuffer(Math.max(MEMORY_BYTES, bytes.length));
      this.memory = new Uint8Array(this.buffer);
      this.used = 0;
    }
    if (this.topic !== undefined && this.skip(this.start)) return true;
    const match = START.exec(bytes.toString("latin1", 0, MAX_START_BYTES));
    if (!match) return false;
    this.start = Buffer.from(match[0]);
    this.topic = match[1];
    return this.skip(this.start);
  }

  private end(): boolean {
    return this.expect(END).isUsual && this.at === this.bytes.length;
  }

  private skip(wanted: Buffer): boolean {
    const { bytes, at } = this;
    const { length } = wanted;
    if (at + length > bytes.length) return false;
    for (let nth = 0; nth < length; nth++) if (bytes[at + nth] !== wanted[nth]) return false;
    this.at = at + length;
    return true;
  }

  private expect(wanted: Buffer): this {
    if (!this.skip(wanted)) this.giveUp();
    return this;
  }

  private giveUp(): null {
    this.isUsual = false;
    this.at = this.bytes.length;
    return null;
  }

  private readNumber(maxDigits = 15): number {
    const { bytes, at: start } = this;
    let value = 0;
    let at = start;
    for (; at < bytes.length; at++) {
      const digit = (bytes[at] as number) - 0x30;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    this.at = at;
    if (at === start || at - start > maxDigits || (at - start > 1 && bytes[start] === 0x30)) this.giveUp();
    return value;
  }

  private readHeaders(arePairs: boolean): readonly Header[] {
    if (!this.skip(HEADERS)) return NO_HEADERS;
    const headers: Header[] = [];
    do {
      if (arePairs) this.expect(OPEN);
      const key = this.readPart();
      if (key) headers.push({ key, value: this.expect(COMMA).readPart() });
      else this.giveUp();
      if (arePairs) this.expect(CLOSE);
    } while (this.skip(COMMA));
    this.expect(CLOSE);
    return headers;
  }

  private readPart(): Uint8Array | null {
    if (this.bytes[this.at] === 0x22) return this.readString();
    if (this.skip(NULL)) return null;
    const end = this.bytes.indexOf(0x22, this.expect(BASE64).at);
    const part = end > 0 && parseLineBytes({ base64: this.bytes.toString("latin1", this.at, end) });
    if (typeof part !== "object") return this.giveUp();
    this.at = end + 1;
    this.expect(END);
    return part;
  }

  private readString(): Uint8Array | null {
    const { bytes, memory, used: start } = this;
    const unescaped = UNESCAPED;
    const last = bytes.length - 1;
    for (let at = this.at + 1, end = start; at < last; ) {
      let code = bytes[at++] as number;
      if (code === 0x5c) {
        code = unescaped[bytes[at++] as number] as number;
        if (code === 0) {
          const sequence = bytes.toString("latin1", at - 1, at + 4);
          if (!/^u00[0-7][\da-fA-F]$/.test(sequence)) break;
          code = Number.parseInt(sequence.slice(3), 16);
          at += 4;
        }
      } else if (code === 0x22) {
        this.at = at;
        this.used = end;
        return new Uint8Array(this.buffer, start, end - start);
      } else if (code < 0x20) break;
      memory[end++] = code;
    }
    return this.giveUp();
  }
}
