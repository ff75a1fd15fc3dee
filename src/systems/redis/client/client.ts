import type { Socket } from "node:net";
import { noteActivity, trackRequest } from "../../../core/activity";
import type { SentLog } from "../../../core/contract/sent";
import { withDeadline } from "../../../core/deadline";
import { Failure, hasCode, isFailure } from "../../../core/failure";
import { count, type Message, size, text } from "../../../core/text";
import type { SecretSource } from "../../kit/connection/secret-source";
import { allowLooking, type Command, fullName, type Permit } from "../allowed";
import { portFix, toFailure } from "./failures";
import { connectorFor, GuardedRedis, RequestLog } from "./guarded";
import { type HangUps, Suspects } from "./hang-ups";
import { type KeyPipeline, listDistinct } from "./key-pipeline";
import { ErrorResponse, type MixedPipeline } from "./mixed-pipeline";
import { recordOwnError } from "./own-errors";
import { CLIENT_NAME, GREETING } from "./own-name";
import { limitReadTime } from "./read-time";
import { isConnectionRejected } from "./refusals";
import {
  isReply,
  isReplyError,
  MAX_LINES,
  type Reply,
  replyFailure,
  type Scanned,
  scanIn,
  serverMessage,
  unexpected,
} from "./replies";
import { encodeReply } from "./resp";
import { ScanReply } from "./scan-reply";
import { type TimedScan, TimedScanReply } from "./timed-scan-reply";

export interface ClientOptions {
  /** the server's name in messages: "Redis at localhost:6379" */
  readonly server: Message;
  /** its address: `localhost:6379` */
  readonly hostPort: string;
  /** the `hostPort` of its `ServerNode`, which differs where addresses are translated */
  readonly node?: string;
  readonly openSocket: (signal: AbortSignal) => Promise<Socket>;
  readonly user?: string;
  readonly password?: SecretSource;
  /** the only database of this connection */
  readonly db: number;
  /** timeout of one call in milliseconds */
  readonly timeout: () => number;
  /** Sends CLIENT NO-TOUCH, so that reading a value does not count as using it. `mayNoTouch` says which servers allow that. */
  readonly noTouch: boolean;
  /** sends READONLY, without which a replica in a cluster redirects reads to its primary */
  readonly readOnly?: boolean;
  /** sends `GREETING`, so that a running profiler hides this connection */
  readonly greets?: boolean;
  /** checks all commands; absent: only browsing is allowed */
  readonly permit?: Permit;
  /** the commands on which this server closes the connection; they are refused without being sent */
  readonly hangUps?: HangUps;
  /** limits the set-up of the connection to these commands */
  readonly setupOnly?: ReadonlySet<string>;
  /** records everything that is sent */
  readonly sent?: SentLog;
  /** receives messages after a subscription */
  readonly onMessage?: (channel: Buffer, message: Buffer) => void;
  /** called once, if the connection was lost */
  readonly onLost: (failure: Failure) => void;
}

export type Outcome = Reply | Failure;

/** Largest answer in bytes, so that it cannot fill the memory of the editor. */
export const MAX_REPLY_BYTES = 64 * 1024 * 1024;
export const TIME: Command = ["TIME"];
const LINE_END = 0x0a;
const MAX_STATUS_LENGTH = 1_000;

const asksForLogin = ({ message }: Error): boolean => /^(NOAUTH|NEEDAUTH)/.test(message);

const channelMoved = (): Failure =>
  new Failure({ code: "closed", what: text("The channel has moved to another node of the cluster.") });

/**
 * A connection to one server and one database. All commands go through `send`, which refuses those that are not
 * allowed. It never reconnects: when `closed` is true, another client must be opened.
 */
export class Client {
  private cause: unknown;
  private ended = false;
  private ready = false;
  private isLoggedOut = false;
  private readonly sending?: RequestLog;
  /** number of bytes and line ends since the last complete answer */
  private received = 0;
  private lines = 0;
  /** calls that wait for an answer, or for their turn */
  private underWay = 0;
  /** the scan whose answer the library does not read: the others wait for it */
  private alone: Promise<unknown> | undefined;
  /** whether the server has sent anything */
  private heard = false;
  private readonly suspects?: Suspects;
  /** A batch can get the same error reply thousands of times, and a `Failure` is expensive to create. */
  private lastError?: { readonly message: string; readonly failure: Failure };

