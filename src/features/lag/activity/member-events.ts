import type { PastMember } from "../../../core/contract/lag-past";
import { count, type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import type { ActivityEvent } from "./activity";
import { isReassigned, type KnownRoster, listAssigned } from "./activity-log";
import { describeLeave } from "./leave-line";
import type { PartitionMoves } from "./partition-moves";
import { isAbandonedJoin, nameStay, type Stay } from "./stays";

/** A rebalance that affects more members than this is shown as one summary line. */
const MAX_LINES = 4;

type Line = Pick<ActivityEvent, "kind" | "text">;

export const namePartitions = (names: readonly string[]): Text | string =>
  names.length ? abbreviateNames(names) : text("no partition");

export function listMemberEvents(
  rosters: readonly KnownRoster[],
  stays: readonly Stay[],
  partitions: readonly PartitionMoves[],
): readonly ActivityEvent[] {
  return rosters.flatMap((roster, index) => {
    const { at, isSampled } = roster;
    return describeChange(roster, rosters[index - 1], stays, partitions).map((line) => ({ ...line, at, isSampled }));
  });
}

function describeChange(
  roster: KnownRoster,
  before: KnownRoster | undefined,
  stays: readonly Stay[],
  partitions: readonly PartitionMoves[],
): readonly Line[] {
  const { at, members } = roster;
  if (isAbandonedJoin(roster, before))
    return [{ kind: "leave", text: text("A consumer began to join, and left before it got a partition") }];
  const left = stays.filter(({ leftAt }) => leftAt === at);
  const joined = stays.filter(({ joinedAt }) => joinedAt === at);
  const moved = stays.filter(
    ({ id, joinedAt = 0, leftAt = Infinity }) =>
      joinedAt < at && at < leftAt && isReassigned(before?.members.get(id), members.get(id)),
  );
  if (left.length + joined.length + moved.length > MAX_LINES) {
    const figures = [joined.length, left.length, members.size].map((amount) => count(amount));
    return [{ kind: "assignment", text: text("Rebalance: {0} joined, {1} left, {2} in the group", ...figures) }];
  }
  const nameOwn = ({ id }: Stay) => namePartitions(listAssigned(members.get(id)?.assigned ?? []));
  return [
    ...left.map((stay): Line => ({ kind: "leave", text: describeLeave(stay, stays, roster, before, partitions) })),
    ...joined.map((stay): Line => ({ kind: "join", text: describeJoin(nameStay(stay), members.get(stay.id)) })),
    ...moved.map(
      (stay): Line => ({ kind: "assignment", text: text("{0} now has {1}", nameStay(stay), nameOwn(stay)) }),
    ),
  ];
}

const describeJoin = (name: string, member: PastMember | undefined): Text =>
  member?.assigned
    ? text("{0} joined, and got {1}", name, namePartitions(listAssigned(member.assigned)))
    : text("{0} joined", name);
