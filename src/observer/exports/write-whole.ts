import { randomBytes } from "node:crypto";
import { createWriteStream } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import type { Text } from "../../core/text";

export interface Exported {
  readonly rows: number;
  /** The number of fields that were marked because a spreadsheet would run them as a formula. */
  readonly guarded: number;
  /** The reason why rows or values are missing. */
  readonly problem?: Text;
  /** See `ExportedRows.notes`. */
  readonly notes?: readonly Text[];
  /** True if the rows come from a replica and may be stale. */
  readonly fromReplica?: boolean;
}

/**
 * Writes a table to a file. Until it is complete, it has a temporary name: half a table would look like the whole one,
 * and the target may be the file that is being read.
 * @param lacksColumns Tells whether later rows have brought new columns. If so, the file is written again.
 */
export async function writeWhole(
  path: string,
  format: () => AsyncIterable<string>,
  lacksColumns: () => boolean,
  signal: AbortSignal,
): Promise<void> {
  const unfinished = `${path}.${randomBytes(4).toString("hex")}.part`;
  try {
    do await pipeline(format(), createWriteStream(unfinished, { flags: "w" }), { signal });
    while (lacksColumns());
    await rename(unfinished, path);
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
}
