import type { Socket } from "node:net";
import type { SentLog } from "../../../core/contract/sent";
import type { Destination, Dial } from "../../../core/contract/server";
import { withDeadline } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { notAllowed } from "../../kit/allowed";
import { formatHostPort } from "../../kit/fields";
import { type DialledServer, explainFault, requestFailure, serverWords } from "../../kit/network-failure";
import { AMQP } from "../allowed";
import { asString, FieldReader, findValue, long, short } from "./amqp-fields";

/**
 * largest frame in bytes that is accepted; RabbitMQ proposes 128 KB
 * @limit Servers | An AMQP frame | {size}
 */
const MAX_FRAME_BYTES = 1024 * 1024;
const FRAME_END = 0xce;
const [METHOD, HEARTBEAT] = [1, 8];
export const [HEADER, BODY] = [2, 3];
/** the number of the only channel */
const CHANNEL = 1;

type SentMethod = keyof typeof AMQP;

/** What the server sends, by class and method. */
export const RECEIVED = {
  start: 10_010,
  tune: 10_030,
  open: 10_041,
  close: 10_050,
  closed: 10_051,
  channelOpen: 20_011,
  channelClose: 20_040,
  channelClosed: 20_041,
  declared: 50_011,
  qos: 60_011,
  selected: 85_011,
  returned: 60_050,
  got: 60_071,
  empty: 60_072,
  ack: 60_080,
  nack: 60_120,
} as const;

interface Frame {
  readonly type: number;
  /** class × 1000 + method; 0 for other frames */
  readonly method: number;
  readonly payload: Buffer;
}

export interface AmqpOptions {
  readonly server: Destination;
  readonly dial: Dial;
  readonly user: string;
  readonly password: string;
  readonly vhost: string;
  /** as the management API reports it; a broker with another name does not get the login */
  readonly clusterName: string;
  /** milliseconds without a sign of the server after which the connection ends */
  readonly timeout: number;
  readonly log: SentLog | undefined;
}

/** An AMQP 0-9-1 connection with one channel: handshake, frames and errors. */
export class Amqp {
  private readonly chunks: AsyncIterator<Buffer>;
  private rest: Buffer = Buffer.alloc(0);

  private constructor(
    private readonly socket: Socket,
    private readonly dialled: DialledServer,
    private readonly options: AmqpOptions,
    signal: AbortSignal,
  ) {
    const { timeout } = options;
    this.chunks = socket[Symbol.asyncIterator]();
    const silent = () => socket.destroy(Object.assign(new Error("silent"), { code: "ETIMEDOUT" }));
    socket.setTimeout(timeout, silent);
    // What has begun may end, so that it is known what was moved. A server that only keeps the line busy is not waited for.
    let last: NodeJS.Timeout | undefined;
    const stop = () => {
      last = setTimeout(silent, timeout);
    };
    signal.addEventListener("abort", stop, { once: true });
    socket.once("close", () => {
      clearTimeout(last);
      signal.removeEventListener("abort", stop);
    });
  }

  static async open(options: AmqpOptions, signal: AbortSignal): Promise<Amqp> {
    const { server, dial, user, password, vhost, log } = options;
    const hostPort = formatHostPort(server);
    const fields = { host: "amqp", ca: "ca", serverName: "serverName" };
    const dialled = { server: text("RabbitMQ's AMQP port at {0}", hostPort), fields };
    const ended = log?.begin(hostPort, "connection.open");
    let socket: Socket | undefined;
    try {
      return await withDeadline(dialled.server, options.timeout, signal, async (inner) => {
        const line = await dial(server, inner);
        socket = line;
        inner.addEventListener("abort", () => line.destroy(), { once: true });
        const amqp = new Amqp(line, dialled, options, signal);
        line.write("AMQP\0\0\x09\x01", "latin1");
        amqp.assertSameCluster(await amqp.receive(RECEIVED.start));
        const login = long(`\0${user}\0${password}`);
        amqp.send("connection.start-ok", PROPERTIES, short("PLAIN"), login, short("en_US"));
        const { payload } = await amqp.receive(RECEIVED.tune);
        amqp.send("connection.tune-ok", payload.subarray(4, 6), encodeFrameMax(payload.readUInt32BE(6)), NO_HEARTBEATS);
        amqp.send("connection.open", short(vhost), Buffer.alloc(2));
        await amqp.receive(RECEIVED.open);
        amqp.send("channel.open", short(""));
        await amqp.receive(RECEIVED.channelOpen);
        amqp.send("confirm.select", Buffer.alloc(1));
        await amqp.receive(RECEIVED.selected);
        ended?.({ outcome: "answered", sent: line.bytesWritten, received: line.bytesRead });
        return amqp;
      });
    } catch (error) {
      ended?.({ outcome: socket ? "refused" : "unanswered" });
      socket?.destroy();
      throw requestFailure(error, dialled);
    }
  }

  /** Behind a tunnel or a port mapping, the port that the API reports can belong to another broker. */
  private assertSameCluster({ payload }: Frame): void {
    const name = asString(findValue(new FieldReader(payload.subarray(6)).table(), "cluster_name")) ?? "";
    const { clusterName } = this.options;
    if (name === clusterName) return;
    throw new Failure({
      code: "invalid",
      what: text(
        "{0} belongs to the cluster “{1}”, but the management API to “{2}”.",
        this.dialled.server,
        name,
        clusterName,
      ),
      why: text("The credentials were not sent."),
      fix: text("Set “amqp” in the profile to the AMQP address of the node that serves the management API."),
    });
  }

