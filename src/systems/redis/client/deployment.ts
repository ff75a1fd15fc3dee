import { setTimeout as sleep } from "node:timers/promises";
import { withDeadline } from "../../../core/deadline";
import { type Failure, hasCode, isFailure, isUnanswered } from "../../../core/failure";
import { text } from "../../../core/text";
import type { HostPort } from "../../kit/fields";
import { joined, SharedTask } from "../../kit/recent-cache";
import type { Command } from "../allowed";
import type { Announcement } from "./announcement";
import type { Client, Outcome } from "./client";
import type { HangUps } from "./hang-ups";
import type { KeyPipeline } from "./key-pipeline";
import { type ByteBudget, MixedPipeline, type TextCommand } from "./mixed-pipeline";
import { cannotList, isRefusal } from "./refusals";
import { type Reply, type Scanned, textIn } from "./replies";
import { ScanTimer } from "./scan-timer";

/** Opens a connection to a server with this database selected. */
export type Open = (db: number, signal: AbortSignal) => Promise<Client>;

/** Share of the timeout for one of several servers: normally, and after it did not answer. */
const [SHARE, SHARE_AWAY] = [0.4, 0.1];

/**
 * One server. Each database has its own connection, opened when it is first needed, so no command can run in the wrong
 * database. Closed connections are reopened by the next call.
 */
export class ServerNode {
  /** in the order of their last use */
  private readonly clients = new Map<number, Client>();
  /** number of running calls by database */
  private readonly calls = new Map<number, number>();
  private readonly opening = new SharedTask<Client>();
  /** The first of the logins that are under way. */
  private firstLogin?: Promise<Client>;
  private closed = false;
  private unanswered = false;
  private readonly scanTimer = new ScanTimer();

  /** @param hostPort names the server: `host:port` */
  constructor(
    readonly hostPort: string,
    private readonly open: Open,
    private readonly hangUps: HangUps,
    /** timeout of one call in milliseconds */
    private readonly timeout: () => number,
    /** number of unused connections that stay open */
    private readonly idle = Number.POSITIVE_INFINITY,
    /** only of a node that a cluster or a Sentinel has announced */
    readonly route?: { readonly isElsewhere: boolean; explainTimeout(failure: Failure): Failure },
  ) {}

  /** true if the last call got no answer: another server may have replaced it */
  get away(): boolean {
    return this.unanswered;
  }

  async call(db: number, command: Command, signal: AbortSignal): Promise<Reply> {
    return requireReply((await this.batch(db, [command], signal))[0]);
  }

  /** @param servers number of servers that are scanned; see `among` */
  scan(servers: number, db: number, command: Command, signal: AbortSignal): Promise<Scanned> {
    const explain = (error: unknown): never => {
      throw isFailure(error) && isRefusal(error) ? cannotList(text("Redis at {0}", this.hostPort), error) : error;
    };
    const scan = (inner: AbortSignal) =>
      this.noting(inner, () =>
        this.using(db, inner, (client) => this.scanTimer.scan(client, command, inner).catch(explain)),
      );
    return this.among(servers, signal, scan);
  }

  /** Gives one of several servers a share of the timeout, since the data of the others can be shown without it. */
  among<T>(servers: number, signal: AbortSignal, ask: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return servers < 2 ? ask(signal) : this.briefly(signal, ask);
  }

  /** Like `call`; see `among` for `servers`. */
  callAmong(servers: number, db: number, command: Command, signal: AbortSignal): Promise<Reply> {
    return this.among(servers, signal, (inner) => this.call(db, command, inner));
  }

  sendForKeys(db: number, pipeline: KeyPipeline, signal: AbortSignal) {
    return this.noting(signal, () => this.using(db, signal, (client) => client.sendForKeys(pipeline, signal)));
  }

  /** See `Client.sendMixed`, and `among` for `servers`. */
  sendMixed(servers: number, db: number, commands: readonly TextCommand[], budget: ByteBudget, signal: AbortSignal) {
    const send = (inner: AbortSignal) =>
      this.noting(inner, () =>
        this.using(db, inner, (client) => client.sendMixed(new MixedPipeline(commands, budget), inner)),
      );
    return this.among(servers, signal, send);
  }

