import type { Clock } from "../../core/deadline";
import { Listeners } from "../../core/listeners";

export const BADGE_MS = 15_000;

export type Badge = "added" | "changed";

/** The rows that have just appeared or changed, by their IDs. */
export class Badges {
  private readonly all = new Map<string, { readonly badge: Badge; readonly until: number }>();
  private readonly listeners = new Listeners<[ids: readonly string[]]>();
  readonly onDidChange = this.listeners.add;
  private cancelTimer?: () => void;

  constructor(private readonly clock: Clock) {}

  get(id: string): Badge | undefined {
    return this.all.get(id)?.badge;
  }

  /** A new row counts as new for its whole time, even if it changes meanwhile. */
  set(ids: readonly string[], badge: Badge): void {
    const affected = ids.filter((id) => this.get(id) !== "added");
    const different = affected.filter((id) => this.get(id) !== badge);
    for (const id of affected) {
      // Keeps the map in the order of expiry.
      this.all.delete(id);
      this.all.set(id, { badge, until: this.clock.now() + BADGE_MS });
    }
    this.update(different);
  }

  private update(changed: string[]): void {
    this.cancelTimer?.();
    for (const [id, { until }] of this.all) {
      if (until > this.clock.now()) {
        this.cancelTimer = this.clock.after(until - this.clock.now(), () => this.update([]));
        break;
      }
      this.all.delete(id);
      changed.push(id);
    }
    if (changed.length) this.listeners.fire(changed);
  }

  dispose(): void {
    this.cancelTimer?.();
  }
}
