// The entries of a collection in an encoded array, which is either a page or the whole value of a small one.
import type { CollectionType } from "../../../core/contract/entries";
import { ReplyReader } from "./encoding";
import { COLLECTIONS } from "./types";

/** Entries at these offsets of an encoded array. The array may hold others as well. */
export interface EncodedEntries {
  readonly type: CollectionType;
  readonly value: Buffer;
  readonly starts: readonly number[];
}

export const countEntries = (type: CollectionType, value: Buffer): number =>
  new ReplyReader(value).readArrayLength() / COLLECTIONS[type].width;

/**
 * A field and its value, a member and its score, an element, or an ID and then names and values in turn. Latin-1 keeps
 * the bytes and their order, and is cheaper than Buffers. A field whose value was not read has only its name.
 */
export type TextEntry = readonly [string, ...string[]];

/** Max bytes that are converted to one string. That is faster, but each slice keeps all of it in memory. */
const MAX_SHARED_BYTES = 4096;

export function listEntries(type: CollectionType, value: Buffer): TextEntry[] {
  if (value.length > MAX_SHARED_BYTES)
    return listEntryStarts(type, value).map((start) => readEntryAt(type, value, start));
  const reader = new ReplyReader(value);
  reader.convertUpTo(value.length);
  const entries: TextEntry[] = [];
  for (let left = reader.readArrayLength(); left > 0; left -= COLLECTIONS[type].width)
    entries.push(readEntry(type, reader));
  return entries;
}

/** The offset of each entry, for a caller that may not need their text. */
export function listEntryStarts(type: CollectionType, value: Buffer): number[] {
  const reader = new ReplyReader(value);
  const width = COLLECTIONS[type].width;
  const starts: number[] = [];
  for (let left = reader.readArrayLength(); left > 0; left -= width) {
    starts.push(reader.at);
    reader.skip(width);
  }
  return starts;
}

export const toTextEntries = ({ type, value, starts }: EncodedEntries): TextEntry[] =>
  starts.map((start) => readEntryAt(type, value, start));

/** The encoded bytes of one entry. */
export const sliceEntry = ({ type, value }: EncodedEntries, start: number): Buffer =>
  value.subarray(start, new ReplyReader(value, start).skip(COLLECTIONS[type].width));

/** The encoded bytes of all entries, one after another. They are copied only if they are not adjacent. */
export function joinEntries(entries: EncodedEntries): Buffer {
  const { type, value, starts } = entries;
  const reader = new ReplyReader(value, starts[0]);
  const areAdjacent = starts.every((start) => start === reader.at && reader.skip(COLLECTIONS[type].width));
  return areAdjacent
    ? value.subarray(starts[0], reader.at)
    : Buffer.concat(starts.map((start) => sliceEntry(entries, start)));
}

export function readEntryAt(type: CollectionType, value: Buffer, start: number): TextEntry {
  const reader = new ReplyReader(value, start);
  if (type === "stream") reader.convertUpTo(new ReplyReader(value, start).skip(1));
  return readEntry(type, reader);
}

function readEntry(type: CollectionType, reader: ReplyReader): TextEntry {
  if (type === "stream") {
    reader.readArrayLength();
    const entry: [string, ...string[]] = [reader.readLatin1() ?? ""];
    for (let parts = reader.readArrayLength(); parts > 0; parts--) entry.push(reader.readLatin1() ?? "");
    return entry;
  }
  const first = reader.readLatin1() ?? "";
  const second = COLLECTIONS[type].width === 2 ? reader.readLatin1() : undefined;
  return second === undefined ? [first] : [first, second];
}

export const fromLatin1 = (text: string): Buffer => Buffer.from(text, "latin1");

/** The order in which hashes and sets are shown. No two of their entries have the same name. */
export const compareNames = (one: TextEntry, other: TextEntry): number => (one[0] < other[0] ? -1 : 1);
