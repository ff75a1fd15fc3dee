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
const USER_ID = 11;
/** class, weight and body size */
const PREFIX_BYTES = 12;
const DELIVERY_COUNT = "x-delivery-count";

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

  /** How often the message was returned to its quorum queue. */
  get deliveryCount(): bigint {
    return asUnsigned(findValue(this.headers, DELIVERY_COUNT)) ?? 0n;
  }

  /** The queue that dead-lettered it last. The entries of x-death are ordered by recency. */
  get deadLetteredBy(): string | undefined {
    return asString(findValue(asTable(asArray(findValue(this.headers, "x-death"))[0]), "queue"));
  }

  /** How the message had reached this queue before the queue dead-lettered it. */
  originalRoute(queue: string): Route | undefined {
    const deaths = asArray(findValue(this.headers, "x-death")).map(asTable);
    const death = deaths.find((entry) => asString(findValue(entry, "queue")) === queue) ?? [];
    const exchange = asString(findValue(death, "exchange"));
    const key = asString(asArray(findValue(death, "routing-keys"))[0]);
    return exchange === undefined || key === undefined ? undefined : { exchange, key };
  }

  /** Encodes it for another publish. CC and BCC are renamed, because the server would route copies by them. */
  forRepublish(changes: {
    readonly renameUserId: boolean;
    readonly dropDeliveryCount: boolean;
    readonly bcc?: string;
  }): Buffer {
    const properties = [...this.properties];
    const headers = this.headers
      .filter(({ name }) => !(changes.dropDeliveryCount && `${name}` === DELIVERY_COUNT))
      .map(({ name, value }) => ({ name: /^B?CC$/.test(`${name}`) ? this.backupName(`${name}`) : name, value }));
    const userId = properties[USER_ID]?.subarray(1);
    if (changes.renameUserId && userId) {
      headers.push({ name: this.backupName("user-id"), value: Buffer.concat([Buffer.from("S"), long(userId)]) });
      properties[USER_ID] = undefined;
    }
    if (changes.bcc !== undefined) {
      const keys = long(Buffer.concat([Buffer.from("S"), long(changes.bcc)]));
      headers.push({ name: Buffer.from("BCC"), value: Buffer.concat([Buffer.from("A"), keys]) });
    }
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