  private constructor(
    private readonly redis: GuardedRedis,
    private readonly options: ClientOptions,
  ) {
    if (options.sent) this.sending = new RequestLog(options.sent, options.hostPort);
    if (options.hangUps) this.suspects = new Suspects(options.hangUps, options.db);
    redis.on("connect", () => this.watch());
    redis.on("error", (error) => this.onError(error));
    redis.on("close", () => this.onClose());
    if (!options.onMessage) return;
    redis.on("messageBuffer", (channel, message) => this.onMessage(channel, message));
    redis.on("smessageBuffer", (channel, message) => this.onMessage(channel, message));
    redis.on("pmessageBuffer", (_, channel, message) => this.onMessage(channel, message));
    // When a slot moves, the server ends its sharded subscriptions, but keeps the connection.
    redis.on("moved", () => this.onError(channelMoved()));
  }

  static async open(options: ClientOptions, signal: AbortSignal): Promise<Client> {
    const password = (await options.password?.(signal)) || undefined;
    const socket = await options.openSocket(signal);
    const redis = new GuardedRedis(
      {
        Connector: connectorFor(socket),
        username: options.user,
        password,
        lazyConnect: true,
        protocol: 2,
        replyMapping: "legacy",
        stringNumbers: true,
        disableClientInfo: true,
        enableReadyCheck: false,
        enableOfflineQueue: false,
        autoResendUnfulfilledCommands: false,
        maxRetriesPerRequest: 0,
        retryStrategy: () => null,
        // Calls have their own deadlines. This longer timeout closes sockets that nobody waits for. An edit closes
        // its own, and hears nothing while it sends a large value.
        socketTimeout: options.permit ? undefined : options.timeout() + 1_000,
      },
      options.hostPort,
      options.sent,
    );
    const client = new Client(redis, options);
    try {
      await withDeadline(options.server, options.timeout(), signal, (inner) => client.connect(inner));
    } catch (error) {
      const failure = client.openingFailure(error, "encrypted" in socket);
      client.close();
      socket.destroy();
      if (await client.hungUpOnCommand(failure, signal)) return Client.open(options, signal);
      throw failure;
    }
    client.ready = true;
    return client;
  }

  get closed(): boolean {
    return this.ended;
  }

  /**
   * Whether the login has expired, and a new connection can take over. That of an edit or a subscription cannot: it
   * would lack the WATCH or the channels.
   */
  get needsNewLogin(): boolean {
    return this.isLoggedOut && !!this.redis.options.password && !this.options.permit;
  }

  /** Whether the error arose because the server hung up on a command, which a new connection will not send. */
  async hungUpOnCommand(error: unknown, signal: AbortSignal): Promise<boolean> {
    const verdict = hasCode(error, "closed") ? this.suspects?.blame() : undefined;
    return verdict ? withDeadline(this.options.server, this.options.timeout(), signal, () => verdict) : false;
  }

  /** Sends several commands together. An error of the server is an outcome; rejects only if there is no answer. */
  batch(commands: readonly Command[], signal: AbortSignal): Promise<readonly Outcome[]> {
    return this.inTime(signal, () => this.send(commands));
  }

  /** Sends SCAN, and reads its answer faster than the library where nothing else is under way. */
  async scan(command: Command, signal: AbortSignal): Promise<Scanned> {
    const outcome = await this.inTime<Scanned | Failure>(signal, async () => {
      const refusal = this.options.hangUps?.refusal(command);
      if (refusal) return refusal;
      // The library's commands would wait for other scans too, so the fast reader is worth the same wait.
      for (let awaited: unknown; this.underWay && awaited !== this.alone; await awaited) awaited = this.alone;
      if (!this.underWay && !this.options.onMessage) return this.scanAlone(command);
      const [reply = null] = await this.send([command]);
      return isFailure(reply) ? reply : scanIn(reply);
    });
    if (isFailure(outcome)) throw outcome;
    return outcome;
  }

