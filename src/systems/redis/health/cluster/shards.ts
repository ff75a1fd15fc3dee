import type { NodeSample, QuorumMember } from "../../../../core/contract/health";
import { known } from "../../../kit/health";
import { computeLag } from "../replicas";
import { isMaster, judgeStatus, type Member } from "./members";

/** A master with slots, and its replicas. */
export interface Shard {
  /** its first range of slots, which a failover does not change: `0-5460`, `0-99,…` */
  readonly label: string;
  readonly master: Member;
  readonly replicas: readonly ShardReplica[];
}

export interface ShardReplica extends Pick<QuorumMember, "id" | "lag"> {
  readonly status: NodeSample["status"];
  /** absent: unknown */
  readonly isInSync?: boolean;
  /** false with `cluster-replica-no-failover` */
  readonly mayFailOver: boolean;
}

/** In the order of their slots. */
export function buildShards(members: readonly Member[]): readonly Shard[] {
  const replicas = Map.groupBy(
    members.filter((member) => !isMaster(member)),
    ({ masterKey }) => masterKey,
  );
  return members
    .filter((member) => isMaster(member) && member.slots > 0)
    .map((master) => ({
      label: `${master.ranges[0]}${master.ranges.length > 1 ? ",…" : ""}`,
      master,
      replicas: (replicas.get(master.key) ?? []).map((replica) => buildReplica(replica, master)),
    }))
    .sort((one, other) => Number.parseInt(one.label, 10) - Number.parseInt(other.label, 10));
}

function buildReplica(replica: Member, master: Member): ShardReplica {
  const own = known(replica.reading?.info);
  const masterInfo = known(master.reading?.info);
  // Behind NAT, a master may list its replica under another address.
  const listed = masterInfo?.replicas.find(({ id }) => id === replica.id);
  const isInSync = own?.link ? own.link.isUp && listed?.isInSync !== false : listed?.isInSync;
  return {
    id: replica.id,
    status: judgeStatus(replica).status,
    isInSync,
    lag: computeLag(masterInfo?.offset, listed?.offset ?? (isInSync ? own?.offset : undefined)),
    mayFailOver: !replica.flags.has("nofailover"),
  };
}

/** "yes" if the cluster would promote it now. */
export function canTakeOver({ status, isInSync, mayFailOver }: ShardReplica): "yes" | "no" | "maybe" {
  if (status === "down" || isInSync === false || !mayFailOver) return "no";
  return status === "up" && isInSync ? "yes" : "maybe";
}
