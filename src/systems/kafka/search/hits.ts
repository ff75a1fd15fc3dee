import type { LogRecord } from "../client/records/batch";
import type { Outcome } from "../client/records/log";
import { ownRecord } from "./item";
import type { SearchRange } from "./ranges";

/** largest size in bytes of the records that one step returns */
const MAX_BYTES = 32 * 1024 * 1024;

export interface Hit {
  readonly range: SearchRange;
  readonly record: LogRecord;
  readonly found: string;
  readonly outcome: Outcome;
  /** The record's time, adjusted so that the hits of one partition keep their order. */
  readonly rank: bigint;
}

/**
 * The matches of one step. If there are too many, the last ones are dropped, and their ranges are searched again in the
 * next step.
 */
export class Hits {
  private list: Hit[] = [];
  private bytes = 0;
  private readonly ranks = new Map<SearchRange, bigint>();
  private readonly counts = new Map<SearchRange, number>();
  /** ranges that must be searched again after their last hit */
  private readonly cut = new Set<SearchRange>();

  constructor(
    private readonly limit: number,
    private readonly isNewest: boolean,
  ) {}

  get isFull(): boolean {
    return this.list.length >= this.limit;
  }

  get isEmpty(): boolean {
    return this.list.length === 0;
  }

  /** Whether this step needs no more records of a partition. */
  isOver(range: SearchRange): boolean {
    return this.cut.has(range) || (this.counts.get(range) ?? 0) >= this.limit;
  }

  /** Whether hits of this partition were dropped. */
  isCut(range: SearchRange): boolean {
    return this.cut.has(range);
  }

  /** Ends the search of a partition in this step. The rest is searched again in the next one. */
  stop(range: SearchRange): void {
    this.cut.add(range);
  }

  add(hit: Omit<Hit, "rank">): void {
    const { range, record } = hit;
    const before = this.ranks.get(range);
    const { timestamp } = record;
    const isInOrder = before === undefined || (this.isNewest ? timestamp <= before : timestamp >= before);
    const rank = isInOrder ? timestamp : before;
    this.ranks.set(range, rank);
    this.counts.set(range, (this.counts.get(range) ?? 0) + 1);
    this.list.push({ ...hit, record: ownRecord(record), rank });
    this.bytes += estimateSize(record);
    if (this.bytes > MAX_BYTES * 2) this.take();
  }

  /** The first hits in the order of the search, as many as the limits allow. */
  take(): readonly Hit[] {
    this.list.sort((one, other) => {
      if (one.rank === other.rank) return 0;
      return one.rank > other.rank === this.isNewest ? -1 : 1;
    });
    let room = 0;
    for (let bytes = 0; room < Math.min(this.limit, this.list.length); room++) {
      bytes += estimateSize((this.list[room] as Hit).record);
      if (bytes > MAX_BYTES && room > 0) break;
    }
    for (const { range, record } of this.list.splice(room).reverse()) {
      this.cut.add(range);
      if (this.isNewest) range.high = record.offset + 1n;
      else range.low = record.offset;
    }
    this.bytes = this.list.reduce((sum, { record }) => sum + estimateSize(record), 0);
    return this.list;
  }
}

const estimateSize = ({ key, value, headers }: LogRecord): number =>
  headers.reduce(
    (sum, header) => sum + header.key.length + (header.value?.length ?? 0),
    100 + (key?.length ?? 0) + (value?.length ?? 0),
  );
