// What one sample says about a group or a partition, without any history.
import type { GroupPhase, PartitionSample } from "../../core/contract/lag";

export const isMemberless = (phase: GroupPhase): boolean => phase === "empty" || phase === "dead";

/** The next offset that the group can read: its commit, or the log start if the records there were deleted. */
export function nextReadableOffset({ committed, logStart, end, lag }: PartitionSample): bigint | undefined {
  if (committed === undefined) return end === undefined || lag === undefined ? undefined : end - lag;
  return logStart !== undefined && logStart > committed ? logStart : committed;
}

/** Whether the records at the commit were deleted. The lag then falls with each deletion, although nothing is read. */
export const isBeforeLog = ({ committed, logStart = 0n }: PartitionSample): boolean =>
  committed !== undefined && committed < logStart;

/** The number of offsets in a partition without a commit; 0 for any other. */
export const countUncommitted = ({ committed, lag, logStart, end, problem }: PartitionSample): bigint =>
  committed === undefined && lag === undefined && !problem && end !== undefined ? end - (logStart ?? end) : 0n;