  /** Logs an operation. An error ends the connection, since responses may still be pending. */
  async request<T>(operation: string, run: () => Promise<T>): Promise<T> {
    const { socket, options } = this;
    const ended = options.log?.begin(formatHostPort(options.server), operation);
    const { bytesWritten, bytesRead } = socket;
    try {
      const result = await run();
      ended?.({
        outcome: "answered",
        sent: socket.bytesWritten - bytesWritten,
        received: socket.bytesRead - bytesRead,
      });
      return result;
    } catch (error) {
      ended?.({ outcome: "unanswered" });
      socket.destroy();
      throw requestFailure(error, this.dialled);
    }
  }

  /** Requeues unacknowledged messages. Never rejects. */
  async close(): Promise<void> {
    if (this.socket.destroyed) return;
    const reason = [Buffer.from([0, 200]), short("done"), Buffer.alloc(4)];
    try {
      this.send("channel.close", ...reason);
      await this.receive(RECEIVED.channelClosed);
      this.send("connection.close", ...reason);
      await this.receive(RECEIVED.closed);
    } catch {
      // The server also requeues them when the socket closes.
    } finally {
      this.socket.destroy();
    }
  }

  /** Sends a part of a message. Waits while the server is slow to take it, since large ones would fill the memory. */
  async sendContent(type: number, payload: Buffer): Promise<void> {
    if (!this.writeFrame(type, CHANNEL, payload))
      await new Promise<void>((resolve) => this.socket.write("", () => resolve()));
  }

  /** All methods are sent here. */
  send(method: SentMethod, ...args: readonly Buffer[]): void {
    if (!Object.hasOwn(AMQP, method)) throw notAllowed("RabbitMQ", method);
    const numbers = Buffer.alloc(4);
    const [classNumber, number] = AMQP[method];
    numbers.writeUInt16BE(classNumber, 0);
    numbers.writeUInt16BE(number, 2);
    this.writeFrame(METHOD, method.startsWith("connection.") ? 0 : CHANNEL, Buffer.concat([numbers, ...args]));
  }

  private writeFrame(type: number, channel: number, payload: Buffer): boolean {
    const head = Buffer.alloc(7);
    head.writeUInt8(type, 0);
    head.writeUInt16BE(channel, 1);
    head.writeUInt32BE(payload.length, 3);
    return this.socket.write(Buffer.concat([head, payload, Buffer.from([FRAME_END])]));
  }

  async receive(method: number): Promise<Frame> {
    const frame = await this.next();
    if (frame.method === method) return frame;
    throw this.unexpected(`method ${frame.method}`);
  }

  /** Rejects if the server closes the connection or the channel, with its words. */
  async next(): Promise<Frame> {
    for (;;) {
      const head = await this.bytes(7);
      const length = head.readUInt32BE(3);
      if (length > MAX_FRAME_BYTES || head.readUInt8(0) > HEARTBEAT) throw this.unexpected(head.toString("latin1"));
      const whole = await this.bytes(7 + length + 1);
      this.rest = this.rest.subarray(whole.length);
      const type = whole.readUInt8(0);
      const payload = whole.subarray(7, -1);
      if (whole.at(-1) !== FRAME_END || (type === METHOD && length < 4)) throw this.unexpected("a broken frame");
      if (type === HEARTBEAT) continue;
      const method = type === METHOD ? payload.readUInt16BE(0) * 1_000 + payload.readUInt16BE(2) : 0;
      if (method === RECEIVED.close || method === RECEIVED.channelClose) throw this.refusal(payload);
      return { type, method, payload };
    }
  }

  /** The next bytes, which are not consumed. */
  private async bytes(length: number): Promise<Buffer> {
    while (this.rest.length < length) {
      const { done, value } = await this.chunks.next();
      if (done) throw new Failure(explainFault("closed", this.dialled));
      this.rest = Buffer.concat([this.rest, value]);
    }
    return this.rest.subarray(0, length);
  }

  private refusal(payload: Buffer): Failure {
    const code = payload.length > 6 ? payload.readUInt16BE(4) : 0;
    const why = serverWords(payload.subarray(7, 7 + (payload[6] ?? 0)).toString());
    const { server } = this.dialled;
    return code === 403
      ? new Failure({ code: "denied", what: text("{0} denied access to your user.", server), why })
      : new Failure({ code: "unsupported", what: text("{0} does not support this operation.", server), why });
  }

  unexpected(message: string): Failure {
    const what = text("{0} sent an unexpected response.", this.dialled.server);
    const fix = text("Check the address in the field “{0}”.", "amqp");
    return new Failure({ code: "protocol", what, why: serverWords(message), fix });
  }
}

/** The server's limit for frames in bytes, where 0 is none, or the one that is accepted here. */
function encodeFrameMax(proposed: number): Buffer {
  const max = Buffer.alloc(4);
  max.writeUInt32BE(Math.min(proposed || MAX_FRAME_BYTES, MAX_FRAME_BYTES));
  return max;
}

const NO_HEARTBEATS = Buffer.alloc(2);

const yes = (name: string): Buffer => Buffer.concat([short(name), Buffer.from("t\x01", "latin1")]);

/** With these capabilities, the server says why it refuses a login or a message. */
const PROPERTIES = long(
  Buffer.concat([
    short("connection_name"),
    Buffer.from("S"),
    long("Cluster Observer"),
    short("capabilities"),
    Buffer.from("F"),
    long(Buffer.concat(["publisher_confirms", "basic.nack", "authentication_failure_close"].map(yes))),
  ]),
);
