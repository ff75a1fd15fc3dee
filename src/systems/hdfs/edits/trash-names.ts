// How HDFS names what is in a trash.

import type { FileStatus, Path } from "../client/path";

/** What a move to the trash appends to a name that is taken: milliseconds since 1970. */
export const TIME_SUFFIX = /(?<=.)\d{13}$/s;

/** Whether an entry looks like a parent that a move to the trash has made. A deleted directory can look the same. */
export const hasTrashMode = ({ type, permission }: FileStatus): boolean => type === "directory" && permission === 0o700;

/** `Current`, or the time to which HDFS has renamed it: `yyMMddHHmmss`, formerly without seconds. */
const CHECKPOINT = /^(Current|\d{10}(\d\d)?(-\d+)?)$/;

/** The index at which the former path of a deleted entry begins. Undefined if the path is not that of such an entry. */
export function findFormerStart(path: Path): number | undefined {
  const trash = path.indexOf(".Trash");
  if (trash < 0) return undefined;
  // The trash of an encryption zone has a directory for each user, whose name may be a number.
  const isInHome = trash === 2 && path[0] === "user";
  const candidates = isInHome || path[trash + 1] === "Current" ? [trash + 1, trash + 2] : [trash + 2, trash + 1];
  const checkpoint = candidates.find((index) => CHECKPOINT.test(path[index] ?? ""));
  return checkpoint !== undefined && checkpoint + 1 < path.length ? checkpoint + 1 : undefined;
}
