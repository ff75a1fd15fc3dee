// What XINFO proves about a group. The stream is read before its groups, so a fast consumer never looks overtaken.
import type { StreamFigures } from "../../../core/contract/queue-figures";
import type { GroupInfo, StreamInfo } from "../values/xinfo";

export interface Undelivered {
  /** undefined: unknown */
  readonly entries?: bigint;
  /** false: the entries should be counted */
  readonly isExact: boolean;
}

/**
 * The `lag` of XINFO GROUPS is missing before Redis 7 and nil after XDEL. It is too high once a group has skipped deleted
 * or trimmed entries (redis/redis#13337, #13957, valkey-io/valkey#1951).
 */
export function countUndelivered(stream: StreamInfo, { lastDelivered, lag }: GroupInfo): Undelivered {
  const { length, added, first, lastGenerated, maxDeleted = 0n } = stream;
  if (first === undefined || lastDelivered >= lastGenerated) return { entries: 0n, isExact: true };
  if (lastDelivered < first) return { entries: length, isExact: true };
  const isPlausible = lag !== undefined && lag >= 0n && lag < length && maxDeleted <= lastDelivered;
  return isPlausible ? { entries: lag, isExact: added === length } : { isExact: false };
}

/** Entries that left the start of the stream before they were delivered; undefined if there are none. */
export function countLost(stream: StreamInfo, group: GroupInfo): StreamFigures["lost"] {
  const { lastDelivered, read } = group;
  const { length, added, first, lastGenerated, maxDeleted = 0n } = stream;
  if (lastDelivered >= (first ?? lastGenerated) || added === length) return undefined;
  const position = lastDelivered === 0n ? 0n : read;
  const removed = added === undefined || position === undefined ? undefined : added - length - position;
  if (removed !== undefined && removed <= 0n) return undefined;
  // The counters do not tell entries that were deleted in the middle from those that were trimmed.
  if (first !== undefined && maxDeleted > first) return "unknown";
  return removed ?? (isLossCertain(stream, group) ? "some" : "unknown");
}

/** Whether the ids alone prove a loss, for a group whose position is before the stream's first entry. */
export const isLossCertain = ({ first, maxDeleted = 0n }: StreamInfo, { lastDelivered }: GroupInfo): boolean =>
  first === undefined || maxDeleted > lastDelivered;
