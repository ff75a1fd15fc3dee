import type { SearchedItem } from "../../../core/contract/search";
import type { Outcome } from "../client/records/log";
import type { LogRecord } from "../client/records/record-cursor";
import type { SearchRange } from "./ranges";

/** largest size in bytes of the records that one step returns */
const MAX_BYTES = 32 * 1024 * 1024;
/** estimated memory of a hit without its record */
const HIT_BYTES = 100;

export interface Hit {
  readonly range: SearchRange;
  readonly record: LogRecord;
  readonly item: SearchedItem;
  readonly found: string;
  readonly outcome: Outcome;
}

/** What a search has done so far. */
export interface Tally {
  /** The number of offsets that were searched. */
  passed: number;
  /** The number of hits, and the size of their records. */
  found: number;
  foundBytes: number;
  /** The number of hits on finished pages. A caller that has asked for many pages will probably ask for more. */
  paged: number;
  /** The expected size of all responses. */
  requestedBytes: number;
}

/** What a page still has room for. Both are infinite if the whole range is counted or printed. */
export interface Room {
  readonly hits: number;
  readonly bytes: number;
}

/** The next match of a partition. */
export interface Head {
  readonly time: bigint;
  /** the size of the record */
  readonly bytes: number;
  /** undefined while the record is offered to a printer */
  readonly hit: Hit | undefined;
}

/** The matches in one partition, in the order of the search. */
export interface HitSource {
  readonly range: SearchRange;
  /** The position among the sources, which orders those that have the same time and partition number. */
  readonly index: number;
  readonly head: Head | undefined;
  /** whether there may be matches after those that `findHead` finds */
  readonly hasMore: boolean;
  /** Prints the head and moves on. Returns false if it has to become a hit. */
  printHead(): boolean;
  takeHead(hits: Hit[]): void;
  findHead(needsHit?: boolean): Promise<void>;
}

/**
 * Merges the matches of the partitions by time. It always continues the partition that has `reached` least far, and
 * stops if that one's records have not arrived. The order therefore depends only on the logs.
 */
export class HitMerge {
  readonly hits: Hit[] = [];
  /** The size of the records that were taken or printed. */
  bytes = 0;
  private count = 0;

  constructor(
    private readonly limits: Room,
    private readonly isNewest: boolean,
    private readonly tally: Tally,
  ) {}

  get room(): Room {
    return { hits: this.limits.hits - this.count, bytes: this.limits.bytes - this.bytes };
  }

  get hasEndedPage(): boolean {
    return this.count >= this.limits.hits || this.bytes >= this.limits.bytes;
  }

  get isFull(): boolean {
    return this.hasEndedPage || this.bytes + this.count * HIT_BYTES >= MAX_BYTES;
  }

  /** Sorts sources in the order in which the merge needs them. */
  sort<Source extends HitSource>(sources: readonly Source[]): Source[] {
    return sources.toSorted(this.compare);
  }

  takeInOrder(sources: readonly HitSource[]): Promise<void> {
    return this.take(sources, true);
  }

  /** Takes the matches that have arrived, without waiting for the other partitions. */
  takeAvailable(sources: readonly HitSource[]): Promise<void> {
    return this.take(sources, false);
  }

  private async take(sources: readonly HitSource[], waits: boolean): Promise<void> {
    const queue = this.sort(sources).reverse();
    for (let source = queue.pop(); source && !this.isFull; source = queue.pop()) {
      const { head, range } = source;
      const { reached } = range;
      if (head) {
        if (head.hit) source.takeHead(this.hits);
        else if (!source.printHead()) {
          await source.findHead(true);
          source.takeHead(this.hits);
        }
        this.add(head);
        if (this.isFull) return;
      }
      if (!source.head) await source.findHead();
      if (source.head || range.reached !== reached) insertSorted(queue, source, this.compare);
      else if (source.hasMore && waits) return;
    }
  }

  private add({ bytes }: Head): void {
    this.count++;
    this.bytes += bytes;
    this.tally.found++;
    this.tally.foundBytes += bytes;
  }

  /** A partition of which nothing is known comes first, since it may have any time. */
  private readonly compare = (one: HitSource, other: HitSource): number => {
    const time = one.range.reached;
    const otherTime = other.range.reached;
    if (time === otherTime) return one.range.partition - other.range.partition || one.index - other.index;
    if (time === undefined) return -1;
    if (otherTime === undefined) return 1;
    return this.isNewest ? otherTime - time : time - otherTime;
  };
}

/** Inserts into a queue whose first item is at the end. */
function insertSorted<T>(queue: T[], item: T, compare: (one: T, other: T) => number): void {
  let low = 0;
  for (let high = queue.length; low < high;) {
    const middle = (low + high) >> 1;
    if (compare(queue[middle] as T, item) < 0) high = middle;
    else low = middle + 1;
  }
  for (let at = queue.length; at > low; at--) queue[at] = queue[at - 1] as T;
  queue[low] = item;
}
