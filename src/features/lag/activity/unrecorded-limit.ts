// aiokafka leaves its group when a handler that awaits outlasts `max_poll_interval_ms`, but does not send that limit with its
// join. So a drop shows only if it comes at the default, or if one member after the other leaves after the same time.
import { findLibrary } from "../member-library";
import { isAtLimit, measureEarliestDrop } from "../past/drops";
import type { PartitionMoves } from "./partition-moves";
import { listOwnPartitions, type Stay } from "./stays";

/** Nobody sets a shorter limit, while a consumer that fails on a record usually ends sooner. */
const MIN_LIMIT_MS = 5_000;
/** The automatic commit of the delivered records comes within this time. A later commit shows a handler that returns. */
const MAX_AUTO_COMMIT_MS = 6_000;
/** The share by which two stays may differ, and still count as equally long. */
const MAX_DIFFERENCE = 0.1;
/** A lost session is recorded this late at most, since the other members must first send a heartbeat. */
const MAX_SESSION_DELAY_MS = 3_000;

/** Whether records are known to have waited beyond the commit when a member left. */
export function hadWaiting({ sample, commits, writes }: PartitionMoves, leftAt: number): boolean {
  const next = commits.find(({ at }) => at > leftAt);
  const offset = (next ? next.from : sample.committed) ?? 0n;
  return writes.some(({ until, to }) => until < leftAt && to > offset);
}

/**
 * The poll timeout at which a member has probably left, if Kafka does not record that limit for its library.
 * @param since when work began to wait, if that is known
 */
export function inferPollLimit(
  stay: Stay,
  stays: readonly Stay[],
  partitions: readonly PartitionMoves[],
  since = 0,
): number | undefined {
  const { unrecordedPollMs } = findLibrary(stay.member);
  const { leftAt = 0 } = stay;
  if (!unrecordedPollMs || leftAt <= since) return undefined;
  const quietMs = leftAt - Math.max(since, findLastActivity(stay, partitions));
  if (isAtLimit(quietMs, { kind: "poll", ms: unrecordedPollMs })) return unrecordedPollMs;
  const ms = measureQuietStay(stay, partitions);
  if (ms === undefined) return undefined;
  const isAlike = (other: Stay | undefined) =>
    other && Math.abs((measureQuietStay(other, partitions) ?? Infinity) - ms) <= ms * MAX_DIFFERENCE;
  const index = stays.indexOf(stay);
  const [earlier, later] = [stays.slice(0, index), stays.slice(index + 1)];
  // Members that start and end together are one deployment.
  const before = earlier.findLast((other) => (other.leftAt ?? Infinity) <= (stay.joinedAt ?? 0));
  const after = later.find((other) => (other.joinedAt ?? 0) >= leftAt);
  return isAlike(before) || isAlike(after) ? ms : undefined;
}

/** The latest time by which a member may have joined or committed. */
function findLastActivity(stay: Stay, partitions: readonly PartitionMoves[]): number {
  const { joinedAt = 0, leftAt = 0 } = stay;
  const times = listOwnPartitions(stay, partitions).flatMap(({ commits, commitsSince }) => [
    commitsSince,
    ...commits.flatMap(({ at, until }) => (at <= leftAt ? until : [])),
  ]);
  return Math.max(joinedAt, ...times);
}

/** The length of a stay that had no progress, and that its session timeout does not explain. */
function measureQuietStay(stay: Stay, partitions: readonly PartitionMoves[]): number | undefined {
  const { joinedAt, leftAt, member } = stay;
  // Only the server's records have the session, and exact times.
  if (joinedAt === undefined || leftAt === undefined || !member?.sessionMs) return undefined;
  const ms = leftAt - joinedAt;
  const earliest = measureEarliestDrop({ kind: "session", ms: member.sessionMs });
  const isAtSession = ms >= earliest && ms <= member.sessionMs + MAX_SESSION_DELAY_MS;
  const isQuiet = findLastActivity(stay, partitions) <= joinedAt + MAX_AUTO_COMMIT_MS;
  return ms >= MIN_LIMIT_MS && isQuiet && !isAtSession ? ms : undefined;
}
