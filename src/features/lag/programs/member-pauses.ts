// Finds the pauses that may have held a Kafka member. Its commits and the time of its leave show whether a
// single held thread was another one.
import { type Pause, type Period, type ProgramRun, TOLERANCE_MS } from "../../../core/contract/programs";
import { selectPauses } from "../../programs/select-pauses";
import type { Move } from "../activity/moves";
import { listOwnPartitions, type Stay } from "../activity/stays";
import type { JudgedGroup } from "../judged";
import { findLibrary } from "../member-library";

/** How long before a pause the held thread may have polled last. */
const MAX_POLL_AGE_MS = 20_000;

export function listMemberPauses(group: JudgedGroup, stay: Stay, run: ProgramRun): readonly Pause[] {
  const periods = run.pauses.some(({ holds }) => holds === "thread") ? listActions(group, stay) : [];
  return selectPauses(run, { periods, slackMs: TOLERANCE_MS });
}

/** The commits that have advanced in the member's partitions. */
export function listCommits({ history }: JudgedGroup, stay: Stay): readonly Move[] {
  return listOwnPartitions(stay, [...(history.timeline.activity?.partitions.values() ?? [])]).flatMap(({ commits }) =>
    commits.filter(({ from = 0n, to }) => to > from),
  );
}

/** A library that commits on delivery does so from a thread of its own, so its commits prove nothing. */
function listActions(group: JudgedGroup, stay: Stay): readonly Period[] {
  const { member, joinedAt = 0, leftAt = Infinity } = stay;
  if (findLibrary(member).commits === "onDelivery") return [];
  return listCommits(group, stay)
    .map(({ at, after = at }) => ({ from: after, to: at }))
    .filter(({ from, to }) => from >= joinedAt && to < leftAt);
}

/** Heartbeats go on beside a held thread, so only the poll timeout can drop its member. An earlier leave has another cause. */
export function isTooEarlyForDrop({ member, leftAt = Infinity }: Stay, { holds, from }: Pause): boolean {
  if (holds !== "thread" || !member?.limit || findLibrary(member).handlerLimit !== "poll") return false;
  return leftAt - from < member.limit.ms - MAX_POLL_AGE_MS;
}
