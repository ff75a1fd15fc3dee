// Carries the age of a wait from one history to another, if the consumers still stand at the same place.
import type { LagKind } from "../../../core/contract/lag";
import { isMemberless, type Limits } from "../facts";
import { at, type GroupHistory, knownAt, partitionKey } from "../history";
import { LAG_KINDS } from "../kinds";
import type { WaitMemory } from "./memory";

/** Stands for the oldest pending entry of a stream's group, which can wait while later entries are consumed. */
const PENDING = "pending";

/** Short waits and those of stopped consumers are left out: they would make consumers that start later look stalled. */
export function listWaits(history: GroupHistory, kind: LagKind, limits: Limits): readonly WaitMemory[] {
  const { takenAt, phase = "unknown" } = history;
  if (isMemberless(phase) && !(takenAt - history.assignedAt < limits.restart)) return [];
  const waits = history.known.flatMap((sample, row) => {
    const since = at(history.waitingSince, row);
    const place = sample && takenAt - since >= limits.earliest ? LAG_KINDS[kind].place(sample) : undefined;
    if (!sample || place === undefined) return [];
    // The record at a commit that is one too low has been handled, and did not wait.
    if (history.concluded.isOneShort && history.endThen[row] === (sample.committed ?? 0n) + 1n) return [];
    return {
      partition: partitionKey(sample),
      place,
      since,
      waitingAfter: knownAt(history.waitingAfter, row),
      progressAt: knownAt(history.progressAt, row),
      stuckAt: history.concluded.stuckAt.get(row),
      gap: knownAt(history.gap, row),
      endThen: String(history.endThen[row]),
    };
  });
  const hold = history.holds.get(0);
  return hold ? [...waits, { partition: PENDING, place: hold.id, since: hold.since, endThen: "0" }] : waits;
}

export function recallWaits(history: GroupHistory, kind: LagKind, waits: readonly WaitMemory[]): void {
  const byPartition = new Map(waits.map((wait) => [wait.partition, wait]));
  const [hold, held] = [history.holds.get(0), byPartition.get(PENDING)];
  if (hold && hold.id === held?.place) history.holds.set(0, { ...hold, since: held.since });
  const stuckAt = new Map(history.concluded.stuckAt);
  for (const [row, sample] of waits.length ? history.known.entries() : []) {
    const wait = sample && byPartition.get(partitionKey(sample));
    if (!sample?.lag || !wait || wait.place !== LAG_KINDS[kind].place(sample)) continue;
    // The topic was created again, or the commit has moved away and back.
    if ((sample.end ?? 0n) < BigInt(wait.endThen) || at(history.progressAt, row) > wait.since) continue;
    if (wait.stuckAt !== undefined) stuckAt.set(row, wait.stuckAt);
    if (!(wait.since < at(history.waitingSince, row))) continue;
    history.backdateWait(row, wait.since, wait.waitingAfter, BigInt(wait.endThen));
    history.progressAt[row] = knownAt(history.progressAt, row) ?? wait.progressAt ?? Number.NaN;
    history.gap[row] = wait.gap ?? at(history.gap, row);
  }
  history.concluded = { ...history.concluded, stuckAt };
}
