// Checks that a path leads Spark to the files that we have listed. Its default file system may be another cluster.

import type { SparkExpression, SparkRelation, SparkRow } from "../../core/contract/spark";
import { percentDecoded } from "../../core/names/percent-decoded";
import { count, type Text, text } from "../../core/text";
import { call } from "./expressions";
import { FILE_FACTS, type ListedTable, locateFiles } from "./layout";

/** The files of a Delta Lake or Iceberg table that are compared. Their names are random, so a few identify the table. */
const MAX_SNAPSHOT_FILES = 20;

/** What Spark is asked to list. It leaves out empty files, and so do we. */
function selectFiles(listed: ListedTable): ListedTable {
  const files = listed.files.filter(({ size }) => size > 0);
  if (!listed.lake) return { ...listed, files };
  return {
    ...listed,
    files: files.slice(0, MAX_SNAPSHOT_FILES).map((file) => ({ ...file, keys: new Map() })),
    isSelection: true,
  };
}

/** Lists the path, size and time of each file, and reads none. */
export function planListing(listed: ListedTable, fileSystem: string): SparkRelation {
  const selected = selectFiles(listed);
  const input: SparkRelation = { kind: "read", format: "binaryFile", ...locateFiles(selected, fileSystem) };
  return { kind: "select", input, columns: FILE_FACTS };
}

/** The path of a file, from the URL by which Spark names it. */
export const toPath = (url: unknown): string => percentDecoded(`${url}`.replace(/^[\w+.-]+:(?:\/\/[^/]*)?/, ""));

/** The first difference, if there is one. */
export function compareListing(listed: ListedTable, rows: readonly SparkRow[]): Text | undefined {
  const theirs = new Map(rows.filter(({ size }) => size !== 0n).map((row) => [toPath(row.path), row]));
  for (const { path, size, modified } of selectFiles(listed).files) {
    const found = theirs.get(path);
    if (!found) return text("Spark does not read {0}.", path);
    if (Number(found.size) !== size)
      return text("For Spark, {0} has {1} bytes instead of {2}.", path, count(Number(found.size)), count(size));
    if (modified !== undefined && Number(found.modified) / 1_000 !== modified)
      return text("For Spark, {0} was changed at another time.", path);
    theirs.delete(path);
  }
  const [other] = theirs.keys();
  return other === undefined ? undefined : text("Spark also reads {0}.", other);
}

/**
 * What orders the files as we do: by their names, folder by folder. Their URLs nearly always have that order, and
 * are much faster to compare.
 */
export function orderFiles(url: SparkExpression, listed: ListedTable, rows: readonly SparkRow[]): SparkExpression {
  const byUrl = rows
    .map(({ path }) => `${path}`)
    .sort()
    .map(toPath);
  const own = new Set(byUrl);
  const ours = listed.files.map(({ path }) => path).filter((path) => own.has(path));
  if (listed.lake || ours.every((path, at) => path === byUrl[at])) return url;
  return call("translate", call("url_decode", call("replace", url, "+", "%2B")), "/", "\u0001");
}
