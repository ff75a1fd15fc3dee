import { count, size, text } from "../../../core/text";
import { toPlainNumber } from "../../../core/values/number-format";
import { DecodeError } from "../../budget";
import type { DetectedText, TextOptions } from "../../table";
import { inferColumnType } from "./cell-types";
import { countTitles, headerEvidence, isHeader, sharesNames } from "./csv-header";
import { detectMarks } from "./csv-marks";
import { detectNumberFormat, type NumberFormat } from "./csv-numbers";
import type { Marks } from "./csv-records";
import { collectionType, HIVE_DELIMITER, isCollectionType } from "./hive-cells";
import type { TextFile } from "./text-file";
import { detectLineBreak } from "./text-rows";

export interface CsvLayout {
  readonly marks: Marks;
  /** offset of the header, or else of the first row */
  readonly begin: number;
  readonly names: readonly string[];
  readonly types: readonly string[];
  /** the most cells in a record of the sample, which is the length of `types` */
  readonly maxWidth: number;
  /** true: one of `types` is a list or a map */
  readonly hasCollections: boolean;
  /** true: text above the header is skipped, and the user did not ask for that */
  readonly skipsTitles: boolean;
  /** the most frequent number of cells in a record */
  readonly width: number;
  /** true: most rows have more cells than the header, and not only by a delimiter at their end */
  readonly hasShortHeader: boolean;
  readonly numbers: NumberFormat;
  /** true: the first record is a row only because nothing speaks for a header */
  readonly mayHaveHeader: boolean;
  /** true: quotes are text, although the file would be valid with them */
  readonly mayHaveQuotes: boolean;
  /** the line whose unclosed quote has ruled out quoting */
  readonly unclosedLine: number | undefined;
  readonly detected: DetectedText;
}

const PREVIEW_LINES = 20;
const PREVIEW_CHARACTERS = 120;

/** Decides how a file is read: by the options, then by the other files of its table, then by its sample. */
export function detectLayout(file: TextFile, options: TextOptions, name: string): CsvLayout {
  const { sample, encoding } = file;
  // Excel's way to declare the delimiter.
  const [declaration = "", declared] =
    /^"?sep=([^\r\n"])"?[,;\t]*(?:\r\n?|\n)/i.exec(sample.toString("utf8", file.begin, 256)) ?? [];
  const start = options.headerLine ? lineOffset(file, options.headerLine) : file.begin + Buffer.byteLength(declaration);
  const sibling = options.detected?.firstRecord && options.detected;
  // In a table of one column, any other delimiter is part of a value.
  const delimiter = options.delimiter ?? declared ?? (sibling?.types?.length === 1 ? sibling.delimiter : undefined);
  const {
    marks,
    records,
    width,
    mayHaveQuotes = false,
    unclosedAt,
  } = detectMarks({ ...file, begin: start }, { ...options, delimiter }, name);

  const lines = records.map(({ cells }) => cells);
  const isHive = marks.delimiter === HIVE_DELIMITER;
  const mayHaveTitles = options.hasHeader === undefined && sibling?.hasHeader !== false && !isHive;
  const titles = mayHaveTitles ? countTitles(lines, width) : 0;
  const [first = [], ...others] = lines.slice(titles);
  const found = headerEvidence(first, others);
  // Hive writes no header, so a hint is not enough.
  const evidence = isHive && found === "likely" ? "possible" : found;
  const shared = (sibling?.hasHeader && sibling.firstRecord?.cells) || [];
  const repeatsHeader = shared.length > 0 && (evidence === "certain" || sharesNames(shared, first));
  const hasHeader = first.length > 0 && (options.hasHeader ?? (sibling ? repeatsHeader : isHeader(evidence)));

  const skipped = hasHeader ? titles : 0;
  const begin = records[skipped]?.begin ?? start;
  const numbers = detectNumberFormat(lines.slice(skipped + Number(hasHeader)), marks.delimiter, options);
  const plain = lines.slice(skipped).map((line) => line.map((cell) => toPlainNumber(cell, numbers.decimal)));
  const types = inferColumnTypes(plain, hasHeader, isHive, sibling?.types);
  const lineBreak = String.fromCharCode(marks.lineBreak);
  const findLine = (offset: number) => sample.toString("latin1", 0, offset).split(lineBreak).length;
  const preview = sample.toString("utf8", file.begin).split(lineBreak, PREVIEW_LINES);
  return {
    marks,
    begin,
    names: hasHeader ? first : shared,
    types,
    maxWidth: types.length,
    hasCollections: types.some(isCollectionType),
    width,
    hasShortHeader: hasHeader && first.length < width && others.some((line) => line[width - 1]?.trim()),
    numbers,
    mayHaveHeader: evidence === "possible" && options.hasHeader === undefined && !sibling && !isHive,
    mayHaveQuotes,
    unclosedLine: unclosedAt === undefined ? undefined : findLine(unclosedAt),
    skipsTitles: lines.slice(0, skipped).some((line) => line.some(Boolean)),
    detected: {
      ...marks,
      encoding,
      decimal: numbers.decimal,
      isDecimalAssumed: numbers.isAssumed,
      hasHeader,
      headerLine: hasHeader ? findLine(begin) : undefined,
      firstRecord: first.length > 0 ? { cells: first, evidence } : undefined,
      types,
      lines: preview.map((line) => line.slice(0, PREVIEW_CHARACTERS).trimEnd()),
    },
  };
}

/** @param shared the types in another file, for what this one does not show */
function inferColumnTypes(
  lines: readonly (readonly string[])[],
  hasHeader: boolean,
  isHive: boolean,
  shared: readonly string[] = [],
): readonly string[] {
  const body = lines.slice(hasHeader ? 1 : 0);
  return Array.from({ length: Math.max(0, ...lines.map(({ length }) => length)) }, (_, at) => {
    const type = shared[at];
    if (type && (body.length === 0 || isCollectionType(type))) return type;
    const cells = body.map((line) => line[at] ?? "");
    return (isHive && collectionType(cells)) || inferColumnType(cells);
  });
}

function lineOffset({ sample, begin, isWhole }: TextFile, line: number): number {
  const lineBreak = detectLineBreak(sample);
  let offset = begin;
  for (let at = 1; at < line; at++) {
    offset = sample.indexOf(lineBreak, offset) + 1;
    if (offset > 0 && offset < sample.length) continue;
    throw new DecodeError(
      isWhole
        ? text("The file has no line {0} to use as the header.", count(line))
        : text("The header must be within the first {0} of the file.", size(sample.length)),
    );
  }
  return offset;
}
