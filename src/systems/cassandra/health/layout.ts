import { majoritySize } from "../../kit/health";
import type { Keyspace } from "../client/schema";
import { isInternal } from "../client/select";
import type { Member } from "./members";
import { findReplicas, placeReplicas, type ReplicaSet, sortRing } from "./placement";
import { parseReplication, parseStrategy, type Replication } from "./replication";
import { TOKEN_SPACES, type TokenSpace } from "./tokens";

/** Keyspaces with the same replication, and therefore the same replicas. */
export interface KeyspaceGroup {
  /** sorted; empty for the ring without replication */
  readonly keyspaces: readonly string[];
  readonly replication: Replication;
  readonly sets: readonly ReplicaSet[];
}

/** Where the data is, whatever the state of the nodes. */
export interface Layout {
  /** absent if the tokens cannot be interpreted */
  readonly space?: TokenSpace;
  /** the user keyspaces; the largest group comes first */
  readonly groups: readonly KeyspaceGroup[];
  /** user keyspaces whose replicas are unknown, with the strategy or partitioner that is the reason */
  readonly unplaced: readonly { readonly keyspace: string; readonly reason: string }[];
  /** whose ownership is shown */
  readonly main?: KeyspaceGroup;
  /** `system_traces`, whose replicas the coordinator is asked to count */
  readonly traces?: KeyspaceGroup;
  /** the replicas of this connection's role, if logins are checked in `system_auth` */
  readonly login?: {
    readonly user: string;
    readonly factor: number;
    readonly nodes: readonly string[];
    readonly needed: number;
  };
}

export interface Topology {
  readonly members: readonly Member[];
  readonly partitioner: string;
  readonly keyspaces: readonly Keyspace[];
  /** the user, if the server checks passwords in `system_auth` */
  readonly user?: string;
}

const UNREPLICATED: Replication = { key: "1", factor: 1 };

/** Run it with `inSlices`. */
export function* computeLayout({ members, partitioner, keyspaces, user }: Topology): Generator<void, Layout> {
  const own = keyspaces.filter((one) => !isInternal(one.name) && parseStrategy(one) !== "LocalStrategy");
  const space = TOKEN_SPACES.get(partitioner);
  const ring = space && (yield* sortRing(members));
  if (!space || !ring)
    return { groups: [], unplaced: own.map(({ name }) => ({ keyspace: name, reason: partitioner })) };

  const parsed = own.map((keyspace) => ({ keyspace, replication: parseReplication(keyspace) }));
  const groups: KeyspaceGroup[] = [];
  for (const same of Map.groupBy(parsed, ({ replication }) => replication?.key).values()) {
    const replication = same[0]?.replication;
    if (!replication) continue;
    const names = same.map(({ keyspace }) => keyspace.name).sort();
    groups.push({ keyspaces: names, replication, sets: yield* placeReplicas(ring, replication, space) });
  }
  groups.sort((a, b) => b.keyspaces.length - a.keyspaces.length || b.replication.factor - a.replication.factor);
  const unplaced = parsed
    .filter(({ replication }) => !replication)
    .map(({ keyspace }) => ({ keyspace: keyspace.name, reason: parseStrategy(keyspace) }));

  const [traces, auth] = ["system_traces", "system_auth"].map((name) => {
    const keyspace = keyspaces.find((one) => one.name === name);
    return keyspace && parseReplication(keyspace);
  });
  const main = groups[0] ?? {
    keyspaces: [],
    replication: UNREPLICATED,
    sets: yield* placeReplicas(ring, UNREPLICATED, space),
  };
  const layout = {
    space,
    groups,
    unplaced,
    main,
    traces: traces && { keyspaces: [], replication: traces, sets: yield* placeReplicas(ring, traces, space) },
  };
  if (!auth || user === undefined || !space.hash) return layout;
  const replicas = yield* findReplicas(ring, auth, space.hash(Buffer.from(user)));
  // The default superuser is read at QUORUM, and all others at LOCAL_QUORUM, or before 4.1 at LOCAL_ONE.
  const local = members[0]?.datacenter ?? "";
  const localFactor = user === "cassandra" ? undefined : auth.datacenters?.get(local);
  const isLocal = (id: string): boolean => members.some((member) => member.id === id && member.datacenter === local);
  const [nodes, factor] = localFactor ? [replicas.filter(isLocal), localFactor] : [replicas, auth.factor];
  const isQuorum = user === "cassandra" || !/^(?:3\.|4\.0)/.test(members[0]?.version ?? "");
  return { ...layout, login: { user, factor, nodes, needed: isQuorum ? majoritySize(factor) : 1 } };
}
