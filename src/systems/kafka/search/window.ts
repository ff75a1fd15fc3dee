import { type Fetched, readableEnd } from "../client/fetch";
import { greater, type Isolation, lesser } from "../client/offsets";
import { MalformedError } from "../client/protocol/schema";
import { type RecordBatch, readBatchesBefore } from "../client/records/batch";
import { type Outcome, Transactions } from "../client/records/log";
import { KEPT_MS } from "../records/page-cache";
import type { SearchRange } from "./ranges";

/** bytes per read of a partition: small at first, so that the first hits appear soon, and the maximum */
const FIRST_BYTES = 256 * 1024;
const MAX_BYTES = 4 * 1024 * 1024;
/** assumed bytes per offset, until it is known */
const DENSITY = 512;
/** how many times wider a window may be than the last one, since compaction may have left gaps */
const WIDER = 16;
/** Windows are requested with some extra bytes, so that one request is usually enough. */
const SPARE = 1.03;
const MIN_BYTES = 64 * 1024;
/** bytes of an incomplete window that are kept; if there are more, a narrower one is read */
const MAX_HELD_BYTES = 16 * 1024 * 1024;

export interface FetchedBatch {
  readonly batch: RecordBatch;
  readonly outcome: Outcome;
}

/** Consecutive batches that contain all records from `low` to `high` (exclusive). */
export interface Chunk {
  readonly range: SearchRange;
  readonly batches: readonly FetchedBatch[];
  readonly low: bigint;
  readonly high: bigint;
  /** the memory that the batches are views of */
  readonly responses: readonly ArrayBufferLike[];
  /** by `performance.now`: from then on, a later step fetches these offsets again */
  readonly expiresAt: number;
  /** true: these offsets were deleted before they could be read */
  readonly isDeleted?: boolean;
}

/**
 * Decides which part of a partition to read next. Oldest first, it simply continues. Newest first, it reads windows of
 * offsets further and further back. Each is read from its beginning to its end, since a log can only be read forwards.
 * Their width depends on the density of the log.
 */
export class PartitionWindows {
  isolation: Isolation = 1;
  /** the first offset that was not read yet; the range itself says what was not searched yet */
  private low: bigint;
  private high: bigint;
  /** size of the next window in bytes */
  private size: number;
  /** width of the next window in offsets */
  private width: bigint;
  /** position within the current window; undefined: at its beginning */
  private at?: bigint;
  private held: FetchedBatch[] = [];
  private responses: ArrayBufferLike[] = [];
  private heldBytes = 0;
  private readonly maxBytes: number;

  /** true: the last response has not completed a chunk */
  isUnfinished = false;

  /** @param maxBytes largest number of bytes per request */
  constructor(
    readonly range: SearchRange,
    private readonly isNewest: boolean,
    maxBytes: number,
  ) {
    this.low = range.low;
    this.high = range.high;
    this.maxBytes = Math.min(maxBytes, MAX_BYTES);
    this.size = range.density === undefined ? Math.min(FIRST_BYTES, this.maxBytes) : this.maxBytes;
    this.width = estimateWidth(this.size, range.density);
  }

  /** bytes to request */
  get bytes(): number {
    if (!this.isNewest) return this.size;
    const left = Number(this.high - this.offset) * (this.range.density ?? DENSITY);
    return Math.ceil(Math.min(this.maxBytes, Math.max(MIN_BYTES, left * SPARE)));
  }

  get isDone(): boolean {
    return this.low >= this.high;
  }

  /** offset to read from */
  get offset(): bigint {
    return this.at ?? this.begin;
  }

