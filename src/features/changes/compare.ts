import type { ItemState } from "../../core/contract/changes";
import { duration, size, type Text, text } from "../../core/text";
import type { Change } from "./change";
import { hashValue } from "./copy";

/** Milliseconds by which two readings of the same expiry may differ: some servers count in whole seconds. */
export const EXPIRY_TOLERANCE = 2_000;

/** When the two scans of an item began, in milliseconds since 1970. */
export interface ScanTimes {
  readonly markedAt: number;
  readonly comparedAt: number;
}

/** Undefined if the item has not changed. `note` names a difference that its values do not show. */
export function compareStates(before: ItemState, after: ItemState, times: ScanTimes): { note?: Text } | undefined {
  if (before.type !== after.type) return { note: text("Its type changed from {0} to {1}.", before.type, after.type) };
  const note = compareExpiry(before, after, times);
  if (note) return { note };
  if (hasContent(before) || hasContent(after)) return isContentChanged(before, after) ? {} : undefined;
  if (before.size !== undefined && after.size !== undefined && before.size !== after.size)
    return { note: text("Its size changed from {0} to {1}.", size(before.size), size(after.size)) };
  const isWritten = before.sequence && after.sequence && before.sequence !== after.sequence;
  return isWritten ? { note: text("It was written again, perhaps with the same value.") } : undefined;
}

const hasContent = ({ value, digest }: ItemState): boolean => value !== undefined || digest !== undefined;

/** False if one of the contents is unknown, for which the scan has a gap. */
export function isContentChanged(before: ItemState, after: ItemState): boolean {
  if (before.value && after.value) return Buffer.compare(before.value, after.value) !== 0;
  const [one, other] = [before, after].map(({ value, digest }) => (value ? hashValue(value) : digest));
  return one !== undefined && other !== undefined && Buffer.compare(one, other) !== 0;
}

/**
 * Writing a cached value again renews its time to live, which is no change. A server does not tell the original time to
 * live, so a renewal is anything that at most doubles the time that was left.
 */
function compareExpiry(
  { expiresAt: before }: ItemState,
  { expiresAt: after }: ItemState,
  { markedAt, comparedAt }: ScanTimes,
): Text | undefined {
  if (before === undefined || after === undefined || before === after) return undefined;
  if (after === null) return text("Its time to live was removed.");
  const left = Math.max(0, after - comparedAt);
  if (before === null) return text("A time to live was set; {0} left.", duration(left));
  if (after < before - EXPIRY_TOLERANCE) return text("Its time to live was shortened; {0} left.", duration(left));
  const isExtended = left > 2 * Math.max(0, before - markedAt) + EXPIRY_TOLERANCE;
  return isExtended ? text("Its time to live was extended; {0} left.", duration(left)) : undefined;
}

/** Whether the time to live of an item that is gone has ended by now. */
export const isExpired = ({ expiresAt }: ItemState, now: number): boolean =>
  typeof expiresAt === "number" && expiresAt <= now + EXPIRY_TOLERANCE / 2;

/** Whether a change has written new content. */
export const isRewritten = (change: Change): boolean =>
  change.kind === "added" ||
  (change.kind === "changed" && isContentChanged(change.before as ItemState, change.after as ItemState));
