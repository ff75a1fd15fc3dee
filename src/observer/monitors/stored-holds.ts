import { createHash } from "node:crypto";
import type { StoredHold } from "../../connections/stored";
import { getOrCreate } from "../../core/collections/group-by";
import type { ExpiringHold, HoldMemory, RememberedHold } from "../../features/locks/hold-memory";
import type { HoldStore } from "../host";

/** Two expiry times that differ by more than this belong to different holds. Slow responses explain less. */
const MAX_DRIFT_MS = 2_000;
/** The token of a hold whose key was opened as a value. Its name and expiry identify it. */
export const ANY_TOKEN = "";

export interface HoldLimits {
  /** The oldest holds are kept, since they are the ones that get a warning. */
  readonly maxHolds: number;
  /** milliseconds that a hold must have lasted before it is stored */
  readonly minAgeMs: number;
}

/** Holds by digest. Two servers can have locks with the same name and value, which differ in their expiry. */
type HoldIndex = Map<string, StoredHold[]>;

/** The starts of holds in one store. Names and values are stored only as a digest. */
export class StoredHolds implements HoldMemory {
  private loaded: { readonly raw: unknown; readonly holds: HoldIndex } | undefined;
  /** the holds of the last call of `remember`, by key, so that only new ones cause work */
  private offered: ReadonlyMap<string, ExpiringHold> = new Map();

  constructor(
    private readonly store: HoldStore,
    private readonly limits: HoldLimits,
    private readonly report: (error: unknown) => void,
  ) {}

  recall({ key, token, end }: ExpiringHold): number | undefined {
    const holds = this.load();
    if (holds.size === 0) return undefined;
    const named = [token, ANY_TOKEN].flatMap((one) => holds.get(computeDigest(key, one)) ?? []);
    return findEarliest(named.filter((hold) => isSameEnd(hold[2], end)).map(([, since]) => since));
  }

  remember(holds: readonly RememberedHold[]): void {
    const { maxHolds, minAgeMs } = this.limits;
    const now = Date.now();
    const lasting = holds.filter(({ since }) => Math.max(0, now - since) >= minAgeMs);
    const added = lasting.filter((hold) => !isSameHold(hold, this.offered.get(hold.key)));
    this.offered = new Map(lasting.map((hold) => [hold.key, hold]));
    if (added.length === 0) return;
    const all = this.load();
    let hasChanged = false;
    for (const { key, token, since, end } of added.sort((one, other) => one.since - other.since).slice(0, maxHolds))
      if (addHold(all, [computeDigest(key, token), Math.round(since), Math.round(end)])) hasChanged = true;
    if (!hasChanged) return;
    const kept = [...all.values()].flat().filter(([, , end]) => end > now);
    this.store.store(kept.sort((one, other) => one[1] - other[1]).slice(0, maxHolds)).then(undefined, this.report);
    // If the store fails, the index must not grow without a limit.
    this.loaded = undefined;
  }

  private load(): HoldIndex {
    const raw = this.store.load();
    if (!this.loaded || this.loaded.raw !== raw) {
      const holds: HoldIndex = new Map();
      for (const hold of Array.isArray(raw) ? raw.filter(isStoredHold) : []) addHold(holds, hold);
      this.loaded = { raw, holds };
    }
    return this.loaded.holds;
  }
}

export const joinMemories = (memories: readonly HoldMemory[]): HoldMemory => ({
  recall: (hold) => findEarliest(memories.flatMap((memory) => memory.recall(hold) ?? [])),
  remember(holds) {
    for (const memory of memories) memory.remember(holds);
  },
});

/**
 * Returns false if the hold adds nothing. A known hold keeps its first expiry: otherwise a lock that is renewed every
 * second would pass its start on from check to check.
 */
function addHold(index: HoldIndex, hold: StoredHold): boolean {
  const [digest, since, end] = hold;
  const named = getOrCreate(index, digest, () => []);
  const known = named.find((other) => isSameEnd(other[2], end));
  if (known && known[1] <= since) return false;
  if (known) named[named.indexOf(known)] = [digest, since, known[2]];
  else named.push(hold);
  return true;
}

const computeDigest = (key: string, token: string): string =>
  createHash("sha256")
    .update(JSON.stringify([key, token]))
    .digest("base64")
    .slice(0, 22);

const findEarliest = (times: readonly number[]): number | undefined => (times.length ? Math.min(...times) : undefined);

const isSameEnd = (one: number, other: number): boolean => Math.abs(one - other) <= MAX_DRIFT_MS;

const isSameHold = (hold: ExpiringHold, other: ExpiringHold | undefined): boolean =>
  hold.token === other?.token && isSameEnd(hold.end, other.end);

const isStoredHold = (value: unknown): value is StoredHold =>
  Array.isArray(value) && typeof value[0] === "string" && Number.isFinite(value[1]) && Number.isFinite(value[2]);
