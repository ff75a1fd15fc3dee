import { type Hold, measureHold } from "./holds/hold";
import type { RecordedRow } from "./snapshot";

/** Max lengths that are kept exactly. With more, they are rounded to a power of `STEP`, and so by at most 2%. */
const MAX_EXACT = 100;
const STEP = 1.04;

/** The figures of any number of holds, in bounded memory. */
export class HoldFigures {
  longestWaitMs?: number;
  private holds = 0;
  private expired = 0;
  private shortestMs = Infinity;
  private longestMs?: number;
  private ttlOfLongest?: number;
  private latest?: { at: number; ttl: number };
  /** the number of holds of each length */
  private buckets?: Map<number, number>;
  private isRounded = false;

  add(hold: Hold): void {
    this.holds++;
    if (hold.end === "expired") this.expired++;
    if (hold.owner) this.noteTtl(hold.owner);
    const ms = measureHold(hold);
    if (ms === undefined) return;
    this.noteLength(ms, hold.owner?.ttl);
    this.count(ms, 1);
  }

  noteLength(ms: number, ttl: number | undefined): void {
    if (ms >= (this.longestMs ?? 0)) this.ttlOfLongest = ttl;
    this.shortestMs = Math.min(this.shortestMs, ms);
    this.longestMs = Math.max(this.longestMs ?? 0, ms);
  }

  noteWait(ms: number): void {
    this.longestWaitMs = Math.max(this.longestWaitMs ?? 0, ms);
  }

  merge(other: HoldFigures): this {
    this.holds += other.holds;
    this.expired += other.expired;
    this.shortestMs = Math.min(this.shortestMs, other.shortestMs);
    if (other.longestMs !== undefined) this.noteLength(other.longestMs, other.ttlOfLongest);
    if (other.longestWaitMs !== undefined) this.noteWait(other.longestWaitMs);
    if (other.latest) this.noteTtl(other.latest);
    for (const [bucket, amount] of other.buckets ?? []) this.count(bucket, amount);
    return this;
  }

  summarize(): Pick<RecordedRow, "holds" | "expired" | "medianMs" | "longestMs" | "ttlMs" | "longestWaitMs"> {
    const { holds, expired, longestMs, longestWaitMs } = this;
    const ttl = this.ttlOfLongest ?? this.latest?.ttl;
    return {
      holds,
      ...(expired ? { expired } : {}),
      ...(longestMs === undefined ? {} : { ...(this.buckets && { medianMs: this.findMedian(longestMs) }), longestMs }),
      ...(ttl === undefined ? {} : { ttlMs: ttl === Infinity ? null : Math.round(ttl) }),
      ...(longestWaitMs === undefined ? {} : { longestWaitMs }),
    };
  }

  private findMedian(longestMs: number): number {
    const buckets = [...(this.buckets ?? [])].sort(([one], [other]) => one - other);
    let left = buckets.reduce((sum, [, amount]) => sum + amount, 0) / 2;
    for (const [bucket, amount] of buckets) {
      left -= amount;
      if (left <= 0) return Math.min(longestMs, Math.max(this.shortestMs, bucket));
    }
    return longestMs;
  }

  private noteTtl({ at, ttl }: { readonly at: number; readonly ttl: number }): void {
    this.latest ??= { at, ttl };
    if (at < this.latest.at) return;
    this.latest.at = at;
    this.latest.ttl = ttl;
  }

  private count(ms: number, amount: number): void {
    const bucket = this.isRounded ? STEP ** Math.round(Math.log(Math.max(ms, 0.01)) / Math.log(STEP)) : ms;
    const buckets = this.buckets ?? new Map<number, number>();
    this.buckets = buckets.set(bucket, (buckets.get(bucket) ?? 0) + amount);
    if (this.isRounded || buckets.size <= MAX_EXACT) return;
    this.isRounded = true;
    this.buckets = undefined;
    for (const [exact, holds] of buckets) this.count(exact, holds);
  }
}
