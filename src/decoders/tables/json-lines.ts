import { gap } from "../../core/coverage";
import { Decimal, type Decoded, Tagged } from "../../core/decoded";
import { isNotJson } from "../../core/not-json";
import { text } from "../../core/text";
import { type ByteSource, type Column, rowPage, type Table, type TextOptions } from "../table";
import type { Row } from "./blocks";
import { jsonRecords } from "./text/json-records";
import { readJsonRecord } from "./text/json-value";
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
  const fields = new Fields();
  const odd = new OddRows();
  const syntax = jsonRecords(file);
  const records = new TextRows(file, syntax.begin, {
    ...syntax,
    toRow: (record, warn) => fields.toRow(readJsonRecord(syntax.extractContent(record), warn)),
    inspect: (row, index) => odd.add(row.some(isNotJson) ? "notJson" : undefined, index),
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
    listRemarks: () => odd.listRemarks(),
    facts: [],
    rows: async (...asked) => {
      const page = await records.rows(...asked);
      const isCut = records.total !== undefined && syntax.isOpen();
      return isCut ? rowPage(page.rows, page.end, ...page.coverage.gaps, UNCLOSED) : page;
    },
  };
}

/** of values that are no objects */
const VALUE = "value";

class Fields {
  private readonly indexes = new Map<Decoded, number>();
  private readonly types: Set<string>[] = [];

  get columns(): readonly Column[] {
    return [...this.indexes.keys()].map((name, index) => {
      const types = [...(this.types[index] ?? [])];
      return {
        name: `${name}`,
        type: types.join(" | ") || "null",
        numeric: types.length === 1 && types[0] === "number",
      };
    });
  }

  toRow(value: Decoded): Row {
    const row: (Decoded | undefined)[] = [];
    for (const [name, item] of value instanceof Map ? value : [[VALUE, value] as const]) {
      const index = this.indexes.get(name) ?? this.indexes.size;
      this.indexes.set(name, index);
      this.types[index] ??= new Set();
      if (item !== null) this.types[index].add(inferType(item));
      row[index] = item;
    }
    // Without holes, whatever the order of the fields.
    return Array.from(row);
  }
}

function inferType(value: Decoded): string {
  if (value instanceof Tagged) return "text";
  if (value instanceof Map) return "object";
  if (Array.isArray(value)) return "list";
  if (typeof value === "string") return "text";
  return typeof value === "bigint" || value instanceof Decimal ? "number" : typeof value;
}
