import { createHash, randomUUID } from "node:crypto";
import { withDeadline } from "../../../core/deadline";
import { asFailure, type Failure, formatReason, isFailure, isUnanswered } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import type { ReplicaConnection } from "../client/connect";
import type { ServerNode } from "../client/deployment";
import { ifRefused } from "../client/refusals";
import { infoIn } from "../client/replies";
import { Recheck } from "./recheck";
import { type Replication, type ReplicationReader, replicationReader } from "./replication";

/** What the checks of nodes need from their session. */
export interface CheckContext {
  /** the database of the URL */
  readonly db: number;
  /** timeout of one call in milliseconds */
  timeout(): number;
  /** aborted when the session closes */
  readonly closing: AbortSignal;
  log(line: string): void;
}

/** Share of the timeout for one replica or one check, so that a read still has time for another node. */
const TIMEOUT_SHARE = 0.3;

export const withinShare = <T>(
  { hostPort }: ServerNode,
  context: CheckContext,
  signal: AbortSignal,
  call: (signal: AbortSignal) => Promise<T>,
): Promise<T> => withDeadline(text("Redis at {0}", hostPort), context.timeout() * TIMEOUT_SHARE, signal, call);

/** Short, since it is part of cursors and addresses. */
export const computePin = (name: string): string => createHash("sha256").update(name).digest("hex").slice(0, 8);

/** One replica, and whether it can be read. */
export class Replica {
  readonly check = new Recheck(() => this.probe());
  /** Changes when the server restarts: it then has another hash seed, so that its old cursors mean something else. */
  pin = "";
  private readonly connection: ReplicaConnection;
  private readonly readReplication: ReplicationReader;
  private runId: string | undefined;
  private state: Replication | Failure | undefined;
  /** false after a connection was lost: another process may be listening now */
  private isIdentified = false;

  /** @param name as in `weights` */
  constructor(
    readonly name: string,
    connect: (lost: () => void) => ReplicaConnection,
    private readonly context: CheckContext,
  ) {
    this.connection = connect(() => {
      this.isIdentified = false;
      this.check.expire();
    });
    this.readReplication = replicationReader(this.node, context.db);
  }

  get node(): ServerNode {
    return this.connection.node;
  }

  /** Whether it had applied the replication stream up to this offset at the last check. */
  hasReached(offset: bigint): boolean {
    return this.state !== undefined && !isFailure(this.state) && this.state.offset >= offset;
  }

  /** Why it must not be read; undefined if it may. @param primary what its primary has reported */
  problem(primary: Replication | undefined): Text | undefined {
    const { state, name } = this;
    if (!state) return text("{0} has not been checked yet.", name);
    if (isFailure(state)) return formatReason(state);
    if (!state.isReplica) return text("{0} is not a replica.", name);
    if (!state.isLinked) return text("{0} is not linked to its primary, or is still loading its data.", name);
    // From here, an announced address may lead to an unrelated server.
    if (state.id && primary?.id && state.id !== primary.id) return text("{0} replicates another primary.", name);
    return undefined;
  }

  /** Takes it out of use until a later check succeeds. */
  fail(failure: Failure): void {
    this.record(failure);
    this.check.failed();
  }

  private record(failure: Failure): void {
    if (!isFailure(this.state)) this.context.log(`replica ${this.name} is skipped: ${failure.code}`);
    this.state = failure;
    this.isIdentified = false;
  }

  private async probe(): Promise<boolean> {
    const { node, context } = this;
    try {
      this.state = await withinShare(node, context, context.closing, async (signal) => {
        await this.identify(signal);
        return this.readReplication(signal);
      });
      return true;
    } catch (error) {
      if (!context.closing.aborted) this.record(asFailure(error));
      return !isUnanswered(error);
    }
  }

  /** Runs with each check, since a restart goes unnoticed while no connection is open. */
  private async identify(signal: AbortSignal): Promise<void> {
    const { db } = this.context;
    if (this.isIdentified && this.runId === undefined) return;
    if (!this.isIdentified) await this.connection.prepare(db, signal);
    this.runId = (await this.node.call(db, ["INFO", "server"], signal).then(infoIn, ifRefused))?.get("run_id");
    // Without INFO, each lost connection counts as a restart.
    this.pin = computePin(this.runId ?? randomUUID());
    this.isIdentified = true;
  }
}
