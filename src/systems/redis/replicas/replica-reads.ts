import { setMaxListeners } from "node:events";
import { getOrCreate } from "../../../core/collections/group-by";
import type { Fact } from "../../../core/contract/fact";
import type { SessionContext, Values } from "../../../core/contract/system";
import { hasCode } from "../../../core/failure";
import { type Text, text, verbatim } from "../../../core/text";
import { Balancer } from "../../kit/balancer";
import { readWeights } from "../../kit/connection/balance-fields";
import { formatHostPort, type HostPort } from "../../kit/fields";
import { connectReplica, type Opened } from "../client/connect";
import type { ServerNode } from "../client/deployment";
import { ReplicaDiscovery } from "./discovery";
import { ScanInterrupted } from "./failures";
import { FROM_PRIMARY } from "./origin";
import type { ReadKind, Reads, Route } from "./reads";
import { Replica } from "./replica";
import { Itinerary, ReplicaRoute, type RouteContext } from "./replica-route";
import { Shard, type ShardContext } from "./shard";

/** The reads of a connection with `"readFrom": "replica"`. Replicas are found and connected when they are first needed. */
export class ReplicaReads implements Reads {
  private readonly shards = new Map<ServerNode, Shard>();
  private readonly closing = new AbortController();
  private readonly weights: ReadonlyMap<string, number>;
  private readonly discovery: ReplicaDiscovery;
  private readonly context: RouteContext & ShardContext;
  private edits = 0;

  constructor(
    { deployment, home }: Opened,
    private readonly values: Values,
    private readonly session: SessionContext,
  ) {
    // All shards of a large cluster are checked at once; that is no leak.
    setMaxListeners(0, this.closing.signal);
    this.weights = readWeights(values);
    this.discovery = new ReplicaDiscovery(deployment, values, this.closing.signal);
    this.context = {
      deployment,
      db: home,
      closing: this.closing.signal,
      timeout: () => session.timeout(),
      log: (line) => session.log(line),
      getShard: (primary) => getOrCreate(this.shards, primary, () => new Shard(primary, this.context)),
      discover: (...request) => this.discovery.discoverReplicas(...request),
      createReplica: (address) => this.createReplica(address),
      createBalancer: () => Balancer.of(values) ?? new Balancer("round-robin", this.weights),
      isExcluded: ({ name }) => this.weights.get(name) === 0,
      edits: () => this.edits,
    };
  }

  route(kind: ReadKind, pin?: string): Route {
    return new ReplicaRoute(this.context, new Itinerary(kind), pin);
  }

  async key<T>(kind: ReadKind, read: (route: Route) => Promise<T>, pin?: string): Promise<T> {
    const route = this.route(kind, pin);
    if (pin !== undefined) return read(route);
    try {
      const result = await read(route);
      if (result !== undefined || !route.origin?.isReplica) return result;
    } catch (error) {
      // The caller has not seen a cursor yet, so the read can begin again.
      if (error instanceof ScanInterrupted) return read(this.route(kind));
      if (!hasCode(error, "notFound") || !route.origin?.isReplica) throw error;
    }
    // “It does not exist” has no place for a label, and closes the tab of a document. So it has to be true.
    return read(new ReplicaRoute(this.context, new Itinerary(kind, FROM_PRIMARY.missingKey)));
  }

  catchUp(): void {
    this.edits++;
  }

  async facts(signal: AbortSignal): Promise<readonly Fact[]> {
    const shards = (await this.context.deployment.nodes(signal)).map((primary) => this.context.getShard(primary));
    await Promise.all(shards.map((shard) => shard.update(signal).then(() => shard.awaitComeback(signal))));
    const names = new Set(shards.flatMap(({ replicas }) => replicas.map(({ name }) => name)));
    // No error: a primary also stops reporting a replica that is merely down.
    const unknown = [...this.weights.keys()].filter((name) => !names.has(name));
    return [
      ...(unknown.length ? [{ label: text("Unused weights"), value: unknownWeights(unknown, [...names]) }] : []),
      ...shards.flatMap((shard) => this.shardFacts(shard)),
    ];
  }

  close(): void {
    this.closing.abort();
    for (const shard of this.shards.values()) shard.close();
  }

  private shardFacts(shard: Shard): readonly Fact[] {
    const { primary, replicas, problems } = shard;
    const fact = (name: string, value: Text): Fact => ({ label: text("Replica {0}", name), value });
    if (shard.isReplicaItself && this.context.deployment.mode !== "cluster") return [fact(primary.hostPort, SERVES)];
    if (!replicas.length) return problems.map((value) => ({ label: text("Replicas of {0}", primary.hostPort), value }));
    return replicas.map((replica) => {
      const problem = shard.findProblem(replica);
      return fact(replica.name, problem ? text("skipped: {0}", problem) : SERVES);
    });
  }

  private createReplica(address: HostPort): Replica {
    const name =
      this.discovery.listAliases(address).find((alias) => this.weights.has(alias)) ?? formatHostPort(address);
    const inCluster = this.context.deployment.mode === "cluster";
    // Outside a cluster, `Replica` compares the replication ID.
    const announced = this.context.deployment.announce?.(address) ?? { address };
    const connect = (lost: () => void) => connectReplica(this.values, { ...this.session, lost }, announced, inCluster);
    return new Replica(name, connect, this.context);
  }
}

const SERVES = text("serves reads");

const unknownWeights = (unknown: readonly string[], known: readonly string[]): Text =>
  text(
    "“weights” names {0}, but the replicas are: {1}",
    unknown.join(", "),
    known.length ? verbatim(known.join(", ")) : text("none"),
  );
