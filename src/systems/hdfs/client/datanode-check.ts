import { BoundedMap } from "../../../core/collections/bounded-map";
import { isFailure } from "../../../core/failure";
import { FIRST_CONTACT_SHARE, proposeEntries, WrongServer, withMappingAdvice } from "../../kit/announced-nodes";
import { formatHostPort, type HostMap } from "../../kit/fields";
import { readUpTo } from "../../kit/http/body";
import { RecentCache } from "../../kit/recent-cache";
import type { Origin } from "../../kit/web-address";
import { type Call, startCall } from "./call";
import { isSameOrigin, mapNameNode, mapOrigin } from "./endpoint";
import { connectionFailure, dialledDataNode, type ServerName } from "./failures";
import { parseLiveNodes } from "./live-nodes";
import type { NameNodes } from "./namenodes";
import type { Transport } from "./transport";

/** The part of `Client` that the check uses. */
interface Cluster {
  readonly transport: Transport;
  readonly namenodes: NameNodes;
  readonly hostMap: HostMap;
  nameNodeInfo(attribute: string, call: Call): Promise<string | undefined>;
}

/** A DataNode closes the socket after each file, so the check cannot be tied to a socket. Reads share it for this long. */
const READ_TTL_MS = 5_000;
/** For the NameNode's attributes, and for a JMX page that is closed: Hadoop logs each request that it denies. */
const FACTS_TTL_MS = 60_000;
const MAX_DATANODES = 10_000;
const MAX_PAGE_BYTES = 256 * 1_024;
/** Share of the timeout for one attribute of the NameNode. */
const ATTRIBUTE_SHARE = 0.2;
const POOLS_PAGE = "/jmx?get=Hadoop:service=DataNode,name=DataNodeInfo::BPServiceActorInfo";

/** The block pool IDs in an attribute. A router and a DataNode of a federation have several. */
export const findBlockPools = (attribute: string): readonly string[] => attribute.match(/\bBP-\d+-[\w.:%]+-\d+/g) ?? [];

/** False if either side does not tell. */
export const areOtherPools = (ours: readonly string[], theirs: readonly string[]): boolean =>
  ours.length > 0 && theirs.length > 0 && !theirs.some((pool) => ours.includes(pool));

/**
 * Makes sure that a redirect leads to a DataNode of this cluster. Any DataNode serves a redirect: it asks whichever
 * NameNode has the address `namenode:8020` in its own network. The block pool ID tells them apart, since formatting draws
 * it at random, whereas the cluster ID can be configured.
 */
export class DataNodeCheck {
  private ours: readonly string[] = [];
  private readonly attributes = new RecentCache<string>(FACTS_TTL_MS, 2);
  private readonly pools = new RecentCache<readonly string[]>(READ_TTL_MS, MAX_DATANODES);
  private readonly closedPages = new RecentCache<true>(FACTS_TTL_MS, MAX_DATANODES);
  private readonly reached = new BoundedMap<string, true>(MAX_DATANODES);

  /** Rejects if the DataNode is unreachable or belongs to another cluster. Passes if JMX is closed on either side. */
  async verify(cluster: Cluster, announced: Origin, call: Call, writes = false): Promise<void> {
    const name = formatHostPort(announced);
    const readOurs = async (again: boolean) =>
      findBlockPools(await this.readAttribute(cluster, "BlockPoolId", call, again));
    if (!this.ours.length) this.ours = await readOurs(false);
    if (!this.ours.length || this.closedPages.get(name)) return;
    const theirs = await this.pools
      .load(name, call.signal, () => this.readPools(cluster, announced, call), writes)
      .catch(async (error: unknown) => {
        if (call.signal.aborted || !isFailure(error)) throw error;
        const server = { ...(await this.describe(cluster, announced, call)), writes };
        throw error.code === "unavailable" && error.cause
          ? connectionFailure(error.cause, server)
          : withMappingAdvice(error, dialledDataNode(server));
      });
    // The cluster may have been formatted again.
    const current = areOtherPools(this.ours, theirs) ? await readOurs(true) : [];
    if (current.length) this.ours = current;
    if (areOtherPools(this.ours, theirs)) {
      this.pools.clear(name);
      throw new WrongServer(dialledDataNode(await this.describe(cluster, announced, call)));
    }
    this.reached.set(name, true);
  }

  private readPools({ transport, hostMap }: Cluster, announced: Origin, call: Call): Promise<readonly string[]> {
    const name = formatHostPort(announced);
    const origin = mapOrigin(announced, hostMap);
    const request = {
      operation: "JMX",
      method: "GET",
      role: "DataNode",
      origin,
      announced,
      target: POOLS_PAGE,
    } as const;
    const timeout = call.timeout * (this.reached.has(name) ? 1 : FIRST_CONTACT_SHARE);
    return transport.send(request, startCall(timeout, call.signal), async (message) => {
      if (message.statusCode !== 200) this.closedPages.set(name, true);
      return findBlockPools((await readUpTo(message, MAX_PAGE_BYTES)).bytes.toString());
    });
  }

  /** Empty if the NameNode does not tell. */
  private readAttribute(cluster: Cluster, name: string, { timeout, signal }: Call, again = false): Promise<string> {
    const read = async () => (await cluster.nameNodeInfo(name, startCall(timeout * ATTRIBUTE_SHARE, signal))) ?? "";
    return this.attributes.load(name, signal, read, again);
  }

  /** Proposes a map with all DataNodes that have not been reached, since the next file may be on another one. */
  private async describe(cluster: Cluster, announced: Origin, call: Call): Promise<ServerName> {
    const { hostMap, namenodes } = cluster;
    const name = formatHostPort(announced);
    const known = this.reached.has(name);
    const others = parseLiveNodes(known ? "" : await this.readAttribute(cluster, "LiveNodes", call), announced.protocol)
      .filter((origin) => isSameOrigin(origin, mapOrigin(origin, hostMap)))
      .map(formatHostPort)
      .filter((other) => !this.reached.has(other));
    const proposed = proposeEntries([name, ...others], mapNameNode(namenodes.current, hostMap));
    return { role: "DataNode", host: formatHostPort(mapOrigin(announced, hostMap)), announced: name, known, proposed };
  }
}
