import type { ValueDecoder } from "../../../core/contract/decoding";
import type { SearchPosition, SearchRequest } from "../../../core/contract/search";
import { gap } from "../../../core/coverage";
import { text } from "../../../core/text";
import { keyNotFound } from "../../kit/keys/not-found";
import { MAX_VALUE_BYTES } from "../../kit/search/read-value";
import type { Part } from "../../kit/search/reading";
import { readType } from "../documents/document";
import { elementsAtOnce, KeyReader } from "../documents/key-reader";
import { type BatchRequest, readBatch } from "../entries/batches";
import type { StoredEntry } from "../entries/stored-entry";
import { computeVersion, digest } from "../entries/target";
import type { Route } from "../replicas/reads";
import { isCollection, TYPES } from "../tree/keys";
import type { KeyTarget } from "../tree/target";
import { EntryContents } from "./entry-contents";

/** Max names that are remembered of a scan, which returns entries again if the server shrinks its hash table. */
const MAX_SEEN = 1_000_000;
/** Longer names are remembered by their digest. */
const MAX_SEEN_BYTES = 40;
/** A mask gets a hash with up to this many fields at once, since one of them may name what another one holds. */
const MAX_RECORD_FIELDS = 100;

const NO_TIMES = gap(text("Only the entries of streams have times, so other keys cannot be limited to a range."));
const CHANGED = gap(text("A collection changed while it was read, so entries may be missing or repeated."));
const NO_ENTRIES: Part = { contents: [], bytes: 0, hasEntries: true };

export interface SearchedCollection {
  readonly key: KeyTarget;
  readonly route: Pick<Route, "batch">;
  readonly decoder: ValueDecoder;
  /** see `BatchRequest` */
  readonly namesOnly: boolean;
}

/** Begins to read all entries of a collection for a search. Undefined if the key has another type. */
export async function readEntries(
  collection: SearchedCollection,
  request: SearchRequest,
  signal: AbortSignal,
): Promise<Part | undefined> {
  const { key, route, decoder, namesOnly } = collection;
  const reader = new KeyReader(route, key.db, key.key, signal);
  const type = await readType(reader);
  if (type === "none") throw keyNotFound(key.key);
  if (type !== "stream" && (request.from || request.to)) return { ...NO_ENTRIES, gaps: [NO_TIMES] };
  if (!isCollection(type)) return undefined;
  const { mask } = request.filter;
  const total = await reader.length(TYPES[type]?.length ?? "");
  const isRecord = mask && type === "hash" && (total ?? 0) <= MAX_RECORD_FIELDS;
  const count = isRecord ? 2 * MAX_RECORD_FIELDS : await elementsAtOnce(reader, total);
  const all: BatchRequest = { type, count, namesOnly, scans: false, reversed: type === "zset" };
  const batch = type === "stream" ? await limitStream(reader, all, request) : all;
  if (!batch) return NO_ENTRIES;
  const contents = new EntryContents(key, type, decoder, mask);
  return new EntryScan(collection, batch, contents, request.from || request.to ? undefined : total).next(signal);
}

/** Limits a stream to the range, and to its current end, which a producer could keep moving. Undefined if that is empty. */
async function limitStream(
  reader: KeyReader,
  batch: BatchRequest,
  { from, to, order }: SearchRequest,
): Promise<BatchRequest | undefined> {
  const toTime = (position?: SearchPosition) => (position && "time" in position ? position.time : undefined);
  const [first = 0, end] = [toTime(from), toTime(to)];
  if (end !== undefined && end <= 0) return undefined;
  const low = `${Math.max(0, first)}`;
  const newestFirst = { ...batch, start: { id: end === undefined ? "+" : `${end - 1}` }, end: low };
  if (order !== "oldest") return newestFirst;
  const [last] = (await readBatch(reader, { ...newestFirst, count: 1 })).entries;
  return last && { ...batch, reversed: true, start: { id: low }, end: last.name.toString() };
}

/** Reads a collection batch by batch, and notices if other clients have moved or removed entries in between. */
class EntryScan {
  private cursor: string | undefined;
  private read = 0;
  /** the last entry so far of a list or sorted set. The next batch begins with it, unless the positions have shifted. */
  private last: StoredEntry | undefined;
  private readonly seen = new Set<string>();

  /** @param total the number of entries at the beginning, if it is known */
  constructor(
    private readonly collection: SearchedCollection,
    private readonly batch: BatchRequest,
    private readonly contents: EntryContents,
    private readonly total: number | undefined,
  ) {}

  /** It can be called again after a rejection. */
  async next(signal: AbortSignal): Promise<Part> {
    const { collection, batch, last, seen, total } = this;
    const reader = new KeyReader(collection.route, collection.key.db, collection.key.key, signal);
    const position = last ? { cursor: `${last.position}`, count: batch.count + 1 } : { cursor: this.cursor };
    const { entries: stored, cursor } = await readBatch(reader, { ...batch, ...position });
    const isScanned = batch.type === "hash" || batch.type === "set";
    const entries = isScanned ? stored.filter((entry) => !seen.has(identify(entry))) : stored;
    // A mask needs the repeated entry, too: it may name the next one.
    const contents = (await this.contents.build(reader, entries, signal)).slice(last ? 1 : 0);
    if (isScanned && seen.size < MAX_SEEN) for (const entry of entries) seen.add(identify(entry));
    this.cursor = cursor;
    this.read += contents.length;
    this.last = stored[0]?.position === undefined ? undefined : stored.at(-1);
    // What is appended to a list meanwhile could keep the search from ever ending.
    const isEnd = cursor === undefined || (batch.type === "list" && total !== undefined && this.read >= total);
    const isOff = isEnd && total !== undefined && (this.read < total || (this.read > total && seen.size >= MAX_SEEN));
    return {
      contents,
      hasEntries: true,
      bytes: contents.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0),
      gaps: isOff || (last && !isSame(last, stored[0])) ? [CHANGED] : [],
      ...(!isEnd && { next: (inner) => this.next(inner), nextSize: MAX_VALUE_BYTES }),
    };
  }
}

const identify = ({ name }: StoredEntry): string =>
  name.length > MAX_SEEN_BYTES ? digest(name) : name.toString("latin1");

const isSame = (one: StoredEntry, other: StoredEntry | undefined): boolean =>
  other !== undefined && one.name.equals(other.name) && computeVersion(one.content) === computeVersion(other.content);
