import { type Amqp, BODY, HEADER, RECEIVED } from "./amqp";
import { short } from "./amqp-fields";
import { ContentHeader } from "./content-header";
import type { Route } from "./routing";

export interface Delivery {
  readonly tag: Buffer;
  /** ready messages behind this one */
  readonly remaining: number;
  readonly header: ContentHeader;
  /** one buffer per frame */
  readonly body: readonly Buffer[];
}

export type ChannelEvent =
  | { readonly kind: "delivery"; readonly delivery: Delivery }
  | { readonly kind: "empty" | "returned" }
  | { readonly kind: "confirm"; readonly accepted: boolean; readonly sequence: bigint; readonly multiple: boolean };

const RESERVED = Buffer.alloc(2);
const NO_FLAGS = Buffer.alloc(1);
const NO_ARGUMENTS = Buffer.alloc(4);
/** A message that no queue takes is returned. */
const MANDATORY = Buffer.from([1]);
const PASSIVE = Buffer.from([1]);
/** class basic, no body, no properties */
const EMPTY_HEADER = Buffer.concat([Buffer.from([0, 60]), Buffer.alloc(12)]);

/** The only channel of a connection, in confirm mode. Requests can be pipelined: `next` yields their responses. */
export class Channel {
  private published = 0n;

  constructor(readonly connection: Amqp) {}

  /** The current number of ready messages. The management API's is several seconds old. */
  async countReady(queue: string): Promise<number> {
    return (await this.readCounts(queue)).ready;
  }

  readCounts(queue: string): Promise<{ readonly ready: number; readonly consumers: number }> {
    return this.connection.request("queue.declare (passive)", async () => {
      this.connection.send("queue.declare", RESERVED, short(queue), PASSIVE, NO_ARGUMENTS);
      const { payload } = await this.connection.receive(RECEIVED.declared);
      return { ready: payload.readUInt32BE(payload.length - 8), consumers: payload.readUInt32BE(payload.length - 4) };
    });
  }

  /** Rejects if the user may not publish to the default exchange. No queue has an empty name, so none gets the probe. */
  async assertMayPublish(): Promise<void> {
    await this.connection.request("basic.publish", () =>
      this.publishConfirmed({ exchange: "", key: "" }, EMPTY_HEADER, []),
    );
  }

  get(queue: string): void {
    this.connection.send("basic.get", RESERVED, short(queue), NO_FLAGS);
  }

  ack(tag: Buffer): void {
    this.connection.send("basic.ack", tag, NO_FLAGS);
  }

  /** An ack has no response. The response to a later request shows that the channel has processed it. */
  async flush(): Promise<void> {
    this.connection.send("basic.qos", Buffer.alloc(7));
    await this.connection.receive(RECEIVED.qos);
  }

  /** Resolves to the sequence number that the confirm will have. */
  async publish({ exchange, key }: Route, header: Buffer, body: readonly Buffer[]): Promise<bigint> {
    this.connection.send("basic.publish", RESERVED, short(exchange), short(key), MANDATORY);
    await this.connection.sendContent(HEADER, header);
    for (const part of body) await this.connection.sendContent(BODY, part);
    return ++this.published;
  }

  /** Whether a queue accepted the message. No other request may be pending. */
  async publishConfirmed(route: Route, header: Buffer, body: readonly Buffer[]): Promise<boolean> {
    await this.publish(route, header, body);
    const event = await this.next();
    if (event.kind === "returned") await this.next();
    return event.kind === "confirm" && event.accepted;
  }

  async next(): Promise<ChannelEvent> {
    const { method, payload } = await this.connection.next();
    switch (method) {
      case RECEIVED.got: {
        const [tag, remaining] = [payload.subarray(4, 12), payload.readUInt32BE(payload.length - 4)];
        return { kind: "delivery", delivery: { tag, remaining, ...(await this.readContent()) } };
      }
      case RECEIVED.empty:
        return { kind: "empty" };
      case RECEIVED.returned:
        await this.readContent();
        return { kind: "returned" };
      case RECEIVED.ack:
      case RECEIVED.nack: {
        const multiple = (payload.readUInt8(12) & 1) === 1;
        return { kind: "confirm", accepted: method === RECEIVED.ack, sequence: payload.readBigUInt64BE(4), multiple };
      }
      default:
        throw this.connection.unexpected(`method ${method}`);
    }
  }

  private async readContent(): Promise<Pick<Delivery, "header" | "body">> {
    const header = new ContentHeader(await this.readFrame(HEADER));
    const body: Buffer[] = [];
    for (let missing = header.bodyBytes; missing > 0;) {
      const part = await this.readFrame(BODY);
      body.push(part);
      missing -= part.length;
    }
    return { header, body };
  }

  private async readFrame(expected: number): Promise<Buffer> {
    const { type, payload } = await this.connection.next();
    if (type !== expected) throw this.connection.unexpected(`frame type ${type}`);
    return payload;
  }
}
