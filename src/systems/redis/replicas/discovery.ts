import type { Values } from "../../../core/contract/system";
import { formatHostPort, type HostPort, isLoopback, mapHostPort, parseHostPort, toHostMap } from "../../kit/fields";
import { RecentCache } from "../../kit/recent-cache";
import type { Deployment, ServerNode } from "../client/deployment";
import { isMapped } from "../client/servers";
import { CHECK_INTERVAL_MS } from "./recheck";
import type { Replication } from "./replication";

/** Finds the replicas of primaries: a cluster lists them, and any other primary reports its own, as it does to Sentinels. */
export class ReplicaDiscovery {
  private readonly cluster = new RecentCache<ReadonlyMap<ServerNode, readonly HostPort[]>>(CHECK_INTERVAL_MS);

  constructor(
    private readonly deployment: Deployment,
    private readonly values: Values,
    private readonly closing: AbortSignal,
  ) {}

  /** Undefined if they are unknown. @param reported by the primary */
  async discoverReplicas(
    primary: ServerNode,
    reported: Replication | undefined,
  ): Promise<readonly HostPort[] | undefined> {
    const { deployment, cluster, closing, values } = this;
    const read = deployment.replicaAddresses?.bind(deployment, closing);
    if (!read) {
      if (reported?.isReplica) return [];
      return reported?.replicas.map((address) => besidePrimary(address, primary.hostPort, values));
    }
    // After a failover, the cached list lacks the new primary.
    if (cluster.get("")?.has(primary) === false) cluster.clear();
    return (await cluster.load("", closing, read)).get(primary) ?? [];
  }

  /** The addresses by which `weights` may name a replica: as announced, after `natMap`, and after `hostMap`. */
  listAliases(announced: HostPort): readonly string[] {
    const translated = mapHostPort(announced, toHostMap(this.values.natMap));
    return [announced, translated, mapHostPort(translated, toHostMap(this.values.hostMap))].map(formatHostPort);
  }
}

/**
 * A replica that a remote primary sees at a loopback address runs on the primary's host. On this machine, that port
 * belongs to something else, which must not get the password. An address that the profile maps is left to the map.
 */
export function besidePrimary(announced: HostPort, primary: string, values: Values): HostPort {
  const host = parseHostPort(primary)?.host;
  return host && !isLoopback(host) && isLoopback(announced.host) && !isMapped(announced, values)
    ? { ...announced, host }
    : announced;
}
