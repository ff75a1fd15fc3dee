import { arrayIn, infoIn, type Reply, textIn, unexpected } from "../../client/replies";
import { boundedText, parseBigint } from "../parsing";

export const SLOTS = 16_384;

/** One line of CLUSTER NODES. */
export interface ClusterNode {
  /** the cluster's own id, 40 hex digits */
  readonly key: string;
  /** empty if the node does not know its own address yet, or if the cluster has lost it */
  readonly ip: string;
  readonly port: string;
  readonly hostname?: string;
  /** set if the cluster directs clients to the hostname */
  readonly endpoint?: string;
  /** `myself`, `master`, `slave`, `fail?`, `fail`, `nofailover`, `noaddr` */
  readonly flags: ReadonlySet<string>;
  /** the `key` of a replica's master */
  readonly masterKey?: string;
  readonly epoch?: bigint;
  /** whether the reporting node has a link to it */
  readonly isConnected: boolean;
  /** as Redis writes them: `0-5460`, `7000` */
  readonly ranges: readonly string[];
  readonly slots: number;
  /** slots that it is migrating or importing; a node reports only its own */
  readonly movingSlots: readonly number[];
}

/** One node's CLUSTER INFO. */
export interface ClusterState {
  /** false: it refuses commands with CLUSTERDOWN */
  readonly isOk: boolean;
  readonly epoch?: bigint;
}

export function parseClusterState(reply: Reply): ClusterState {
  const facts = infoIn(boundedText(reply));
  const state = facts.get("cluster_state");
  if (state === undefined) throw unexpected("cluster_state");
  return { isOk: state === "ok", epoch: parseBigint(facts.get("cluster_current_epoch")) };
}

/** Leaves out nodes that are still joining. */
export function parseClusterNodes(reply: Reply): readonly ClusterNode[] {
  const nodes = new Map<string, ClusterNode>();
  for (const line of boundedText(reply).split("\n")) {
    const node = parseLine(line.trim());
    if (node && !node.flags.has("handshake")) nodes.set(node.key, node);
  }
  if (!nodes.size) throw unexpected("a list of nodes");
  return [...nodes.values()];
}

function parseLine(line: string): ClusterNode | undefined {
  const [key = "", address = "", flags = "", master, , , epoch, link, ...slots] = line.split(" ");
  if (link === undefined) return undefined;
  // `ip:port@bus,hostname,…`; before Redis 4 only `ip:port`
  const [endpoint = "", hostname] = address.split(",");
  const [ipAndPort = ""] = endpoint.split("@");
  const colon = ipAndPort.lastIndexOf(":");
  const ranges = slots.filter((range) => slotsIn(range) > 0);
  return {
    key,
    ip: ipAndPort.slice(0, Math.max(0, colon)),
    port: ipAndPort.slice(colon + 1),
    hostname: hostname || undefined,
    flags: new Set(flags.split(",")),
    masterKey: master === "-" ? undefined : master,
    epoch: parseBigint(epoch),
    isConnected: link === "connected",
    ranges,
    slots: ranges.reduce((sum, range) => sum + slotsIn(range), 0),
    movingSlots: slots.flatMap((slot) => /^\[(\d{1,5})-[<>]-/.exec(slot)?.slice(1).map(Number) ?? []),
  };
}

function slotsIn(range: string): number {
  const [, first, last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(range) ?? [];
  return first === undefined || Number(last) >= SLOTS ? 0 : Number(last) - Number(first) + 1;
}

/** Only CLUSTER SLOTS shows whether clients should dial hostnames, which certificates may require. */
export function withEndpoints(nodes: readonly ClusterNode[], slots: Reply): readonly ClusterNode[] {
  const hostnames = new Set(nodes.map(({ hostname }) => hostname));
  const usesHostnames = arrayIn(slots).some((range) => {
    const [host] = arrayIn(arrayIn(range)[2]);
    return host !== null && hostnames.has(textIn(host));
  });
  return usesHostnames ? nodes.map((node) => ({ ...node, endpoint: node.hostname })) : nodes;
}
