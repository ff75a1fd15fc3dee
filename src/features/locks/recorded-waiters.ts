// Most libraries leave no trace of their waiters in the server, but a running recording sees their attempts.
import type { Recording } from "./recording/snapshot";
import type { LockSnapshot, LockStatus, Waiters } from "./snapshot";

/** Gives each lock of a new snapshot the number of workers that the recording sees waiting for it. */
export function attachWaiters({ locks }: LockSnapshot, { rows }: Recording): void {
  const counts = new Map(rows.flatMap((row) => row.pattern?.locks ?? row).map(({ id, waiting }) => [id, waiting]));
  for (const lock of locks) if (counts.get(lock.id)) lock.recordedWaiters = counts.get(lock.id);
}

/** The waiters that the server lists, or else those of the recording, which may have missed some. */
export const getKnownWaiters = ({
  waiters,
  recordedWaiters,
}: Pick<LockStatus, "waiters" | "recordedWaiters">): Waiters =>
  waiters === "unknown" && recordedWaiters ? { count: recordedWaiters, exact: false } : waiters;
