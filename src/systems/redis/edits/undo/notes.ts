// What Redis' edits note in their copy. This is stored data: a change must still read what released versions have written.
import { isDeepStrictEqual } from "node:util";
import * as v from "valibot";
import { type Address, child, root } from "../../../../core/address";
import { getOrCreate } from "../../../../core/collections/group-by";
import type { SavedEdit, UndoCopy } from "../../../../core/contract/undo";
import { readChanges } from "../../../kit/undo";
import type { KeyTarget } from "../../keys/target";
import { isSameTime } from "../../transfer/key-states";

/** Bytes as Base64. */
const bytes = v.string();
/** Milliseconds since 1970 by this machine's clock. Absent: it never expires. */
const expiry = v.optional(v.number());
const aboutKey = { db: v.number(), key: bytes };
const aboutCollection = {
  ...aboutKey,
  expiresAt: expiry,
  /** True: the edit has deleted the last entry, and with it the key. */
  isEmptied: v.optional(v.boolean()),
};

/** A field, a member or a stream's entry. A side is absent if it did not exist. See `readContent` for its content. */
const entrySchema = v.object({ name: bytes, before: v.optional(bytes), after: v.optional(bytes), expiresAt: expiry });

const elementSchema = v.object({
  value: bytes,
  /** The number of elements before it that were not deleted. */
  position: v.number(),
  /** The versions of the remaining elements on both sides, the nearest first. */
  previous: v.array(v.string()),
  next: v.array(v.string()),
  /** The number of equal elements nearby that were not deleted. */
  twins: v.number(),
});

const noteSchema = v.variant("kind", [
  // The saved keys were deleted, except those at these positions of the export.
  v.object({ kind: v.literal("deleted"), except: v.array(v.number()) }),
  // The saved key got the value of `line`, which is a line of an export.
  v.object({ kind: v.literal("replaced"), line: v.string(), expiresAt: expiry }),
  // One of the two saved keys was renamed to the other. `isBack`: an undo has already put it back under its name.
  v.object({ kind: v.literal("renamed"), ...aboutKey, isBack: v.optional(v.boolean()) }),
  // The keys got an expiry between the two `ends`, or none. Each has its database, its name and its earlier expiry.
  v.object({
    kind: v.literal("expiry"),
    ends: v.optional(v.tuple([v.number(), v.number()])),
    keys: v.array(v.tuple([v.number(), bytes, v.nullable(v.number())])),
  }),
  // `isOneChange`: the entries are taken back together or not at all.
  v.object({
    kind: v.literal("entries"),
    ...aboutCollection,
    type: v.picklist(["hash", "set", "zset", "stream"]),
    entries: v.array(entrySchema),
    isOneChange: v.optional(v.boolean()),
  }),
  // An element of a list was changed. Its `version` has its surroundings.
  v.object({
    kind: v.literal("element"),
    ...aboutKey,
    index: v.number(),
    version: v.string(),
    before: bytes,
    after: bytes,
  }),
  // Elements were deleted from a list, which then had this `length`.
  v.object({ kind: v.literal("elements"), ...aboutCollection, length: v.number(), elements: v.array(elementSchema) }),
  // The note with this ID no longer holds, since its change was not made or has been undone.
  v.object({ kind: v.literal("void") }),
]);

export type Note = v.InferOutput<typeof noteSchema>;
export type NoteOf<Kind extends Note["kind"]> = Extract<Note, { kind: Kind }>;
export type CollectionNote = NoteOf<"entries" | "elements">;
export type NotedEntry = v.InferOutput<typeof entrySchema>;
export type NotedElement = v.InferOutput<typeof elementSchema>;

export const VOID: Note = { kind: "void" };

/** Notes a change before it is made. An edit in several steps gives each an ID. */
export const writeNote = async (copy: UndoCopy | undefined, note: Note, id = 0): Promise<void> =>
  copy?.note([{ id, note }]);

/**
 * Replaces a note after the write, by what has really happened. It never rejects, since that would hide the write. The
 * earlier note then stays, which an undo must cope with after a crash as well.
 */
export const correctNote = (...noted: Parameters<typeof writeNote>): Promise<void> =>
  writeNote(...noted).catch(() => {});

/** Whether another client has changed an expiry or a list's neighbors, or emptied the key, since the note was written. */
export function isOutdated(note: CollectionNote, latest: CollectionNote): boolean {
  const listExpiries = (one: CollectionNote) => [one, ...(one.kind === "entries" ? one.entries : [])];
  const listElements = (one: CollectionNote) => (one.kind === "elements" ? one.elements : []);
  const now = listExpiries(latest);
  return (
    note.isEmptied !== latest.isEmptied ||
    !isDeepStrictEqual(listElements(note), listElements(latest)) ||
    listExpiries(note).some(({ expiresAt }, at) => !isSameTime(expiresAt, now[at]?.expiresAt))
  );
}

/** The notes that still hold, by their IDs. */
export function readNotes(saved: SavedEdit): ReadonlyMap<number, Note> {
  const all = readChanges(v.object({ id: v.number(), note: noteSchema }), saved);
  return new Map([...new Map(all.map(({ id, note }) => [id, note]))].filter(([, { kind }]) => kind !== "void"));
}

export const toBase64 = (value: Buffer): string => value.toString("base64");

export const fromBase64 = (value: string): Buffer => Buffer.from(value, "base64");

export const measureBase64 = (value: string): number => Buffer.byteLength(value, "base64");

/** Makes the targets of noted keys. @param at any address of the connection */
export function createTargets({ profile, connection }: Address): (db: number, key: Buffer) => KeyTarget {
  const databases = new Map<number, Address>();
  return (db, key) => {
    const database = getOrCreate(databases, db, () => child(root(profile, connection), `${db}`));
    return { kind: "key", db, database, key };
  };
}

/** Converts a response of PTTL. */
export const toExpiry = (ttl: number | undefined, now = Date.now()): number | undefined =>
  ttl === undefined || ttl < 0 ? undefined : now + ttl;
