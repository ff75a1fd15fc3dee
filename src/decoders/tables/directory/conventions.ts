// What the names in a directory mean to Hadoop, Hive and Spark.

import { isBeingCopied, isHidden, isJobStaging, isStaging, JOB_HISTORY } from "../../../core/frameworks/hadoop-output";
import { percentDecoded } from "../../../core/names/percent-decoded";
import { age, joinSentences, type Text, text } from "../../../core/text";
import type { FileEntry } from "./files";
import { joinPath } from "./paths";

const MARKER = /^(_SUCCESS|_(common_)?metadata|_(started|committed)_.*|\..*\.crc|\.DS_Store|.*_\$folder\$)$/;
const BOOKKEEPING = /^(_orc_acid_version|_metadata_acid|_spark_metadata|\.hoodie_partition_metadata.*)$/;

/** Whether an entry is known to hold no committed rows, so that nothing is missing without it. */
export const isAuxiliary = ({ name, isDirectory }: FileEntry): boolean =>
  MARKER.test(name) || BOOKKEEPING.test(name) || isStaging(name) || (isDirectory && name === JOB_HISTORY);

const HIDDEN = text("Names that begin with “.” or “_” are hidden from Spark and Hive.");
const COPYING = text("It is an unfinished upload, which Spark does not read either.");

/** Why an entry that may hold rows is not read. */
export function explainExclusion({ name }: FileEntry): Text | undefined {
  if (isHidden(name)) return HIDDEN;
  return isBeingCopied(name) ? COPYING : undefined;
}

/** Why the files of a table are not read: without its metadata, they may have rows that the table does not. */
export const explainRefusal = (format: string, why: Text): Text =>
  joinSentences(text("The current rows of this {0} table cannot be determined.", format), why);

/**
 * A remark if one of a folder's entries is the staging directory of a job. A missing `_SUCCESS` alone proves nothing.
 * @param folder The folder's path, if the sentence is to name it.
 */
export function explainUnfinishedJob(entries: readonly FileEntry[], folder?: string): Text | undefined {
  const staging = entries.find(({ name, isDirectory }) => isDirectory && isJobStaging(name));
  if (!staging) return undefined;
  const path = folder === undefined ? staging.name : joinPath(folder, staging.name);
  return staging.modified === undefined
    ? text("A job has not finished here, so its output may be incomplete: {0} still exists.", path)
    : text(
        "A job has not finished here, so its output may be incomplete: {0} was last changed {1}.",
        path,
        age(staging.modified),
      );
}

/** Splits a folder's name, such as `city=K%C3%B6ln`, into column and decoded value. Hive's default partition is null. */
export function parsePartitionFolder(folder: string): readonly [string, string | null] {
  const [name = "", ...rest] = folder.split("=").map(percentDecoded);
  const value = rest.join("=");
  return [name, value === "__HIVE_DEFAULT_PARTITION__" ? null : value];
}
