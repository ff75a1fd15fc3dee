import type { RestoreInput } from "../../../core/contract/restore";
import { DigestMap, digestValue } from "../../kit/transfer/digest-map";
import { joinPath, splitPath } from "../client/path";
import { assertNotTooMany } from "../edits/transfer/local-files";
import { requireTarget } from "../tree/target";
import { type ListedEntry, readListing } from "./lines";

/** A new file, or a new directory with only new content. */
export interface Addition {
  readonly entry: ListedEntry;
  readonly content: { files: bigint; directories: bigint; bytes: bigint };
}

/** A saved entry that is no longer at its path. */
export interface Absence {
  readonly entry: ListedEntry;
  /** The new file that has its path now. */
  readonly successor?: ListedEntry;
}

/**
 * Why an entry stays as it is. changed: its content or attributes differ · moved: it is at a new path, but older than the
 * checkpoint · unproven: it is at a new path, but a gap leaves that in doubt · missing: it is not found
 */
export type KeptReason = "changed" | "moved" | "unproven" | "missing";

export interface ListingVisitor {
  /** Whether a new entry must stay, and with it the directories above. */
  isLeftOut(entry: ListedEntry): boolean;
  onKept(entry: ListedEntry, reason: KeptReason): void;
  /** @param top the entry itself, or the new directory that it is in */
  onNew(entry: ListedEntry, top: ListedEntry): void;
}

/** Max absences that are looked for in the trash. Further ones count as missing. */
const MAX_ABSENCES = 100_000;

/** Both results have directories before their content. */
export async function compareListings(
  { places, saved, current }: RestoreInput,
  { isLeftOut, onKept, onNew }: ListingVisitor,
  signal: AbortSignal,
): Promise<{ readonly additions: readonly Addition[]; readonly absences: readonly Absence[] }> {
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
  const keep = (paths: readonly string[]) => paths.some((one) => kept.set(one, 1));
  const successors = new Map<string, ListedEntry>();
  await readListing(current, signal, (entry) => {
    const { path, type } = entry;
    if (isCompared(entry)) {
      const state = states.get(path);
      if (state === undefined) {
        if (!saved.summary?.complete || (type === "directory" && !current.summary?.complete)) onKept(entry, "unproven");
        else if (isOld(entry)) onKept(entry, "moved");
        else return void (isLeftOut(entry) && keep(listParents(path)));
      } else if (state !== digestState(entry)) {
        if (type === "file" && !isOld(entry) && successors.size < MAX_ABSENCES) successors.set(path, entry);
        else onKept(entry, "changed");
      }
    }
    keep([path, ...listParents(path)]);
  });

  const additions = new Map<string, Addition>();
  await readListing(current, signal, (entry) => {
    if (kept.get(entry.path)) return;
    const top = listParents(entry.path).find((parent) => additions.has(parent)) ?? entry.path;
    const addition = additions.get(top) ?? { entry, content: { files: 0n, directories: 0n, bytes: 0n } };
    addition.content[entry.type === "directory" ? "directories" : "files"]++;
    addition.content.bytes += BigInt(entry.length ?? 0);
    assertNotTooMany(additions.set(top, addition).size);
    onNew(entry, addition.entry);
  });

  const absences: Absence[] = [];
  await readListing(saved, signal, (entry) => {
    const successor = successors.get(entry.path);
    if (successor) absences.push({ entry, successor });
    else if (kept.get(entry.path) || !isCompared(entry)) return;
    else if (absences.length < MAX_ABSENCES) absences.push({ entry });
    else onKept(entry, "missing");
  });
  return { additions: [...additions.values()], absences };
}

/** The nearest comes first. */
export const listParents = (path: string): readonly string[] =>
  splitPath(path).map((_, up, names) => joinPath(names.slice(0, -1 - up)));

/** A directory counts as the same if its entries have changed, or if it was created again. */
const digestState = ({ type, fileId, length, modified, permission, owner, group, replication }: ListedEntry): number =>
  digestValue(
    JSON.stringify([type, permission, owner, group, type !== "directory" && [fileId, length, modified, replication]]),
  );
