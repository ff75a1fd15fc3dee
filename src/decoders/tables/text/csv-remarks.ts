import type { TableRemark } from "../../../core/contract/search";
import { type Text, text } from "../../../core/text";
import { readAs } from "../../../core/wording/advice";
import type { Column, Row, TextOptions } from "../../table";
import { suggestCsv } from "../../text-options";
import { isTotalLabel, TOTAL_LABELS } from "./cell-types";
import { repeatsNames } from "./csv-header";
import type { CsvLayout } from "./csv-layout";
import { isLongMerge, isMergedRow } from "./merged-rows";
import { NumberDoubts } from "./number-doubts";
import { type Oddity, OddRows } from "./odd-rows";

const SPACE = 0x20;
/** The bit in which ASCII letters differ by case. */
const CASE = 0x20;
const COLON = 0x3a;
const BYTE_ORDER_MARK = Buffer.from("\ufeff");

/** An index for two bytes, which ignores the case of the second. */
const hashPair = (first: number, second: number): number => (first << 5) | (second & (CASE - 1));
const PAIRS = hashPair(256, 0);

const SHORT_HEADER = text("Most rows have more cells than the header, so values may be in the wrong columns.");

/** Collects what is assumed about a file of delimited text, and its odd rows, while they are read. */
export class CsvRemarks {
  readonly doubts: NumberDoubts;
  private readonly odd = new OddRows();
  private readonly merged = new WeakSet<Row>();
  private shortMerge: Text | undefined;
  private readonly names: readonly string[];
  /** 1 for the bytes that may precede the first content of a record */
  private readonly fillers = new Uint8Array(256).fill(1, 0, SPACE + 1);
  /** how the content of odd rows begins, by its first byte in lower case */
  private readonly beginnings = Array.from({ length: 256 }, (): { oddity: Oddity; content: Buffer }[] => []);
  /** By the `hashPair` of the first bytes that an odd record may have: a bit for each third byte, modulo 32. */
  private readonly pairs = new Int32Array(PAIRS);
  private readonly quote: number;

  constructor(
    private readonly layout: CsvLayout,
    private readonly options: TextOptions,
  ) {
    this.doubts = new NumberDoubts(layout.numbers);
    this.names = layout.names.map((name) => name.trim());
    for (const byte of Buffer.from(layout.marks.delimiter + layout.marks.quote)) this.fillers[byte] = 1;
    this.quote = layout.marks.quote.codePointAt(0) ?? -1;
    for (const [byte, isFiller] of this.fillers.entries()) if (isFiller) this.addPair(byte);
    this.addPair(BYTE_ORDER_MARK[0] as number, BYTE_ORDER_MARK[1]);
    const name = this.names.find(Boolean);
    if (!name) return;
    this.addBeginning("header", name);
    for (const label of TOTAL_LABELS) this.addBeginning("total", label);
  }

  private addBeginning(oddity: Oddity, content: string): void {
    const bytes = Buffer.from(content);
    this.beginnings[(bytes[0] as number) | CASE]?.push({ oddity, content: bytes });
    this.addPair(bytes[0] as number, bytes[1], bytes[2]);
  }

  /** An absent byte stands for any. */
  private addPair(first: number, second?: number, third?: number): void {
    if (second === undefined) this.pairs.fill(-1, hashPair(first, 0), hashPair(first + 1, 0));
    else
      for (const byte of [first, first ^ CASE]) {
        const pair = hashPair(byte, second);
        this.pairs[pair] = (this.pairs[pair] as number) | (third === undefined ? -1 : 1 << third);
      }
  }

  /** Whether a scan must pass a record to `checkRow`. Three bytes rule out nearly all. */
  mayBeOdd(bytes: Buffer, start: number, end: number, width: number): boolean {
    const at = bytes[start] === this.quote ? start + 1 : start;
    const thirds = this.pairs[hashPair(bytes[at] as number, bytes[at + 1] as number)] as number;
    const isSuspect =
      width !== this.layout.width || (thirds !== 0 && (thirds & (1 << (bytes[at + 2] as number))) !== 0);
    return isSuspect && this.beginsOddly(bytes, start, end, width);
  }

