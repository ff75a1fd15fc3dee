import type { GroupSample } from "../../../core/contract/lag";
import type { PastMember } from "../../../core/contract/lag-past";
import { type MemberNames, nameMember } from "../member-name";
import { type KnownRoster, listAssigned } from "./activity-log";
import type { PartitionMoves } from "./partition-moves";

/** The time of one member in its group. */
export interface Stay {
  readonly id: string;
  /** The latest details. */
  member?: PastMember;
  /** It is absent if the member was there before the known past. */
  readonly joinedAt?: number;
  leftAt?: number;
  /** The name that its container gives it. */
  readonly name?: string;
}

/** The partitions of a member, or all of them if its assignment is unknown. */
export const listOwnPartitions = (
  { member }: Pick<Stay, "member">,
  partitions: readonly PartitionMoves[],
): readonly PartitionMoves[] => {
  const names = member?.assigned && listAssigned(member.assigned);
  return partitions.filter(({ name }) => names?.includes(name) ?? true);
};

export const nameStay = ({ id, member, name }: Stay): string => name ?? nameMember(member ?? { id }, undefined);

/** Lists the stays in the order in which they began. */
export function listStays(
  rosters: readonly KnownRoster[],
  { members: present = [] }: GroupSample,
  names?: MemberNames,
): readonly Stay[] {
  const stays: Stay[] = [];
  const open = new Map<string, Stay>();
  for (const [index, { at, members, isFirst }] of rosters.entries()) {
    for (const [id, stay] of open) {
      if (members.has(id)) continue;
      stay.leftAt = at;
      open.delete(id);
    }
    for (const [id, member] of members) {
      const stay = open.get(id) ?? { id, name: names?.get(id), joinedAt: index > 0 || isFirst ? at : undefined };
      if (!open.has(id)) stays.push(stay);
      open.set(id, stay);
      if (member) stay.member = { ...stay.member, ...member };
    }
  }
  for (const { id, clientId: client, host, instanceId, imitatesJava } of present) {
    const stay = open.get(id);
    if (stay) stay.member ??= { id, client, host, instanceId, imitatesJava };
  }
  return stays;
}

/** Whether a rebalance has ended without a member, in a group that had none before. */
export const isAbandonedJoin = ({ members, generation = 0 }: KnownRoster, before: KnownRoster | undefined): boolean =>
  members.size === 0 &&
  (before ? before.members.size === 0 && generation > (before.generation ?? generation) : generation === 1);