  /** Like `sendMixed`, but never repeats the commands. The pipeline keeps the responses that arrive before a failure. */
  async sendOnce(db: number, pipeline: MixedPipeline, signal: AbortSignal): Promise<void> {
    let sending: Promise<unknown> | undefined;
    const send = (client: Client) => {
      sending ??= client.sendMixed(pipeline, signal);
      return sending;
    };
    await this.noting(signal, () => this.using(db, signal, send));
  }

  /** Like `batch`, with a share of the timeout. */
  batchBriefly(db: number, commands: readonly Command[], signal: AbortSignal): Promise<readonly Outcome[]> {
    return this.briefly(signal, (inner) => this.batch(db, commands, inner));
  }

  async batch(db: number, commands: readonly Command[], signal: AbortSignal): Promise<readonly Outcome[]> {
    if (commands.length === 0) return [];
    return this.noting(signal, () => this.using(db, signal, (client) => client.batch(commands, signal)));
  }

  /** Opens a connection that no call shares, for `Client.stream`. The caller closes it. */
  connectAlone(signal: AbortSignal): Promise<Client> {
    return this.open(0, signal);
  }

  close(): void {
    this.closed = true;
    this.hangUps.close();
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
  }

  private briefly<T>(signal: AbortSignal, ask: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const timeoutMs = this.timeout() * (this.away ? SHARE_AWAY : SHARE);
    return withDeadline(text("Redis at {0}", this.hostPort), timeoutMs, signal, ask).catch((error: unknown) => {
      throw this.route && isFailure(error) && error.code === "timeout" ? this.route.explainTimeout(error) : error;
    });
  }

  private async noting<T>(signal: AbortSignal, ask: () => Promise<T>): Promise<T> {
    try {
      const reply = await ask();
      this.unanswered = false;
      return reply;
    } catch (error) {
      if (isUnanswered(error) || hasCode(signal.reason, "timeout")) this.unanswered = true;
      throw error;
    }
  }

  private async using<T>(db: number, signal: AbortSignal, run: (client: Client) => Promise<T>): Promise<T> {
    this.calls.set(db, (this.calls.get(db) ?? 0) + 1);
    try {
      let mayLogIn = true;
      // Apart from one new login, each repetition leaves out at least one more command, so the loop ends.
      for (;;) {
        const client = await this.client(db, signal);
        this.clients.delete(db);
        this.clients.set(db, client);
        const logsInAgain = () => mayLogIn && client.needsNewLogin && !this.closed;
        try {
          const result = await run(client);
          if (!logsInAgain()) return result;
        } catch (error) {
          if (!logsInAgain() && (this.closed || !(await client.hungUpOnCommand(error, signal)))) throw error;
        }
        if (logsInAgain()) {
          mayLogIn = false;
          client.close();
        }
      }
    } finally {
      const left = (this.calls.get(db) ?? 1) - 1;
      if (left > 0) this.calls.set(db, left);
      else this.calls.delete(db);
      this.closeIdle();
    }
  }

  /** Closes the connections that were not used for longest, except those with running calls. */
  private closeIdle(): void {
    for (const [db, client] of this.clients) {
      if (this.clients.size <= this.idle) return;
      if (this.calls.has(db)) continue;
      client.close();
      this.clients.delete(db);
    }
  }

  private async client(db: number, signal: AbortSignal): Promise<Client> {
    const ready = this.clients.get(db);
    if (ready && !ready.closed) return ready;
    const open = async () => {
      const client = await this.logIn(db, signal);
      if (this.closed) client.close();
      this.clients.set(db, client);
      return client;
    };
    return this.opening.run(signal, open, db);
  }

  /** Waits briefly for a login to another database. If the server rejects that one, no further one is sent. */
  private async logIn(db: number, signal: AbortSignal): Promise<Client> {
    if (this.firstLogin) {
      const patience = sleep(this.timeout() * SHARE_AWAY, undefined, { ref: false });
      await joined(Promise.race([this.firstLogin, patience]), signal);
      return this.open(db, signal);
    }
    this.firstLogin = this.open(db, signal).finally(() => {
      this.firstLogin = undefined;
    });
    return this.firstLogin;
  }
}

