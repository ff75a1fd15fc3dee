import { BoundedMap } from "../../core/collections/bounded-map";
import type { LockStatus } from "./snapshot";

/** The locks whose samples are kept. That is several screens of rows, while a snapshot may have 20,000. */
export const MAX_TRENDS = 300;
/** The samples that are kept of one lock. */
export const MAX_POINTS = 150;
/** Milliseconds by which a sample may be late. Then the trend starts again, since a line across the pause would be invented. */
const MAX_DELAY_MS = 60_000;

/** The figures of a lock in one sample. Each is null if it is unknown, or if the lock has none. */
export interface LockPoint {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly ttlMs: number | null;
  /** A lower bound; 0 while the lock is free. */
  readonly heldForMs: number | null;
  readonly waiters: number | null;
}

/** The recent samples of the locks that were shown last. */
export class LockTrends {
  private readonly trends = new BoundedMap<string, readonly LockPoint[]>(MAX_TRENDS);

  /** Adds a sample unless it is known already, and returns the lock's samples, oldest first. */
  record({ id, state, ttlMs, heldForMs, waiters }: LockStatus, at: number, intervalMs: number): readonly LockPoint[] {
    const known = this.trends.get(id) ?? [];
    const last = known.at(-1);
    if (last?.at === at) return known;
    const point = {
      at,
      ttlMs: ttlMs ?? null,
      heldForMs: heldForMs ?? (state === "free" ? 0 : null),
      waiters: waiters === "unknown" ? null : waiters.count,
    };
    const continues = last && at > last.at && at - last.at <= intervalMs + MAX_DELAY_MS;
    const points = continues ? [...known.slice(1 - MAX_POINTS), point] : [point];
    this.trends.set(id, points);
    return points;
  }
}
