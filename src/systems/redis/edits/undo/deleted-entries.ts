import type { CollectionType } from "../../../../core/contract/entries";
import type { UndoCopy, UndoNeed } from "../../../../core/contract/undo";
import { withCaveat } from "../../../../core/edits/undo";
import { isFailure } from "../../../../core/failure";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { computeVersion, digest } from "../../values/entry-target";
import { type FieldValue, MAX_FIELD_BYTES } from "../../values/hash-fields";
import { readWholeContent } from "../../values/stored-entry";
import { createReader } from "../context";
import { readStored } from "../stored";
import { describeElements, undoOfElements } from "./elements";
import { describeEntries, undoOfEntries } from "./entries";
import { type CollectionNote, correctNote, isOutdated, type Note, toBase64, toExpiry, VOID, writeNote } from "./notes";
import { findEntryCaveat } from "./permissions";
import { undoOfStreamEntries } from "./stream-entries";

type Collection = KeyTarget & { readonly type: CollectionType };

/** An entry as it was found. An element's name is its index. */
export interface FoundEntry {
  readonly name: Buffer;
  readonly content: FieldValue;
}

interface SavedEntry {
  readonly name: Buffer;
  readonly before: Buffer;
}

/** Gives those of the found entries that are as they were saved. Call it after WATCH. */
export type SelectSaved = (found: readonly FoundEntry[]) => Promise<readonly FoundEntry[]>;

export const measureEntry = ({ name, content }: FoundEntry): number =>
  name.length + (typeof content === "number" ? content : content.length);

export async function undoOfDeletion(
  context: RedisEditContext,
  collection: Collection,
  entries: readonly { readonly name: Buffer; readonly bytes: number }[],
): Promise<UndoNeed> {
  const bytes = entries.reduce((sum, entry) => sum + entry.bytes, 0);
  const caveat = await findEntryCaveat(context, collection);
  if (collection.type === "stream") return withCaveat(await undoOfStreamEntries(context, collection, bytes), caveat);
  const indexes = entries.map(({ name }) => Number(`${name}`));
  return withCaveat(collection.type === "list" ? undoOfElements(indexes, bytes) : undoOfEntries(bytes), caveat);
}

/**
 * Saves entries, and then lets `remove` delete them. That gets a filter for what it finds, since it may delete only what
 * was saved, and resolves with what it has deleted.
 * @param id tells the notes of several batches apart
 */
export async function deleteSavedEntries(
  context: RedisEditContext,
  collection: Collection,
  { entries, copy, id = 0 }: { readonly entries: readonly FoundEntry[]; readonly copy: UndoCopy; readonly id?: number },
  remove: (selectSaved: SelectSaved) => Promise<readonly FoundEntry[]>,
): Promise<readonly FoundEntry[]> {
  const { type } = collection;
  const reader = createReader(context, collection);
  const readWhole = async ({ name, content }: FoundEntry) =>
    typeof content === "number" ? readWholeContent(reader, "hash", name) : content;
  // An element is known by its content, since its index may change.
  const identify = (name: Buffer, content: Buffer) =>
    `${type === "list" ? "" : toBase64(name)} ${content.length > MAX_FIELD_BYTES ? digest(content) : computeVersion(content, type)}`;
  const saved: SavedEntry[] = [];
  for (const entry of entries) {
    const before = await readWhole(entry);
    if (before) saved.push({ name: entry.name, before });
  }
  const known = new Set(saved.map(({ name, before }) => identify(name, before)));
  /** A note of all elements with their neighbors. Those are not read again, since a busy list leaves little time. */
  let withNeighbors: CollectionNote | undefined;
  const describe = async (present: readonly SavedEntry[]): Promise<CollectionNote> => {
    if (type !== "list") return describeEntries(context, collection, type, saved);
    // An element that stays is a new neighbor.
    const isAll = present.length === saved.length;
    if (isAll && withNeighbors) return { ...withNeighbors, expiresAt: toExpiry(await reader.length("PTTL")) };
    const elements = present.map(({ name, before }) => ({ index: Number(`${name}`), content: before }));
    const { note, hasNeighbors } = await describeElements(context, collection, elements);
    if (isAll && hasNeighbors) withNeighbors = note;
    return note;
  };
  const described = await describe(saved);
  const note = { ...described, isEmptied: (await readStored(reader))?.length === saved.length || undefined };
  await writeNote(copy, note, id);
  let latest: CollectionNote = note;
  const deleted = await remove(async (found) => {
    const selected = new Map<FoundEntry, SavedEntry>();
    for (const entry of found) {
      const whole = await readWhole(entry);
      if (whole !== undefined && known.has(identify(entry.name, whole)))
        selected.set(entry, { name: entry.name, before: whole });
    }
    if (type === "stream") return [...selected.keys()];
    // Another client may have set an expiry, or removed the other entries, since the note was written.
    const [now, stored] = await Promise.all([describe([...selected.values()]), readStored(reader)]);
    latest = { ...now, isEmptied: stored?.length === selected.size || undefined };
    return [...selected.keys()];
  }).catch(async (error: unknown) => {
    if (isFailure(error) && !error.unconfirmed) await correctNote(copy, VOID, id);
    throw error;
  });
  if (deleted.length < saved.length) await correctNote(copy, selectDeleted(latest, deleted), id);
  else if (isOutdated(note, latest)) await correctNote(copy, latest, id);
  return deleted;
}

function selectDeleted(note: CollectionNote, deleted: readonly FoundEntry[]): Note {
  if (note.kind === "entries") {
    const names = new Set(deleted.map(({ name }) => toBase64(name)));
    return { ...note, entries: note.entries.filter(({ name }) => names.has(name)) };
  }
  const values = deleted.map(({ content }) => (typeof content === "number" ? "" : toBase64(content)));
  // Of equal elements, as many count as were deleted.
  const take = (value: string) => values.includes(value) && values.splice(values.indexOf(value), 1);
  return { ...note, elements: note.elements.filter(({ value }) => take(value)) };
}