  /** Like `scan`, between two TIMEs in the same packet. It is for a distant server, so later commands do not wait for it. */
  scanTimed(command: Command, signal: AbortSignal): Promise<readonly [Outcome, Scanned | Failure, Outcome]> {
    const commands = [TIME, command, TIME];
    return this.inTime(signal, async () => {
      const isRefused = commands.some((one) => this.options.hangUps?.refusal(one));
      if (!this.underWay && !this.options.onMessage && !isRefused) return this.scanTimedAlone(commands);
      const [before = null, reply = null, after = null] = await this.send(commands);
      return [before, isFailure(reply) ? reply : scanIn(reply), after];
    });
  }

  /** Undefined if other commands are under way, whose replies the library has to read: use `batch` then. */
  async sendForKeys(pipeline: KeyPipeline, signal: AbortSignal) {
    (this.options.permit ?? allowLooking)(listDistinct(pipeline.commands));
    const isRead = await this.sendEncoded(pipeline, (chunk) => pipeline.push(chunk), signal);
    return isRead ? pipeline.replies : undefined;
  }

  /** Like `sendForKeys`. The pipeline limits the size of its responses itself. */
  async sendMixed(pipeline: MixedPipeline, signal: AbortSignal) {
    (this.options.permit ?? allowLooking)(pipeline.commands);
    const read = (chunk: Buffer) => {
      this.startReply();
      return pipeline.push(chunk);
    };
    return (await this.sendEncoded(pipeline, read, signal)) ? pipeline.responses : undefined;
  }

  /**
   * Sends a command after which the server keeps sending, and resolves once it is accepted. The client is then of no
   * other use. `read` gets all that follows the first line, and limits its memory itself; it throws to disconnect.
   */
  async stream(command: Command, read: (chunk: Buffer) => void, signal: AbortSignal): Promise<void> {
    const readInSlices = limitReadTime(this.redis.stream, read);
    let status: string | undefined = "";
    const write = () =>
      new Promise<Outcome>((resolve, reject) => {
        const take = (chunk: Buffer): undefined => {
          this.startReply();
          if (status === undefined) return void readInSlices(chunk);
          const end = chunk.indexOf(LINE_END) + 1;
          status = (status + chunk.toString("utf8", 0, end || undefined)).slice(0, MAX_STATUS_LENGTH);
          if (!end) return;
          if (status.startsWith("-")) return void resolve(replyFailure(status.slice(1).trimEnd(), this.options.server));
          if (status !== "+OK\r\n") throw unexpected("OK");
          status = undefined;
          resolve("OK");
          read(chunk.subarray(end));
        };
        this.redis.sendAlone(command, take).catch((error: unknown) => {
          this.onError(error);
          reject(this.failure(this.cause));
        });
      });
    const [outcome] = await this.inTime(signal, () => this.exchange([command], () => [write()]));
    if (isFailure(outcome)) throw outcome;
  }

  /** The caller has checked that the commands are allowed. */
  private sendEncoded(
    pipeline: KeyPipeline | MixedPipeline,
    read: (chunk: Buffer) => unknown,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { commands } = pipeline;
    return this.inTime(signal, async () => {
      if (this.underWay || this.ended || this.options.onMessage) return false;
      const send = async () => {
        await this.redis.sendAlone(pipeline.request(), read).catch(this.refuse);
        this.startReply();
        return [pipeline.error];
      };
      const sending = this.counted(() => this.sending?.run(commands, this.redis.stream, send) ?? send());
      this.alone = sending.catch(() => {});
      await sending;
      if (pipeline.error && "errors" in pipeline)
        for (const [index, message] of pipeline.errors) this.recordError(commands[index], message);
      else if (pipeline.error && "responses" in pipeline) this.recordErrors(commands, pipeline.responses);
      // A pipeline cannot be sent twice, so the new login is left to `batch`.
      return !(pipeline.error && asksForLogin(pipeline.error));
    });
  }

