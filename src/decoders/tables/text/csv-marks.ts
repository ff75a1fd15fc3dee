import type { TextOptions } from "../../table";
import { isFigure } from "./cell-types";
import { classifyNumber } from "./csv-numbers";
import { type Cells, countFaults, endOfRecord, type Marks, splitRecord } from "./csv-records";
import { HIVE_DELIMITER } from "./hive-cells";
import { isMergedRow } from "./merged-rows";
import type { TextFile } from "./text-file";
import { createBlankTest, detectLineBreak, withoutBreak } from "./text-rows";

export const SAMPLE_RECORDS = 200;
/** Records in which tab-separated text is checked for stray quotes, which may be rare. */
const MAX_UNQUOTED_RECORDS = 5_000;
/** On a tie, the earlier one wins. */
export const DELIMITERS = [",", "\t", ";", "|", HIVE_DELIMITER];

export interface SampleRecord extends Cells {
  readonly cells: readonly string[];
  /** offset in the file */
  readonly begin: number;
}

/** The sample as one set of marks divides it. */
export interface Reading {
  readonly marks: Marks;
  readonly records: readonly SampleRecord[];
  /** the most frequent number of cells, and the share of records that have it */
  readonly width: number;
  readonly share: number;
  /** see `CsvLayout` */
  readonly mayHaveQuotes?: boolean;
  /** the offset of the record whose unclosed quote has ruled out quoting */
  readonly unclosedAt?: number;
}

/** Detects the delimiter, quote and escaping that `options` leave open, from `file.begin` on. */
export function detectMarks(file: TextFile, options: TextOptions, name: string): Reading {
  const lineBreak = detectLineBreak(file.sample);
  const usual = options.detected?.delimiter ?? (/\.(tsv|tab)$/i.test(name) ? "\t" : /\.psv$/i.test(name) ? "|" : "");
  const present = DELIMITERS.filter((delimiter) => file.sample.includes(delimiter));
  // In hand-written files, a space may stand between the delimiter and an opening quote.
  present.push(...present.flatMap((delimiter) => (file.sample.includes(`${delimiter} "`) ? `${delimiter} ` : [])));
  const candidates = options.delimiter ? [options.delimiter] : [...new Set([usual || ",", ...present])];
  const scored = candidates.map((delimiter) => {
    // Hive never quotes. Spark's CSV writer does, also with Hive's delimiter.
    const quote = options.quote ?? (delimiter === HIVE_DELIMITER && !/\.csv$/i.test(name) ? "" : undefined);
    const read = (mark: string) => detectEscaping(file, { delimiter, quote: mark, lineBreak }, options);
    const unquoted = quote === undefined && delimiter === "\t" ? detectUnquoted(read, file, options, name) : undefined;
    const reading = unquoted ?? (quote === undefined ? detectQuote(read, file) : read(quote));
    return { reading, score: scoreReading(reading, delimiter === usual) };
  });
  const { reading } = scored.reduce((best, next) => (next.score > best.score ? next : best));
  return !options.delimiter && splitsNumbers(reading)
    ? readSample(file, { ...reading.marks, delimiter: ";" })
    : reading;
}

/** Whether the text is one name above numbers with commas. A spreadsheet writes no delimiter for a single column. */
const splitsNumbers = ({ marks, records: [first, ...rows] }: Reading): boolean =>
  marks.delimiter === "," &&
  first?.cells.length === 1 &&
  first.cells.every((name) => /^\p{L}[^;]*$/u.test(name)) &&
  rows.some(({ cells }) => cells.length > 1) &&
  rows.every(({ cells, quoted }) => quoted === 0 && classifyNumber(cells.join()) !== "text");

/** The right delimiter gives rows of one width, the first included, and leaves no other delimiter in the cells. */
function scoreReading({ marks: { delimiter }, records, width, share }: Reading, isUsual: boolean): number {
  if (width < 2) return 0;
  if (delimiter === HIVE_DELIMITER) return Number.POSITIVE_INFINITY;
  const others = DELIMITERS.filter((other) => !delimiter.includes(other));
  const isClean = (cell: string) => !others.some((other) => cell.trim().includes(other)) || isFigure(cell);
  const clean = mean(records, ({ cells, quoted }) => Math.min(1, mean(cells, isClean) + quoted / cells.length));
  const faulty = mean(records, (record) => countFaults(record) > 0);
  const fitsFirst = records[0]?.cells.length === width;
  // Text rarely contains tabs, and often commas.
  const prior = isUsual ? 0.6 : delimiter === "\t" ? 0.2 : 0;
  return share + 0.5 * clean + 0.3 * Number(fitsFirst) + 0.3 * (1 - faulty) + prior;
}

