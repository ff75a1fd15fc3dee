import { createHash } from "node:crypto";
import type { StoredHold } from "../../connections/stored";
import type { ExpiringHold, HoldMemory, RememberedHold } from "../../features/locks/hold-memory";
import type { HoldStore } from "../host";

/** The oldest holds are kept, since they are the ones that get a warning. */
const MAX_HOLDS = 1_000;
/** Two expiry times that differ by more than this belong to different holds. Slow responses explain less. */
const MAX_DRIFT_MS = 2_000;

/** The starts of holds in the host's storage. Names and values are stored only as a digest. */
export class StoredHolds implements HoldMemory {
  private loaded: { readonly raw: unknown; readonly holds: ReadonlyMap<string, StoredHold> } | undefined;
  /** the holds of the last call of `remember`, by key, so that only new ones cause work */
  private offered: ReadonlyMap<string, ExpiringHold> = new Map();

  constructor(
    private readonly store: HoldStore,
    private readonly report: (error: unknown) => void,
  ) {}

  recall(hold: ExpiringHold): number | undefined {
    const holds = this.load();
    const [, since, end] = (holds.size > 0 && holds.get(this.digest(hold))) || [];
    return end !== undefined && Math.abs(end - hold.end) <= MAX_DRIFT_MS ? since : undefined;
  }

  remember(holds: readonly RememberedHold[]): void {
    const added = holds.filter((hold) => !isSameHold(hold, this.offered.get(hold.key)));
    this.offered = new Map(holds.map((hold) => [hold.key, hold]));
    if (added.length === 0) return;
    const all = new Map(this.load());
    for (const hold of added.sort((one, other) => one.since - other.since).slice(0, MAX_HOLDS)) {
      const digest = this.digest(hold);
      all.set(digest, [digest, Math.round(hold.since), Math.round(hold.end)]);
    }
    const now = Date.now();
    const kept = [...all.values()].filter(([, , end]) => end > now).sort((one, other) => one[1] - other[1]);
    this.store.store(kept.slice(0, MAX_HOLDS)).then(undefined, this.report);
  }

  private load(): ReadonlyMap<string, StoredHold> {
    const raw = this.store.load();
    if (!this.loaded || this.loaded.raw !== raw) {
      const holds = Array.isArray(raw) ? raw.filter(isStoredHold) : [];
      this.loaded = { raw, holds: new Map(holds.map((hold) => [hold[0], hold])) };
    }
    return this.loaded.holds;
  }

  private digest({ key, token }: ExpiringHold): string {
    return createHash("sha256")
      .update(JSON.stringify([key, token]))
      .digest("base64")
      .slice(0, 22);
  }
}

const isSameHold = (hold: ExpiringHold, other: ExpiringHold | undefined): boolean =>
  hold.token === other?.token && Math.abs(hold.end - other.end) <= MAX_DRIFT_MS;

const isStoredHold = (value: unknown): value is StoredHold =>
  Array.isArray(value) && typeof value[0] === "string" && Number.isFinite(value[1]) && Number.isFinite(value[2]);
