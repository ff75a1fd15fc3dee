import type { Fact } from "../../../core/contract/fact";
import type { TableRemark } from "../../../core/contract/search";
import type { Decoded } from "../../../core/values/decoded";
import type { PartitionCells } from "../../column-scan";
import type { Column, Table } from "../../table";
import type { Part } from "../parts";

/** The columns of a directory, and where each file has them. */
export interface Layout {
  readonly columns: readonly Column[];
  readonly schema: Table["schema"];
  readonly facts: readonly Fact[];
  readonly remarks?: readonly TableRemark[];
  /** The file as this layout reads it. Absent: as it is read alone. */
  adopt?(file: Table): Table;
  /** The sources of `columns`, which the file may add to. Those that it lacks may be holes: see `sparse-rows.ts`. */
  bind(file: Table, part: Part): readonly CellSource[];
  /** The cells of these columns that are known without listing or opening the part. */
  findPartitionCells(part: Part, columns: readonly number[]): PartitionCells;
}

export type Convert = (stored: Decoded) => Decoded;

/** A column of the file, or the same value for all its rows. */
export type CellSource =
  | { readonly index: number; readonly convert?: Convert; readonly findLeaf?: (path: string) => LeafSource | undefined }
  | { readonly value: Decoded | undefined };

/** The source of a column that a file lacks. */
export const ABSENT: CellSource = { value: undefined };

/** Where a file has a leaf of a struct that is converted. */
export interface LeafSource {
  /** in the stored struct */
  readonly path: string;
  readonly convert?: Convert;
  /** The value of a leaf that is newer than the file. `path` is then a sibling, which tells where their struct is null. */
  readonly value?: Decoded;
}
