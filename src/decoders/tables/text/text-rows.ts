import { gap, mergeGaps } from "../../../core/coverage";
import { size, type Text, text } from "../../../core/text";
import { DecodeError, LimitError } from "../../budget";
import { fillHoles } from "../../sparse-rows";
import { type Row, type Rows, rowPage } from "../../table";
import { type Block, BlockRows, type Window } from "../blocks";
import { asBuffer, encodingProblem, type TextFile } from "./text-file";

/** Finds where the record ends that begins at `from`: behind its line break; -1 where `bytes` end before. */
export type FindEnd = (bytes: Buffer, from: number) => number;

/** How a format divides text into rows. */
export interface RecordSyntax {
  readonly findEnd: FindEnd;
  /** A record of only such bytes is no row. */
  readonly isFiller: (byte: number | undefined) => boolean;
  /** @param warn reports why the row may be wrong */
  readonly toRow: (record: Buffer, warn: (why: Text) => void) => Row;
  /** Sees each whole row of a page. */
  readonly inspect?: (row: Row, index: number) => void;
}

/** bytes that are looked through at a time: more and more where nobody stops to look */
const FIRST = 64 * 1024;
const MAX_READ_AHEAD_BYTES = 4 * 1024 * 1024;
/** @limit Data files | A row of CSV or JSON | {size} */
const MAX_RECORD_BYTES = 32 * 1024 * 1024;

const TAB = 0x09;
const SPACE = 0x20;
export const LINE_FEED = 0x0a;
export const CARRIAGE_RETURN = 0x0d;

/** The rows of a text file. The ends of records are found in passing, and only requested records are parsed. */
export class TextRows {
  readonly blocks: BlockRows;
  private readonly warnings = new WeakMap<Row, readonly Text[]>();
  private blockSize = FIRST;
  private expected = -1;

  constructor(
    private readonly file: TextFile,
    begin: number,
    private readonly syntax: RecordSyntax,
  ) {
    this.blocks = new BlockRows(begin, (offset, signal) => this.block(offset, signal));
  }

  get total(): number | undefined {
    return this.blocks.total;
  }

  async rows(first: number, limit: number, signal: AbortSignal, only?: readonly number[]): Promise<Rows> {
    const { rows, end, coverage } = await this.blocks.rows(first, limit, signal);
    for (const [at, row] of rows.entries()) this.syntax.inspect?.(row, first + at);
    const gaps = mergeGaps(rows.flatMap((row) => this.warnings.get(row) ?? []).map((why) => gap(why)));
    const wanted = only ? rows.map((row) => only.map((index) => row[index])) : rows;
    return rowPage(wanted, end, ...gaps, ...coverage.gaps);
  }

  /** The row of a record, and the reasons why it may be wrong. */
  parseRecord(record: Buffer): { readonly row: Row; readonly warnings: readonly Text[] } {
    const problem = encodingProblem(record, this.file);
    const warnings = problem ? [problem] : [];
    return { row: this.syntax.toRow(record, (why) => warnings.push(why)), warnings };
  }

  private async block(offset: number, signal: AbortSignal): Promise<Block | undefined> {
    const { window } = this.file;
    this.blockSize = offset === this.expected ? Math.min(this.blockSize * 2, MAX_READ_AHEAD_BYTES) : FIRST;
    for (let length = this.blockSize; ; length = Math.min(length * 4, MAX_RECORD_BYTES)) {
      const bytes = asBuffer(await window.read(offset, length, signal));
      if (bytes.length === 0) return undefined;
      const isShort = bytes.length < length;
      const damage = isShort ? await damageAt(window, offset + bytes.length, signal) : undefined;
      const records = splitRecords(bytes, this.syntax, isShort && !damage);
      if (records.end > 0) {
        this.expected = offset + records.end;
        const rows = (from: number, limit: number) => this.parse(bytes, records, from, limit);
        return { count: records.begins.length, next: this.expected, rows };
      }
      if (damage) throw damage;
      if (length === MAX_RECORD_BYTES)
        throw new LimitError(text("A row exceeds the limit of {0}, or a quote is not closed.", size(length)), offset);
    }
  }

  private *parse(bytes: Buffer, { begins, end }: Records, from: number, limit: number): Iterable<Row> {
    for (let index = from; index < Math.min(begins.length, from + limit); index++) {
      const { row: parsed, warnings } = this.parseRecord(bytes.subarray(begins[index], begins[index + 1] ?? end));
      const row = fillHoles(parsed);
      if (warnings.length > 0) this.warnings.set(row, warnings);
      yield row;
    }
  }
}

/** Damage in a compressed file looks like its end until a read starts there. The row that it cuts must not be shown. */
async function damageAt(window: Window, offset: number, signal: AbortSignal): Promise<DecodeError | undefined> {
  try {
    await window.read(offset, 1, signal);
    return undefined;
  } catch (error) {
    if (error instanceof DecodeError) return error;
    throw error;
  }
}

interface Records {
  readonly begins: readonly number[];
  readonly end: number;
}

/** @param isLast the last record needs no line break */
function splitRecords(bytes: Buffer, { findEnd, isFiller }: RecordSyntax, isLast: boolean): Records {
  const begins: number[] = [];
  let end = 0;
  while (end < bytes.length) {
    const found = findEnd(bytes, end);
    if (found < 0 && !isLast) break;
    const next = found < 0 ? bytes.length : found;
    let content = end;
    while (content < next && isFiller(bytes[content])) content++;
    if (content < next) begins.push(end);
    end = next;
  }
  return { begins, end };
}

const isBreak = (byte: number | undefined): boolean => byte === LINE_FEED || byte === CARRIAGE_RETURN;

/** A test for the bytes of blank lines. Tabs count only where they separate no cells. */
export const createBlankTest =
  (delimiter: string): RecordSyntax["isFiller"] =>
  (byte) =>
    isBreak(byte) || (byte === SPACE && delimiter !== " ") || (byte === TAB && delimiter !== "\t");

/** The record without its line break, and without the blank lines that follow it. */
export function withoutBreak(record: Buffer, isBlank = isBreak): Buffer {
  let end = record.length;
  for (let at = end - 1; isBlank(record[at]); at--) if (isBreak(record[at])) end = at;
  return record.subarray(0, end);
}

/** The byte that ends lines: CR only if there is no LF outside quotes, as in Excel's Macintosh format. */
export function detectLineBreak(sample: Buffer): number {
  if (!sample.includes(CARRIAGE_RETURN)) return LINE_FEED;
  const unquoted = sample.toString("latin1").replace(/"[^"]*("|$)/g, "");
  return /\r(?!\n)/.test(unquoted) && !unquoted.trimEnd().includes("\n") ? CARRIAGE_RETURN : LINE_FEED;
}
