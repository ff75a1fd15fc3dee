import type { ValueDecoder } from "../../../core/contract/decoding";
import type { SearchPosition, SearchRequest } from "../../../core/contract/search";
import { gap } from "../../../core/coverage";
import { text } from "../../../core/text";
import { keyNotFound } from "../../kit/keys/not-found";
import type { Content } from "../../kit/search/items";
import { MAX_VALUE_BYTES } from "../../kit/search/read-value";
import type { Part } from "../../kit/search/reading";
import { readLongField } from "../documents/entry";
import type { KeyTarget } from "../keys/target";
import type { Route } from "../replicas/reads";
import { readBatch } from "../values/batches";
import type { BulkReader } from "../values/bulk-reader";
import {
  type ElementRequest,
  type Elements,
  findLastId,
  hasLongFields,
  listEntryStarts,
  readElements,
  readEntryAt,
  type TextEntry,
} from "../values/elements";
import { encodeReply } from "../values/encoding";
import { elementsAtOnce, KeyReader } from "../values/key-reader";
import { readType } from "../values/read-type";
import { isCollection, TYPES } from "../values/types";
import { EntryContents } from "./entry-contents";
import { findTextLiteral, isPlain, lacksLiteral } from "./plain-elements";
import { SeenNames } from "./seen-names";

/** A mask gets a hash with up to this many fields at once, since one of them may name what another one holds. */
const MAX_RECORD_FIELDS = 100;
/** Max bytes of the long fields of one batch, each of which takes a request of its own. */
const MAX_LONG_BYTES = 4 * MAX_VALUE_BYTES;

const NO_TIMES = gap(text("Only the entries of streams have times, so other keys cannot be limited to a range."));
const CHANGED = gap(text("A collection changed while it was read, so entries may be missing or repeated."));
const NO_ENTRIES: Part = { contents: [], bytes: 0, hasEntries: true };

export interface SearchedCollection {
  readonly key: KeyTarget;
  readonly route: Pick<Route, "batch" | "pin">;
  readonly openBulk: (signal: AbortSignal) => Promise<BulkReader>;
  readonly decoder: ValueDecoder;
  /** see `BatchRequest` */
  readonly namesOnly: boolean;
}

/** Begins to read all entries of a collection for a search. Undefined if the key has another type. */
export async function readEntries(
  collection: SearchedCollection,
  getRequest: () => SearchRequest,
  signal: AbortSignal,
): Promise<Part | undefined> {
  const { key, route, decoder, openBulk } = collection;
  const request = getRequest();
  const reader = new KeyReader(route, key.db, key.key, signal);
  const type = await readType(reader);
  if (type === "none") throw keyNotFound(key.key);
  if (type !== "stream" && (request.from || request.to)) return { ...NO_ENTRIES, gaps: [NO_TIMES] };
  if (!isCollection(type)) return undefined;
  const { mask } = request.filter;
  const total = await reader.length(TYPES[type]?.length ?? "");
  const isRecord = mask && type === "hash" && (total ?? 0) <= MAX_RECORD_FIELDS;
  const count = isRecord ? 2 * MAX_RECORD_FIELDS : await elementsAtOnce(reader, total);
  const batch =
    type === "stream" ? await limitStream(await openBulk(signal), key.key, count, request) : { type, count };
  if (!batch) return NO_ENTRIES;
  const contents = new EntryContents(key, type, decoder, mask);
  return new EntryScan(collection, batch, contents, getRequest, request.from || request.to ? undefined : total).next(
    signal,
  );
}

/** Limits a stream to the range, and to its current end, which a producer could keep moving. Undefined if that is empty. */
async function limitStream(
  bulk: BulkReader,
  key: Buffer,
  count: number,
  { from, to, order }: SearchRequest,
): Promise<ElementRequest | undefined> {
  const toTime = (position?: SearchPosition) => (position && "time" in position ? position.time : undefined);
  const [first = 0, end] = [toTime(from), toTime(to)];
  if (end !== undefined && end <= 0) return undefined;
  const low = `${Math.max(0, first)}`;
  const cursor = end === undefined ? "+" : `${end - 1}`;
  const newestFirst = { type: "stream", count, cursor, end: low, isNewestFirst: true } as const;
  if (order !== "oldest") return newestFirst;
  const last = await readElements(bulk, key, { ...newestFirst, count: 1 });
  return last.length ? { type: "stream", count, cursor: low, end: findLastId(last.value) } : undefined;
}