  private beginsOddly(bytes: Buffer, start: number, end: number, width: number): boolean {
    if (width !== this.layout.width && width !== this.names.length)
      return this.names.length > 0 && !this.odd.isFull("ragged");
    let at = start;
    if (bytes[at] === BYTE_ORDER_MARK[0] && bytes[at + 1] === BYTE_ORDER_MARK[1]) at += BYTE_ORDER_MARK.length;
    while (at < end && this.fillers[bytes[at] as number]) at++;
    if (at >= end) return width > 1 && !this.odd.isFull("empty");
    if (!this.pairs[hashPair(bytes[at] as number, bytes[at + 1] as number)]) return false;
    for (const { oddity, content } of this.beginnings[(bytes[at] as number) | CASE] ?? []) {
      let same = 1;
      while (same < content.length && ((bytes[at + same] as number) | CASE) === ((content[same] as number) | CASE))
        same++;
      if (same < content.length) continue;
      const next = bytes[at + same] as number;
      const isWhole =
        next === COLON || (this.fillers[next] && (next !== SPACE || this.fillers[bytes[at + same + 1] as number]));
      if (isWhole && !this.odd.isFull(oddity)) return true;
    }
    return false;
  }

  /** @param record its index, where a header counts as one */
  checkRow(row: Row, record: number): void {
    this.doubts.checkRow(row);
    this.odd.add(this.findOddity(row), record - Number(this.layout.detected.hasHeader));
  }

  /** Checks whether a detected quote seems to have joined several rows to this one. A few lines are only a remark. */
  checkMerged(row: Row, warn: (why: Text) => void): void {
    const { marks, width } = this.layout;
    if (this.options.quote !== undefined || !isMergedRow(row, marks, width)) return;
    this.merged.add(row);
    const why = text(
      "A quoted cell seems to contain whole rows. If the file does not quote its cells, {0}.",
      readAs(suggestCsv(this.options, { quote: "none" })),
    );
    if (isLongMerge(row, marks)) warn(why);
    else this.shortMerge = why;
  }

  private findOddity(row: Row): Oddity | undefined {
    const { names, layout } = this;
    const first = row.find((cell) => typeof cell !== "string" || cell.trim() !== "");
    if (first === undefined) return row.length > 1 ? "empty" : undefined;
    if (this.merged.has(row)) return "merged";
    // Without a header, the text may be a log or a list of words.
    if (names.length === 0) return undefined;
    if (repeatsNames(row, names)) return "header";
    if (row.length > 1 && typeof first === "string" && isTotalLabel(first)) return "total";
    return row.length === layout.width || row.length === names.length ? undefined : "ragged";
  }

  list(columns: readonly Column[]): readonly TableRemark[] {
    const { layout, options } = this;
    const header = text(
      "No header was detected, so the first line is a row. If it names the columns, {0}.",
      readAs(suggestCsv(options, { header: "1" })),
    );
    const quotes = text(
      "Quotes are taken as text, because every line has the same number of tabs. If the file quotes its cells, {0}.",
      readAs(suggestCsv(options, { quote: "double" })),
    );
    const unclosed = text(
      "A quote in line {0} is not closed at the end of its cell, so all quotes are taken as text. To confirm that, {1}.",
      `${layout.unclosedLine}`,
      readAs(suggestCsv(options, { quote: "none" })),
    );
    const doubted = [...this.doubts.columns].flatMap((at) => columns[at]?.name ?? []);
    return [
      ...(layout.mayHaveHeader ? [{ text: header }] : []),
      ...(layout.mayHaveQuotes ? [{ text: quotes }] : []),
      ...(layout.unclosedLine ? [{ text: unclosed }] : []),
      ...(layout.hasShortHeader ? [{ text: SHORT_HEADER }] : []),
      ...this.odd.listRemarks(),
      ...(this.shortMerge ? [{ text: this.shortMerge }] : []),
      ...doubted.map((name) => ({
        text: this.explainDecimal(name),
        numbersIn: name,
        isGap: layout.numbers.isContradicted,
      })),
    ];
  }

  private explainDecimal(name: string): Text {
    if (this.layout.numbers.isContradicted)
      return text(
        "Its decimal mark differs from that of the table, so numbers in “{0}” are misread. Read this file separately.",
        name,
      );
    return this.layout.numbers.decimal === "point"
      ? text(
          "A decimal point was assumed for “{0}”: 1.200 is 1.2, and 1,200 is 1200. If the file has a decimal comma, {1}.",
          name,
          readAs(suggestCsv(this.options, { decimal: "comma" })),
        )
      : text(
          "A decimal comma was assumed for “{0}”: 1,200 is 1.2, and 1.200 is 1200. If the file has a decimal point, {1}.",
          name,
          readAs(suggestCsv(this.options, { decimal: "point" })),
        );
  }
}
