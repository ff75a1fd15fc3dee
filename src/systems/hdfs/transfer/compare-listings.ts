import type { RestoreInput } from "../../../core/contract/transfer";
import { DigestMap, digestValue } from "../../kit/transfer/digest-map";
import { joinPath, splitPath } from "../client/path";
import { assertNotTooMany } from "../edits/transfer/local-files";
import { requireTarget } from "../tree/target";
import { type ListedEntry, readListing } from "./lines";

const MAX_NAMED_PATHS = 1_000;

/** Counts paths, and keeps the first ones. */
export class PathSample {
  count = 0;
  readonly paths: string[] = [];

  add(path: string): void {
    if (this.count++ < MAX_NAMED_PATHS) this.paths.push(path);
  }
}

/** A new file, or a new directory with only new content. */
export interface Addition {
  readonly entry: ListedEntry;
  readonly content: { files: bigint; directories: bigint; bytes: bigint };
}

export interface ListingDifference {
  readonly additions: readonly Addition[];
  readonly changed: PathSample;
  readonly missing: PathSample;
  /** entries at new paths that are older than the checkpoint */
  readonly moved: PathSample;
  /** entries at new paths that a gap leaves in doubt */
  readonly unproven: PathSample;
}

export async function compareListings(
  { places, saved, current }: RestoreInput,
  signal: AbortSignal,
): Promise<ListingDifference> {
  const [changed, missing, moved, unproven] = [new PathSample(), new PathSample(), new PathSample(), new PathSample()];
  const tops = new Set(places.map((place) => joinPath(requireTarget(place))));
  const isCompared = ({ path }: ListedEntry) =>
    !/\/\.Trash(\/|$)/.test(path) && [path, ...listParents(path)].some((one) => tops.has(one));
  const states = new DigestMap();
  let lastId = 0n;
  const listedAt = await readListing(saved, signal, (entry) => {
    states.set(entry.path, digestState(entry));
    if (BigInt(entry.fileId ?? 0) > lastId) lastId = BigInt(entry.fileId ?? 0);
  });
  // A rename keeps the ID and the times, and IDs only grow. The times also expose a file from outside the places.
  const isOld = ({ fileId, modified = 0, accessed = modified }: ListedEntry) =>
    (fileId !== undefined && BigInt(fileId) <= lastId) || Math.min(modified, accessed) <= listedAt;

  const kept = new DigestMap();
  await readListing(current, signal, (entry) => {
    const { path, type } = entry;
    if (isCompared(entry)) {
      const state = states.get(path);
      if (state !== undefined) {
        if (state !== digestState(entry)) changed.add(path);
      } else if (!saved.summary?.complete || (type === "directory" && !current.summary?.complete)) unproven.add(path);
      else if (isOld(entry)) moved.add(path);
      else return;
    }
    for (const one of [path, ...listParents(path)]) if (kept.set(one, 1)) break;
  });

  const additions = new Map<string, Addition>();
  await readListing(current, signal, (entry) => {
    if (kept.get(entry.path)) return;
    const top = listParents(entry.path).find((parent) => additions.has(parent)) ?? entry.path;
    const addition = additions.get(top) ?? { entry, content: { files: 0n, directories: 0n, bytes: 0n } };
    addition.content[entry.type === "directory" ? "directories" : "files"]++;
    addition.content.bytes += BigInt(entry.length ?? 0);
    assertNotTooMany(additions.set(top, addition).size);
  });
  await readListing(saved, signal, (entry) => {
    if (!kept.get(entry.path) && isCompared(entry)) missing.add(entry.path);
  });
  return { additions: [...additions.values()], changed, missing, moved, unproven };
}

/** The nearest comes first. */
const listParents = (path: string): readonly string[] =>
  splitPath(path).map((_, up, names) => joinPath(names.slice(0, -1 - up)));

/** A directory counts as the same if its entries have changed, or if it was created again. */
const digestState = ({ type, fileId, length, modified, permission, owner, group, replication }: ListedEntry): number =>
  digestValue(
    JSON.stringify([type, permission, owner, group, type !== "directory" && [fileId, length, modified, replication]]),
  );
