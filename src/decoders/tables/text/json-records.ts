import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COMMA,
  isJsonSpace,
  JsonSplitter,
  OPEN_ARRAY,
  OPEN_OBJECT,
} from "../../../core/json/json-splitter";
import type { TextFile } from "./text-file";
import { detectLineBreak, LINE_FEED, type RecordSyntax } from "./text-rows";

/** How the values of a JSON file are arranged: one per line, indented one after another, or in one list. */
export interface JsonRecords extends Omit<RecordSyntax, "toRow"> {
  readonly format: "json" | "jsonl";
  readonly begin: number;
  /** true: each record is a line that ends with a line feed */
  readonly isScannable?: boolean;
  /** The value in a record, without what separates it from the others. */
  extractContent(record: Buffer): Buffer;
  /** Whether the end of the list has not been seen. */
  isOpen(): boolean;
}

const isSeparator = (byte: number | undefined): boolean => isJsonSpace(byte) || byte === COMMA || byte === CLOSE_ARRAY;

function skip(bytes: Buffer, from: number, test: RecordSyntax["isFiller"]): number {
  let at = from;
  while (test(bytes[at])) at++;
  return at;
}

export function jsonRecords({ sample, begin }: TextFile): JsonRecords {
  const first = skip(sample, begin, isJsonSpace);
  const end = endOfValue(sample, first);
  const isOnly = end < 0 || skip(sample, end, isJsonSpace) === sample.length;
  if (sample[first] === OPEN_ARRAY && isOnly) return values(first + 1, true);
  const head = sample.toString("latin1", first);
  // A damaged first line of JSON lines has no end either, but the next line is not indented.
  const isIndented = /^[[{][ \t]*[\r\n]|^\{.*[,[{][ \t]*\r?\n[ \t"]/.test(head);
  // Firehose writes objects without anything between them.
  if (isIndented || (sample[first] === OPEN_OBJECT && end > 0 && /^ *[{,]/.test(head.slice(end - first))))
    return values(first, false);
  const lineBreak = detectLineBreak(sample);
  return {
    format: "jsonl",
    begin,
    isScannable: lineBreak === LINE_FEED,
    findEnd: (bytes, from) => bytes.indexOf(lineBreak, from) + 1 || -1,
    isFiller: isJsonSpace,
    extractContent: (record) => record.subarray(0, record.findLastIndex((byte) => !isJsonSpace(byte)) + 1),
    isOpen: () => false,
  };
}

function values(begin: number, isList: boolean): JsonRecords {
  let isOpen = isList;
  return {
    format: "json",
    begin,
    findEnd: (bytes, from) => {
      let at = from;
      for (; isSeparator(bytes[at]); at++) if (bytes[at] === CLOSE_ARRAY) isOpen = false;
      return endOfValue(bytes, at);
    },
    isFiller: isSeparator,
    extractContent: (record) => {
      const start = skip(record, 0, isSeparator);
      const end = record.at(-1) === CLOSE_OBJECT ? -1 : endOfValue(record, start);
      return record.subarray(start, end < 0 ? undefined : end);
    },
    isOpen: () => isOpen,
  };
}

/** The offset after the value at `from`, by its brackets and quotes alone; -1 if `bytes` end before. */
const endOfValue = (bytes: Buffer, from: number): number => new JsonSplitter().findEnd(bytes, from);
