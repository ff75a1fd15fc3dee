import type { GroupSample } from "../../../../core/contract/lag";
import type { Cluster } from "../../client/cluster";
import { describeGroups } from "../../client/group-details";

/**
 * The IDs of the members of each group, which are requested where the sample lacks them. A member that joined long ago
 * has no record in the part of the log that is read.
 */
export async function listPresentMembers(
  cluster: Cluster,
  groups: readonly GroupSample[],
  findCoordinator: (group: string) => number,
  ms: number,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const present = new Map<string, readonly string[]>();
  const note = (group: string, members: readonly { readonly id: string }[]) =>
    present.set(
      group,
      Array.from(members, ({ id }) => id),
    );
  // During a rebalance, a classic group has members that are not in the log yet.
  const settled = groups.filter(({ type = "classic", phase }) => type !== "classic" || phase !== "rebalancing");
  for (const { id, members, phase } of settled) if (members || phase === "empty") note(id, members ?? []);
  const lacking = settled.filter(({ id }) => !present.has(id));
  const byCoordinator = Map.groupBy(lacking, ({ id }) => findCoordinator(id));
  byCoordinator.delete(-1);
  const describe = async (id: number, inner: Cluster) => {
    for (const [group, described] of await describeGroups(inner, id, byCoordinator.get(id) ?? []))
      if ("details" in described) note(group, described.details.members);
  };
  await cluster.each(byCoordinator.keys(), describe, () => ms);
  return present;
}
