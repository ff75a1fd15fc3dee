import { type Address, child } from "../../core/address";
import { showBeginning, utf8 } from "../../core/bytes";
import type { PrintRecord, RecordPrinter, StoredRecord } from "../../core/contract/search";
import type { JsonWriter } from "../../core/json/json-writer";
import { classifyText, IN_RECORD } from "../../decoders/classify";
import { toStoredJson } from "../../decoders/json/stored-json";
import { AROUND, excerpt } from "../../features/search/words";
import type { FrontEnd } from "./call";

/** Where a front end prints all hits as lines of JSON. */
export interface LineOutput {
  readonly writer: JsonWriter;
  /** Prints lines, and resolves when the reader is ready for more. */
  print(lines: Uint8Array): Promise<void>;
}

export interface PrintingFrontEnd<Link> extends FrontEnd<Link> {
  /** If set, a search without conditions prints the records after its first page there, instead of returning them. */
  readonly lineOutput?: LineOutput;
}

const [FOUND, KEY, VALUE] = [Buffer.from(',"found":'), Buffer.from(',"key":'), Buffer.from(',"value":')];
const [HEADERS, NO_HEADERS, END] = [Buffer.from(',"headers":'), Buffer.from(',"headers":{}'), Buffer.from("}\n")];
/** The reused buffer for the beginning of a value, followed by an ellipsis. */
const EXCERPT = Buffer.from(`${" ".repeat(AROUND)}…`);

/** Writes the lines of `exportHit` straight from the bytes of records. The objects of a hit cost twice as much as reading it. */
export class RecordLines implements RecordPrinter {
  /** The byte offset in the written lines at which each hit of the step belongs. */
  private readonly positions: number[] = [];
  private hasPrinted = false;

  constructor(
    private readonly output: LineOutput,
    private readonly toLink: (address: Address) => string,
    private readonly hasValues: boolean,
  ) {}

  open(partition: Address): PrintRecord {
    const { writer } = this.output;
    // A link may have options after its path.
    const [one = "", other = ""] = ["0", "1"].map((offset) => writer.quote(this.toLink(child(partition, offset))));
    const at = one.split("").findIndex((character, index) => character !== other[index]);
    const beforeOffset = Buffer.from(`{"uri":${one.slice(0, at)}`);
    const beforeTime = Buffer.from(`${one.slice(at + 1)},"time":`);
    return (record, offset, time) => {
      const start = writer.size;
      writer.writeRaw(beforeOffset);
      writer.write(offset).writeRaw(beforeTime);
      writer.write(time).writeRaw(FOUND);
      const isWritten = this.writeExcerpt(record) && (!this.hasValues || this.writeContent(record));
      if (isWritten) writer.writeRaw(END);
      else writer.truncate(start);
      return isWritten;
    };
  }

  reserveLine(): void {
    this.positions.push(this.output.writer.size);
  }

  /** Prints the lines of a step, with its exported hits in their places. */
  async flush(hits: readonly unknown[]): Promise<void> {
    const { writer } = this.output;
    let lines = writer.take();
    if (hits.length) {
      let from = 0;
      for (const [at, hit] of hits.entries()) {
        const to = this.positions[at] ?? from;
        if (to > from) writer.writeRaw(lines.subarray(from, to));
        writer.writeLine(hit);
        from = to;
      }
      writer.writeRaw(lines.subarray(from));
      lines = writer.take();
    }
    this.positions.length = 0;
    if (lines.length === 0) return;
    this.hasPrinted = true;
    await this.output.print(lines);
  }

  /** Whether lines were printed since the last call. */
  takeProgress(): boolean {
    const { hasPrinted } = this;
    this.hasPrinted = false;
    return hasPrinted;
  }

  private writeExcerpt({ bytes, valueAt, valueLength }: StoredRecord): boolean {
    const { writer } = this.output;
    if (valueLength < 0) return false;
    const length = Math.min(valueLength, AROUND);
    const copy = EXCERPT;
    let at = 0;
    for (; at < length; at++) {
      const byte = bytes[valueAt + at] as number;
      if (byte < 0x20 || byte > 0x7e) break;
      copy[at] = byte;
    }
    if (at === length) writer.writeUtf8(EXCERPT, 0, length < valueLength ? EXCERPT.length : length);
    else if (this.hasValues && bytes[valueAt] !== 0x7b) return false;
    else writer.write(excerpt(showBeginning(bytes.subarray(valueAt, valueAt + valueLength), AROUND + 1)));
    return true;
  }

  private writeContent(record: StoredRecord): boolean {
    const { writer } = this.output;
    const { bytes, valueAt, valueLength } = record;
    writer.writeRaw(KEY);
    if (!this.writePlain(bytes, record.keyAt, record.keyLength)) return false;
    writer.writeRaw(VALUE);
    const json = toStoredJson(bytes.subarray(valueAt, valueAt + valueLength));
    if (json) writer.write(json, 1);
    else if (!this.writePlain(bytes, valueAt, valueLength)) return false;
    writer.writeRaw(record.headerCount ? HEADERS : NO_HEADERS);
    return record.headerCount === 0 || this.writeHeaders(record);
  }

  private writeHeaders(record: StoredRecord): boolean {
    const headers: Record<string, string | null | undefined> = {};
    for (const { key, value } of record.readHeaders()) {
      const name = utf8(key);
      if (name === undefined || name in headers || (value && !isAsciiText(value, 0, value.length))) return false;
      headers[name] = value && utf8(value);
    }
    this.output.writer.write(headers);
    return true;
  }

  private writePlain(bytes: Uint8Array, start: number, length: number): boolean {
    const { writer } = this.output;
    if (length < 0) writer.write(null);
    else if (isAsciiText(bytes, start, start + length)) writer.writeUtf8(bytes, start, start + length);
    else return false;
    return true;
  }
}

/** Whether bytes are ASCII text that decodes to itself. */
function isAsciiText(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if ((bytes[at] as number) < 0x20 || (bytes[at] as number) > 0x7e) return false;
  return end > start && classifyText(bytes, start, end, IN_RECORD) === "text";
}
