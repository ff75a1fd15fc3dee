// Lists what is below a directory. Its own status shows no change further down, and its totals none of equal size.
import { createHash } from "node:crypto";
import { child, root } from "../../../core/address";
import { DirectoryWalk } from "../changes/source";
import { type FileStatus, joinPath, type Path } from "../client/path";
import { requireTarget } from "../tree/target";
import type { HdfsEditContext } from "./changes";

/** A page has up to 16 listings, so this allows for 4,000 directories, or for 250,000 files in one of them. */
const MAX_PAGES = 250;

/** Lists a subtree, and returns the walk, which can go on to look for open files. */
export async function listSubtree(
  { client, call, signal }: HdfsEditContext,
  directory: Path,
  onEntry: (path: Path, status: FileStatus) => void,
): Promise<{ readonly walk: DirectoryWalk; readonly isComplete: boolean }> {
  const walk = new DirectoryWalk(client, child(root("", ""), ...directory), call, (address, status) =>
    onEntry(requireTarget(address), status),
  );
  let [pages, isComplete] = [0, true];
  do {
    if ((await walk.readPage(signal)).unlisted?.length) isComplete = false;
  } while (!walk.isListed && pages++ < MAX_PAGES);
  isComplete &&= walk.isListed;
  walk.stopListing();
  return { walk, isComplete };
}

export interface SubtreeDigest {
  readonly sha256: string;
  /** False if the subtree is too large, or has a directory that may not be listed. */
  readonly isComplete: boolean;
}

/** The digest differs if an entry was added, removed, replaced or appended to. */
export async function digestSubtree(context: HdfsEditContext, directory: Path): Promise<SubtreeDigest> {
  const hash = createHash("sha256");
  const { isComplete } = await listSubtree(context, directory, (path, { type, fileId, length, modified }) =>
    hash.update(`${joinPath(path)}:${type} ${fileId} ${length} ${type === "file" && modified}:`),
  );
  return { sha256: hash.digest("hex"), isComplete };
}
