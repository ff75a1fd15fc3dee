// Chooses the time that a histogram covers. Producers set the timestamps, and a single wrong one would squeeze all
// other records into one bar.
import type { HistogramScope } from "../../../core/contract/histogram";
import type { TimeSpan } from "../../../core/contract/search";
import type { Lookups } from "./lookups";
import { sumOver } from "./time-index";

const YEAR_MS = 365 * 86_400_000;
/** A timestamp in microseconds or nanoseconds lies beyond this, and cannot be written as a date. */
const MAX_TIME = Date.UTC(9000, 0);
/** A producer's clock may be this far ahead before its records count as being in the future. */
const MAX_SKEW_MS = 5 * 60_000;
/** In a span of years, this share of the records is left out if all others lie in its last tenth. */
const MAX_OUTLIER_SHARE = 0.01;

/** Undefined if no record has a usable timestamp. */
export async function findSpan(lookups: Lookups, scope: HistogramScope, now: number): Promise<TimeSpan | undefined> {
  await lookups.findEnds();
  const first = findFirst(lookups, 0);
  if (first > MAX_TIME) return undefined;
  const to = Math.max(1, Math.ceil(scope.to ?? findLast(lookups, first, now) + 1));
  // ListOffsets gives negative times other meanings.
  const from = Math.max(0, Math.floor(scope.from ?? (await skipOutliers(lookups, first, to))));
  return { from, to: scope.to === undefined && from >= to ? now : to };
}

const findFirst = ({ indexes }: Lookups, from: number): number =>
  Math.min(...indexes.map((index) => index.find(from)?.time ?? Number.POSITIVE_INFINITY));

function findLast({ indexes }: Lookups, first: number, now: number): number {
  const last = Math.max(first, ...indexes.map(({ size, latest }) => (size ? (latest ?? now) : 0)));
  return last > now + MAX_SKEW_MS && first <= now ? now : Math.min(last, MAX_TIME);
}

async function skipOutliers(lookups: Lookups, first: number, to: number): Promise<number> {
  if (to - first <= YEAR_MS) return first;
  // A timestamp of 0, or one in seconds, lies in 1970. Those are wrong however many there are.
  const isEpoch = first < YEAR_MS;
  const cut = isEpoch ? YEAR_MS : Math.floor(to - (to - first) / 10);
  await lookups.find([cut]);
  const total = sumOver(lookups.indexes, ({ size }) => size);
  const before = sumOver(lookups.indexes, (index) => index.countBefore(cut));
  const next = findFirst(lookups, cut);
  const areOutliers = next < to && (isEpoch || before <= Math.max(1, total * MAX_OUTLIER_SHARE));
  return areOutliers ? skipOutliers(lookups, next, to) : first;
}