export interface KeyCommand {
  readonly key: Buffer;
  readonly command: Command;
}

/** What reading all keys of a shard needs from its node. */
export type ReadNode = Pick<ServerNode, "scan" | "callAmong" | "sendForKeys">;

/** Reads keys: from the primaries if it is a `Deployment`, otherwise from wherever the profile says. */
export interface KeyAccess {
  readonly mode: "standalone" | "sentinel" | "cluster";
  /** one for each shard */
  nodes(signal: AbortSignal): Promise<readonly ReadNode[]>;
  /** Sends commands to the servers that have the keys. Returns an outcome for each, in the same order. */
  batch(db: number, commands: readonly KeyCommand[], signal: AbortSignal): Promise<readonly Outcome[]>;
}

/** The servers with the keys: one server, or the masters of a cluster. */
export interface Deployment extends KeyAccess {
  /** all servers that have keys */
  nodes(signal: AbortSignal): Promise<readonly ServerNode[]>;
  /** the other nodes of a cluster */
  replicas?(signal: AbortSignal): Promise<readonly ServerNode[]>;
  /** In a cluster: reads the announced addresses of the replicas of each master. */
  replicaAddresses?(signal: AbortSignal): Promise<ReadonlyMap<ServerNode, readonly HostPort[]>>;
  /** In a cluster: makes the next call ask which nodes have the slots. */
  forgetSlots?(): void;
  /** In a cluster: how to recognize the node that announces an address. */
  announce?(address: HostPort): Announcement;
  /** In a cluster: the IDs of its nodes, as last read with the slots. */
  listNodeIds?(signal: AbortSignal): Promise<readonly string[]>;
  /** In a cluster: the same nodes over other connections, for a transaction beside others. The caller closes it. */
  separate?(): Deployment;
  /** Returns a function that tells which of `nodes` has a key. */
  locate(signal: AbortSignal): Promise<(key: Buffer) => ServerNode>;
  /** Describes which server has which slots; undefined while slots are moving. */
  topology(signal: AbortSignal): Promise<string | undefined>;
  close(): void;
}

/** Runs one command for one key. Rejects with a `Failure`, also for errors of the server. */
export async function ask(
  deployment: Pick<KeyAccess, "batch">,
  db: number,
  key: Buffer,
  command: Command,
  signal: AbortSignal,
): Promise<Reply> {
  return requireReply((await deployment.batch(db, [{ key, command }], signal))[0]);
}

/** The type of each key on one server, "none" if it does not exist. TYPE does not count as a use of a key. */
export async function readKeyTypes(
  node: ServerNode,
  db: number,
  keys: readonly Buffer[],
  signal: AbortSignal,
): Promise<readonly (string | Failure)[]> {
  const commands = keys.map((key): Command => ["TYPE", key]);
  return (await node.batch(db, commands, signal)).map((outcome) => (isFailure(outcome) ? outcome : textIn(outcome)));
}

export function requireReply(outcome: Outcome | undefined): Reply {
  if (outcome === undefined || isFailure(outcome)) throw outcome ?? new Error("no outcome");
  return outcome;
}

/** A single server; with Sentinels, the current master. */
export class Standalone implements Deployment {
  constructor(
    readonly mode: "standalone" | "sentinel",
    private readonly node: ServerNode,
  ) {}

  async nodes(): Promise<readonly ServerNode[]> {
    return [this.node];
  }

  batch(db: number, commands: readonly KeyCommand[], signal: AbortSignal): Promise<readonly Outcome[]> {
    return this.node.batch(
      db,
      commands.map(({ command }) => command),
      signal,
    );
  }

  async locate(): Promise<() => ServerNode> {
    return () => this.node;
  }

  async topology(): Promise<string> {
    return this.node.hostPort;
  }

  close(): void {
    this.node.close();
  }
}
