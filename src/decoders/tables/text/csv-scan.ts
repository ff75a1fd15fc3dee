import type { Gap } from "../../../core/contract/coverage";
import { gap, mergeGaps } from "../../../core/coverage";
import type { Batch, ScanRequest, Values, Vector } from "../../column-scan";
import type { Arrays } from "../../scratch";
import type { Row } from "../../table";
import type { EscapeTracker } from "./csv-escapes";
import type { CsvLayout } from "./csv-layout";
import { finder } from "./csv-records";
import type { CsvRemarks } from "./csv-remarks";
import { CellRanges, CsvSplitter } from "./csv-splitter";
import { HIVE_DELIMITER, HIVE_SEPARATORS } from "./hive-cells";
import { encodingProblem } from "./text-file";
import { ignoreDamage, type ScannedText, type SplitRecords, scanText, type TextBlock } from "./text-scan";

const MAX_BATCH_CELLS = 256 * 1024;

export interface CsvFile extends ScannedText {
  readonly layout: CsvLayout;
  readonly escapes: EscapeTracker;
  readonly remarks: CsvRemarks;
  /** what every page of the table reports */
  readonly gaps: readonly Gap[];
  /** the number of columns so far; parsing a wider record adds to them */
  width(): number;
}

/** Whether most records of a file can be split on bytes. */
export const isScannable = ({ marks: { delimiter, quote }, hasCollections }: CsvLayout): boolean =>
  Buffer.byteLength(delimiter) === 1 && delimiter !== quote && !hasCollections;

/** Scans the records, of which a header is one. It also stops before a record with too many cells. */
export const scanCsv = (csv: CsvFile, request: ScanRequest, signal: AbortSignal): AsyncGenerator<Batch> =>
  scanText(csv, request, (bytes, arrays) => new CsvBlock(csv, bytes, request, arrays), signal);

interface Records extends SplitRecords {
  readonly cells: CellRanges;
  /** the positions of the records that the splitter does not understand, or that may be odd */
  readonly unusual: readonly number[];
}

/** The bytes that have a meaning which the splitter does not know. */
const listSpecialBytes = ({ layout, escapes }: CsvFile): readonly (number | string)[] => [
  ...escapes.listSpecial(),
  ...(layout.marks.delimiter === HIVE_DELIMITER ? HIVE_SEPARATORS : []),
];

class CsvBlock implements TextBlock<Records> {
  position = 0;
  private readonly columns: readonly number[];
  private readonly splitter: CsvSplitter;
  private readonly specialFinders;
  private nextSpecial = -1;
  private readonly hasInvalidText: boolean;

  constructor(
    private readonly csv: CsvFile,
    private readonly bytes: Buffer,
    private readonly request: ScanRequest,
    private readonly arrays: Arrays,
  ) {
    const { marks } = csv.layout;
    this.columns = [...new Set(request.columns)].sort((one, other) => one - other);
    this.splitter = new CsvSplitter(
      bytes,
      marks,
      Int32Array.from([...this.columns, -1]),
      csv.width(),
      csv.layout.width,
    );
    this.specialFinders = listSpecialBytes(csv).map(finder);
    this.hasInvalidText = this.isInvalid(0, bytes.lastIndexOf(marks.lineBreak) + 1);
  }

  split(maxRows: number): Records {
    const { splitter, columns } = this;
    const { remarks } = this.csv;
    const capacity = Math.min(maxRows, Math.ceil(MAX_BATCH_CELLS / columns.length));
    const cells = new CellRanges(columns.length, capacity, this.arrays);
    const starts = this.arrays.int32(capacity + 1);
    const unusual: number[] = [];
    let count = 0;
    let start = splitter.skipBlankLines(this.position);
    while (count < capacity) {
      let end = splitter.split(start, cells, count);
      if (
        end < 0 ||
        this.hasSpecial(start, end) ||
        (cells.escaped[count] === 1 && this.csv.escapes.doubtsDoubled) ||
        remarks.mayBeOdd(this.bytes, start, end, splitter.lastWidth) ||
        (this.hasInvalidText && this.isInvalid(start, end))
      ) {
        end = this.csv.escapes.findEnd(this.bytes, start);
        if (end < 0) break;
        cells.clear(count, 0, start);
        unusual.push(count);
      }
      starts[count++] = start;
      start = splitter.skipBlankLines(end);
    }
    starts[count] = start;
    this.position = start;
    return { count, starts, cells, unusual };
  }

  private hasSpecial(start: number, end: number): boolean {
    if (this.nextSpecial < start) {
      this.nextSpecial = this.bytes.length;
      for (const find of this.specialFinders) this.nextSpecial = Math.min(this.nextSpecial, find(this.bytes, start));
    }
    return this.nextSpecial < end;
  }

  private isInvalid(start: number, end: number): boolean {
    return encodingProblem(this.bytes.subarray(start, end), this.csv.file) !== undefined;
  }

  /** Parses the unusual records as rows. The batch ends before one that cannot be parsed. */
  *toBatches({ count: found, starts, cells, unusual }: Records, firstRecord: number): Iterable<Batch> {
    const { csv, request } = this;
    // A search in the batch's bytes must not go on through the rest of the block.
    const bytes = this.bytes.subarray(0, starts[found]);
    const parse = (at: number) => csv.records.parseRecord(bytes.subarray(starts[at], starts[at + 1]));
    const parsed = new Map<number, Row>();
    const warnings: Gap[] = [];
    let count = found;
    try {
      for (count of unusual) {
        const record = parse(count);
        parsed.set(count, record.row);
        csv.remarks.checkRow(record.row, firstRecord + count);
        for (const why of record.warnings) warnings.push(gap(why));
      }
      count = found;
    } catch (error) {
      ignoreDamage(error);
    }
    const { quote } = csv.layout.marks;
    const toVector = (column: number, nth: number): Vector => {
      const [from, to] = [nth * cells.capacity, nth * cells.capacity + count];
      const flags = cells.irregular.subarray(from, to);
      const irregular = flags.includes(1) ? flags : undefined;
      const text = { bytes, starts: cells.starts.subarray(from, to), ends: cells.ends.subarray(from, to), irregular };
      csv.remarks.doubts.checkColumn(column, text);
      const value: Values["value"] = (slot) => {
        const cell = bytes.toString(undefined, text.starts[slot], text.ends[slot]);
        if (flags[slot] === 0) return cell;
        if (cell === "") return parsed.get(slot)?.[column];
        return cell === "\\N" ? null : cell.split(quote + quote).join(quote);
      };
      return { values: { count, value, text, arrays: this.arrays } };
    };
    const vectors = new Map(this.columns.map((column, nth) => [column, toVector(column, nth)]));
    const toRecordVector = (needle: string): Vector => {
      // Only text with a quote can span a doubled one.
      const flags = needle.includes(quote) ? cells.escaped.subarray(0, count) : new Uint8Array(count);
      for (const at of parsed.keys()) flags[at] = 1;
      const irregular = flags.includes(1) ? flags : undefined;
      const text = { bytes, starts: starts.subarray(0, count), ends: starts.subarray(1, count + 1), irregular };
      return { values: { count, value: () => undefined, text } };
    };
    yield {
      count,
      vectors: request.columns.map((column) => vectors.get(column) as Vector),
      searched: request.text === undefined ? undefined : [toRecordVector(request.text)],
      gaps: [...csv.gaps, ...mergeGaps(warnings)],
      row: (at) => parsed.get(at) ?? parse(at).row,
    };
  }
}