  /**
   * Processes an answer of the broker.
   * @param isFirst whether the partition was the first in the request, since only that one always gets a batch,
   * however large
   * @returns a chunk to search; undefined if the partition must be requested once more; "ended" if the
   * log ends before the range
   */
  take(fetched: Fetched, isFirst: boolean): Chunk | "ended" | undefined {
    const from = this.offset;
    const { batches, next } = readBatchesBefore(fetched.records, this.high);
    this.isUnfinished = true;
    if (next === undefined) {
      if (fetched.records.length && isFirst) throw new MalformedError("a batch that is cut off");
      if (this.isolation === 1 && from >= fetched.lastStableOffset && from < fetched.highWatermark) {
        this.isolation = 0;
        return undefined;
      }
      // After a change of the leader, the log may be shorter, for a moment or for good.
      if (from >= fetched.highWatermark) return "ended";
      if (!isFirst) return undefined;
      // Compaction has removed these offsets, as `fetchLogs` has checked.
      return this.windowEnd(readableEnd(fetched, this.isolation));
    }
    const transactions = new Transactions(fetched.aborted, fetched.lastStableOffset);
    for (const batch of batches) {
      const outcome = transactions.outcome(batch);
      if (batch.lastOffset >= from) this.held.push({ batch, outcome });
    }
    this.heldBytes += fetched.records.length;
    this.responses.push(fetched.records.buffer);
    if (next <= from) throw new MalformedError("batches from before the offset asked for");
    return this.windowEnd(next);
  }

  /**
   * Called at the end of a step. An incomplete window is halved for the next step. Otherwise, a slow connection would
   * never complete it, and start it again each time.
   */
  leave(): void {
    if (this.at !== undefined) this.narrow((this.high - this.begin) / 2n);
  }

  /** The log now begins at `start`. Returns the deleted offsets once they are next in the order of the search. */
  cutOff(start: bigint): Chunk | undefined {
    if (this.splitAt(start)) return undefined;
    this.restart();
    const { range, low } = this;
    this.low = lesser(start, this.high);
    return {
      range,
      batches: [],
      responses: [],
      expiresAt: Number.POSITIVE_INFINITY,
      low,
      high: this.low,
      isDeleted: true,
    };
  }

  /** Newest first, reads the part of the window from `offset` on by itself. Returns false if there is no such part. */
  splitAt(offset: bigint): boolean {
    if (!this.isNewest || offset <= this.offset || offset >= this.high) return false;
    this.range.boundary = offset;
    this.restart();
    return true;
  }

  private get begin(): bigint {
    if (!this.isNewest) return this.low;
    const { boundary = this.low } = this.range;
    return greater(this.high - this.width, boundary < this.high ? greater(boundary, this.low) : this.low);
  }

  private windowEnd(next: bigint): Chunk | undefined {
    if (this.isNewest && next < this.high) {
      this.at = next;
      if (this.heldBytes > MAX_HELD_BYTES && this.high - this.begin > 1n) {
        this.narrow((this.high - this.begin) / 4n);
        this.restart();
      }
      return undefined;
    }
    const first = this.held[0]?.batch.firstOffset;
    // The first batch is complete, even if it begins before the window, so it need not be read again.
    const low = first === undefined ? this.begin : greater(lesser(first, this.begin), this.low);
    const high = this.isNewest ? this.high : lesser(next, this.high);
    const expiresAt = performance.now() + KEPT_MS[this.held.at(-1)?.outcome === "unstable" ? "unstable" : "stable"];
    const chunk = { range: this.range, batches: this.held, responses: this.responses, expiresAt, low, high };
    this.isUnfinished = false;
    this.size = Math.min(this.size * 2, this.maxBytes);
    const bytes = this.held.reduce((sum, { batch }) => sum + batch.size, 0);
    this.range.density = Math.ceil(bytes / Number(greater(high - low, 1n)));
    if (this.isNewest) {
      this.width = lesser(estimateWidth(this.size, this.range.density), greater(high - low, 1n) * BigInt(WIDER));
      this.high = low;
    } else this.low = high;
    this.restart();
    return chunk;
  }

  /** Makes the next windows narrower, including those of later steps, which only know the density. */
  private narrow(width: bigint): void {
    this.width = greater(width, 1n);
    this.range.density = Math.ceil(this.maxBytes / Number(this.width));
  }

  private restart(): void {
    this.at = undefined;
    this.held = [];
    this.responses = [];
    this.heldBytes = 0;
    this.isolation = 1;
  }
}

const estimateWidth = (bytes: number, density = DENSITY): bigint =>
  BigInt(Math.ceil(bytes / SPARE / Math.max(1, density)));
