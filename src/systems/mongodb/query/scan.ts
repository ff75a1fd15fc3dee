// Reads the documents that may match a search or count, in the order of a listing.
//
// 1. It sends the filter for the whole rest of the collection, which an index answers at once.
// 2. If that takes too long, it sends the filter for one range of `_id` after the other.
// 3. If the server rejects the filter, or there is no index on `_id`, it reads without it.
//
// After the first batch of a count, a `GroupReader` reads on for as long as it can.
import type { TableResult } from "../../../core/contract/search";
import { hasCode } from "../../../core/failure";
import { BULK_PAGE } from "../../kit/search/bulk-count";
import type { BulkRequest } from "../../kit/search/walk-options";
import { readElements, valueAt } from "../bson/elements";
import { encodeDocument, type Fields } from "../bson/write";
import { isComparable } from "../listing/after-id";
import { type Batch, BatchReader, type Entry, MAX_BATCH, type Position } from "../listing/batches";
import { hasIdOrder } from "../listing/layout";
import type { GroupedEntry, GroupReader } from "./group-reader";
import { type Collection, findFilter, readSamples } from "./narrow";

export interface ScanRequest extends BulkRequest {
  /** The wanted number of documents. */
  readonly size: number;
  readonly needsOnlyIds?: boolean;
}

export interface Found extends Pick<Batch, "gap"> {
  readonly entries: readonly GroupedEntry[];
  readonly isLast: boolean;
  /** True: the server has left out documents. */
  readonly isNarrowed?: boolean;
  /** True: the documents may lack the fields that the request does not name. */
  readonly lacksFields?: boolean;
  readonly table?: TableResult;
}

/** About how much the server reads for one range. */
const RANGE = { documents: 100_000, bytes: 64 * 1024 * 1024 };
/** A cold index can be slow at first, so the whole rest is tried again after 8 ranges, then after 64, and so on. */
const BACKOFF = 8;
/** The documents whose names decide which fields are left out, and the max number of those. */
const [NAME_SAMPLES, MAX_UNUSED] = [50, 200];

export class Scan {
  private position: Position = {};
  private batches = 0;
  private hasFound = false;
  private sent: { readonly request: ScanRequest; readonly filter: Buffer | undefined } | undefined;
  private isRejected = false;
  private timeouts = 0;
  /** The ranges to read before the next request for the whole rest. */
  private rangesLeft = 0;
  /** The top-level names of the first documents. */
  private seenNames: readonly string[] = [];

  constructor(
    private readonly collection: Collection,
    private readonly groups?: GroupReader,
  ) {}

  /** It can be called again after a rejection. */
  async read(request: ScanRequest, signal: AbortSignal): Promise<Found> {
    const { collection, position } = this;
    const { layout, queries } = collection;
    if (!this.sent || this.sent.request.constraint !== request.constraint)
      this.sent = { request, filter: await findFilter(collection, request, signal) };
    const filter = this.isRejected ? undefined : this.sent.filter;
    const projection = this.chooseProjection(request);
    // Without an index, each query may compute or skip much more than it returns.
    const size = hasIdOrder(layout)
      ? Math.max(1, Math.min(request.size, Math.floor(BULK_PAGE.bytes / layout.average)))
      : Math.min(request.size * 2 ** this.batches, MAX_BATCH);
    const read = (query?: Buffer, maxTimeMS?: number) =>
      new BatchReader(queries, collection.name, layout, query, signal, { projection, maxTimeMS }).read(position, size);
    const mayGroup = this.hasFound && this.rangesLeft === 0;
    const grouped = mayGroup && (await this.groups?.read(position, filter, this.listUnused(request), signal));
    let batch: Batch;
    if (grouped) batch = grouped;
    // A position that counts documents is valid only with the same filter.
    else if (!filter || position.scan) batch = await read(filter);
    else if (this.rangesLeft > 0) batch = await this.readRange(filter, read, signal);
    else batch = await read(filter, Math.ceil(queries.time() / 2)).catch((error: unknown) => this.fallBack(error));
    const { next, gap } = batch;
    const isEmpty = !next && !this.hasFound && !batch.entries.length && !request.needsOnlyIds;
    const samples =
      isEmpty && filter && request.constraint ? await readSamples(collection, request.constraint, signal) : [];
    const entries = [
      ...batch.entries,
      ...samples.map((document, index) => ({ document, index, hasUniqueId: !layout.mayRepeat })),
    ];
    if (!this.hasFound) this.seenNames = listNames(entries.slice(0, NAME_SAMPLES));
    this.hasFound ||= entries.length > 0;
    this.position = next ?? position;
    this.batches++;
    return {
      entries,
      gap,
      isLast: !next,
      isNarrowed: filter && !this.isRejected,
      lacksFields: projection !== undefined,
    };
  }

