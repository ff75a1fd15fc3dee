// Lists what is below a directory. Its own status shows no change further down, and its totals none of equal size.
import { createHash } from "node:crypto";
import { child, root } from "../../../core/address";
import { type Text, text } from "../../../core/text";
import { DirectoryWalk } from "../changes/source";
import { type FileStatus, joinPath, type Path, showPath, splitPath } from "../client/path";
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

/** Only so many entries are kept one by one, to name the one that has changed. */
const MAX_KEPT_ENTRIES = 20_000;

export interface SubtreeDigest {
  readonly sha256: string;
  /** False if the subtree is too large, or has a directory that may not be listed. */
  readonly isComplete: boolean;
  /** The state of the first entries, by their paths. */
  readonly states: ReadonlyMap<string, string>;
}

/**
 * The digest differs if an entry was added, removed, replaced or appended to.
 * @param growing files that may be appended to
 */
export async function digestSubtree(
  context: HdfsEditContext,
  directory: Path,
  growing: readonly Path[],
): Promise<SubtreeDigest> {
  const hash = createHash("sha256");
  const states = new Map<string, string>();
  const mayGrow = new Set(growing.map(joinPath));
  const { isComplete } = await listSubtree(context, directory, (path, { type, fileId, length, modified }) => {
    const name = joinPath(path);
    const state = type === "file" && !mayGrow.has(name) ? `${fileId} ${length} ${modified}` : `${type} ${fileId}`;
    hash.update(`${name}:${state}:`);
    if (states.size < MAX_KEPT_ENTRIES) states.set(name, state);
  });
  return { sha256: hash.digest("hex"), isComplete, states };
}

/** Names one entry that differs. Undefined if that is not known. */
export function describeDifference(before: SubtreeDigest, now: SubtreeDigest): Text | undefined {
  const hasAll = ({ isComplete, states }: SubtreeDigest) => isComplete && states.size < MAX_KEPT_ENTRIES;
  const show = (name: string) => showPath(splitPath(name));
  for (const [name, state] of now.states) {
    const old = before.states.get(name);
    if (old === undefined && hasAll(before)) return text("{0} is new.", show(name));
    if (old !== undefined && old !== state) return text("{0} was written to or replaced.", show(name));
  }
  const gone = hasAll(now) ? [...before.states.keys()].find((name) => !now.states.has(name)) : undefined;
  return gone === undefined ? undefined : text("{0} was moved or deleted.", show(gone));
}
