// What the readers of Delta's log, Iceberg's manifests and a sink's log have in common.

import { count, text } from "../../../core/text";
import { LimitError } from "../../budget";
import type { Files } from "../directory/files";
import { isBelow } from "../directory/paths";

/** The latest commit of a table, as far as its metadata describes it. */
export interface TableCommit {
  /** The version of a Delta Lake table, or the batch of a streaming sink. */
  readonly version?: number;
  /** The name of Iceberg's file that describes it. */
  readonly metadataFile?: string;
  /** In the words of the format: `MERGE`, `append`. */
  readonly operation?: string;
  /** In milliseconds since 1970. */
  readonly at?: number;
}

export interface SnapshotRequest {
  readonly files: Files;
  readonly root: string;
  /** the root or a folder below it, whose files are wanted */
  readonly folder: string;
  readonly signal: AbortSignal;
}

/** @param path undefined for a file outside the table, which the whole table reports as skipped */
export const isRequested = ({ root, folder }: SnapshotRequest, path: string | undefined): boolean =>
  path === undefined ? folder === root : isBelow(path, folder);

export const OUTSIDE = text("It is outside the table's directory, so it is not read.");

/**
 * @limit Data files | Files of a Delta Lake or Iceberg snapshot, or of a streaming sink, in the opened folder |
 * {count}
 */
const MAX_FILES = 100_000;

export function checkFileCount(files: number): void {
  if (files > MAX_FILES)
    throw new LimitError(text("The snapshot has more than {0} files. Open a partition folder.", count(MAX_FILES)));
}
