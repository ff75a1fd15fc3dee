import { isUtf8 } from "node:buffer";
import { utf8 } from "../../core/bytes";
import type { Gap } from "../../core/contract/coverage";
import { gap, mergeGaps } from "../../core/coverage";
import { usesShortcuts } from "../../core/shortcuts";
import { type Text, text } from "../../core/text";
import { readAs } from "../../core/wording/advice";
import { type ByteSource, type Column, type Row, rowPage, type Table, type TextOptions } from "../table";
import { suggestCsv } from "../text-options";
import { EscapeTracker, lookAheadForEscaping } from "./text/csv-escapes";
import { type CsvLayout, detectLayout } from "./text/csv-layout";
import { splitRecord } from "./text/csv-records";
import { CsvRemarks } from "./text/csv-remarks";
import { isScannable, scanCsv } from "./text/csv-scan";
import { confirmLayout } from "./text/csv-sibling";
import { listEncodingRemarks } from "./text/encoding";
import { HIVE_DELIMITER, hiveValue } from "./text/hive-cells";
import { openText } from "./text/text-file";
import { createBlankTest, TextRows, withoutBreak } from "./text/text-rows";

const BAD_QUOTES = text(
  "Some quotes are not closed at the end of a cell, so cells or rows may be merged or split. Check the quote and escape options.",
);

/** Opens text with a delimiter between its cells. Every cell keeps its exact text; the types only say how to sort. */
export async function openCsv(
  source: ByteSource,
  signal: AbortSignal,
  options: TextOptions = {},
  name = "",
): Promise<Table> {
  const file = await openText(source, options, signal);
  const sampled = confirmLayout(file, options, name) ?? detectLayout(file, options, name);
  const escaping = options.escaping
    ? undefined
    : await lookAheadForEscaping(file, sampled.begin, sampled.marks, signal);
  const layout = escaping ? detectLayout(file, { ...options, escaping, quote: sampled.marks.quote }, name) : sampled;
  let columns = buildColumns(layout, layout.maxWidth);
  const isBlank = createBlankTest(layout.marks.delimiter);
  const remarks = new CsvRemarks(layout, options);
  const escapes = new EscapeTracker(layout.marks, options, file.sample.subarray(layout.begin));
  const { findEnd } = escapes;
  const records = new TextRows(file, layout.begin, {
    findEnd,
    isFiller: isBlank,
    toRow: (record, warn) => {
      escapes.inspectRecord(record);
      const row = parseRow(withoutBreak(record, isBlank), escapes, layout, warn);
      remarks.checkMerged(row, warn);
      if (row.length > columns.length) columns = buildColumns(layout, row.length);
      return row;
    },
    inspect: (row, index) => remarks.checkRow(row, index),
  });
  // The header is the first record, so that it may have several lines, too.
  const skip = layout.detected.hasHeader ? 1 : 0;
  const readHeader = async (): Promise<readonly Gap[]> => {
    // A page would first find the ends of a whole block of records.
    const end = findEnd(file.sample, layout.begin);
    if (end < 0 || !usesShortcuts()) return (await records.rows(0, 1, signal)).coverage.gaps;
    const { row, warnings } = records.parseRecord(file.sample.subarray(layout.begin, end));
    remarks.checkRow(row, 0);
    return mergeGaps(warnings.map((why) => gap(why)));
  };
  const headerGaps = skip ? await readHeader() : [];
  const titles = text(
    "The lines above the detected header are not shown. To confirm the header row, {0}.",
    readAs(suggestCsv(options, { header: `${layout.detected.headerLine}` })),
  );
  const gaps = layout.skipsTitles ? [gap(titles), ...headerGaps] : headerGaps;
  const csv = { file, layout, escapes, records, remarks, gaps, width: () => columns.length };
  return {
    format: ["csv"],
    get columns() {
      return columns;
    },
    get total() {
      return records.total === undefined ? undefined : records.total - skip;
    },
    textOptions: { ...options, detected: layout.detected },
    decimal: layout.numbers.decimal,
    listRemarks: () => [...listEncodingRemarks("csv", options, file), ...remarks.list(columns)],
    facts: [],
    rows: async (first, limit, stop, only) => {
      const { rows, end, coverage } = await records.rows(first + skip, limit, stop, only);
      return rowPage(rows, end, ...gaps, ...coverage.gaps);
    },
    scan: isScannable(layout)
      ? (request, stop) => scanCsv(csv, { ...request, first: request.first + skip }, stop)
      : undefined,
  };
}

/** The cells of a record as text, or as bytes if they are not valid text. */
function parseRow(record: Buffer, escapes: EscapeTracker, layout: CsvLayout, warn: (why: Text) => void): Row {
  const { marks } = escapes;
  const isText = isUtf8(record);
  // In Latin-1, each character stands for one byte.
  const { cells, malformed, hasDoubled, isOpen } = isText
    ? splitRecord(record.toString(), marks)
    : splitRecord(record.toString("latin1"), { ...marks, delimiter: Buffer.from(marks.delimiter).toString("latin1") });
  if (malformed > 0 || isOpen) warn(BAD_QUOTES);
  if (hasDoubled && escapes.doubtsDoubled) warn(escapes.explainDoubled());
  const row = isText ? cells : cells.map((cell) => cell && textOrBytes(Buffer.from(cell, "latin1")));
  if (marks.delimiter !== HIVE_DELIMITER) return row;
  return row.map((cell, at) => (typeof cell === "string" ? hiveValue(cell, layout.types[at]) : cell));
}

const textOrBytes = (bytes: Buffer): string | Uint8Array => utf8(bytes) ?? new Uint8Array(bytes);

/** Names are made unique, because directories and records find cells by name. */
function buildColumns(layout: CsvLayout, length: number): readonly Column[] {
  const { names } = layout;
  const written = new Set(names);
  const taken = new Set<string>();
  return Array.from({ length }, (_, index) => {
    let name = names[index] || `${index + 1}`;
    while (taken.has(name) || (name !== names[index] && written.has(name))) name += ` (${index + 1})`;
    taken.add(name);
    // A directory seldom reads the types of its further files, and `confirmLayout` finds them only then.
    return {
      name,
      get type() {
        return layout.types[index] ?? "text";
      },
      get numeric() {
        return layout.types[index] === "number";
      },
    };
  });
}
