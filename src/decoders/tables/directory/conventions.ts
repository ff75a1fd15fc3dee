// What the names in a directory mean to Hadoop, Hive and Spark.

import { isBeingCopied, isHidden, isJobStaging, isStaging, JOB_HISTORY } from "../../../core/frameworks/hadoop-output";
import { percentDecoded } from "../../../core/names/percent-decoded";
import { age, type Text, text } from "../../../core/text";
import type { FileEntry } from "./files";
import { joinPath } from "./paths";

const MARKER = /^(_SUCCESS|_(common_)?metadata|_(started|committed)_.*|\..*\.crc|\.DS_Store|.*_\$folder\$)$/;
const BOOKKEEPING = /^(_orc_acid_version|_metadata_acid|_spark_metadata|\.hoodie_partition_metadata.*)$/;
const ACID = /^(base_\d{7,}|(delete_)?delta_\d{7,}_\d{7,}(_\d+)?)(_v\d+)?$/;

/** Whether an entry is known to hold no committed rows, so that nothing is missing without it. */
export const isAuxiliary = ({ name, isDirectory }: FileEntry): boolean =>
  MARKER.test(name) || BOOKKEEPING.test(name) || isStaging(name) || (isDirectory && name === JOB_HISTORY);

const HIDDEN = text("Names that begin with “.” or “_” are hidden from Spark and Hive.");
const COPYING = text("It is an unfinished upload, which Spark does not read either.");
const ACID_DELETES = text("It lists the deleted rows of a Hive ACID table.");

/** Why an entry that may hold rows is not read. */
export function explainExclusion({ name, isDirectory }: FileEntry): Text | undefined {
  if (isHidden(name)) return HIDDEN;
  if (isBeingCopied(name)) return COPYING;
  return isDirectory && name.startsWith("delete_") && ACID.test(name) ? ACID_DELETES : undefined;
}

export const notApplied = (format: string): Text =>
  text(
    "The {0} metadata is not applied: rows may be outdated, deleted or uncommitted, and updates may be missing.",
    format,
  );

/** The warning for a directory with these folders, if they belong to a format that is not applied. */
export function layoutWarning(folders: readonly string[]): Text | undefined {
  if (folders.some((name) => ACID.test(name)))
    return text(
      "This is a transactional (ACID) Hive table. Its files are shown as stored: updates, deletes, compactions and aborted transactions are not applied.",
    );
  return ["manifest", "schema", "snapshot"].every((name) => folders.includes(name)) ? notApplied("Paimon") : undefined;
}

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
