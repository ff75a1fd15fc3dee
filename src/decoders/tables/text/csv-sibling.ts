// The shortcut of `detectLayout` for the further files of a directory. Detection tries several readings of 200 records as
// strings, which costs more than scanning a small file. Here one pass over their bytes proves that it would find the
// layout of the first file. A file with anything unusual is left to detection.
import { usesShortcuts } from "../../../core/shortcuts";
import { NEW_ARRAYS } from "../../scratch";
import type { TextOptions } from "../../table";
import { isSameLine } from "./csv-header";
import { type CsvLayout, detectLayout } from "./csv-layout";
import { DELIMITERS, SAMPLE_RECORDS } from "./csv-marks";
import { detectNumberFormat } from "./csv-numbers";
import { BACKSLASH, type Marks } from "./csv-records";
import { CellRanges, CsvSplitter } from "./csv-splitter";
import { HIVE_DELIMITER, isCollectionType } from "./hive-cells";
import { listNumberWitnesses } from "./number-witnesses";
import type { TextFile } from "./text-file";
import { detectLineBreak, LINE_FEED } from "./text-rows";

const QUOTE = 0x22;
/** Wider files would need much memory for the ranges of their cells. */
const MAX_WIDTH = 1_000;
/** The splitter needs some bytes behind the last record. */
const PADDING = Buffer.from("\n\n\n\n\n\n\n\n");

/** The result of `detectLayout`, if the file is like the one in `options.detected`. Its types are found when they are read. */
export function confirmLayout(file: TextFile, options: TextOptions, name: string): CsvLayout | undefined {
  const { detected: sibling, encoding: _, ...chosen } = options;
  if (!usesShortcuts() || !sibling?.firstRecord || Object.values(chosen).some((one) => one !== undefined))
    return undefined;
  const { delimiter = "", escaping, hasHeader, decimal, types, firstRecord } = sibling;
  const width = firstRecord.cells.length;
  if (hasHeader === undefined || decimal !== "point" || types?.some(isCollectionType)) return undefined;
  if (width < 2 || width > MAX_WIDTH || !hasOneReading(file.sample, delimiter)) return undefined;
  const marks = { delimiter, quote: '"', lineBreak: LINE_FEED, escaping };
  const columns = splitColumns(file, marks, width);
  if (!columns) return undefined;

  const first = columns.map(({ bytes, starts, ends }) => bytes.toString("utf8", starts[0], ends[0]));
  const isQuoted = columns.some(({ bytes, starts }) => starts.some((start) => bytes[start - 1] === QUOTE));
  // The first record may declare a delimiter or be a title, and the quote may be a single one.
  if (/^(sep=|#)/i.test(first[0] ?? "") || (!isQuoted && file.sample.includes("'"))) return undefined;
  if (hasHeader && !(isSameLine(first, firstRecord.cells) && first.every(isPlainName))) return undefined;

  const numbers = detectNumberFormat(listNumberWitnesses(columns, Number(hasHeader)), delimiter, options);
  let whole: CsvLayout | undefined;
  const detect = () => {
    whole ??= detectLayout(file, options, name);
    return whole;
  };
  return {
    marks,
    begin: file.begin,
    names: hasHeader ? first : [],
    get types() {
      return detect().types;
    },
    maxWidth: width,
    hasCollections: false,
    width,
    hasShortHeader: false,
    numbers,
    mayHaveHeader: false,
    mayHaveQuotes: false,
    unclosedLine: undefined,
    skipsTitles: false,
    detected: {
      ...marks,
      encoding: file.encoding,
      decimal: numbers.decimal,
      isDecimalAssumed: numbers.isAssumed,
      hasHeader,
      headerLine: hasHeader ? 1 : undefined,
      get firstRecord() {
        return detect().detected.firstRecord;
      },
      get types() {
        return detect().types;
      },
      get lines() {
        return detect().detected.lines;
      },
    },
  };
}

const isPlainName = (name: string): boolean => name.trim() !== "" && !name.includes('"');

/** Whether no other delimiter, escaping or line break would be tried. Between tabs, a quote may be text. */
const hasOneReading = (sample: Buffer, delimiter: string): boolean =>
  delimiter !== HIVE_DELIMITER &&
  DELIMITERS.every((one) => sample.includes(one.charCodeAt(0)) === (one === delimiter)) &&
  DELIMITERS.includes(delimiter) &&
  !sample.includes(BACKSLASH) &&
  !sample.includes(delimiter === "\t" ? '"' : `${delimiter} "`) &&
  detectLineBreak(sample) === LINE_FEED;

/** The cells of the records that detection reads. Undefined unless all are well-formed and have this width. */
function splitColumns({ sample, begin, isWhole }: TextFile, marks: Marks, width: number) {
  const bytes = isWhole ? Buffer.concat([sample, PADDING]) : sample;
  const wanted = Int32Array.from({ length: width + 1 }, (_, column) => (column < width ? column : -1));
  const splitter = new CsvSplitter(bytes, marks, wanted, width, width);
  const cells = new CellRanges(width, SAMPLE_RECORDS, NEW_ARRAYS);
  let count = 0;
  for (let at = begin; at < sample.length && count < SAMPLE_RECORDS; count++) {
    at = splitter.split(at, cells, count);
    if (at < 0 || splitter.lastWidth !== width) return undefined;
  }
  if (count === 0) return undefined;
  return Array.from({ length: width }, (_, column) => {
    const from = column * SAMPLE_RECORDS;
    return { bytes, starts: cells.starts.subarray(from, from + count), ends: cells.ends.subarray(from, from + count) };
  });
}
