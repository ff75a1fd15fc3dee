// Carries the age of a wait from one history to another, if the consumers still stand at the same place.
import type { LagKind } from "../../../core/contract/lag";
import type { Limits } from "../facts";
import { type GroupHistory, partitionKey } from "../history";
import { LAG_KINDS } from "../kinds";
import { isMemberless } from "../sample";
import { at, knownAt } from "../series";
import type { WaitMemory } from "./memory";

/** Stands for the oldest pending entry of a stream's group, which can wait while later entries are consumed. */
const PENDING = "pending";

/** Short waits and those of stopped consumers are left out: they would make consumers that start later look stalled. */
export function listWaits(history: GroupHistory, kind: LagKind, limits: Limits): readonly WaitMemory[] {
  const { takenAt } = history;
  const { phase = "unknown", assignedAt } = history.consumers;
  if (isMemberless(phase) && !(takenAt - assignedAt < limits.restart)) return [];
  const waits = history.known.flatMap((sample, row) => {
    const since = at(history.waits.waitingSince, row);
    const place = sample && takenAt - since >= limits.earliest ? LAG_KINDS[kind].place(sample) : undefined;
    if (!sample || place === undefined) return [];
    // The record at a commit that is one too low has been handled, and did not wait.
    if (history.concluded.isOneShort && history.endThen[row] === (sample.committed ?? 0n) + 1n) return [];
    return {
      partition: partitionKey(sample),
      place,
      since,
      waitingAfter: knownAt(history.waits.waitingAfter, row),
      progressAt: knownAt(history.commits.progressAt, row),
      stuckAt: history.concluded.stuckAt.get(row),
      gap: knownAt(history.commits.gap, row),
      endThen: String(history.endThen[row]),
    };
  });
  const hold = history.marks.holds.get(0);
  return hold ? [...waits, { partition: PENDING, place: hold.id, since: hold.since, endThen: "0" }] : waits;
}

export function recallWaits(history: GroupHistory, kind: LagKind, waits: readonly WaitMemory[]): void {
  const { commits } = history;
  const byPartition = new Map(waits.map((wait) => [wait.partition, wait]));
  const [hold, held] = [history.marks.holds.get(0), byPartition.get(PENDING)];
  if (hold && hold.id === held?.place) history.marks.holds.set(0, { ...hold, since: held.since });
  const stuckAt = new Map(history.concluded.stuckAt);
  for (const [row, sample] of waits.length ? history.known.entries() : []) {
    const wait = sample && byPartition.get(partitionKey(sample));
    if (!sample?.lag || !wait || wait.place !== LAG_KINDS[kind].place(sample)) continue;
    // The topic was created again, or the commit has moved away and back.
    if ((sample.end ?? 0n) < BigInt(wait.endThen) || at(commits.progressAt, row) > wait.since) continue;
    if (wait.stuckAt !== undefined) stuckAt.set(row, wait.stuckAt);
    if (!(wait.since < at(history.waits.waitingSince, row))) continue;
    history.backdateWait(row, wait.since, wait.waitingAfter, BigInt(wait.endThen));
    commits.progressAt[row] = knownAt(commits.progressAt, row) ?? wait.progressAt ?? Number.NaN;
    commits.gap[row] = wait.gap ?? at(commits.gap, row);
  }
  history.concluded = { ...history.concluded, stuckAt };
}
