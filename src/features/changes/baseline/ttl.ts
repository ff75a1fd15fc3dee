// Times to live. A server tells only what is left, so the one that a program set is known within the run's duration.
import type { Change } from "../change";
import { EXPIRY_TOLERANCE, type ScanTimes } from "../compare";
import { type Range, spanRanges, type TtlShape } from "./shape";

/** The factor by which a time to live may differ, which covers the jitter that caches add. */
const TTL_TOLERANCE = 1.5;

export const TTL_UNITS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 } as const;

/**
 * What is certain of the times to live of some items: one was at most `min`, and one at least `max`.
 * So `min` is the larger of the two if all items may have the same one.
 */
export interface SeenTtls {
  /** Of the items whose time to live the run has set. */
  readonly setTtls?: Range;
  /** What is left of the others. */
  readonly keptTtls?: Range;
}

export class TtlCollector {
  private none = false;
  private set?: Range;
  private kept?: Range;
  /** All times to live that the items may have. */
  private possible?: Range;

  constructor(private readonly times: ScanTimes) {}

  add({ before, after }: Change): void {
    const end = after?.expiresAt;
    if (end === null) this.none = true;
    if (typeof end !== "number") return;
    const isKept = typeof before?.expiresAt === "number" && Math.abs(end - before.expiresAt) <= EXPIRY_TOLERANCE;
    const left = Math.max(0, end - this.times.comparedAt);
    const longest = isKept ? left : Math.max(0, end - this.times.markedAt);
    const member = isKept ? "kept" : "set";
    this[member] = extend(this[member], { min: longest, max: left });
    this.possible = extend(this.possible, { min: left, max: longest });
  }

  finish(): SeenTtls & { readonly ttl?: TtlShape } {
    const { none, set, kept, possible } = this;
    if (!none && !possible) return {};
    const ttl = { none, kept: kept !== undefined, range: possible && roundRange(possible) };
    return { ttl, setTtls: set, keptTtls: kept };
  }
}

const extend = (range: Range | undefined, other: Range): Range => (range ? spanRanges(range, other) : other);

function roundRange({ min, max }: Range): Range {
  if (max > min * 1.4) return { min: findRoundest(min, min), max: findRoundest(max, max) };
  const usual = findRoundest(min, max);
  return { min: usual, max: usual };
}

/** The duration that a programmer would write for one that lies between two limits: `1h`, not `59m 58s`. */
function findRoundest(min: number, max: number): number {
  const { d, h, m, s } = TTL_UNITS;
  const rounded = [d, h, 10 * m, m, 10 * s, s, 100].map((unit) => Math.round((min + max) / 2 / unit) * unit);
  return rounded.find((one) => one >= min * 0.95 && one <= max * 1.05) ?? Math.round(max);
}

export function allowsTtls({ none, kept, range }: TtlShape, seen: SeenTtls & { readonly ttl?: TtlShape }): boolean {
  const allows = (ttls: Range | undefined) =>
    !ttls || (range !== undefined && ttls.min >= range.min / TTL_TOLERANCE && ttls.max <= range.max * TTL_TOLERANCE);
  return (none || !seen.ttl?.none) && allows(seen.setTtls) && (kept || allows(seen.keptTtls));
}
