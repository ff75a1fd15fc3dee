// A RedLock is replayed on each master by itself. These functions join the parts of one hold.
import type { Hold } from "./hold";

/** Max time between the commands that one attempt sends to the masters. */
const MAX_SPREAD_MS = 1_000;

function belongTogether(one: Hold, other: Hold): boolean {
  if (one.token?.digest !== other.token?.digest) return false;
  if (one.from < (other.until ?? Infinity) && other.from < (one.until ?? Infinity)) return true;
  // A short hold may end on one master before it begins on the next.
  return one.owner?.round === other.owner?.round && Math.abs(one.from - other.from) < MAX_SPREAD_MS;
}

/** A hold, and its part on each other master. */
export function findParts(hold: Hold, holds: Iterable<Hold>): readonly Hold[] {
  const parts = [hold];
  for (const other of holds)
    if (belongTogether(hold, other) && parts.every(({ master }) => master !== other.master)) parts.push(other);
  return parts;
}

/** One part of each hold that had a quorum. The others are failed attempts. */
export function joinParts(holds: readonly Hold[], quorum: number): readonly Hold[] {
  if (quorum === 1) return holds;
  const left = new Set(holds);
  const joined: Hold[] = [];
  for (const hold of left) {
    const parts = findParts(hold, left);
    for (const part of parts) left.delete(part);
    if (parts.length >= quorum) joined.push(parts.find(({ end, late }) => end !== "expired" || late) ?? hold);
  }
  return joined;
}