  private async inTime<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    const { server, timeout } = this.options;
    try {
      return await withDeadline(server, timeout(), signal, (inner) =>
        trackRequest(inner, () => this.redis.stream, work),
      );
    } catch (error) {
      // A server that does not answer would delay the next call as well, so the connection is closed.
      if (hasCode(error, "timeout") || hasCode(signal.reason, "timeout")) {
        this.suspects?.dismiss();
        this.close();
      }
      throw error;
    }
  }

  /** Closes the socket at once, and rejects all pending calls. */
  close(): void {
    this.ended = true;
    this.redis.disconnect();
  }

  private async connect(signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", () => this.close(), { once: true });
    await this.redis.connect();
    const { db, greets, noTouch, readOnly, setupOnly } = this.options;
    const setup: Command[] = [["CLIENT", "SETNAME", CLIENT_NAME]];
    if (greets) setup.push(GREETING);
    if (db !== 0) setup.push(["SELECT", `${db}`]);
    if (readOnly) setup.push(["READONLY"]);
    if (noTouch) setup.push(["CLIENT", "NO-TOUCH", "ON"]);
    const commands = setup.filter((command) => !setupOnly || setupOnly.has(fullName(command)));
    const outcomes = commands.length ? await this.send(commands) : [];
    noteActivity(signal);
    for (const [at, command] of commands.entries()) {
      const outcome = outcomes[at];
      const isOptional = command[0] === "CLIENT" || command[0] === "PING";
      if (isFailure(outcome) && (!isOptional || isConnectionRejected(outcome))) throw outcome;
    }
  }

  private openingFailure(error: unknown, secure: boolean): Failure {
    if (isFailure(error) && error.code !== "closed") return error;
    const failure = toFailure(this.cause ?? error, this.options.server);
    // A port that expects TLS or another protocol closes the connection.
    const { code, what } = failure;
    return code === "closed" && !secure && !this.heard ? new Failure({ code, what, fix: portFix() }) : failure;
  }

  private async scanAlone(command: Command): Promise<Scanned | Failure> {
    const reply = new ScanReply();
    const take = (scanned: Scanned): Scanned | Failure => {
      this.startReply();
      return scanned;
    };
    const read = (chunk: Buffer) => {
      const scanned = reply.push(chunk);
      if (reply.announcedBytes <= MAX_REPLY_BYTES) return scanned;
      this.closeAsTooLarge(reply.announcedBytes);
      return undefined;
    };
    const write = () => [this.redis.sendAlone(command, read).then(take, this.refuse)];
    const scanning = this.counted(() => this.exchange([command], write));
    this.alone = scanning.catch(() => {});
    const [outcome] = await scanning;
    return outcome ?? this.failure(undefined);
  }

  private async scanTimedAlone(commands: readonly Command[]): ReturnType<Client["scanTimed"]> {
    const reply = new TimedScanReply();
    const read = (chunk: Buffer) => {
      const responses = reply.push(chunk);
      if (reply.scan.announcedBytes <= MAX_REPLY_BYTES) return responses;
      this.closeAsTooLarge(reply.scan.announcedBytes);
      return undefined;
    };
    const write = () => {
      const reading = this.redis.sendAlone(Buffer.concat(commands.map(encodeReply)), read, () => reply.rest);
      const take = (response: TimedScan[number]) => {
        this.startReply();
        return response instanceof Error ? this.refuse(response) : response;
      };
      return commands.map((_, at) => reading.then((responses) => take(responses[at] ?? null), this.refuse));
    };
    return (await this.counted(() => this.exchange(commands, write))) as [Outcome, Scanned | Failure, Outcome];
  }

  /** Sends the commands to the server, except those on which it would hang up. */
  private send(commands: readonly Command[]): Promise<readonly Outcome[]> {
    const { hangUps } = this.options;
    return this.counted(async () => {
      await this.alone;
      const refusals = commands.map((command) => hangUps?.refusal(command));
      if (!refusals.some(Boolean)) return this.pipeline(commands);
      const rest = commands.filter((_, index) => !refusals[index]);
      const outcomes = rest.length ? await this.pipeline(rest) : [];
      let next = 0;
      return refusals.map((refusal) => refusal ?? outcomes[next++] ?? null);
    });
  }

  private pipeline(commands: readonly Command[]): Promise<readonly Outcome[]> {
    const { stream } = this.redis;
    return this.exchange(commands, () => {
      stream.cork();
      process.nextTick(() => stream.uncork());
      return this.redis.sendTogether(commands).map((reply) => reply.then(this.take, this.refuse));
    });
  }

  private async counted<T>(work: () => Promise<T>): Promise<T> {
    this.underWay++;
    try {
      return await work();
    } finally {
      this.underWay--;
    }
  }

  /** Has commands written if they are allowed, and logs them with their outcomes. */
  private async exchange<T>(commands: readonly Command[], write: () => readonly Promise<T>[]): Promise<readonly T[]> {
    (this.options.permit ?? allowLooking)(commands);
    if (this.ended) throw this.failure(undefined);
    const all = () => Promise.all(write());
    this.suspects?.sent(commands);
    const outcomes = await (this.sending ? this.sending.run(commands, this.redis.stream, all) : all());
    this.suspects?.recordReplies(commands, outcomes);
    this.recordErrors(commands, outcomes);
    return outcomes;
  }

  private recordErrors(commands: readonly Command[], responses: readonly unknown[]): void {
    for (const [index, response] of responses.entries()) {
      const message = isFailure(response)
        ? serverMessage(response)
        : response instanceof ErrorResponse && response.message;
      if (message) this.recordError(commands[index], message);
    }
  }

  private recordError(command: Command | undefined, message: string): void {
    recordOwnError(this.options.node ?? this.options.hostPort, command?.[0] ?? "", message);
  }

  private readonly take = (reply: unknown): Outcome => {
    this.startReply();
    if (isReply(reply)) return reply;
    // The answer of EXEC contains the errors of single commands, while the others were executed.
    const refused = Array.isArray(reply) && reply.find(isReplyError);
    if (refused) return this.failure(refused);
    return new Failure({
      code: "protocol",
      what: text("{0} sent an invalid Redis response.", this.options.server),
    });
  };

  /** An error of the server is an outcome. Any other error means that there is no answer. */
  private readonly refuse = (error: unknown): Failure => {
    this.startReply();
    if (isReplyError(error)) {
      const { message } = error;
      this.isLoggedOut ||= asksForLogin(error);
      if (this.lastError?.message !== message) this.lastError = { message, failure: this.failure(error) };
      return this.lastError.failure;
    }
    const failure = this.failure(this.cause ?? error);
    if (!this.redis.stream.destroyed) this.close();
    throw failure;
  };

  private failure(error: unknown): Failure {
    return toFailure(error ?? this.cause ?? new Error("Connection is closed."), this.options.server);
  }

  private startReply(): void {
    this.received = 0;
    this.lines = 0;
  }

  /** Closes the connection if an answer becomes too large. */
  private watch(): void {
    const { stream } = this.redis;
    stream.on("data", (chunk: Buffer) => {
      this.heard = true;
      this.received += chunk.length;
      if (!this.redis.isReadingAlone)
        for (let at = chunk.indexOf(LINE_END); at >= 0; at = chunk.indexOf(LINE_END, at + 1)) this.lines++;
      if (this.received > MAX_REPLY_BYTES || this.lines > MAX_LINES) this.closeAsTooLarge(this.received);
    });
  }

  private closeAsTooLarge(bytes: number): void {
    const { server } = this.options;
    this.cause ??= new Failure({
      code: "tooLarge",
      what:
        bytes > MAX_REPLY_BYTES
          ? text("A response from {0} is larger than {1}; it was not read.", server, size(MAX_REPLY_BYTES))
          : text("A response from {0} has more than {1} lines; it was not read.", server, count(MAX_LINES)),
      fix: text("Read this value with redis-cli, which can write it to a file."),
    });
    // No call is waiting for a message, so a subscriber has to learn of it as a lost connection.
    if (!this.options.onMessage) this.close();
    this.redis.stream.destroy();
  }

  /** After an error, answers can no longer be matched to their commands. */
  private onError(error: unknown): void {
    this.cause ??= error;
    if (this.ready) this.redis.stream.destroy();
  }

  private onMessage(channel: Buffer, message: Buffer): void {
    this.startReply();
    this.options.onMessage?.(channel, message);
  }

  private onClose(): void {
    const byItself = !this.ended;
    this.ended = true;
    if (!byItself || !this.ready) return;
    const failure = this.failure(undefined);
    const verdict = failure.code === "closed" ? this.suspects?.blame() : undefined;
    if (verdict) void verdict.then((explained) => explained || this.options.onLost(failure));
    else this.options.onLost(failure);
  }
}
