// A consumer group or a queue as an item with the tree's actions, for the pages that list those.
import type { Address } from "../../../../core/address";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { LagService } from "../../../../observer/monitors/lag-service";
import type { PageItem } from "../../frame/kind";

/** Other rows have no row in the tree. The address of a stream's group is that of the stream, which Delete must not take. */
export function findGroupItem(
  service: LagService,
  connection: Address,
  group: GroupLag | undefined,
  omits: readonly string[],
): PageItem | undefined {
  const { id = "", kind, query } = group?.sample ?? {};
  if (query || (kind !== "group" && kind !== "queue")) return undefined;
  const address = service.source(connection)?.groupAddress(id);
  // Skipping would lose a good record if something else explains the stall.
  return address && { address, omits: group?.cause?.clearsRecord ? [...omits, "skipRecord"] : omits };
}

/** Runs an edit of a group, whose commit the monitor must not take for that of a consumer, and reads the lag again. */
export async function editGroup(
  service: LagService,
  connection: Address,
  group: GroupLag | undefined,
  run: () => Promise<unknown>,
): Promise<void> {
  const isStopped = group?.verdict.state === "STOPPED" || group?.verdict.rejoins !== undefined;
  await (isStopped ? service.monitor(connection).whileEditing(group.sample.id, run) : run());
  service.refresh(connection);
}
