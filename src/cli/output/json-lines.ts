import type { ApiDecoded } from "../../api";
import { JsonWriter } from "../../core/json/json-writer";
import { jsonValue } from "../../core/values/plain-value";
import { type Batch, NULL_SLOT, type Vector } from "../../decoders/column-scan";
import type { Column } from "../../decoders/table";
import type { LineOutput } from "../../observer/operations/record-lines";
import { flush, type Io } from "../io";
import { escapeJson } from "./messages";
import type { ProgressLine } from "./progress";
import type { Terminal } from "./terminal";

/** A batch is printed in pieces of about this size, since a dictionary can unfold to any size. */
const PIECE_BYTES = 256 * 1024;
const EMPTY_ROW = Buffer.from("{}\n");
const ROW_END = Buffer.from("}\n");

const quote = (text: string): string => escapeJson(JSON.stringify(text));
const writer = new JsonWriter(quote);

/** Prints each result or row as one line of exact JSON. */
export function printJsonLines(values: readonly unknown[], { out }: Terminal): void {
  for (const value of values) writer.writeLine(value);
  out.write(writer.take());
}

export function formatJsonLine(value: unknown): Buffer {
  writer.writeLine(value);
  return writer.take();
}

/** Lets an operation print its lines itself. */
export const createLineOutput = ({ stdout, signal }: Io, { out }: Terminal, progress: ProgressLine): LineOutput => ({
  writer: new JsonWriter(quote),
  async print(lines) {
    progress.clear();
    out.write(lines);
    await flush(stdout, signal);
  },
});

/** A unique name and the index of each column, in the order of an object's members. */
function listMembers(columns: readonly Pick<Column, "name">[]): readonly (readonly [string, number])[] {
  const indexes = new Map<string, number>();
  for (const { name } of columns) {
    let unique = name;
    for (let number = 2; indexes.has(unique); number++) unique = `${name}_${number}`;
    indexes.set(unique, indexes.size);
  }
  return Object.entries(Object.fromEntries(indexes));
}

/** The rows of a table as objects by column name, or a value as the only row. */
export function listDecodedRows({ columns, rows, value }: ApiDecoded): readonly unknown[] {
  if (!columns || !rows) return [value];
  const members = listMembers(columns);
  return rows.map((row) => Object.fromEntries(members.map(([name, index]) => [name, row[index]])));
}

/** The lines of `listDecodedRows` for a batch, in pieces. Text and JSON are copied without being decoded. */
export function* formatBatch(columns: readonly Column[], { count, vectors }: Batch): Generator<Uint8Array> {
  const members = listMembers(columns).map(([name, index]) => {
    const { values, slots } = vectors[index] as Vector;
    const toKey = (before: string) => Buffer.from(`${before}${quote(name)}:`);
    return { values, slots, text: values.text, json: values.json, firstKey: toKey("{"), key: toKey(",") };
  });
  const writeRow = (at: number): void => {
    const start = writer.size;
    for (const { values, slots, text, json, firstKey, key } of members) {
      const slot = slots ? (slots[at] as number) : at;
      const isText = text && slot !== NULL_SLOT && !text.irregular?.[slot];
      const isJson = json && slot !== NULL_SLOT && !json.irregular?.[slot];
      const cell = isText || isJson || slot === NULL_SLOT ? null : values.value(slot);
      if (cell === undefined) continue;
      writer.writeRaw(writer.size > start ? key : firstKey);
      if (isText) writer.writeUtf8(text.bytes, text.starts[slot] as number, text.ends[slot] as number);
      else if (!isJson) writer.write(jsonValue(cell), 1);
      else if (!writer.tryJson(json.bytes, json.starts[slot] as number, json.ends[slot] as number))
        writer.write(jsonValue(values.value(slot) ?? null), 1);
    }
    writer.writeRaw(writer.size > start ? ROW_END : EMPTY_ROW);
  };
  for (let at = 0; at < count;) {
    while (at < count && writer.size < PIECE_BYTES) writeRow(at++);
    yield writer.take();
  }
}
