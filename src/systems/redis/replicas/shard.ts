import { setTimeout as sleep } from "node:timers/promises";
import { getOrCreate } from "../../../core/collections/group-by";
import { pause } from "../../../core/deadline";
import { asFailure, formatReason, isFailure, isUnanswered } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import type { Balancer } from "../../kit/balancer";
import { formatHostPort, type HostPort } from "../../kit/fields";
import type { ServerNode } from "../client/deployment";
import type { ReadKind } from "./reads";
import { Recheck } from "./recheck";
import { type CheckContext, type Replica, withinShare } from "./replica";
import { type Replication, type ReplicationReader, replicationReader } from "./replication";

/** Each replica costs a connection, and a server can announce any number of them. */
const MAX_REPLICAS = 32;
/** After an edit, reads wait this long for a replica to receive it. */
const CATCH_UP_MS = 500;
const CATCH_UP_POLL_MS = 25;
/** Before a scan is refused, it waits this long for replicas that may have come back. */
const COMEBACK_MS = 250;

export interface ShardContext extends CheckContext {
  /** The announced addresses of the replicas of a primary. @param reported by the primary; undefined if it has failed to */
  discover(primary: ServerNode, reported: Replication | undefined): Promise<readonly HostPort[] | undefined>;
  createReplica(address: HostPort): Replica;
  createBalancer(): Balancer;
  isExcluded(replica: Replica): boolean;
  /** counts the calls of `Reads.catchUp` */
  edits(): number;
}

/** A primary and its replicas. */
export class Shard {
  private readonly check = new Recheck(() => this.probe());
  /** by announced address */
  private readonly known = new Map<string, Replica>();
  private readonly balancers = new Map<ReadKind, Balancer>();
  private readonly readReplication: ReplicationReader;
  private reported: Replication | undefined;
  private discoveryProblem: Text | undefined;
  /** the number of edits that the last check was made for, and that `editOffset` covers */
  private readonly edits = { noticed: 0, measured: 0 };
  /** the offset of the primary after the last edit */
  private editOffset = 0n;
  private catchUpEnd = 0;

  constructor(
    readonly primary: ServerNode,
    private readonly context: ShardContext,
  ) {
    this.readReplication = replicationReader(primary, context.db);
  }

  get replicas(): readonly Replica[] {
    return [...this.known.values()];
  }

  get usable(): readonly Replica[] {
    return this.replicas.filter((replica) => !this.findProblem(replica));
  }

  /** the usable replicas that have received the last edit */
  get current(): readonly Replica[] {
    if (this.edits.measured !== this.context.edits()) return [];
    return this.usable.filter((replica) => replica.hasReached(this.editOffset));
  }

  /** true if what the profile names as the primary is a replica */
  get isReplicaItself(): boolean {
    return this.reported?.isReplica === true;
  }

  /** why no replica is usable */
  get problems(): readonly Text[] {
    if (!this.known.size) return [this.discoveryProblem ?? text("It reports no replicas.")];
    return this.replicas.flatMap((replica) => this.findProblem(replica) ?? []);
  }

  findProblem(replica: Replica): Text | undefined {
    return this.context.isExcluded(replica)
      ? text("{0} has the weight 0.", replica.name)
      : replica.problem(this.reported);
  }

  pick(kind: ReadKind, replicas: readonly Replica[]): Replica | undefined {
    const balancer = getOrCreate(this.balancers, kind, () => this.context.createBalancer());
    const picked = balancer.pick(replicas.map(({ name }) => name));
    return replicas.find(({ name }) => name === picked);
  }

  /** Repeats the checks that are due. Sends nothing if none is. */
  async update(signal: AbortSignal): Promise<void> {
    const { context, edits } = this;
    if (edits.noticed !== context.edits()) {
      edits.noticed = context.edits();
      this.check.expire();
    }
    await this.check.update(signal);
    const included = this.replicas.filter((replica) => !context.isExcluded(replica));
    await Promise.all(included.map(({ check }) => check.update(signal)));
    while (performance.now() < this.catchUpEnd && this.usable.length && !this.current.length) {
      await pause(CATCH_UP_POLL_MS, signal);
      for (const { check } of this.usable) check.expire();
      await Promise.all(this.usable.map(({ check }) => check.update(signal)));
    }
  }

  /** Waits briefly for the checks that `update` has left running, those of replicas that did not respond before. */
  async awaitComeback(signal: AbortSignal): Promise<void> {
    const checks = Promise.all(this.replicas.map(({ check }) => check.idle(signal)));
    await Promise.race([checks, sleep(COMEBACK_MS, undefined, { ref: false })]);
  }

  close(): void {
    for (const { node } of this.known.values()) node.close();
  }

  /** If the primary does not respond, the replicas that are known stay in use. */
  private async probe(): Promise<boolean> {
    const { primary, context } = this;
    const edits = context.edits();
    const reported = await withinShare(primary, context, context.closing, this.readReplication).catch(asFailure);
    if (!isFailure(reported)) this.adopt(reported, edits);
    const addresses = await context.discover(primary, isFailure(reported) ? undefined : reported).catch(asFailure);
    if (addresses && !isFailure(addresses) && !context.closing.aborted) this.replaceReplicas(addresses);
    const failure = [addresses, reported].find(isFailure);
    this.discoveryProblem = failure && formatReason(failure);
    return !isUnanswered(failure);
  }

  /** @param edits their number before the primary was asked */
  private adopt(reported: Replication, edits: number): void {
    const isAfterEdit = edits !== this.edits.measured;
    if (isAfterEdit || reported.id !== this.reported?.id) for (const { check } of this.replicas) check.expire();
    if (isAfterEdit) this.catchUpEnd = performance.now() + CATCH_UP_MS;
    // A primary that has restarted may count from 0 again.
    if (isAfterEdit || reported.offset < this.editOffset) this.editOffset = reported.offset;
    this.edits.measured = edits;
    this.reported = reported;
  }

  private replaceReplicas(addresses: readonly HostPort[]): void {
    const wanted = new Map(addresses.slice(0, MAX_REPLICAS).map((address) => [formatHostPort(address), address]));
    for (const [name, replica] of this.known) {
      if (wanted.has(name)) continue;
      replica.node.close();
      this.known.delete(name);
    }
    for (const [name, address] of wanted) getOrCreate(this.known, name, () => this.context.createReplica(address));
  }
}
