import type { Coverage, Gap } from "../core/contract/coverage";
import type { Fact } from "../core/contract/fact";
import type { TableRemark, ValueShape } from "../core/contract/search";
import { coverageOf } from "../core/coverage";
import type { Decoded } from "../core/values/decoded";
import type { DecimalMark } from "../core/values/number-format";
import type { Batch, PartitionFilter, ScanRequest } from "./column-scan";
import type { ColumnStatistics } from "./column-statistics";
import type { Steps } from "./read-ahead/steps";

/** Bytes that can be read at any offset, such as a file in HDFS, a local file or a buffer. */
export interface ByteSource {
  /** The last bytes, if opening the file has fetched them. */
  readonly tail?: Uint8Array;
  /** Set if each read is a request to a server, so that a scan gains by reading ahead. */
  readonly remote?: RemoteFile;
  /** The size in bytes. It is infinite if only reading to the end would tell, as for a compressed file. */
  readonly size: number;
  /**
   * Reads `length` bytes from `offset`, or fewer at the end.
   * @param spare A buffer of at least `length` bytes, which the source may fill instead of allocating.
   */
  read(offset: number, length: number, signal: AbortSignal, spare?: Uint8Array): Promise<Uint8Array>;
}

/** What `read-ahead/` needs of a file on a server. */
export interface RemoteFile {
  /** The offset from which the bytes are already in memory. */
  readonly tailOffset: number;
  /** Reads a range in the background. */
  read(offset: number, length: number, signal: AbortSignal): Promise<Uint8Array>;
}

export const bytesSource = (bytes: Uint8Array): ByteSource => ({
  size: bytes.length,
  read: async (offset, length) => bytes.subarray(offset, offset + length),
});

export interface Column {
  readonly name: string;
  /** The type in the words of the format: `decimal(10, 2)`, `timestamp[us, UTC]`, `list<long>`. */
  readonly type: string;
  /** True if the values are compared as numbers, and aligned to the right. */
  readonly numeric?: boolean;
  /** What the format says about all values of the column, such as the minimum, the maximum and the number of nulls. */
  readonly facts?: readonly Fact[];
}

/**
 * How a quote is written within quotes: `""` as in RFC 4180, or `\"` as Spark does. PHP doubles a quote
 * unless it follows a backslash, which is part of the text.
 */
export type Escaping = "double" | "backslash" | "php";

interface TextDialect {
  readonly delimiter?: string;
  /** The quote character. It is empty if cells are never quoted. */
  readonly quote?: string;
  readonly escaping?: Escaping;
  readonly decimal?: DecimalMark;
  readonly hasHeader?: boolean;
  /** The line of the header, counted from 1. The lines above it are skipped. */
  readonly headerLine?: number;
  /** A name of the Encoding Standard, such as `gb18030`. */
  readonly encoding?: string;
}

/** What the user chose for a text table. The rest is detected. */
export interface TextOptions extends TextDialect {
  /** How a file was read. It guides the detection in the other files of its directory. */
  readonly detected?: DetectedText;
}

/** How strongly the data suggests that a record is a header. With "possible", there is no evidence either way. */
export type HeaderEvidence = "certain" | "likely" | "possible" | "none";

export interface DetectedText extends TextDialect {
  readonly firstRecord?: { readonly cells: readonly string[]; readonly evidence: HeaderEvidence };
  /** True if the sample does not prove `decimal`. */
  readonly isDecimalAssumed?: boolean;
  readonly types?: readonly string[];
  /** The start of the first lines, for choosing a header. */
  readonly lines?: readonly string[];
}

