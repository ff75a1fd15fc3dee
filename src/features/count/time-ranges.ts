import type { Decoded } from "../../core/decoded";
import { readTime } from "../../core/input/time";
import { unwrap } from "../search/unwrap";
import type { GroupHandle } from "./group-table";

/** Estimated memory of one group's range. */
const RANGE_BYTES = 400;

export interface Instant {
  /** milliseconds since 1970, and the nanoseconds beyond them */
  readonly ms: number;
  readonly nanos: number;
  readonly written: string;
}

/** The time that a value is. One without a zone counts as UTC, as in sorting. */
export function parseInstant(wrapped: Decoded): Instant | undefined {
  const value = unwrap(wrapped);
  const written = typeof value === "string" ? value.trim() : "";
  const time = readTime(written);
  return typeof time === "object" ? { ms: time.wallClock - (time.offset ?? 0), nanos: time.nanos, written } : undefined;
}

const isBefore = (one: Instant, other: Instant): boolean => (one.ms - other.ms || one.nanos - other.nanos) < 0;

/** The earliest and the latest time of each group. */
export class TimeRanges {
  /** the earliest time of all groups */
  earliest: Instant | undefined;
  private readonly ranges = new Map<GroupHandle, { min: Instant; max: Instant }>();

  get bytes(): number {
    return this.ranges.size * RANGE_BYTES;
  }

  /** Returns false if the group has no range yet, and there is no room for one. */
  add(handle: GroupHandle, time: Instant, hasRoom: boolean): boolean {
    const range = this.ranges.get(handle);
    if (!range && !hasRoom) return false;
    if (range && !isBefore(time, range.min) && !isBefore(range.max, time)) return true;
    // The text may be a view of a whole batch.
    const kept = { ...time, written: Buffer.from(time.written).toString() };
    if (!range) this.ranges.set(handle, { min: kept, max: kept });
    else range[isBefore(time, range.min) ? "min" : "max"] = kept;
    if (!this.earliest || isBefore(time, this.earliest)) this.earliest = kept;
    return true;
  }

  format(handle: GroupHandle): { readonly min: string; readonly max: string } | undefined {
    const range = this.ranges.get(handle);
    return range && { min: range.min.written, max: range.max.written };
  }
}