const mean = <T>(items: readonly T[], measure: (item: T) => number | boolean): number =>
  items.reduce((sum, item) => sum + Number(measure(item)), 0) / (items.length || 1);

/** The name of a file from MapReduce, whose TextOutputFormat never quotes. */
const MAPREDUCE_PART = /(^|\/)part-[mr]-\d+$/;

/** Many writers of TSV never quote. Their lines all have the same number of tabs, and a quote in them is text. */
function detectUnquoted(
  read: (quote: string) => Reading,
  file: TextFile,
  { detected }: TextOptions,
  name: string,
): Reading | undefined {
  if (!file.sample.includes('"')) return undefined;
  const none = read("");
  if (none.width < 2 || none.share < 1) return undefined;
  const lines = readSample(file, none.marks, MAX_UNQUOTED_RECORDS);
  const { records, marks } = readSample(file, read('"').marks, MAX_UNQUOTED_RECORDS);
  const quoted = records.filter((record) => record.quoted > 0);
  const broken = quoted.filter(({ malformed, isOpen }) => malformed > 0 || (isOpen && file.isWhole));
  if (lines.share < 1 || (quoted.length - broken.length) * 2 > lines.records.length) return undefined;
  if (MAPREDUCE_PART.test(name) || detected?.quote === "") return none;
  if (broken.length > 0) return { ...none, unclosedAt: broken.find(({ isOpen }) => isOpen)?.begin };
  const hasEscapes = quoted.some(({ cells, stray }) => stray === 0 && cells.some((cell) => cell.includes('"')));
  return !hasEscapes && quoted.some(({ cells }) => isMergedRow(cells, marks, none.width))
    ? { ...none, mayHaveQuotes: true }
    : undefined;
}

function detectQuote(read: (quote: string) => Reading, { sample, isWhole }: TextFile): Reading {
  const isBroken = ({ malformed, isOpen }: Cells) => malformed > 0 || (isOpen && isWhole);
  const double = read('"');
  const quoted = double.records.filter((record) => record.quoted > 0);
  if (mean(quoted, isBroken) > 0.5) {
    const none = read("");
    return none.share >= double.share ? { ...none, unclosedAt: quoted.find(isBroken)?.begin } : double;
  }
  if (quoted.length > 0 || !sample.includes("'")) return double;
  const single = read("'");
  const isUsed = mean(single.records, (record) => record.quoted > 0) >= 0.5 || single.share > double.share;
  return isUsed && single.share >= double.share && !single.records.some(countFaults) ? single : double;
}

/** Leaves the escaping open unless the sample proves one. */
function detectEscaping(file: TextFile, marks: Marks, { escaping, detected }: TextOptions): Reading {
  if (escaping || marks.quote === "") return readSample(file, { ...marks, escaping });
  if (file.sample.includes(`\\${marks.quote}`)) {
    const double = readSample(file, { ...marks, escaping: "double" });
    const backslash = readSample(file, { ...marks, escaping: "backslash" });
    const cost = ({ records, share }: Reading) => mean(records, countFaults) - share;
    if (cost(double) !== cost(backslash)) return cost(double) < cost(backslash) ? double : backslash;
  }
  return readSample(file, { ...marks, escaping: detected?.escaping });
}

function readSample({ sample, isWhole, begin: start }: TextFile, marks: Marks, limit = SAMPLE_RECORDS): Reading {
  const findEnd = endOfRecord(marks);
  const isBlank = createBlankTest(marks.delimiter);
  const records: SampleRecord[] = [];
  for (let begin = start; begin < sample.length && records.length < limit;) {
    const found = findEnd(sample, begin);
    if (found < 0 && !isWhole && records.length > 0) break;
    const end = found < 0 ? sample.length : found;
    const record = withoutBreak(sample.subarray(begin, end));
    const split = splitRecord(record.toString(), marks);
    if (!record.every(isBlank)) records.push({ ...split, cells: split.cells.map((cell) => cell ?? ""), begin });
    begin = end;
  }
  // In a short file, titles may be as frequent as rows of any one width.
  const divided = records.filter(({ cells }) => cells.length > 1);
  const widths = new Map<number, number>();
  for (const { cells } of divided.length * 2 >= records.length ? divided : records)
    widths.set(cells.length, (widths.get(cells.length) ?? 0) + 1);
  const [[width, times] = [0, 0]] = [...widths].sort((a, b) => b[1] - a[1] || b[0] - a[0]);
  return { marks, records, width, share: times / (records.length || 1) };
}
