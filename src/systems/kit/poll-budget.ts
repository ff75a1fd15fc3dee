import { formatAddress } from "../../core/address";
import { BoundedMap } from "../../core/collections/bounded-map";
import type { LevelSignal, ShownLevel } from "../../core/contract/system";

/** Probes whose unused budget is saved, so that one change on a quiet server reaches all levels at once. */
const MAX_SAVED_PROBES = 8;
/** Probes whose budget one listing may take. A larger level is not followed. */
const MAX_PROBES_PER_LISTING = 2;
const MAX_LEVELS = 10_000;

export interface PricedLevel {
  readonly level: ShownLevel;
  /** The cost of listing it again, in the unit of the budget; Infinity if it must not be repeated. */
  readonly cost: number;
}

/**
 * Limits the listings that probes cause. A server-wide revision always moves on a busy server, so the levels then take
 * turns. A level that waits for its turn gets "never", since its rows are not confirmed.
 */
export class PollBudget {
  private credit = Number.POSITIVE_INFINITY;
  private turn = 0;
  private readonly granted = new BoundedMap<string, { readonly turn: number; readonly revision?: string }>(MAX_LEVELS);

  /** @param perProbe the average cost that one probe may cause */
  constructor(private readonly perProbe: number) {}

  /** @param revision covers all levels; absent if the server has none */
  assignSignals(levels: readonly PricedLevel[], revision?: string): readonly LevelSignal[] {
    this.credit = Math.min(this.credit + this.perProbe, this.perProbe * MAX_SAVED_PROBES);
    const signals = levels.map((): LevelSignal => "never");
    const queue = levels
      .map(({ level, cost }, index) => {
        const key = formatAddress(level.parent);
        return { key, cost, index, last: this.granted.get(key) };
      })
      .filter(({ cost }) => cost <= this.perProbe * MAX_PROBES_PER_LISTING)
      .sort((one, other) => (one.last?.turn ?? 0) - (other.last?.turn ?? 0));
    for (const { key, cost, index, last } of queue) {
      if (revision === undefined || revision !== last?.revision) {
        if (this.credit <= 0) continue;
        this.credit -= cost;
        this.granted.set(key, { turn: ++this.turn, revision });
      }
      signals[index] = revision === undefined ? "list" : { revision };
    }
    return signals;
  }
}