/** The columns and rows of a file, or of a directory of files. */
export interface Table {
  /** The compressions and the format, the outermost first: `["gzip", "csv"]`. */
  readonly format: readonly string[];
  /** The columns. If the format does not declare them, they are those of the rows read so far, and more may be appended. */
  readonly columns: readonly Column[];
  /** The number of rows, if the format states it or the end was reached. */
  readonly total?: number;
  /** The schema as its author would write it, and the language of that text: "json", "proto". */
  readonly schema?: { readonly text: string; readonly language: string };
  /** How a text file was read. The other files of its directory are read in the same way. */
  readonly textOptions?: TextOptions;
  /** The decimal mark of the numbers in delimited text. */
  readonly decimal?: DecimalMark;
  /** True if the type `timestamp` of this ORC file is an instant, since Spark has written it. */
  readonly hasInstants?: boolean;
  /** True if this ORC file of a Hive ACID table has events that update or delete rows. */
  readonly hasAcidChanges?: boolean;
  /** What was assumed, and what is odd in the rows that were read so far. */
  listRemarks?(): readonly TableRemark[];
  /** Returns the stored field of each column, in formats that can store field IDs. */
  storedFields?(): readonly StoredField[];
  /**
   * The file as a part of a Delta Lake or Iceberg table, whose schema decides what the file's writer would decide
   * otherwise.
   * @param hasVariants True if that schema has a VARIANT, which files need not annotate.
   */
  inSnapshot?(hasVariants: boolean): Table;
  /** Returns the statistics of a column. Only a file whose footer has statistics has this method. */
  readStatistics?(column: number): ColumnStatistics;
  /** Facts about the whole table, such as its codec, its row groups and its writer. */
  readonly facts: readonly Fact[];
  /**
   * Reads at most `limit` rows from the index `first`, which counts from 0. A format without an index continues from
   * the nearest row that was read before. Rejects with a `DecodeError` only if no row can be read.
   */
  rows(first: number, limit: number, signal: AbortSignal, columns?: readonly number[]): Promise<Rows>;
  /** Reads some columns in batches, for work on the whole table. See `ScanRequest`. */
  scan?(request: ScanRequest, signal: AbortSignal): AsyncIterable<Batch>;
  /** The ranges of its file that this scan would read. Only formats that store columns apart have this method. */
  listScanSteps?(request: ScanRequest, signal: AbortSignal): Steps;
  /**
   * Reads whole rows by their ascending indexes, in one pass, for formats whose batches have no `row`. Like a scan, it
   * may stop early, and leave the next row to `rows`.
   */
  pick?(indexes: readonly number[], signal: AbortSignal): AsyncIterable<Rows["rows"][number]>;
  /**
   * A view that neither lists nor opens the partitions which cannot match. It has the same columns, but numbers its rows
   * anew. Undefined if the filter reads no partition column.
   */
  narrow?(filter: PartitionFilter): Table | undefined;
  /** The size of a directory, extrapolated from the folders and files that have been read. Text files give no `rows`. */
  estimateSize?(): { readonly bytes: number; readonly rows?: number };
  /** Lists the files of a directory, or the first `limit` of them, for another engine to read. It opens none. */
  listFiles?(signal: AbortSignal, limit?: number): Promise<TableFiles>;
  /** True once a view from `narrow` has left out a partition. */
  readonly isNarrowed?: boolean;
  /**
   * Converts the index of a row to the one that it has when its file is opened alone. It is for a table of one file
   * whose deleted rows are left out.
   */
  toStoredIndex?(index: number): number;
}

export interface TableFile {
  readonly path: string;
  readonly size: number;
  /** The time of its last change, in milliseconds since 1970, if it is known. */
  readonly modified?: number;
  /** The values of its partition, by their names. */
  readonly keys: ReadonlyMap<string, Decoded>;
}

export interface TableFiles {
  /** The files in the order of their rows. */
  readonly files: readonly TableFile[];
  /** True if the directory has further files, which are ruled out, skipped or not committed. */
  readonly isSelection: boolean;
  /** What the rows of these files lack, such as a folder that cannot be read. */
  readonly gaps: readonly Gap[];
  /** It is set if the directory is in a table whose metadata says which rows are current. */
  readonly lake?: {
    readonly format: "Delta Lake" | "Iceberg";
    /** The table's directory. */
    readonly root: string;
    /** Delta Lake's version, and the name of Iceberg's metadata file. */
    readonly version?: number;
    readonly metadataFile?: string;
  };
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
  /** The fields of a struct, the element of a list, or the key and value of a map. */
  readonly fields: readonly StoredField[];
}

/** The cells of a row, with `undefined` for a column that the row lacks. */
export type Row = readonly (Decoded | undefined)[];

export interface Rows {
  /** The rows, each with a cell for each requested column. */
  readonly rows: readonly Row[];
  /** True if the table ends here. */
  readonly end: boolean;
  /**
   * What was read. Its gaps say why the rows stop early or lack values. A gap of the whole table is repeated on every
   * page, and therefore has no `amount`: callers add up those of successive pages.
   */
  readonly coverage: Coverage;
  /**
   * Whether no gap is about this row, so that it has no value where it lacks a cell. Without it, gaps may be about any
   * row.
   */
  readonly isIntact?: (at: number) => boolean;
}

export const rowPage = (rows: Rows["rows"], end: boolean, ...gaps: readonly (Gap | undefined)[]): Rows => ({
  rows,
  end,
  coverage: coverageOf(rows.length, ...gaps),
});
