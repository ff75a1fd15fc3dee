import { child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf, gap } from "../../../core/coverage";
import { Failure, orUnknown } from "../../../core/failure";
import { size, type Text, text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { buildPage, sliceNames } from "../../kit/paging";
import { type RingNode, readRing } from "../client/ring";
import { readSystem } from "../client/schema";
import { NODES } from "./target";
import type { View } from "./view";

/** A node of the cluster, as the one that is asked knows it. */
export interface ClusterNode extends RingNode {
  /** the part of all tokens that it is responsible for, 0 to 1; absent where the tokens are not numbers */
  readonly share?: number;
  /** `NORMAL`, `LEAVING`; not whether it is up. Absent in Cassandra 4.0 */
  readonly status?: string;
  /** bytes on its disks; absent in Cassandra 4.0 */
  readonly load?: number;
}

async function readNodes(
  view: View,
  signal: AbortSignal,
): Promise<{ readonly nodes: readonly ClusterNode[]; readonly unnamed: number }> {
  const { client } = view;
  const gossiped = { address: "inet", status_with_port: "text", load: "text", host_id: "text" };
  const ring = await readRing(client, signal);
  // Cassandra 4.0 does not have it, and not every user may read it.
  const gossip = (await readSystem(client, "system_views.gossip_info", gossiped, signal).catch(orUnknown)) ?? [];
  const nodes = ring.nodes.map((node) => {
    const [, status, load] = gossip.find((row) => row[3] === node.id) ?? [];
    return {
      ...node,
      ...(status ? { status: String(status).replace(/,.*$/s, "") } : {}),
      ...(load ? { load: Number(load) } : {}),
    };
  });
  const shares = ring.partitioner === "Murmur3Partitioner" ? computeShares(nodes) : undefined;
  const sorted = nodes
    .map((node) => (shares ? { ...node, share: shares.get(node) ?? 0 } : node))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  return { nodes: sorted, unnamed: ring.unnamed };
}

const ALL_TOKENS = 2n ** 64n;

/** A node is responsible for the tokens from the one before, of whatever node, up to each of its own. */
export function computeShares<T extends Pick<ClusterNode, "tokens">>(nodes: readonly T[]): ReadonlyMap<T, number> {
  const ring = nodes
    .flatMap((node) =>
      node.tokens.flatMap((token) => (/^-?\d{1,20}$/.test(token) ? [{ node, token: BigInt(token) }] : [])),
    )
    .sort((one, other) => (one.token < other.token ? -1 : 1));
  const shares = new Map<T, number>();
  for (const [index, { node, token }] of ring.entries()) {
    const before = ring.at(index - 1)?.token ?? token;
    const range = BigInt.asUintN(64, token - before) || ALL_TOKENS;
    shares.set(node, (shares.get(node) ?? 0) + Number(range) / Number(ALL_TOKENS));
  }
  return shares;
}

const shareText = (share: number): Text => text("{0}% of tokens", (share * 100).toFixed(1));

export async function nodePage(view: View, request: PageRequest, signal: AbortSignal): Promise<Page> {
  const { nodes, unnamed } = await readNodes(view, signal);
  const piece = sliceNames(nodes, request, ({ name }) => name);
  const why = text("Nodes that are joining or have left have no address.");
  const skipped = unnamed && piece.next === undefined ? gap(why, { count: unnamed, unit: "items" }) : undefined;
  const rows = piece.items.map((node) => buildNode(view, node));
  return { ...buildPage(rows, piece), coverage: coverageOf(rows.length, skipped) };
}

export async function findNode(view: View, name: string, signal: AbortSignal): Promise<Node | undefined> {
  const found = (await readNodes(view, signal)).nodes.find((node) => node.name === name);
  return found && buildNode(view, found);
}

function buildNode({ top }: View, { name, datacenter, rack, share, status, load }: ClusterNode): Node {
  const isNormal = !status || status === "NORMAL";
  return {
    address: child(top, NODES, name),
    kind: "cassandra.node",
    label: shown(name),
    detail: [...(isNormal ? [] : [verbatim(status)]), verbatim(`${datacenter} / ${rack}`)],
    moreDetail: [...(load === undefined ? [] : [size(load)]), ...(share === undefined ? [] : [shareText(share)])],
    icon: "server",
    ...(isNormal ? {} : { tone: "warning" }),
    expandable: false,
    readable: false,
    role: text("node"),
  };
}

export async function nodeFacts(view: View, name: string, signal: AbortSignal): Promise<readonly Fact[]> {
  const found = (await readNodes(view, signal)).nodes.find((node) => node.name === name);
  if (!found) return [{ label: text("State"), value: text("not part of the cluster") }];
  const { datacenter, rack, version, id, tokens, share, status, load } = found;
  return [
    {
      label: text("State"),
      value: text("{0}; run “nodetool status” to see whether it is up", status ? verbatim(status) : text("unknown")),
    },
    { label: text("Data centre"), value: verbatim(datacenter) },
    { label: text("Rack"), value: verbatim(rack) },
    { label: text("Version"), value: verbatim(version) },
    { label: text("Load"), value: load === undefined ? text("unknown") : size(load) },
    { label: text("Tokens"), value: share === undefined ? verbatim(`${tokens.length}`) : shareText(share) },
    { label: text("Host ID"), value: verbatim(id) },
  ];
}

/** Who answered, and what it belongs to. */
export async function clusterFacts({ client }: View, signal: AbortSignal): Promise<readonly Fact[]> {
  const columns = { release_version: "text", cluster_name: "text", data_center: "text" };
  const [[version, cluster, datacenter] = []] = await readSystem(client, "system.local", columns, signal);
  // Older ones have no `system_schema`.
  if (/^[0-2]\./.test(String(version))) {
    const what = text("Cassandra 3.0 or later is required; this server runs {0}.", String(version));
    throw new Failure({ code: "unsupported", what });
  }
  const named = (value: Decoded | undefined): Text => (value ? verbatim(String(value)) : text("unknown"));
  return [
    { label: text("Server"), isVersion: true, value: verbatim(`Cassandra ${version ?? "?"}`) },
    { label: text("Cluster"), value: named(cluster) },
    { label: text("Data centre"), value: named(datacenter) },
  ];
}
