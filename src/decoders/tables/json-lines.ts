import { utf8 } from "../../core/bytes";
import { gap } from "../../core/coverage";
import { type Text, text } from "../../core/text";
import { type Decoded, Tagged } from "../../core/values/decoded";
import { NOT_JSON } from "../../core/values/not-json";
import { DecodeError, LimitError } from "../budget";
import { type ByteSource, type Row, rowPage, type Table, type TextOptions } from "../table";
import { parseNonFiniteJson } from "../values/json";
import { listEncodingRemarks } from "./text/encoding";
import { isNotJsonLine, JsonColumns } from "./text/json-columns";
import { jsonRecords } from "./text/json-records";
import { scanJsonLines } from "./text/json-scan";
import { OddRows } from "./text/odd-rows";
import { openText } from "./text/text-file";
import { TextRows } from "./text/text-rows";

/** rows that are read to learn the first columns */
const SAMPLE = 100;
/** A document up to this size is read at once, so that all its columns and its number of rows are known. */
const SMALL_DOCUMENT_BYTES = 1024 * 1024;

const UNCLOSED = gap(text("The JSON list is not closed, so the file may be truncated."));

/**
 * Opens a sequence of JSON values, or a single list of any size. The fields are the columns, in the order in which they
 * first appear.
 */
export async function openJsonLines(
  source: ByteSource,
  signal: AbortSignal,
  options: TextOptions = {},
): Promise<Table> {
  const file = await openText(source, options, signal);
  const fields = new JsonColumns();
  const odd = new OddRows();
  const syntax = jsonRecords(file);
  const inspect = (row: Row, index: number) => odd.add(isNotJsonLine(row) ? "notJson" : undefined, index);
  const records = new TextRows(file, syntax.begin, {
    ...syntax,
    toRow: (record, warn) => fields.toRow(readJsonRecord(syntax.extractContent(record), warn)),
    inspect,
  });
  const isSmall = syntax.format === "json" && source.size <= SMALL_DOCUMENT_BYTES;
  await records.rows(0, isSmall ? source.size : SAMPLE, signal);
  return {
    format: [syntax.format],
    get columns() {
      return fields.columns;
    },
    get total() {
      return records.total;
    },
    textOptions: { encoding: options.encoding, detected: { encoding: file.encoding } },
    listRemarks: () => [...listEncodingRemarks("jsonl", { encoding: options.encoding }, file), ...odd.listRemarks()],
    facts: [],
    rows: async (...asked) => {
      const page = await records.rows(...asked);
      const isCut = records.total !== undefined && syntax.isOpen();
      return isCut ? rowPage(page.rows, page.end, ...page.coverage.gaps, UNCLOSED) : page;
    },
    scan: syntax.isScannable
      ? (request, stop) => scanJsonLines({ file, records, fields, inspect }, request, stop)
      : undefined,
  };
}

const DAMAGED = text("Some JSON records are truncated or malformed, so their fields are missing.");

/** A record that is no JSON is shown as it is: logs have such lines between others. */
function readJsonRecord(record: Buffer, warn: (why: Text) => void): Decoded {
  const loose = record.toString();
  const source = loose.includes("\ufffd") ? utf8(record) : loose;
  try {
    if (source !== undefined) return parseNonFiniteJson(source);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    if (error instanceof LimitError) warn(error.why);
    else if (/^\s*\{\s*("|$)/.test(source ?? "")) warn(DAMAGED);
  }
  return new Tagged(NOT_JSON, loose);
}
