// The lines of a checkpoint: the NameNode's time, then each entry after its directory.
import * as v from "valibot";
import type { ImportInput } from "../../../core/contract/transfer";
import { text } from "../../../core/text";
import { badLine, parseLine } from "../../kit/transfer/lines";
import { type FileStatus, joinPath, type Path, permissionOctal, splitPath } from "../client/path";
import { isComponent } from "../tree/target";

const digits = v.optional(v.pipe(v.string(), v.digits()));

const timeSchema = v.strictObject({ listedAt: v.number() });

const entrySchema = v.strictObject({
  path: v.pipe(
    v.string(),
    v.startsWith("/"),
    v.check((path) => splitPath(path).every(isComponent)),
  ),
  type: v.picklist(["directory", "file", "symlink"]),
  fileId: digits,
  length: digits,
  modified: v.optional(v.number()),
  accessed: v.optional(v.number()),
  permission: digits,
  owner: v.optional(v.string()),
  group: v.optional(v.string()),
  replication: v.optional(v.number()),
});

export type ListedEntry = v.InferOutput<typeof entrySchema>;

export const toTimeLine = (listedAt: number): v.InferOutput<typeof timeSchema> => ({ listedAt });

/** HDFS sends 0 for what it does not keep. */
export const toEntryLine = (path: Path, status: FileStatus): ListedEntry => ({
  path: joinPath(path),
  type: status.type,
  fileId: status.fileId && status.fileId > 0n ? `${status.fileId}` : undefined,
  length: status.length?.toString(),
  modified: status.modified,
  accessed: status.accessed || undefined,
  permission: status.permission === undefined ? undefined : permissionOctal(status.permission),
  owner: status.owner,
  group: status.group,
  replication: status.replication || undefined,
});

/** Visits the entries, and returns the NameNode's time when the listing began. */
export async function readListing(
  input: ImportInput,
  signal: AbortSignal,
  visit: (entry: ListedEntry) => void,
): Promise<number> {
  let listedAt = Number.POSITIVE_INFINITY;
  for await (const page of input.readLines(signal))
    for (const line of page) {
      const value = parseLine(input, line);
      if (v.is(entrySchema, value)) visit(value);
      else if (v.is(timeSchema, value)) ({ listedAt } = value);
      else throw badLine(input, line.number, text("It does not describe an HDFS file or directory."));
    }
  return listedAt;
}
