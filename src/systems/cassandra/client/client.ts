import type { Socket } from "node:net";
import { trackRequest } from "../../../core/activity";
import type { SentLog } from "../../../core/contract/sent";
import type { Dial, Server } from "../../../core/contract/server";
import { throwIfAborted, withDeadline } from "../../../core/deadline";
import { Failure, hasCode, isUnanswered } from "../../../core/failure";
import { text } from "../../../core/text";
import { DecodeError, LimitError } from "../../../decoders/budget";
import { Reader } from "../../../decoders/reader";
import type { SecretSource } from "../../kit/connection/secret-source";
import { formatHostPort } from "../../kit/fields";
import { type DialledServer, explainFault, protocolIn, requestFailure } from "../../kit/network-failure";
import { requireAllowedOperation } from "../allowed";
import { errorFailure, loginMissing, MAX_RESPONSE_BYTES, tooLarge, unexpectedResponse } from "./failures";
import {
  extractContent,
  HEADER,
  login,
  type Query,
  queryFrame,
  RESPONSES,
  type Rows,
  rowsIn,
  startup,
  stringIn,
} from "./frames";

/** connections that are kept for the next call, and for how many milliseconds: a firewall may drop older ones silently */
const MAX_IDLE_CONNECTIONS = 4;
const IDLE = 60_000;

export interface ClientOptions {
  /** asked in this order until one answers */
  readonly servers: readonly Server[];
  readonly dial: Dial;
  readonly user: string | undefined;
  readonly password: SecretSource;
  /** milliseconds of one call */
  readonly timeout: () => number;
  readonly sent: SentLog | undefined;
}

/** Sends queries to a coordinator. */
export interface Querier {
  /** @param columns that the statement selects, unless it `isTyped` */
  query(query: Query, columns: number, signal: AbortSignal): Promise<Rows>;
}

/**
 * Asks one server at a time, which asks the others. Each call has a connection to itself, so that cancelling it ends the
 * connection and disturbs no other.
 */
export class Client implements Querier {
  /** the class that the server named at the last login; absent if it asked for none */
  authenticator?: string;
  private idle: Link[] = [];
  /** index of the server that answered last */
  private current = 0;
  private isClosed = false;

  constructor(private readonly options: ClientOptions) {}

  get isConnected(): boolean {
    return this.idle.at(-1)?.isUsable ?? false;
  }

  async query(query: Query, columns: number, signal: AbortSignal): Promise<Rows> {
    throwIfAborted(signal);
    const kept = this.idle.pop();
    if (kept?.isUsable) {
      try {
        return await this.ask(kept, query, columns, signal);
      } catch (error) {
        // The server may have closed it meanwhile.
        if (!hasCode(error, "closed") || signal.aborted) throw error;
      }
    } else kept?.close();
    return this.ask(await this.connect(signal), query, columns, signal);
  }

  close(): void {
    this.isClosed = true;
    this.closeIdle();
  }

  private closeIdle(): void {
    for (const link of this.idle.splice(0)) link.close();
  }

  private async ask(link: Link, query: Query, columns: number, signal: AbortSignal): Promise<Rows> {
    try {
      return await link.send(queryFrame(query), signal, ({ opcode, body }) => {
        if (opcode !== RESPONSES.result) throw unexpectedResponse(link.dialled);
        return rowsIn(body, query.isTyped ? undefined : columns);
      });
    } catch (error) {
      // Its other connections would be as silent, and each would cost a call.
      if (hasCode(error, "timeout")) this.closeIdle();
      throw error;
    } finally {
      if (link.isUsable && !this.isClosed && this.idle.length < MAX_IDLE_CONNECTIONS) this.idle.push(link);
      else link.close();
    }
  }

  private async connect(signal: AbortSignal): Promise<Link> {
    const { servers, timeout, user } = this.options;
    // Fetched first, so that a slow password command does not use up a server's share of the timeout.
    const password = user === undefined ? "" : await this.options.password(signal);
    let first: unknown;
    for (let tried = 0; tried < servers.length; tried++) {
      const index = (this.current + tried) % servers.length;
      const server = servers[index];
      if (!server) break;
      try {
        const name = text("Cassandra at {0}", formatHostPort(server));
        // A silent server must leave time for the others.
        const link = await withDeadline(name, timeout() / servers.length, signal, (inner) =>
          this.open(server, password, inner),
        );
        this.current = index;
        return link;
      } catch (error) {
        throwIfAborted(signal);
        if (!isUnanswered(error)) throw error;
        first ??= error;
      }
    }
    throw first;
  }