  /** Reads the whole documents of entries that lack fields. One that has been deleted since is left out. */
  async complete(entries: readonly Entry[], signal: AbortSignal): Promise<readonly Entry[]> {
    const { queries, name, layout } = this.collection;
    const ids = entries.flatMap(({ document }) => valueAt(document, "_id") ?? []);
    const reader = new BatchReader(queries, name, layout, encodeDocument({ _id: { $in: ids } }), signal);
    const whole: Entry[] = [];
    for (let position: Position | undefined = {}; position && ids.length;) {
      const batch = await reader.read(position, ids.length);
      whole.push(...batch.entries);
      position = batch.next;
    }
    return whole;
  }

  /**
   * It excludes the fields that the first documents had, instead of including the needed ones. So a name with dots
   * arrives, which no projection can ask for, and so does a misspelled name, for which a count has a hint.
   */
  private chooseProjection({ names, needsOnlyIds }: ScanRequest): Fields | undefined {
    const { layout, queries } = this.collection;
    // A locator depends on the whole document.
    if (needsOnlyIds) return layout.mayRepeat ? undefined : { _id: 1 };
    const unused = hasIdOrder(layout) && !queries.isFerretDb1 ? this.listUnused({ names }) : [];
    return unused.length ? Object.fromEntries(unused.map((name) => [name, 0])) : undefined;
  }

  private listUnused({ names }: BulkRequest): readonly string[] {
    if (!names) return [];
    const needed = new Set(["_id", ...names].map(foldName));
    const unused = this.seenNames.filter((name) => /^[^$.\ufffd]+$/.test(name) && !needed.has(foldName(name)));
    return unused.slice(0, MAX_UNUSED);
  }

  /** Returns an empty batch, since the failed request has used up the time of this one. */
  private fallBack(error: unknown): Batch {
    const isSlow = hasCode(error, "tooLarge");
    if (!isSlow && !hasCode(error, "invalid") && !hasCode(error, "unsupported")) throw error;
    if (isSlow && hasIdOrder(this.collection.layout)) this.rangesLeft = BACKOFF ** ++this.timeouts;
    else this.isRejected = true;
    return { entries: [], next: this.position };
  }

  private async readRange(
    filter: Buffer,
    read: (query?: Buffer) => Promise<Batch>,
    signal: AbortSignal,
  ): Promise<Batch> {
    const { queries, name, layout } = this.collection;
    const { key } = this.position;
    // A range has only `_id`s of one type, so the first batch of each type is read without the filter.
    if (!key || !isComparable(key, key)) return read();
    const [after, upTo] = layout.isDescending ? ["$lt", "$gte"] : ["$gt", "$lte"];
    const skip = Math.min(RANGE.documents, Math.ceil(RANGE.bytes / layout.average));
    const findId = async (sort: Fields | undefined, skipped?: number) => {
      const query = {
        filter: encodeDocument({ _id: { [after]: key } }),
        projection: { _id: 1 },
        sort,
        skip: skipped,
        limit: 1,
      };
      return valueAt((await queries.find(name, query, signal)).documents[0], "_id");
    };
    const end = (await findId(layout.sort, skip)) ?? (await findId({ _id: layout.isDescending ? 1 : -1 }));
    if (!end) return read();
    const batch = await read(encodeDocument({ $and: [filter, { _id: { [after]: key, [upTo]: end } }] }));
    this.rangesLeft--;
    return { ...batch, next: batch.next ?? { key: end } };
  }
}

const foldName = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

const listNames = (entries: readonly Entry[]): readonly string[] => [
  ...new Set(entries.flatMap(({ document }) => readElements(document).map(({ name }) => name.toString()))),
];
