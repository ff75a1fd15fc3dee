import type { EntryAge } from "../../core/contract/locks";
import { duration, type Text, text } from "../../core/text";
import type { Holder } from "./snapshot";

/** The latest moment at which a holder can have acquired a lock. "Held For" counts from it, and so is a lower bound. */
export interface HoldStart {
  /** milliseconds since 1970 by the local clock */
  readonly since: number;
  /**
   * value: the holder wrote the time · seen: the first sample that showed it · remembered: from before a reload, with
   * the same expiry · resumed: from before a reload, with the same holder
   */
  readonly by: EntryAge["by"] | "value" | "seen" | "remembered" | "resumed";
}

export const earlier = (one: HoldStart, other: HoldStart | undefined): HoldStart =>
  other && other.since < one.since ? other : one;

/**
 * The start that a holder wrote into the lock. Its clock is assumed to agree with the server's.
 * @param clockOffset milliseconds that the server's clock is ahead of the local one
 */
export function findWrittenStart({ parts }: Holder, clockOffset = 0): HoldStart | undefined {
  const since = parts.find(({ part }) => part === "since")?.value;
  return typeof since === "number" ? { since: since - clockOffset, by: "value" } : undefined;
}

/** The age that all masters of the holder confirm. */
export function findCommonAge(winners: readonly { readonly age?: EntryAge }[]): EntryAge | undefined {
  let latest: EntryAge | undefined;
  for (const { age } of winners) {
    if (!age) return undefined;
    if (!latest || age.since > latest.since) latest = age;
  }
  return latest;
}

/** How the start of a hold is known. @param heldFor milliseconds */
export function explainStart({ by }: HoldStart, heldFor: number): Text {
  switch (by) {
    case "value":
      return text("The holder wrote its start time into the lock, by its own clock.");
    case "idle":
      return text(
        "The hold time counts from the last use of the key before it was first read here (OBJECT IDLETIME). An attempt to acquire it is a use, so it may have been held longer.",
      );
    case "created":
      return text(
        "The hold time counts from the creation of a znode in its queue, after which none has left the queue.",
      );
    case "remembered":
      return text("The hold time was measured in an earlier window or run. The lock's expiry has not changed since.");
    case "resumed":
      return text("The hold time continues from an earlier window, which saw the same holder.");
    case "seen":
      return text("This holder was first seen {0} ago. When it acquired the lock is not known.", duration(heldFor));
  }
}
