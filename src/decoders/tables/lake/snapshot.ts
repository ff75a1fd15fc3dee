import type { Gap } from "../../../core/contract/coverage";
import type { Fact } from "../../../core/contract/fact";
import type { TableRemark } from "../../../core/contract/search";
import type { Decoded } from "../../../core/values/decoded";
import type { Part } from "../parts";
import type { TableCommit } from "./table-log";

/** The current state of a table, according to its metadata. */
export interface Snapshot {
  readonly fields: readonly SchemaField[];
  /** JSON */
  readonly schema: string;
  readonly parts: readonly Part[];
  readonly facts: readonly Fact[];
  readonly commit: TableCommit;
  readonly remarks?: readonly TableRemark[];
  /** what is not applied */
  readonly gaps: readonly Gap[];
}

export interface SchemaField {
  readonly name: string;
  /** as the format spells it; of a nested type only "struct", "list", "array" or "map" */
  readonly type: string;
  /** the fields of a struct, the element of a list, or the key and value of a map */
  readonly fields: readonly SchemaField[];
  /** present if files are matched by field id */
  readonly id?: number;
  /** its names in files that are not matched by id */
  readonly storedNames: readonly string[];
  /** its value in files that were written before it was added */
  readonly initial?: Decoded;
  /** the suffix of a timestamp */
  readonly zone?: "Z" | "";
}
