import type { Decoded } from "../../../core/values/decoded";
import { formatHostPort } from "../../kit/fields";
import type { Querier } from "./client";
import { orUnsupported } from "./failures";
import { asList, readSystem } from "./schema";

/** A row of `system.local` or of the peers. */
export interface RingNode {
  /** `host:port` for clients; only the host before Cassandra 4.0 */
  readonly name: string;
  /** the address for clients; the port is absent before Cassandra 4.0 */
  readonly host: string;
  readonly port?: number;
  /** `host:port` for other nodes; only the host before Cassandra 4.0 */
  readonly internode: string;
  readonly datacenter: string;
  readonly rack: string;
  readonly version: string;
  /** the host ID */
  readonly id: string;
  readonly tokens: readonly string[];
  readonly schema?: string;
}

/** The cluster as one node knows it. */
export interface Ring {
  /** the node that was asked comes first */
  readonly nodes: readonly RingNode[];
  /** nodes that are about to join or have just left, whose rows have no address */
  readonly unnamed: number;
  /** without its package */
  readonly partitioner: string;
}

const COMMON = {
  data_center: "text",
  rack: "text",
  release_version: "text",
  host_id: "uuid",
  tokens: "set<text>",
  schema_version: "uuid",
};
const LOCAL = { ...COMMON, partitioner: "text" };

export async function readRing(client: Querier, signal: AbortSignal): Promise<Ring> {
  const read = (table: string, columns: Readonly<Record<string, string>>) =>
    readSystem(client, `system.${table}`, columns, signal);
  // Tables of Cassandra 3 have no ports.
  const readOld = async (table: string, internode: string, columns: typeof COMMON) =>
    (await read(table, { rpc_address: "inet", [internode]: "inet", ...columns })).map(
      ([host = null, other = null, ...rest]) => [host, null, other, null, ...rest],
    );
  const local = { rpc_address: "inet", rpc_port: "int", broadcast_address: "inet", broadcast_port: "int", ...LOCAL };
  const peers = { native_address: "inet", native_port: "int", peer: "inet", peer_port: "int", ...COMMON };
  const own = (await read("local", local).catch(orUnsupported)) ?? (await readOld("local", "broadcast_address", LOCAL));
  const others = (await read("peers_v2", peers).catch(orUnsupported)) ?? (await readOld("peers", "peer", COMMON));
  const nodes = [...own, ...others].filter(([host]) => host !== null).map(parseRingNode);
  const partitioner = String(own[0]?.at(-1)).split(".").at(-1) ?? "";
  return { nodes, unnamed: own.length + others.length - nodes.length, partitioner };
}

function parseRingNode(row: readonly Decoded[]): RingNode {
  const [listening, port, internode, internodePort, datacenter, rack, version, id, tokens, schema] = row;
  // Up to Cassandra 4.0, this may be the wildcard address that the node listens on.
  const host = listening === "0.0.0.0" || listening === "::" ? internode : listening;
  return {
    name: addressText(host, port),
    host: String(host),
    ...(typeof port === "number" && { port }),
    internode: addressText(internode, internodePort),
    datacenter: String(datacenter),
    rack: String(rack),
    version: String(version),
    id: String(id),
    tokens: asList(tokens).map(String),
    ...(typeof schema === "string" && { schema }),
  };
}

export const addressText = (host: Decoded | undefined, port: Decoded | undefined): string =>
  typeof port === "number" ? formatHostPort({ host: String(host), port }) : String(host);
