import type { ReadSource } from "../../../core/contract/read-source";
import { type Failure, hasCode, isFailure, isUnanswered, orFailure } from "../../../core/failure";
import type { Text } from "../../../core/text";
import type { Outcome } from "../client/client";
import { type Deployment, type KeyCommand, type ReadNode, requireReply, type ServerNode } from "../client/deployment";
import { redirection } from "../client/replies";
import { NoReplica, ScanInterrupted, slotMoved } from "./failures";
import { FROM_PRIMARY, replicaOrigin } from "./origin";
import type { ReadKind, Route } from "./reads";
import { type CheckContext, computePin, type Replica, withinShare } from "./replica";
import type { Shard } from "./shard";

export interface RouteContext extends CheckContext {
  readonly deployment: Deployment;
  getShard(primary: ServerNode): Shard;
}

/** What a route shares with its forks. */
export class Itinerary {
  readonly chosen = new Map<Shard, Replica>();
  /** the replicas that have answered */
  readonly replicas = new Set<string>();
  /** the label, if a primary has answered */
  fromPrimary: Text | undefined;

  /** @param onlyPrimary the label of a route that must not use replicas */
  constructor(
    readonly kind: ReadKind,
    readonly onlyPrimary?: Text,
  ) {}
}

/** The node for one request. It has no `replica` if it is reached over the connections of the primary. */
interface Target {
  readonly replica?: Replica;
  readonly pin: string;
  readonly fromPrimary?: Text;
}

/** These read all keys, which is what the user wants to spare the primary. Other reads fall back to it. */
const SCANS_ALL_KEYS: ReadonlySet<ReadKind> = new Set(["names", "analysis"]);
const CURSOR_COMMANDS: ReadonlySet<string> = new Set(["SCAN", "HSCAN", "SSCAN", "ZSCAN"]);

/** Sends the requests of one read to a replica of each shard, and to another one if that fails. */
export class ReplicaRoute implements Route {
  private lastPin: string | undefined;

  /** @param cursorPin the only process that this route may scan; absent: the first one that it scans */
  constructor(
    private readonly context: RouteContext,
    private readonly itinerary: Itinerary,
    private cursorPin?: string,
  ) {}

  get mode(): Deployment["mode"] {
    return this.context.deployment.mode;
  }

  get origin(): ReadSource | undefined {
    const { replicas, fromPrimary } = this.itinerary;
    if (replicas.size) return replicaOrigin([...replicas]);
    return fromPrimary && { isReplica: false, label: fromPrimary };
  }

  get pin(): string | undefined {
    return this.cursorPin ?? this.lastPin;
  }

  fork(pin?: string): Route {
    return new ReplicaRoute(this.context, this.itinerary, pin);
  }

  async nodes(signal: AbortSignal): Promise<readonly ReadNode[]> {
    return (await this.context.deployment.nodes(signal)).map((primary) => this.at(primary));
  }

  locate(signal: AbortSignal) {
    return this.context.deployment.locate(signal);
  }

  at(primary: ServerNode): ReadNode {
    return {
      scan: (_, db, command, signal) =>
        this.send(primary, true, signal, (replica, inner) => (replica ?? primary).scan(1, db, command, inner)),
      callAmong: (servers, db, command, signal) =>
        this.send(primary, false, signal, (replica, inner) =>
          replica ? replica.call(db, command, inner) : primary.callAmong(servers, db, command, inner),
        ),
      sendForKeys: (db, pipeline, signal) => {
        let attempts = 0;
        // A pipeline cannot be sent twice. Without replies, the caller uses `batch`.
        return this.send(primary, false, signal, async (replica, inner) =>
          attempts++ ? undefined : (replica ?? primary).sendForKeys(db, pipeline, inner),
        );
      },
    };
  }

  async batch(db: number, commands: readonly KeyCommand[], signal: AbortSignal): Promise<readonly Outcome[]> {
    const outcomes = await this.batchByShard(db, commands, signal);
    if (this.mode !== "cluster" || !outcomes.some(redirection)) return outcomes;
    // A redirection names a primary. Following it would move the read there, so the slots are read again instead.
    await this.context.deployment.topology(signal);
    const moved = commands.filter((_, index) => redirection(outcomes[index]));
    const repeated = await this.batchByShard(db, moved, signal);
    let next = 0;
    return outcomes
      .map((outcome) => (redirection(outcome) ? (repeated[next++] ?? null) : outcome))
      .map((outcome) => (redirection(outcome) ? slotMoved() : outcome));
  }