/** Reads a collection batch by batch, and notices if other clients have moved or removed entries in between. */
class EntryScan {
  private cursor: string | undefined;
  private read = 0;
  /** the last entry so far of a list or sorted set. The next batch begins with it, unless the positions have shifted. */
  private last: TextEntry | undefined;
  private readonly seen = new SeenNames();

  /** @param total the number of entries at the beginning, if it is known */
  constructor(
    private readonly collection: SearchedCollection,
    private readonly batch: ElementRequest,
    private readonly contents: EntryContents,
    private readonly getRequest: () => SearchRequest,
    private readonly total: number | undefined,
  ) {}

  /** It can be called again after a rejection. */
  async next(signal: AbortSignal): Promise<Part> {
    const { collection, batch, last, seen, total } = this;
    const { type, count } = batch;
    const repeated = last ? 1 : 0;
    const first = this.read - repeated;
    const request = { ...batch, cursor: last ? `${first}` : (this.cursor ?? batch.cursor), count: count + repeated };
    const { key } = collection.key;
    const bulk = await collection.openBulk(signal);
    const isLong = type === "hash" && collection.namesOnly && (await hasLongFields(bulk, key, request));
    const { value, cursor } = await (isLong
      ? readLongFields(collection, request, signal)
      : readElements(bulk, key, request));
    const stored = listEntryStarts(type, value);
    const toEntry = (start: number) => readEntryAt(type, value, start);
    const unseen = type === "hash" || type === "set" ? seen.selectNew(value, stored) : undefined;
    const starts = unseen?.starts ?? stored;
    const search = this.getRequest();
    let contents: readonly Content[] = [];
    // A mask needs the repeated entry, too: it may name the next one.
    if (search.filter.mask || isLong || !isPlain(key, value, collection.decoder))
      contents = (await this.contents.build(starts.map(toEntry), first, signal)).slice(repeated);
    else if (!lacksLiteral(value, findTextLiteral(search.filter)))
      contents = this.contents.buildPlain(value, starts.slice(repeated), this.read, search);
    const length = Math.max(0, starts.length - repeated);
    unseen?.remember();
    this.cursor = cursor;
    this.read += length;
    this.last = type === "list" || type === "zset" ? stored.slice(-1).map(toEntry)[0] : undefined;
    // What is appended to a list meanwhile could keep the search from ever ending.
    const isEnd = cursor === undefined || (batch.type === "list" && total !== undefined && this.read >= total);
    const isOff = isEnd && total !== undefined && (this.read < total || (this.read > total && seen.isFull));
    return {
      contents,
      hasEntries: true,
      ruledOut: length - contents.length,
      bytes: value.length,
      gaps: isOff || (last && !isSame(last, stored.slice(0, 1).map(toEntry)[0])) ? [CHANGED] : [],
      ...(!isEnd && { next: (inner) => this.next(inner), nextSize: MAX_VALUE_BYTES }),
    };
  }
}

/** The next fields of a hash, with a request for each long value. One that is too long is a null. */
async function readLongFields(
  { route, key }: SearchedCollection,
  request: ElementRequest,
  signal: AbortSignal,
): Promise<Omit<Elements, "length">> {
  const reader = new KeyReader(route, key.db, key.key, signal);
  const { entries, cursor } = await readBatch(reader, { ...request, namesOnly: true, scans: true });
  const strings: (Buffer | null)[] = [];
  let room = MAX_LONG_BYTES;
  for (const { name, content } of entries) {
    if (typeof content !== "number") strings.push(name, content);
    else if (content > Math.min(room, MAX_VALUE_BYTES)) strings.push(name, null);
    else {
      room -= content;
      strings.push(name, (await readLongField(reader, name, content)) ?? null);
    }
  }
  return { value: encodeReply(strings), cursor };
}

const isSame = (one: TextEntry, other: TextEntry | undefined): boolean => one[0] === other?.[0] && one[1] === other[1];
