// Kafka does not record whether a member has left by itself, or was dropped. Only the times can suggest a drop.
import type { HandlerLimit, PastMember } from "../../../core/contract/lag-past";
import { duration, type Text, text } from "../../../core/text";
import { findLibrary, nameLimit } from "../member-library";
import { isAtLimit, measureEarliestDrop } from "../past/drops";
import type { KnownRoster } from "./activity-log";
import type { PartitionMoves } from "./partition-moves";
import { listOwnPartitions, nameStay, type Stay } from "./stays";
import { hadWaiting, inferPollLimit } from "./unrecorded-limit";

const listLimits = ({ sessionMs, limit }: PastMember): readonly HandlerLimit[] => [
  ...(sessionMs ? [{ kind: "session" as const, ms: sessionMs }] : []),
  ...(limit?.kind === "poll" ? [limit] : []),
];

/** The limit that ran out, counted from the last rebalance, in which the member still took part. */
function findExpiredLimit(
  { member }: Stay,
  roster: KnownRoster,
  before: KnownRoster | undefined,
  partitions: readonly PartitionMoves[],
): HandlerLimit | undefined {
  if (!member || !before || roster.isSampled || before.isSampled) return undefined;
  const limit = listLimits(member).find((one) => isAtLimit(roster.at - before.at, one));
  if (!limit) return undefined;
  const silentSince = roster.at - measureEarliestDrop(limit);
  const hasCommitted = ({ commits }: PartitionMoves) =>
    commits.some(({ at, until }) => until > silentSince && at < roster.at);
  return listOwnPartitions({ member }, partitions).some(hasCommitted) ? undefined : limit;
}

/** @param roster the first one without the member */
export function describeLeave(
  stay: Stay,
  stays: readonly Stay[],
  roster: KnownRoster,
  before: KnownRoster | undefined,
  partitions: readonly PartitionMoves[],
): Text {
  const name = nameStay(stay);
  const leave =
    stay.joinedAt === undefined
      ? text("{0} left", name)
      : text("{0} left after {1}", name, duration(roster.at - stay.joinedAt));
  const hadWork = listOwnPartitions(stay, partitions).some((one) => hadWaiting(one, roster.at));
  if (hadWork && inferPollLimit(stay, stays, partitions))
    return text("{0}, probably at its {1}", leave, nameLimit(findLibrary(stay.member), "poll"));
  const limit = findExpiredLimit(stay, roster, before, partitions);
  if (!limit) return leave;
  return limit.kind === "session"
    ? text("{0}, probably dropped at its session timeout of {1}", leave, duration(limit.ms))
    : text(
        "{0}, probably dropped at its {1} of {2}",
        leave,
        nameLimit(findLibrary(stay.member), "poll"),
        duration(limit.ms),
      );
}
