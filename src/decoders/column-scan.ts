import type { Gap } from "../core/contract/coverage";
import type { Decoded } from "../core/values/decoded";
import type { Arrays } from "./scratch";

/**
 * What a column scan reads. A scan is a faster way to the same cells as `Table.rows`: it gives them as they are stored,
 * without an object for each. It may stop before any row, for example at damage. The caller then
 * continues with `Table.rows`, which reports what is wrong and where the table ends, and may start another scan later.
 * So a scan never rejects with a `DecodeError`, and `Table.rows` must find the row at which it stopped quickly.
 */
export interface ScanRequest {
  /** The index of the first row to read. */
  readonly first: number;
  readonly columns: readonly number[];
  /**
   * By column, the paths that the caller reads in it, such as `.geo.city`; `WHOLE_CELL` if it has no entry. A format may
   * ignore them, or supply `Vector.leaves`. `findMember` says what a path means.
   */
  readonly paths?: ReadonlyMap<number, readonly string[]>;
  /** Text in lower case that is searched in all columns. The batches then have `searched`. */
  readonly text?: string;
  /** True if the caller is done with each batch before it reads the next, so its memory may be reused. */
  readonly isTransient?: boolean;
  /** Lets a directory pass over the files that cannot match, if it knows their numbers of rows. See `Batch.isRuledOut`. */
  readonly partitions?: PartitionFilter;
}

/** The cells that all rows of a folder or file share, by the index of their column. */
export type PartitionCells = ReadonlyMap<number, Decoded>;

/** The part of a condition that partition values can decide. */
export interface PartitionFilter {
  /** The columns that the condition reads. */
  readonly columns: readonly number[];
  /** Returns false only if the condition is false for every row with these cells, whatever its other cells are. */
  mayMatch(cells: PartitionCells): Promise<boolean>;
}

/**
 * Successive rows, at least one. A batch should take a few milliseconds to read and a few megabytes of memory. Its
 * arrays are not changed or reused, unless the request `isTransient`: the caller may keep some batches while it reads the next.
 */
export interface Batch {
  readonly count: number;
  /** One vector for each of the requested columns. */
  readonly vectors: readonly Vector[];
  /**
   * Where the requested text may be: a vector for each column whose type can contain it. A batch with `row` may instead
   * have one vector of whole records, in whose `text` the text of every cell occurs unless the record is `irregular`.
   * Its `value` is not called.
   */
  readonly searched?: readonly SearchedVector[];
  /** The rows as the JSON that they are stored as, which is valid, and has no duplicate names. */
  readonly records?: JsonRecords;
  /** True if `ScanRequest.partitions` rules these rows out. They were not read, so the batch has no vectors. */
  readonly isRuledOut?: boolean;
  /** The gaps that `Table.rows` reports for these rows. */
  readonly gaps: readonly Gap[];
  /** Whether a row was read whole, in formats that can tell despite `gaps`. If a batch of JSON lacks it, all rows were. */
  readonly isIntact?: (at: number) => boolean;
  /**
   * All cells of a row, by its position in the batch.
   * Only formats that store rows together have it. The row may have holes: see `sparse-rows.ts`.
   */
  row?(at: number): readonly (Decoded | undefined)[];
}

export interface JsonRecords extends Omit<TextRanges, "irregular"> {
  /** The cells that each row has besides its record. */
  readonly shared?: PartitionCells;
}

/** One column of a batch. */
export interface Vector {
  /**
   * The stored values. Batches that share a page or a dictionary have the same object, so that each value is tested
   * once.
   */
  readonly values: Values;
  /** Each row's slot in `values`, or `NULL_SLOT`. Without it, the slot is the row's position in the batch. */
  readonly slots?: Int32Array;
  /**
   * The requested paths that lead through structs alone, or through one map, to a scalar or to nothing, and those of
   * `findListRoute`. If it is set, the cells in `values` are only true at the requested paths.
   */
  readonly leaves?: ReadonlyMap<string, LeafVector>;
  /** A shortcut past `values`, if these are all lists of scalars. A null or absent cell has no items. */
  readonly items?: ListItems;
}

export interface ListItems extends ItemVector {
  readonly offsets: Int32Array;
  /** True if the lists are stored, so a condition tests them too. Otherwise they only collect what a path finds in a row. */
  readonly endsAtList: boolean;
}

export interface LeafVector extends Vector {
  /**
   * Whether a row lacks the leaf, as when a struct above it is null. Its slot is then `NULL_SLOT`, but a condition does
   * not take it for null. Undefined if all rows have the leaf. A column may have it too, for its undefined cells.
   */
  readonly isAbsent?: (at: number) => boolean;
}

export interface SearchedVector extends Vector {
  /** The index of the column. A vector of whole records has none. */
  readonly column?: number;
  /** A nested column has the requested text only in rows where one of these leaves has `text`. See `findLeafText`. */
  readonly prefilter?: { readonly text: string; readonly leaves: readonly ItemVector[] };
}

/** A leaf that may have any number of items for a row, as in a list. */
export interface ItemVector extends Vector {
  /** The items of a row are at the positions from its offset to before the next. Without offsets, each row has one item. */
  readonly offsets?: Int32Array;
}

export const NULL_SLOT = -1;

export const BOOLEANS: Values = { count: 2, value: (slot) => slot === 1 };

/** The paths of a column that is read whole. */
export const WHOLE_CELL: readonly string[] = [""];

export function readCell({ values, slots }: Vector, at: number): Decoded | undefined {
  const slot = slots ? (slots[at] as number) : at;
  return slot === NULL_SLOT ? null : values.value(slot);
}

let positions = new Int32Array();

/** The numbers from `from` to before `to`, as slots or as rows of a batch. It is a shared view: do not change it. */
export function listPositions(from: number, to: number): Int32Array {
  if (positions.length < to) positions = new Int32Array(Math.max(to, 2 * positions.length)).map((_, at) => at);
  return positions.subarray(from, to);
}

/** Stored values, by slot. `text`, `json` and `numbers` are optional shortcuts past `value`. */
export interface Values {
  readonly count: number;
  /** The cell as `Table.rows` gives it. With `text`, it is a string unless its slot is `irregular`. */
  value(slot: number): Decoded | undefined;
  readonly text?: TextRanges;
  /** Values other than strings that are stored as JSON. It may have spaces and NaN, but no `\/` and no duplicate names. */
  readonly json?: TextRanges;
  /** Returns the values as doubles, which are computed on the first call. */
  numbers?(): Numbers;
  /** Memory for what is computed from the values. It is valid as long as they are. */
  readonly arrays?: Arrays;
}

/** Values that are strings: each is the valid UTF-8 from its start to before its end. The ranges ascend. */
export interface TextRanges {
  readonly bytes: Buffer;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
  /**
   * Has a 1 for each slot that must be read with `value`, such as a cell with an escaped quote, a missing cell or
   * invalid UTF-8. Its range is ignored, but must keep the order. Absent if there is none.
   */
  readonly irregular?: Uint8Array;
}

/** Values as doubles. NaN marks a slot that must be read with `value`. */
export interface Numbers {
  /**
   * How a double relates to its value:
   * - "nearest": It is the double that is nearest to the number.
   * - "approximate": It differs from the number by at most 2^-22 of its size.
   * - "time": It is in milliseconds since 1970, within one millisecond. A time without a zone counts as UTC.
   */
  readonly kind: "nearest" | "approximate" | "time";
  readonly doubles: Float64Array;
  /** The number of digits after the point, which all values share. Only integers and decimals have it. */
  readonly scale?: number;
}
