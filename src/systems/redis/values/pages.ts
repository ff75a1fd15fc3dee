// The one reader of a collection's pages. Other clients may write between two pages, so each order has its own way to
// find the place again:
//
//   none   A scan returns every entry that stays, some perhaps twice.
//   id     IDs never move.
//   score  The cursor describes the last member. The page begins after it, wherever its rank is now.
//   index  The cursor describes the last elements. Nothing can find them again, but the page says if they have moved.
//
// A cursor becomes part of addresses, so it holds a digest of entries, and never their bytes.
import { hash } from "node:crypto";
import type { CollectionType } from "../../../core/contract/entries";
import { text } from "../../../core/text";
import { ifRefused, withFallback } from "../client/refusals";
import { numberIn, unexpected } from "../client/replies";
import { ReplyReader } from "./encoding";
import { type EncodedEntries, joinEntries, listEntryStarts, readEntryAt, type TextEntry } from "./entries";
import { MAX_FIELD_BYTES, readFieldPage } from "./hash-fields";
import { parseScore, scoreText } from "./json-text";
import type { KeyReader } from "./key-reader";
import { boundAfter } from "./stream-ids";
import { COLLECTIONS, type Collection } from "./types";

export const SHIFTED = text("A collection changed while it was read, so entries may be missing or repeated.");

export interface PageRequest {
  readonly type: CollectionType;
  /** The number of entries to request. A scan may return more. */
  readonly count: number;
  /** That of the previous page, or else an index, a rank or a stream ID to begin at. */
  readonly cursor?: string;
  /** true: from the last element, the highest score or the newest ID downwards */
  readonly isDescending?: boolean;
  /** The last ID of a stream to read. */
  readonly end?: string;
  /** true: a sorted set is scanned, as hashes and sets always are */
  readonly scans?: boolean;
  /** The pattern of the names that a scan returns. */
  readonly pattern?: string;
  /** true: values of a hash that are too long are left out. The server must support HSCAN … NOVALUES. */
  readonly omitsLongFields?: boolean;
}

export interface Page extends EncodedEntries {
  /** Absent on the last page. */
  readonly cursor?: string;
  /** The cursor after only the first `count` entries, which must be at least one. A scan has none. */
  cursorAfter?(count: number): string | undefined;
  /** The index or rank of the first entry. */
  readonly index?: number;
  /** true: the page may not begin where the previous one ended, so untouched entries may be missing or repeated */
  readonly isShifted?: boolean;
  /** Only if the values of a hash were long: the lengths of those that were left out, by the Latin-1 of their names. */
  readonly longFields?: ReadonlyMap<string, number>;
}

/** Reads the next entries of a collection, at a cost that does not depend on its size. */
export function readPage(reader: KeyReader, request: PageRequest): Promise<Page> {
  const { order, scan }: Collection = COLLECTIONS[request.type];
  if (scan && (order === "none" || request.scans)) return readScanned(reader, request, scan);
  return (order === "index" ? readByIndex : order === "score" ? readByScore : readById)(reader, request);
}

async function readScanned(reader: KeyReader, request: PageRequest, command: string): Promise<Page> {
  const { type, cursor = "0", count, pattern } = request;
  const match = pattern === undefined ? [] : ["MATCH", pattern];
  async function scan(...options: readonly string[]) {
    const reply = await reader.askEncoded([command, cursor, ...match, "COUNT", `${count}`, ...options]);
    const replies = new ReplyReader(reply);
    replies.readArrayLength();
    const next = replies.readLatin1() ?? "";
    if (!/^\d{1,20}$/.test(next)) throw unexpected("a cursor");
    return { value: reply.subarray(replies.at), cursor: next === "0" ? undefined : next };
  }
  async function scanNamesFirst() {
    const step = await scan("NOVALUES");
    const names = new ReplyReader(step.value).listStrings();
    const lengths = await reader.measureFields(names);
    if (lengths.reduce((sum, length) => sum + length, 0) <= MAX_FIELD_BYTES) return scan();
    return { ...step, ...(await readFieldPage(reader, names.toArray(), lengths)) };
  }
  const step = await (type === "hash" && request.omitsLongFields ? withFallback(scanNamesFirst(), scan) : scan());
  return { ...step, type, starts: listEntryStarts(type, step.value) };
}

async function readById(
  reader: KeyReader,
  { type, count, cursor, end, isDescending = false }: PageRequest,
): Promise<Page> {
  const [first, last] = isDescending ? ["+", "-"] : ["-", "+"];
  const command = COLLECTIONS.stream.range[isDescending ? 1 : 0];
  const value = await reader.askEncoded([command, cursor ?? first, end ?? last, "COUNT", `${count}`]);
  const starts = listEntryStarts(type, value);
  const cursorAfter = (taken: number) =>
    boundAfter(readEntryAt(type, value, starts[taken - 1] as number)[0], isDescending);
  return { type, value, starts, cursorAfter, cursor: starts.length < count ? undefined : cursorAfter(starts.length) };
}

/** An index or a rank, and an anchor that describes what came before it: `1000_3fa9…`. */
interface Position {
  readonly index: number;
  readonly anchor?: string;
}

export function parsePosition(cursor = ""): Position {
  const [index, anchor] = cursor.split("_");
  return { index: Number(index), anchor };
}

export const formatPosition = (index: number, anchor: string): string => `${index}_${anchor}`;

export const digestAnchor = (bytes: Buffer | string): string => hash("sha256", bytes).slice(0, 12);

