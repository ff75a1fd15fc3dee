import type { StreamFigures } from "../../../core/contract/queue-figures";
import type { Connection, SessionContext } from "../../../core/contract/system";
import type { EntryId } from "../values/stream-ids";
import { countLost, isLossCertain } from "./backlog";
import type { Backlog } from "./count";

/** What one refresh knew about the entries that a group never got. */
interface Reading {
  readonly lastDelivered: EntryId;
  /** entries that are neither counted as read nor waiting: those skipped long ago, and those lost now */
  readonly skipped: bigint;
  /** the part of `skipped` that may be older than the group's current position */
  readonly baseline: bigint;
}

/**
 * Finds lost entries on servers whose `entries-read` stays too low once a group has skipped a removed entry
 * (redis/redis#13338, #13958). One reading cannot tell that old deficit from a new loss, but the deficit grows only
 * when another undelivered entry is removed.
 */
export class SkippedEntries {
  private readings: ReadonlyMap<string, Reading> = new Map();

  /** Remembers one refresh. @param isWhole true: it has all groups, so the others are forgotten */
  update(backlogs: readonly Backlog[], isWhole: boolean): void {
    const readings = new Map(isWhole ? [] : this.readings);
    for (const backlog of backlogs) {
      const reading = nextReading(backlog, this.readings.get(backlog.id));
      if (reading) readings.set(backlog.id, reading);
      else readings.delete(backlog.id);
    }
    this.readings = readings;
  }

  /** Like `countLost`, for a group of the last `update`. */
  countLost({ id, info, group }: Backlog): StreamFigures["lost"] {
    const lost = countLost(info, group);
    // A group at the start of its stream does not depend on the counter.
    if (typeof lost !== "bigint" || group.lastDelivered === 0n) return lost;
    const reading = this.readings.get(id);
    if (reading?.baseline === 0n) return lost;
    return isLossCertain(info, group) || (reading && reading.skipped > reading.baseline) ? "some" : "unknown";
  }
}

const kept = new WeakMap<object, { readonly connection: Connection; readonly skipped: SkippedEntries }>();

/**
 * The readings for a new session. They outlast a change of the profile, but not a lost connection, after which another
 * server with other counters may have taken over.
 */
export function continueSkippedEntries(connection: Connection, { historyKey = {} }: SessionContext): SkippedEntries {
  const earlier = kept.get(historyKey);
  const skipped = earlier && earlier.connection !== connection ? earlier.skipped : new SkippedEntries();
  kept.set(historyKey, { connection, skipped });
  return skipped;
}

function nextReading({ info, group, undelivered }: Backlog, last: Reading | undefined): Reading | undefined {
  const { lastDelivered, read } = group;
  // The group is read after its stream, and may have got entries that `added` does not include.
  if (info.added === undefined || read === undefined || lastDelivered > info.lastGenerated) return undefined;
  // XGROUP SETID can move a group back.
  const before = last && last.lastDelivered <= lastDelivered ? last : undefined;
  const hasMoved = before?.lastDelivered !== lastDelivered;
  if (!undelivered.isExact || undelivered.entries === undefined) return hasMoved ? undefined : before;
  const skipped = info.added - read - undelivered.entries;
  const baseline = (hasMoved ? before?.skipped : before?.baseline) ?? skipped;
  const mayHaveLost = baseline < skipped && countLost(info, group) !== undefined;
  return { lastDelivered, skipped, baseline: mayHaveLost ? baseline : skipped };
}
