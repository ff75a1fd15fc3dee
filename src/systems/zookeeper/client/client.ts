import type { Server } from "../../../core/contract/server";
import type { SessionContext, Values } from "../../../core/contract/system";
import { cancelled, throwIfAborted, withDeadline } from "../../../core/deadline";
import { Failure, hasCode, isFailure, orUnknown } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { type SecretSource, secretSource } from "../../kit/connection/secret-source";
import { fieldText, formatHostPort } from "../../kit/fields";
import { SharedTask } from "../../kit/recent-cache";
import { declaredServers, readChroot } from "../fields";
import { askStatus, Connection, type ConnectionOptions, type Login } from "./connection";
import { noQuorum } from "./failures";
import { hasQuorum, parseSrvr } from "./four-letter-words";
import { exists, type Request } from "./requests";

/** Milliseconds without a request after which the session is ended; the next request opens another one. */
const IDLE = 120_000;

interface ClientOptions extends Omit<ConnectionOptions, "server" | "readOnly" | "login"> {
  readonly account: Omit<Login, "password"> | undefined;
  readonly password: SecretSource;
}

/**
 * The servers of an ensemble, of which one is asked. Its session is opened when it is needed, and kept as long as it is
 * used, since the servers write the beginning and the end of each session to their log.
 */
export class Client {
  private connection: Connection | undefined;
  private readonly opening = new SharedTask<Connection>();
  private idle: NodeJS.Timeout | undefined;
  private isClosed = false;
  /** index of the server that answered last: what it has changed can be read there at once */
  private current = 0;

  constructor(
    private readonly servers: readonly Server[],
    private readonly options: ClientOptions,
    private readonly timeout: () => number,
  ) {}

  static of(values: Values, context: SessionContext): Client {
    const { dial, sent, timeout } = context;
    const user = fieldText(values.user);
    const account = user === undefined ? undefined : { user, sasl: fieldText(values.sasl) !== undefined };
    const password = secretSource(context, "password");
    const options = { dial, sent, account, password, chroot: readChroot(values), access: "observe" } as const;
    return new Client(declaredServers(values), options, timeout);
  }

  get chroot(): string {
    return this.options.chroot;
  }

  /** Connects, and checks that the chroot exists. */
  async verify(signal: AbortSignal): Promise<void> {
    await this.connected(signal).catch(async (error: unknown) => {
      // A server hangs up for several reasons, and only `srvr` tells an outage from the others.
      const response = hasCode(error, "closed") ? await this.status(signal).catch(orUnknown) : undefined;
      // In read-only mode too, unless localSessionsEnabled is set.
      const status = parseSrvr(response ?? "");
      throw status && !hasQuorum(status) ? noQuorum(this.name) : error;
    });
    const [root] = this.chroot ? await this.ask([exists("/")], signal) : [];
    if (!hasCode(root, "notFound")) return;
    throw new Failure({
      code: "notFound",
      what: text("The znode {0} does not exist.", this.chroot),
      fix: text("Correct the path in the field “{0}”.", "chroot"),
      field: "chroot",
    });
  }

  /** A client with a session of its own that may send changes. The caller closes it. */
  forEdits(): Client {
    const client = new Client(this.servers, { ...this.options, access: "edit" }, this.timeout);
    client.current = this.current;
    return client;
  }

  /** The server that is asked, its session, its last known zxid, and whether it has no quorum. */
  async about(signal: AbortSignal) {
    const { session, zxid, isReadOnly } = await this.connected(signal);
    return { server: formatHostPort(this.server(this.current)), session, zxid, isReadOnly };
  }

  /** What the server says of itself, in lines; see `askStatus`. It has less time than other requests, since it is optional. */
  status(signal: AbortSignal): Promise<string> {
    const server = this.server(this.current);
    return withDeadline(this.name, this.timeout() / 4, signal, (inner) =>
      askStatus({ ...this.options, server }, "srvr", inner),
    );
  }

  /**
   * Sends requests together, with a deadline. Rejects if the server does not answer; what it refuses is a failure in the
   * list.
   */
  ask<T>(requests: readonly Request<T>[], signal: AbortSignal): Promise<readonly (T | Failure)[]> {
    return withDeadline(this.name, this.timeout(), signal, async (inner) => {
      const known = this.connection?.isOpen;
      const connection = await this.connected(inner);
      try {
        return await connection.ask(requests, inner);
      } catch (error) {
        // The server was restarted, or this machine was asleep: that shows only when something is sent.
        if (!known || !hasCode(error, "closed") || this.options.access === "edit") throw error;
        return (await this.connected(inner)).ask(requests, inner);
      }
    });
  }

  /** The answer to a single request. Rejects if it is refused. */
  async one<T>(request: Request<T>, signal: AbortSignal): Promise<T> {
    const [response] = await this.ask([request], signal);
    if (isFailure(response)) throw response;
    return response as T;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.rest();
  }

  private get name(): Text {
    return text("ZooKeeper at {0}", formatHostPort(this.server(this.current)));
  }

  private server(index: number): Server {
    const server = this.servers[index];
    if (!server) throw new Failure({ code: "invalid", what: text("The profile lists no servers.") });
    return server;
  }

  private async rest(): Promise<void> {
    clearTimeout(this.idle);
    const { connection } = this;
    this.connection = undefined;
    await connection?.close();
  }

  private async connected(signal: AbortSignal): Promise<Connection> {
    if (this.isClosed) throw cancelled(this.name);
    clearTimeout(this.idle);
    this.idle = setTimeout(() => void this.rest(), IDLE + this.timeout()).unref();
    if (this.connection?.isOpen) return this.connection;
    return this.opening.run(signal, async () => {
      const connection = await this.open(signal);
      if (this.isClosed) {
        await connection.close();
        throw cancelled(this.name);
      }
      this.connection = connection;
      return connection;
    });
  }

  /** The first server that answers, from the current one on. One without a quorum is asked only if there is no other. */
  private async open(signal: AbortSignal): Promise<Connection> {
    const { account, password } = this.options;
    // Fetched first, so that a slow password command does not use up a server's share of the timeout.
    const login = account && { ...account, password: await password(signal) };
    const failures: Failure[] = [];
    let candidates = this.servers.map((_, offset) => (this.current + offset) % this.servers.length);
    for (const readOnly of [false, true]) {
      const hungUp: number[] = [];
      for (const index of candidates) {
        this.current = index;
        const server = this.server(index);
        const open = (inner: AbortSignal) => Connection.open({ ...this.options, server, login, readOnly }, inner);
        try {
          const serverTimeout = this.timeout() / this.servers.length;
          return await withDeadline(this.name, serverTimeout, signal, open);
        } catch (error) {
          throwIfAborted(signal);
          if (!isFailure(error) || hasCode(error, "authentication") || hasCode(error, "cancelled")) throw error;
          failures.push(error);
          if (hasCode(error, "closed")) hungUp.push(index);
        }
      }
      this.current = hungUp[0] ?? candidates[0] ?? 0;
      // A server without a quorum hangs up. Waiting for the silent ones again would use up the timeout.
      if (!hungUp.length) break;
      candidates = hungUp;
    }
    throw failures.find((failure) => hasCode(failure, "closed")) ?? failures[0];
  }
}