  private async batchByShard(db: number, commands: readonly KeyCommand[], signal: AbortSignal): Promise<Outcome[]> {
    const findPrimary = await this.context.deployment.locate(signal);
    const outcomes = new Array<Outcome>(commands.length).fill(null);
    const groups = Map.groupBy(commands.entries(), ([, { key }]) => findPrimary(key));
    await Promise.all(
      [...groups].map(async ([primary, group]) => {
        const own = group.map(([, command]) => command);
        const replies = await this.batchTo(primary, db, own, signal).catch((error: unknown) => {
          // The other shards of a cluster still have their answers.
          if (this.mode !== "cluster") throw error;
          return new Array<Outcome>(own.length).fill(orFailure(signal)(error));
        });
        for (const [at, [index]] of group.entries()) outcomes[index] = replies[at] ?? null;
      }),
    );
    return outcomes;
  }

  private batchTo(primary: ServerNode, db: number, commands: readonly KeyCommand[], signal: AbortSignal) {
    const plain = commands.map(({ command }) => command);
    const usesCursor = plain.some(([name]) => CURSOR_COMMANDS.has(name));
    return this.send(primary, usesCursor, signal, async (replica, inner) => {
      // The deployment follows redirections, which a cursor must not.
      if (!replica && !usesCursor) return this.context.deployment.batch(db, commands, inner);
      const outcomes = await (replica ?? primary).batch(db, plain, inner);
      if (replica) requireReply(outcomes.find(isNodeFailure) ?? null);
      return outcomes;
    });
  }

  /** @param request gets no replica if it has to use the primary */
  private async send<T>(
    primary: ServerNode,
    usesCursor: boolean,
    signal: AbortSignal,
    request: (replica: ServerNode | undefined, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { context, itinerary } = this;
    const shard = context.getShard(primary);
    const failed = new Set<Replica>();
    for (;;) {
      const { replica, pin, fromPrimary } = await this.choose(shard, failed, signal);
      if (usesCursor && pin !== (this.cursorPin ?? pin)) throw new ScanInterrupted();
      try {
        const result = await (replica
          ? withinShare(replica.node, context, signal, (inner) => request(replica.node, inner))
          : request(undefined, signal));
        if (usesCursor) this.cursorPin = pin;
        this.lastPin = pin;
        if (fromPrimary) itinerary.fromPrimary = fromPrimary;
        else itinerary.replicas.add(replica?.name ?? primary.hostPort);
        return result;
      } catch (error) {
        if (!replica || signal.aborted || !isNodeFailure(error)) throw error;
        replica.fail(error);
        failed.add(replica);
      }
    }
  }

  /** @param failed during this request; a check may already have cleared them again */
  private async choose(shard: Shard, failed: ReadonlySet<Replica>, signal: AbortSignal): Promise<Target> {
    const { kind, chosen, onlyPrimary } = this.itinerary;
    const primary = { pin: computePin(shard.primary.hostPort) };
    if (onlyPrimary) return { ...primary, fromPrimary: onlyPrimary };
    await shard.update(signal);
    if (shard.isReplicaItself && this.mode !== "cluster") return primary;
    const scansAllKeys = SCANS_ALL_KEYS.has(kind);
    if (scansAllKeys && !shard.usable.length) await shard.awaitComeback(signal);
    else if (this.cursorPin === primary.pin) return { ...primary, fromPrimary: FROM_PRIMARY.continued };
    const usable = shard.usable.filter((one) => !failed.has(one));
    const current = shard.current.filter((one) => !failed.has(one));
    const candidates = scansAllKeys && !current.length ? usable : current;
    const replica =
      usable.find(({ pin }) => pin === this.cursorPin) ??
      candidates.find((one) => one === chosen.get(shard)) ??
      shard.pick(kind, candidates);
    if (replica) {
      chosen.set(shard, replica);
      return { replica, pin: replica.pin };
    }
    if (scansAllKeys) throw new NoReplica(shard.primary.hostPort, shard.problems);
    return { ...primary, fromPrimary: usable.length ? FROM_PRIMARY.afterEdit : FROM_PRIMARY.noReplica };
  }
}

/** Whether another replica may do better. "unavailable" covers LOADING, MASTERDOWN, CLUSTERDOWN and BUSY. */
const isNodeFailure = (outcome: unknown): outcome is Failure =>
  isFailure(outcome) &&
  (isUnanswered(outcome) || hasCode(outcome, "unavailable") || hasCode(outcome, "authentication"));
