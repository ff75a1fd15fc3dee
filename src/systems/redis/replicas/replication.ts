import { formatHostPort, type HostPort, parseHostPort } from "../../kit/fields";
import type { ServerNode } from "../client/deployment";
import { withFallback } from "../client/refusals";
import { arrayIn, bigIn, infoIn, type Reply, textIn, unexpected } from "../client/replies";

/** What a server says about its part in replication. */
export interface Replication {
  readonly isReplica: boolean;
  /** of a replica: it has loaded the data of its primary, and receives the changes */
  readonly isLinked: boolean;
  /** bytes of the replication stream that the server has applied */
  readonly offset: bigint;
  /** the same for a primary and its replicas; undefined without INFO */
  readonly id?: string;
  readonly replicas: readonly HostPort[];
}

export type ReplicationReader = (signal: AbortSignal) => Promise<Replication>;

/** Uses INFO, or ROLE if that is refused. It then stays with ROLE, since the server logs each refusal. */
export function replicationReader(node: ServerNode, db: number): ReplicationReader {
  let usesRole = false;
  const readRole: ReplicationReader = async (signal) => {
    const replication = replicationInRole(await node.call(db, ["ROLE"], signal));
    usesRole = true;
    return replication;
  };
  return (signal) =>
    usesRole
      ? readRole(signal)
      : withFallback(node.call(db, ["INFO", "replication"], signal).then(replicationInInfo), () => readRole(signal));
}

export function replicationInInfo(reply: Reply): Replication {
  const facts = infoIn(reply);
  const role = facts.get("role");
  if (role === undefined) throw unexpected("a role");
  const replicas = [...facts].flatMap(([name, line]) => {
    // slave0:ip=10.0.0.2,port=6379,state=online,offset=1442,lag=0
    const [, host, port] = (/^slave\d+$/.test(name) && /^ip=([^,]+),port=(\d+)/.exec(line)) || [];
    return parseNodeAddress(host, port) ?? [];
  });
  return {
    isReplica: role !== "master",
    isLinked: facts.get("master_link_status") === "up",
    offset: bigIn(facts.get("slave_repl_offset") ?? facts.get("master_repl_offset") ?? "0"),
    id: facts.get("master_replid"),
    replicas,
  };
}

export function replicationInRole(reply: Reply): Replication {
  const fields = arrayIn(reply);
  if (textIn(fields[0]) !== "master")
    return { isReplica: true, isLinked: textIn(fields[3]) === "connected", offset: bigIn(fields[4]), replicas: [] };
  const replicas = arrayIn(fields[2]).flatMap((replica) => {
    const [host, port] = arrayIn(replica);
    return parseNodeAddress(textIn(host), textIn(port)) ?? [];
  });
  return { isReplica: false, isLinked: false, offset: bigIn(fields[1]), replicas };
}

/** Undefined for what cannot be dialed: tools that copy data, such as `redis-cli --rdb`, announce the port 0. */
export const parseNodeAddress = (host: string | undefined, port: string | undefined): HostPort | undefined =>
  host && port ? parseHostPort(formatHostPort({ host, port: Number(port) })) : undefined;
