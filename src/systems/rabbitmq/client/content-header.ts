import {
  asArray,
  asString,
  asTable,
  asUnsigned,
  encodeTable,
  FieldReader,
  findValue,
  long,
  short,
  type TableEntry,
} from "./amqp-fields";
import type { Route } from "./routing";

/** The encodings of the basic properties, in wire order; a number is a size in bytes. */
const ENCODINGS = [
  "short",
  "short",
  "table",
  1,
  1,
  "short",
  "short",
  "short",
  "short",
  8,
  "short",
  "short",
  "short",
  "short",
] as const;
const HEADERS = 2;
const PRIORITY = 4;
const USER_ID = 11;
/** class, weight and body size */
const PREFIX_BYTES = 12;
const DELIVERY_COUNT = "x-delivery-count";
/** The headers in which a quorum queue counts requeues. The second is new in RabbitMQ 4.3. */
const REQUEUE_COUNTS = [DELIVERY_COUNT, "x-acquired-count"];
/** Our own header, by which a move recognizes a message that has come back to its source. */
export const MOVE_ID = "x-cluster-observer-move";

/** An entry of the header x-death. */
export interface DeathEntry {
  /** How the message had reached the queue. The server does not record the keys of BCC. */
  readonly route: Route;
  readonly reason?: string;
  /** The message's own TTL, which dead-lettering has removed. */
  readonly ttlMs?: number;
}

const encodeString = (value: string | Buffer): Buffer => Buffer.concat([Buffer.from("S"), long(value)]);

const encodeStrings = (values: readonly string[]): Buffer =>
  Buffer.concat([Buffer.from("A"), long(Buffer.concat(values.map(encodeString)))]);

const flagBit = (index: number): number => 0x8000 >> index;

/** The properties of a message. Whatever is not changed on purpose is written back byte for byte. */
export class ContentHeader {
  private readonly prefix: Buffer;
  private readonly properties: readonly (Buffer | undefined)[];
  private readonly headers: readonly TableEntry[];

  constructor(payload: Buffer) {
    const reader = new FieldReader(payload);
    this.prefix = reader.take(PREFIX_BYTES);
    const flags = reader.take(2).readUInt16BE();
    this.properties = ENCODINGS.map((encoding, index) => {
      if (!(flags & flagBit(index))) return undefined;
      if (encoding === "short") return short(reader.short());
      return encoding === "table" ? long(reader.long()) : reader.take(encoding);
    });
    const table = this.properties[HEADERS];
    this.headers = table ? new FieldReader(table).table() : [];
  }

  get bodyBytes(): number {
    return Number(this.prefix.readBigUInt64BE(4));
  }

  get userId(): string | undefined {
    return this.properties[USER_ID]?.toString("utf8", 1);
  }

  get priority(): number | undefined {
    return this.properties[PRIORITY]?.readUInt8();
  }

  get moveId(): string | undefined {
    return asString(findValue(this.headers, MOVE_ID));
  }

  /** How often the message was returned to its quorum queue. */
  get deliveryCount(): bigint {
    return asUnsigned(findValue(this.headers, DELIVERY_COUNT)) ?? 0n;
  }

  /** The queue that dead-lettered it last. The entries of x-death are ordered by recency. */
  get deadLetteredBy(): string | undefined {
    return asString(findValue(asTable(asArray(findValue(this.headers, "x-death"))[0]), "queue"));
  }

  /** What a queue recorded when it last dead-lettered the message. */
  findDeath(queue: string): DeathEntry | undefined {
    const deaths = asArray(findValue(this.headers, "x-death")).map(asTable);
    const death = deaths.find((entry) => asString(findValue(entry, "queue")) === queue) ?? [];
    const exchange = asString(findValue(death, "exchange"));
    const [key, ...cc] = asArray(findValue(death, "routing-keys")).flatMap((one) => asString(one) ?? []);
    if (exchange === undefined || key === undefined) return undefined;
    const ttl = asString(findValue(death, "original-expiration"));
    return {
      route: { exchange, key, cc },
      reason: asString(findValue(death, "reason")),
      ttlMs: ttl === undefined ? undefined : Number(ttl),
    };
  }

  /** Encodes it for another publish. A CC or BCC that the route lacks is renamed, since the server would route copies by it. */
  forRepublish(changes: {
    readonly renameUserId: boolean;
    readonly dropDeliveryCount: boolean;
    readonly route?: Route;
    readonly moveId?: string;
  }): Buffer {
    const { route, moveId } = changes;
    const cc = route?.cc?.length ? encodeStrings(route.cc) : undefined;
    const properties = [...this.properties];
    const headers = this.headers
      .filter(({ name }) => !(changes.dropDeliveryCount && REQUEUE_COUNTS.includes(`${name}`)))
      .filter(({ name, value }) => !(`${name}` === "CC" && cc?.equals(value)) && !(`${name}` === MOVE_ID && moveId))
      .map(({ name, value }) => ({ name: /^B?CC$/.test(`${name}`) ? this.backupName(`${name}`) : name, value }));
    const userId = properties[USER_ID]?.subarray(1);
    if (changes.renameUserId && userId) {
      headers.push({ name: this.backupName("user-id"), value: encodeString(userId) });
      properties[USER_ID] = undefined;
    }
    if (cc) headers.push({ name: Buffer.from("CC"), value: cc });
    if (route?.bcc !== undefined) headers.push({ name: Buffer.from("BCC"), value: encodeStrings([route.bcc]) });
    if (moveId) headers.push({ name: Buffer.from(MOVE_ID), value: encodeString(moveId) });
    if (properties[HEADERS] || headers.length) properties[HEADERS] = encodeTable(headers);
    const flags = Buffer.alloc(2);
    flags.writeUInt16BE(properties.reduce((all, value, index) => (value ? all | flagBit(index) : all), 0));
    return Buffer.concat([this.prefix, flags, ...properties.filter((value) => value !== undefined)]);
  }

  /** An earlier move may have used the name already. */
  private backupName(original: string): Buffer {
    let name = `x-original-${original}`;
    for (let number = 2; findValue(this.headers, name); number++) name = `x-original-${original}-${number}`;
    return Buffer.from(name);
  }
}
