import type { Coverage, Gap } from "../core/contract/coverage";
import type { TableRemark, ValueShape } from "../core/contract/search";
import type { Fact } from "../core/contract/system";
import { coverageOf } from "../core/coverage";
import type { Decoded } from "../core/values/decoded";
import type { DecimalMark } from "../core/values/number-format";
import type { Batch, PartitionFilter, ScanRequest } from "./column-scan";
import type { ColumnStatistics } from "./column-statistics";

/** Bytes that can be read from anywhere: a file of HDFS, of this machine, or what is in memory. */
export interface ByteSource {
  /** bytes of the whole; infinite where only its end tells, as in a packed file */
  readonly size: number;
  /**
   * `length` bytes from `offset`, fewer only at the end
   * @param spare memory of at least `length` bytes, which the source may fill instead of allocating
   */
  read(offset: number, length: number, signal: AbortSignal, spare?: Uint8Array): Promise<Uint8Array>;
}

export const bytesSource = (bytes: Uint8Array): ByteSource => ({
  size: bytes.length,
  read: async (offset, length) => bytes.subarray(offset, offset + length),
});

export interface Column {
  readonly name: string;
  /** in the words of the format: `decimal(10, 2)`, `timestamp[us, UTC]`, `list<long>` */
  readonly type: string;
  /** true: its values are compared by their size, and stand on the right */
  readonly numeric?: boolean;
  /** what the format says of all its values: the least, the greatest, how many are missing */
  readonly facts?: readonly Fact[];
}

/** How a quote is written within quotes: `""` as in RFC 4180, or `\"` as Spark does. */
export type Escaping = "double" | "backslash";

interface TextDialect {
  readonly delimiter?: string;
  /** empty: cells are never quoted */
  readonly quote?: string;
  readonly escaping?: Escaping;
  readonly decimal?: DecimalMark;
  readonly hasHeader?: boolean;
  /** from 1, as an editor counts; the lines above it are skipped */
  readonly headerLine?: number;
  /** a name of the Encoding Standard, such as `gb18030` */
  readonly encoding?: string;
}

/** What the user chose for a text table. The rest is detected. */
export interface TextOptions extends TextDialect {
  /** How a file was read. It guides the detection in the other files of its directory. */
  readonly detected?: DetectedText;
}

/** How much speaks for a record being a header. "possible": nothing speaks for or against it. */
export type HeaderEvidence = "certain" | "likely" | "possible" | "none";

export interface DetectedText extends TextDialect {
  readonly firstRecord?: { readonly cells: readonly string[]; readonly evidence: HeaderEvidence };
  /** true: the sample does not prove `decimal` */
  readonly isDecimalAssumed?: boolean;
  readonly types?: readonly string[];
  /** the start of the first lines, for choosing a header */
  readonly lines?: readonly string[];
}

/** A file, or a directory of files, of rows. */
export interface Table {
  /** the outermost first: `["gzip", "csv"]` */
  readonly format: readonly string[];
  /** of formats that do not list them, those of the rows that were read; more may come at the end */
  readonly columns: readonly Column[];
  /** rows of the whole, where the format says it or the end was seen */
  readonly total?: number;
  /** the schema as its author would write it, and the language of that text: "json", "proto" */
  readonly schema?: { readonly text: string; readonly language: string };
  /** of text: how it was read. The other files of its directory are read in the same way */
  readonly textOptions?: TextOptions;
  /** The decimal mark of the numbers in delimited text. */
  readonly decimal?: DecimalMark;
  /** What was assumed, and what is odd in the rows that were read so far. */
  listRemarks?(): readonly TableRemark[];
  /** one for each column, in formats that can store field ids */
  storedFields?(): readonly StoredField[];
  /**
   * The file as a part of a Delta Lake or Iceberg table, whose schema decides what the file's writer would decide otherwise.
   * @param hasVariants true: that schema has a VARIANT, which files need not annotate
   */
  inSnapshot?(hasVariants: boolean): Table;
  /** Present in a file whose footer has statistics. */
  readStatistics?(column: number): ColumnStatistics;
  /** codec, row groups, who wrote it, … */
  readonly facts: readonly Fact[];
  /**
   * Rows from the row `first` on (0 is the first), `limit` at most. Formats without an index read on from the nearest
   * row that was read before. Rejects with a `DecodeError` only where not one row can be read.
   */
  rows(first: number, limit: number, signal: AbortSignal, columns?: readonly number[]): Promise<Rows>;
  /** Reads some columns in batches, for work on the whole table. See `ScanRequest`. */
  scan?(request: ScanRequest, signal: AbortSignal): AsyncIterable<Batch>;
  /**
   * Whole rows by their ascending indexes, in one pass, for formats whose batches have no `row`. Like a scan, it may stop
   * early, and leave the next row to `rows`.
   */
  pick?(indexes: readonly number[], signal: AbortSignal): AsyncIterable<Rows["rows"][number]>;
  /**
   * A view that neither lists nor opens the partitions which cannot match. It has the same columns, but numbers its rows
   * anew. Undefined if the filter reads no partition column.
   */
  narrow?(filter: PartitionFilter): Table | undefined;
  /** True once such a view has left out a partition. */
  readonly isNarrowed?: boolean;
  /** Of one file whose deleted rows are left out: the index that a row has when the file is opened alone. */
  toStoredIndex?(index: number): number;
}

/** How conditions treat the rows of a table. */
export const findRowShape = ({ format, decimal }: Pick<Table, "format" | "decimal">): ValueShape | undefined =>
  format.includes("csv") ? (decimal === "comma" ? "padded-comma" : "padded") : undefined;

/** A field of a data file, with the id by which a table finds it after a rename. */
export interface StoredField {
  readonly name: string;
  readonly id?: number;
  /** The type of a scalar, such as `float`. The table's type may have been widened since. */
  readonly type?: string;
  /** the fields of a struct, the element of a list, or the key and value of a map */
  readonly fields: readonly StoredField[];
}

/** The cells of a row, with `undefined` for a column that the row lacks. */
export type Row = readonly (Decoded | undefined)[];

export interface Rows {
  /** for each row a value for each column that was asked for; `undefined` where the row lacks it */
  readonly rows: readonly Row[];
  /** true: the table ends here */
  readonly end: boolean;
  /**
   * Its gaps say why the rows stop early or lack values. A gap of the whole table is repeated on every page, and
   * therefore has no `amount`: callers add up those of successive pages.
   */
  readonly coverage: Coverage;
  /** Whether no gap is about this row, so that it has no value where it lacks a cell. Absent: gaps may be about any row. */
  readonly isIntact?: (at: number) => boolean;
}

export const rowPage = (rows: Rows["rows"], end: boolean, ...gaps: readonly (Gap | undefined)[]): Rows => ({
  rows,
  end,
  coverage: coverageOf(rows.length, ...gaps),
});