  private async open(server: Server, password: string, signal: AbortSignal): Promise<Link> {
    const { dial, sent, user } = this.options;
    const link = await Link.open(server, dial, sent, signal);
    try {
      const asked = await link.send(startup(), signal, ({ opcode, body }) => {
        if (opcode === RESPONSES.ready) return undefined;
        if (opcode === RESPONSES.authenticate) return stringIn(new Reader(body));
        throw unexpectedResponse(link.dialled);
      });
      this.authenticator = asked;
      if (asked === undefined) return link;
      if (user === undefined) throw loginMissing(link.dialled, asked);
      await link.send(login(user, password), signal, ({ opcode }) => {
        if (opcode !== RESPONSES.authSuccess) throw unexpectedResponse(link.dialled);
      });
      return link;
    } catch (error) {
      link.close();
      throw error;
    }
  }
}

interface ResponseFrame {
  readonly opcode: number;
  readonly body: Uint8Array;
}

/** One connection, with one request at a time. */
class Link {
  private readonly chunks: AsyncIterator<Buffer>;
  private rest: Buffer = Buffer.alloc(0);
  private usedAt = performance.now();

  private constructor(
    private readonly socket: Socket,
    private readonly to: string,
    readonly dialled: DialledServer,
    private readonly log: SentLog | undefined,
  ) {
    this.chunks = socket[Symbol.asyncIterator]();
  }

  static async open(server: Server, dial: Dial, log: SentLog | undefined, signal: AbortSignal) {
    const to = formatHostPort(server);
    const dialled = { server: text("Cassandra at {0}", to), fields: server.fields };
    try {
      return new Link(await dial(server, signal), to, dialled, log);
    } catch (error) {
      throwIfAborted(signal);
      throw requestFailure(error, dialled);
    }
  }

  get isUsable(): boolean {
    return !this.socket.destroyed && this.rest.length === 0 && performance.now() - this.usedAt < IDLE;
  }

  close(): void {
    this.socket.destroy();
  }

  /** Everything that is sent goes through this method. Without a whole answer, the connection is closed. */
  async send<T>(frame: Buffer, signal: AbortSignal, read: (response: ResponseFrame) => T): Promise<T> {
    const operation = requireAllowedOperation(frame);
    const end = () => this.close();
    signal.addEventListener("abort", end, { once: true });
    const ended = this.log?.begin(this.to, operation);
    const { bytesRead } = this.socket;
    let outcome: "answered" | "refused" | "unanswered" = "unanswered";
    try {
      throwIfAborted(signal);
      this.socket.write(frame);
      const response = await trackRequest(
        signal,
        () => this.socket,
        () => this.readResponse(),
      );
      outcome = response.opcode === RESPONSES.error ? "refused" : "answered";
      this.usedAt = performance.now();
      if (response.opcode === RESPONSES.error) throw errorFailure(new Reader(response.body), this.dialled);
      return read(response);
    } catch (error) {
      if (outcome !== "refused") this.close();
      throwIfAborted(signal);
      if (error instanceof LimitError) throw tooLarge(this.socket.bytesRead - bytesRead, error.why);
      if (error instanceof DecodeError) throw unexpectedResponse(this.dialled);
      throw requestFailure(error, this.dialled);
    } finally {
      signal.removeEventListener("abort", end);
      ended?.({ outcome, sent: frame.length, received: this.socket.bytesRead - bytesRead });
    }
  }

  private async readResponse(): Promise<ResponseFrame> {
    const head = await this.take(HEADER);
    const length = head.readUInt32BE(5);
    const stranger = protocolIn(head);
    if (stranger) throw new Failure(explainFault(stranger, this.dialled));
    // An answer has the highest bit of its version set, and no opcode is higher than this one.
    const [version = 0, flags = 0, , , opcode = 0] = head;
    if ((version & 0x80) === 0 || opcode > RESPONSES.authSuccess) throw unexpectedResponse(this.dialled);
    if (length > MAX_RESPONSE_BYTES) throw tooLarge(length);
    return { opcode, body: extractContent(flags, await this.take(length)) };
  }

  private async take(length: number): Promise<Buffer> {
    const parts = [this.rest];
    for (let missing = length - this.rest.length; missing > 0;) {
      const { done, value } = await this.chunks.next();
      if (done) throw new Failure(explainFault(this.socket.bytesRead ? "closed" : "unanswered", this.dialled));
      parts.push(value);
      missing -= value.length;
    }
    const all = parts.length === 1 ? this.rest : Buffer.concat(parts);
    // A copy, so that a connection that waits does not keep the answer in memory.
    this.rest = Buffer.from(all.subarray(length));
    return all.subarray(0, length);
  }
}
