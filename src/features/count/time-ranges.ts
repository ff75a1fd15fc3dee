import { readTime } from "../../core/input/time";
import type { Decoded } from "../../core/values/decoded";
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

interface TimeRange {
  min: Instant;
  max: Instant;
}

const packRange = ({ min, max }: TimeRange): string =>
  min === max ? min.written : [min.written, max.written].join("\0");

function unpackRange(stored: TimeRange | string | undefined): TimeRange | undefined {
  if (typeof stored !== "string") return stored;
  const [min, max = min] = stored.split("\0").map(parseInstant);
  return min && max && { min, max };
}

/** The earliest and the latest time of each group. */
export class TimeRanges {
  /** the earliest time of all groups */
  earliest: Instant | undefined;
  /** A packed range has the texts of one or two times, in a third of the memory. */
  private readonly ranges = new Map<GroupHandle, TimeRange | string>();

  constructor(private readonly maxUnpacked: number) {}

  get bytes(): number {
    return this.ranges.size * RANGE_BYTES;
  }

  /** Returns false if the group has no range yet, and there is no room for one. */
  add(handle: GroupHandle, time: Instant, hasRoom: boolean): boolean {
    const stored = this.ranges.get(handle);
    const range = unpackRange(stored);
    if (!range && !hasRoom) return false;
    if (range && !isBefore(time, range.min) && !isBefore(range.max, time)) return true;
    // The text may be a view of a whole batch.
    const kept = { ...time, written: Buffer.from(time.written).toString() };
    const widened = range ?? { min: kept, max: kept };
    widened[isBefore(time, widened.min) ? "min" : "max"] = kept;
    if (typeof stored !== "object")
      this.ranges.set(handle, this.ranges.size < this.maxUnpacked ? widened : packRange(widened));
    if (!this.earliest || isBefore(time, this.earliest)) this.earliest = kept;
    return true;
  }

  format(handle: GroupHandle): { readonly min: string; readonly max: string } | undefined {
    const range = unpackRange(this.ranges.get(handle));
    return range && { min: range.min.written, max: range.max.written };
  }
}
