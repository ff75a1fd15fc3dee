import type { CollectionType } from "../../../core/contract/entries";
import { ByteList } from "../../kit/names/byte-list";
import { ifRefused } from "../client/refusals";
import { type BulkReader, numberAt } from "./bulk-reader";
import { ReplyReader } from "./encoding";
import { MAX_FIELD_BYTES } from "./hash-fields";
import { boundAfter } from "./stream-ids";

export interface ElementRequest {
  readonly type: CollectionType;
  /** entries to request */
  readonly count: number;
  /** that of a scan, a position, or the first ID; absent: the beginning */
  readonly cursor?: string;
  /** the last ID of a stream to read */
  readonly end?: string;
  readonly isNewestFirst?: boolean;
}

export interface Elements {
  /** an encoded array, like the value of a small collection */
  readonly value: Buffer;
  /** the number of entries */
  readonly length: number;
  /** absent at the end */
  readonly cursor?: string;
}

/** Reads the next entries of a large collection, with a command whose cost does not depend on its size. */
export async function readElements(bulk: BulkReader, key: Buffer, request: ElementRequest): Promise<Elements> {
  const { type, count, cursor = "0" } = request;
  if (type === "stream") return readStreamRange(bulk, key, request);
  if (type === "hash" || type === "set") {
    const step = splitStep(await bulk.ask(key, [type === "hash" ? "HSCAN" : "SSCAN", cursor, "COUNT", `${count}`]));
    return { ...step, length: countEntries(type, step.value) };
  }
  const next = Number(cursor) + count;
  const range = [cursor, `${next - 1}`];
  const value = await bulk.ask(key, type === "list" ? ["LRANGE", ...range] : ["ZRANGE", ...range, "WITHSCORES"]);
  const length = countEntries(type, value);
  return { value, length, cursor: length < count ? undefined : `${next}` };
}

async function readStreamRange(bulk: BulkReader, key: Buffer, request: ElementRequest): Promise<Elements> {
  const { count, cursor, end, isNewestFirst = false } = request;
  const [command, first, last] = isNewestFirst ? ["XREVRANGE", "+", "-"] : ["XRANGE", "-", "+"];
  const value = await bulk.ask(key, [command, cursor ?? first, end ?? last, "COUNT", `${count}`]);
  const length = countEntries("stream", value);
  return { value, length, cursor: length < count ? undefined : boundAfter(findLastId(value), isNewestFirst) };
}

/** Whether the next step through a hash is known to have too many bytes. Needs HSCAN … NOVALUES. */
export async function hasLongFields(bulk: BulkReader, key: Buffer, request: ElementRequest): Promise<boolean> {
  const { cursor = "0", count } = request;
  const reply = await bulk.ask(key, ["HSCAN", cursor, "COUNT", `${count}`, "NOVALUES"]).catch(ifRefused);
  if (!reply) return false;
  const fields = new ReplyReader(splitStep(reply).value).listStrings();
  const { list } = await bulk.send(["HSTRLEN"], ByteList.of([key]).select(new Array(fields.length).fill(0)), fields);
  let bytes = 0;
  for (let at = 0; at < list.length; at++) bytes += numberAt(list, at) ?? 0;
  return bytes > MAX_FIELD_BYTES;
}

function splitStep(reply: Buffer): Omit<Elements, "length"> {
  const reader = new ReplyReader(reply);
  reader.readArrayLength();
  const cursor = reader.readLatin1();
  return { value: reply.subarray(reader.at), cursor: cursor === "0" ? undefined : cursor };
}

export const countEntries = (type: CollectionType, value: Buffer): number =>
  new ReplyReader(value).readArrayLength() >> (type === "hash" || type === "zset" ? 1 : 0);

/** The ID of the last of some stream entries. */
export function findLastId(value: Buffer): string {
  const reader = new ReplyReader(value);
  reader.skip(reader.readArrayLength() - 1);
  reader.readArrayLength();
  return reader.readLatin1() ?? "";
}

/**
 * A field and its value, a member and its score, an element, or an ID and then names and values in turn. Latin-1 keeps
 * the bytes and their order, and is cheaper than Buffers. A field whose value was not read has only its name.
 */
export type TextEntry = readonly [string, ...string[]];

/** Max bytes that are converted to one string. That is faster, but each slice keeps all of it in memory. */
const MAX_SHARED_BYTES = 4096;

const countReplies = (type: CollectionType): number => (type === "hash" || type === "zset" ? 2 : 1);

export function listEntries(type: CollectionType, value: Buffer): TextEntry[] {
  if (value.length > MAX_SHARED_BYTES)
    return listEntryStarts(type, value).map((start) => readEntryAt(type, value, start));
  const reader = new ReplyReader(value);
  reader.convertUpTo(value.length);
  const entries: TextEntry[] = [];
  for (let left = reader.readArrayLength(); left > 0; left -= countReplies(type)) entries.push(readEntry(type, reader));
  return entries;
}

/** The offset of each entry, for a caller that may not need their text. */
export function listEntryStarts(type: CollectionType, value: Buffer): number[] {
  const reader = new ReplyReader(value);
  const width = countReplies(type);
  const starts: number[] = [];
  for (let left = reader.readArrayLength(); left > 0; left -= width) {
    starts.push(reader.at);
    reader.skip(width);
  }
  return starts;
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
  const second = countReplies(type) === 2 ? reader.readLatin1() : undefined;
  return second === undefined ? [first] : [first, second];
}

export const fromLatin1 = (text: string): Buffer => Buffer.from(text, "latin1");
