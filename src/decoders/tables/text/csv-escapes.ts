// A file escapes its quotes in one way: `""` as in RFC 4180, or `\"` and `\\` as Spark does. The first record that
// proves the way may be anywhere in the file. Without one, RFC 4180 holds. Spark never doubles a quote, so a file
// with both ways is from PHP's `fputcsv`.

import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { readAs } from "../../../core/wording/advice";
import type { Escaping, TextOptions } from "../../table";
import { suggestCsv } from "../../text-options";
import { BACKSLASH, countFaults, endOfRecord, finder, type Marks, splitRecord } from "./csv-records";
import type { TextFile } from "./text-file";
import { type FindEnd, withoutBreak } from "./text-rows";
import { ignoreDamage } from "./text-scan";

/** How far a proof is searched for before the first page, if the sample has cells that depend on it. */
const MAX_LOOK_AHEAD_BYTES = 8 * 1024 * 1024;

const isOpen = ({ quote, escaping }: Marks): boolean => quote !== "" && escaping === undefined;

/** The escaping that the start of a file proves, if its detected marks leave that open or overlook PHP. */
export async function lookAheadForEscaping(file: TextFile, begin: number, marks: Marks, signal: AbortSignal) {
  const { sample, isWhole } = file;
  if (marks.escaping === "backslash") return hasDoubledQuotes(sample, begin, marks) ? "php" : undefined;
  if (!isOpen(marks) || !sample.includes(BACKSLASH)) return undefined;
  const prove = (bytes: Buffer, isLast: boolean) => {
    const proved = findProof(bytes, begin, marks, isLast);
    return proved === "backslash" && hasDoubledQuotes(bytes, begin, marks) ? "php" : proved;
  };
  const proved = prove(sample, isWhole);
  if (proved || isWhole || !sample.includes("\\\\") || !sample.includes(marks.quote)) return proved;
  const bytes = await file.source.read(0, MAX_LOOK_AHEAD_BYTES, signal).catch(ignoreDamage);
  return bytes && prove(Buffer.from(bytes), bytes.length < MAX_LOOK_AHEAD_BYTES);
}

/** Whether records that escape with backslashes also double a quote. */
function hasDoubledQuotes(bytes: Buffer, begin: number, given: Marks): boolean {
  if (given.quote === "") return false;
  const marks: Marks = { ...given, escaping: "backslash" };
  const findEnd = endOfRecord(marks);
  const nextPair = finder(marks.quote.repeat(2));
  for (let from = begin; nextPair(bytes, from) < bytes.length;) {
    const found = findEnd(bytes, from);
    const end = found < 0 ? bytes.length : found;
    if (nextPair(bytes, from) < end && splitRecord(bytes.toString("utf8", from, end), marks).hasDoubled) return true;
    from = end;
  }
  return false;
}

/** @param isLast True if the last line needs no line break. */
function findProof(bytes: Buffer, begin: number, marks: Marks, isLast: boolean): Escaping | undefined {
  const findEnd = endOfRecord(marks);
  const nextEscape = finder(`\\${marks.quote}`);
  for (let from = begin; from >= 0 && nextEscape(bytes, from) < bytes.length;) {
    const end = findEnd(bytes, from);
    const escaped = nextEscape(bytes, from);
    if (end < 0 || escaped < end) {
      const line = bytes.indexOf(marks.lineBreak, escaped);
      if (line < 0 && !isLast) return undefined;
      const proved = judge(bytes.subarray(from, line < 0 ? bytes.length : line), marks);
      if (proved) return proved;
    }
    from = end;
  }
  return undefined;
}

const splitBothWays = (record: Buffer, marks: Marks) =>
  (["double", "backslash"] as const).map((escaping) =>
    splitRecord(withoutBreak(record).toString(), { ...marks, escaping }),
  );

/**
 * Tells Spark's `"27\" screen"` from RFC 4180's `"C:\tmp\"`.
 * @param start A record up to the end of the line with its first `\"`. Its own end depends on the result.
 */
function judge(start: Buffer, marks: Marks): Escaping | undefined {
  const [double = 0, backslash = 0] = splitBothWays(start, marks).map(countFaults);
  return double === backslash ? undefined : backslash < double ? "backslash" : "double";
}

/** The marks of a file whose records are passed in their order. A late proof changes them, unless it comes too late. */
export class EscapeTracker {
  /** True once a record was passed that the two ways read differently. */
  private isBound = false;
  private findOwnEnd: FindEnd;
  private readonly nextBackslash = finder(BACKSLASH);

  constructor(
    public marks: Marks,
    private readonly options: TextOptions,
    /** The first records of the file. */
    private readonly sample: Buffer,
  ) {
    this.findOwnEnd = endOfRecord(marks);
  }

  /** True if backslashes were detected, which a doubled quote would call into question. */
  get doubtsDoubled(): boolean {
    return this.marks.escaping === "backslash" && this.options.escaping === undefined;
  }

  explainDoubled(): Text {
    return text(
      "Quotes are both doubled and escaped with a backslash, so backslashes may be lost. If PHP wrote the file, {0}.",
      readAs(suggestCsv(this.options, { escape: "php" })),
    );
  }

  /** What a scan must pass to `findEnd`. */
  listSpecial(): readonly (number | string)[] {
    const { escaping, quote } = this.marks;
    if (!isOpen(this.marks)) return escaping === "backslash" || escaping === "php" ? [BACKSLASH] : [];
    return this.isBound ? [`\\${quote}`] : [`\\${quote}`, "\\\\"];
  }

  /** Throws a `Failure` if the record proves that earlier ones were misread. */
  readonly findEnd: FindEnd = (bytes, from) => {
    const end = this.findOwnEnd(bytes, from);
    if (!isOpen(this.marks) || this.nextBackslash(bytes, from) >= (end < 0 ? bytes.length : end)) return end;
    this.inspect(bytes, from, end, false);
    return this.findOwnEnd(bytes, from);
  };

  /** Like `findEnd`, for a record that may be the last one, and lack its line break. */
  inspectRecord(record: Buffer): void {
    if (isOpen(this.marks) && record.includes(BACKSLASH)) this.inspect(record, 0, record.length, true);
  }

  private inspect(bytes: Buffer, from: number, end: number, isLast: boolean): void {
    const record = bytes.subarray(from, end < 0 ? bytes.length : end);
    let proved = findProof(record, 0, this.marks, isLast);
    if (!proved && !this.isBound && end >= 0 && this.dependsOnEscaping(record)) {
      proved = findProof(bytes, from, this.marks, isLast);
      this.isBound = !proved;
    }
    if (!proved) return;
    if (proved === "backslash" && [this.sample, bytes].some((one) => hasDoubledQuotes(one, 0, this.marks)))
      proved = "php";
    if (proved === "backslash" && this.isBound) throw this.explainLateProof();
    this.marks = { ...this.marks, escaping: proved };
    this.findOwnEnd = endOfRecord(this.marks);
  }

  private dependsOnEscaping(record: Buffer): boolean {
    if (!record.includes("\\\\") && !record.includes(`\\${this.marks.quote}`)) return false;
    const [double, backslash] = splitBothWays(record, this.marks).map(({ cells }) => JSON.stringify(cells));
    return double !== backslash;
  }

  private explainLateProof(): Failure {
    return new Failure({
      code: "invalid",
      what: text("A late row escapes a quote with a backslash, so the backslashes in earlier rows were misread."),
      fix: text("To read all rows in that way, {0}.", readAs(suggestCsv(this.options, { escape: "backslash" }))),
    });
  }
}
