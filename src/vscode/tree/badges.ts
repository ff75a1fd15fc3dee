import { Listeners } from "../../core/collections/listeners";
import type { Clock } from "../../core/deadline";

export const BADGE_MS = 15_000;

/** A row is busy after this many changes without a pause of `BADGE_MS`. */
const MIN_BUSY_CHANGES = 3;

export type Badge = "added" | "changed";

interface BadgeState {
  /** The badge to show. It is absent while the row is busy. */
  readonly badge?: Badge;
  readonly until: number;
  readonly changes: number;
}

/** The rows that have just appeared or changed, by their IDs. */
export class Badges {
  private readonly all = new Map<string, BadgeState>();
  private readonly listeners = new Listeners<[ids: readonly string[]]>();
  readonly onDidChange = this.listeners.add;
  private cancelTimer?: () => void;

  constructor(private readonly clock: Clock) {}

  get(id: string): Badge | undefined {
    return this.all.get(id)?.badge;
  }

  /**
   * Gives rows a badge. An added row keeps that badge for its whole time, even if it changes meanwhile.
   * @param hidesIfBusy True for rows that sum up others, such as a topic, on which the badge would never go away.
   */
  set(ids: readonly string[], wanted: Badge, hidesIfBusy = false): void {
    const different: string[] = [];
    for (const id of ids) {
      const before = this.all.get(id);
      if (before?.badge === "added") continue;
      const changes = (before?.changes ?? 0) + 1;
      const badge = hidesIfBusy && changes >= MIN_BUSY_CHANGES ? undefined : wanted;
      if (badge !== before?.badge) different.push(id);
      // Keeps the map in the order of expiry.
      this.all.delete(id);
      this.all.set(id, { badge, changes, until: this.clock.now() + BADGE_MS });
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
