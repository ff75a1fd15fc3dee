import { LIMITS } from "./facts";
import type { GroupLag, PartitionLag, VerdictState } from "./snapshot";

/** The maximum number of partitions whose records are shown. “Open Next Record” is there for the others. */
const MAX_RECORDS = 3;

/** The verdicts of a partition whose consumer may fail on its next record, the most certain first. */
const HELD_UP: readonly VerdictState[] = ["STALLED", "SILENT", "STOPPED", "REBALANCING"];

/**
 * Whether a partition's consumer may fail on its next record. A stalled group rebalances while its consumers stop or
 * restart, but a healthy one has no old record waiting then.
 */
const isHeldUp = ({ verdict: { state }, sample, timeLag }: PartitionLag): boolean =>
  HELD_UP.includes(state) && !!sample.lag && (state !== "REBALANCING" || (timeLag?.ms ?? 0) >= LIMITS.settle);

/**
 * Lists the partitions whose next records are shown. A share group has none, since any of its records can be the one
 * that is held up.
 */
export function listHeldUp({ sample, partitions, cause }: GroupLag): readonly PartitionLag[] {
  if (sample.kind !== "group" || sample.type === "share" || cause?.clearsRecord) return [];
  // A paused connector explains the standstill, and its tasks would never leave the group for a skip.
  if (sample.connector?.halt === "paused") return [];
  const held = partitions.filter(isHeldUp);
  const worst = HELD_UP.find((state) => held.some(({ verdict }) => verdict.state === state));
  const sorted = held.filter(({ verdict }) => verdict.state === worst).sort(oldestFirst);
  // Without members, it is not known which topics a group has left. Their records are the oldest, so each topic gets one.
  const firsts = [...Map.groupBy(sorted, ({ sample: { topic } }) => topic).values()].flatMap((own) => own.slice(0, 1));
  return [...new Set([...firsts, ...sorted])].slice(0, MAX_RECORDS);
}

/**
 * Orders partitions by the age of their next record, so that a stalled one stays first when the others stop and their
 * lag grows.
 */
const oldestFirst = (one: PartitionLag, other: PartitionLag): number =>
  (other.timeLag?.ms ?? 0) - (one.timeLag?.ms ?? 0) || Number((other.sample.lag ?? 0n) - (one.sample.lag ?? 0n));
