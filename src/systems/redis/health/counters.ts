import type { ServerInfo } from "./info";

/** How much the counters of a server have grown lately. */
export interface Growth {
  readonly ms: number;
  readonly evictedKeys: bigint;
  readonly oomErrors: bigint;
  /** bytes by which the room below `maxmemory` now exceeds the least of that time */
  readonly freed: number;
}

type Counts = Pick<ServerInfo, "evictedKeys" | "oomErrors" | "memory">;

interface Recorded extends Counts {
  readonly at: number;
}

const freeMemory = ({ memory }: Counts): number => (memory ? memory.max - memory.used : 0);

/** Samples in quick succession are compared with an older one, so that a finding does not flicker. */
const WINDOW_MS = 10_000;
/** What happened since an older sample may be long over. */
const MAX_AGE_MS = 120_000;

/** The counters of earlier samples, by server. */
export class Counters {
  private readonly earlier = new Map<string, readonly Recorded[]>();

  /** Records a sample. Returns undefined if there is none to compare it with. */
  add(server: string, { evictedKeys, oomErrors, memory }: Counts, at: number): Growth | undefined {
    // Counters that have decreased were reset.
    const usable = (this.earlier.get(server) ?? []).filter(
      (old) => at - old.at <= MAX_AGE_MS && old.evictedKeys <= evictedKeys && old.oomErrors <= oomErrors,
    );
    const beforeWindow = usable.filter((old) => at - old.at >= WINDOW_MS).length;
    const kept = usable.slice(Math.max(0, beforeWindow - 1));
    const now = { at, evictedKeys, oomErrors, memory };
    this.earlier.set(server, [...kept, now]);
    const [base] = kept;
    if (!base) return undefined;
    const freed = kept.reduce((max, old) => Math.max(max, freeMemory(now) - freeMemory(old)), 0);
    return {
      ms: at - base.at,
      evictedKeys: evictedKeys - base.evictedKeys,
      oomErrors: oomErrors - base.oomErrors,
      freed,
    };
  }

  /** Forgets servers that are no longer sampled. */
  prune(now: number): void {
    for (const [server, counts] of this.earlier)
      if (counts.every(({ at }) => now - at > MAX_AGE_MS)) this.earlier.delete(server);
  }
}