/** Max elements in the anchor of a list. One is not enough, since elements may be equal. */
const MAX_OVERLAP = 8;

/** The anchor is the number of elements that the next page reads again, and their digest. */
async function readByIndex(reader: KeyReader, { type, count, cursor, isDescending }: PageRequest): Promise<Page> {
  const isAtEnd = isDescending && cursor === undefined;
  const { index, anchor } = isAtEnd
    ? { index: Math.max(0, numberIn(await reader.ask("LLEN")) - 1), anchor: undefined }
    : parsePosition(cursor);
  const overlap = Number(anchor?.[0] ?? 0);
  const [low, high] = isDescending ? [index - count + 1, index + overlap] : [index - overlap, index + count - 1];
  const first = Math.max(0, low);
  const value = await reader.askEncoded([COLLECTIONS.list.range[0], `${first}`, `${high}`]);
  const all = listEntryStarts(type, value);
  if (isDescending) all.reverse();
  const repeated = isDescending ? Math.max(0, first + all.length - 1 - index) : index - first;
  const top = isDescending ? first + all.length - 1 - repeated : index;
  const toAnchor = (starts: readonly number[]) =>
    `${starts.length}${digestAnchor(joinEntries({ type, value, starts }))}`;
  const cursorAfter = (taken: number) => {
    const end = repeated + taken;
    const last = all.slice(end - Math.min(MAX_OVERLAP, Math.ceil(taken / 4)), end);
    return formatPosition(isDescending ? top - taken : top + taken, toAnchor(last));
  };
  const starts = all.slice(repeated);
  const hasMore = isDescending ? first > 0 : starts.length === count;
  return {
    type,
    value,
    starts,
    index: top,
    cursorAfter,
    cursor: hasMore && starts.length ? cursorAfter(starts.length) : undefined,
    isShifted: anchor !== undefined && anchor !== toAnchor(all.slice(0, repeated)),
  };
}

/** Looks for the last member at its old rank, then near it, and then where its score begins. */
async function readByScore(reader: KeyReader, request: PageRequest): Promise<Page> {
  const { index, anchor } = parsePosition(request.cursor);
  const near = await readRanks(reader, request, index, anchor === undefined ? 0 : 1, 0);
  if (anchor === undefined || !near.isShifted) return near;
  const { count, isDescending } = request;
  const wider = await readRanks(reader, request, index, count, count);
  if (!wider.isShifted) return wider;
  const rank = await countBefore(reader, decodeScore(anchor), isDescending).catch(ifRefused);
  const far = rank === undefined ? undefined : await readRanks(reader, request, rank, count, count);
  return far && !far.isShifted ? far : wider;
}

/**
 * Reads a page at a rank, with some members before and after it. The response is of one moment, so nothing is missing
 * after the anchor's place. If that is not among them, the page begins at the rank.
 */
async function readRanks(
  reader: KeyReader,
  request: PageRequest,
  rank: number,
  before: number,
  after: number,
): Promise<Page> {
  const { type, count, cursor, isDescending } = request;
  const [first, last] = [Math.max(0, rank - before), rank + count + after - 1];
  const command = COLLECTIONS.zset.range[isDescending ? 1 : 0];
  const value = await reader.askEncoded([command, `${first}`, `${last}`, "WITHSCORES"]);
  const all = listEntryStarts(type, value);
  const isAtEnd = first + all.length <= last;
  const memberAt = (at: number) => readEntryAt(type, value, all[at] as number);

  function findPlace(anchor: string): number | undefined {
    const score = decodeScore(anchor);
    let hasTies = false;
    let at = 0;
    for (; at < all.length; at++) {
      const own = parseScore(memberAt(at)[1] ?? "");
      if (isDescending ? own < score : own > score) break;
      if (own === score && toScoreAnchor(memberAt(at)) === anchor) return at + 1;
      hasTies ||= own === score;
    }
    // The member has left. Its score tells the place if no other member has it, and both neighbors are known.
    return !hasTies && (at > 0 || first === 0) && (at < all.length || isAtEnd) ? at : undefined;
  }

  const { anchor } = parsePosition(cursor);
  const place = anchor === undefined ? 0 : findPlace(anchor);
  const skipped = place ?? rank - first;
  const starts = all.slice(skipped, skipped + count);
  const index = first + skipped;
  const cursorAfter = (taken: number) => formatPosition(index + taken, toScoreAnchor(memberAt(skipped + taken - 1)));
  const hasMore = !isAtEnd || skipped + starts.length < all.length;
  return {
    type,
    value,
    starts,
    index,
    cursorAfter,
    cursor: hasMore ? cursorAfter(starts.length) : undefined,
    isShifted: place === undefined,
  };
}

/** The rank at which a score begins. */
export async function countBefore(reader: KeyReader, score: number, isDescending = false): Promise<number> {
  const bound = `(${scoreText(score)}`;
  return numberIn(await reader.ask("ZCOUNT", ...(isDescending ? [bound, "+inf"] : ["-inf", bound])));
}

/** The anchor in a sorted set: a score as the 16 hexadecimal digits of its double, and the digest of the member. */
function toScoreAnchor([member, score = ""]: TextEntry): string {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(parseScore(score));
  return bytes.toString("hex") + digestAnchor(member);
}

const decodeScore = (anchor: string): number => Buffer.from(anchor.padEnd(16, "0"), "hex").readDoubleBE();
