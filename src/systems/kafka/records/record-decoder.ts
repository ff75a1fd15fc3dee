import { utf8 } from "../../../core/bytes";
import type { DecodedThing, Decoding, ValueDecoder } from "../../../core/contract/decoding";
import { DecodeError } from "../../../decoders/budget";
import { isAsWritten, mayBeEncoded, UNDECODED } from "../../kit/decoded-value";
import type { Header, LogRecord } from "../client/records/batch";
import { decodeInternal, isInternalTopic } from "./internal-topics";

/** The decoded parts of a record; undefined for those that are plain text or unknown bytes. */
export interface Meanings {
  readonly key?: Decoding;
  readonly value?: Decoding;
  readonly headers: ReadonlyMap<Header, Decoding>;
}

export const AS_WRITTEN: Meanings = { headers: new Map() };

/** number of headers that are decoded, since a crafted record has half a million */
export const MAX_HEADERS = 100;

/** Decodes records: those of internal topics by Kafka's own formats, all others by the rules of the profile. */
export class RecordDecoder implements ValueDecoder {
  constructor(private readonly others: ValueDecoder = UNDECODED) {}

  hasRule(thing: DecodedThing): boolean {
    return this.others.hasRule(thing);
  }

  ruleFor(thing: DecodedThing): string | undefined {
    return this.others.ruleFor?.(thing);
  }

  get schemaFile(): ValueDecoder["schemaFile"] {
    return this.others.schemaFile?.bind(this.others);
  }

  decode(bytes: Uint8Array, thing: DecodedThing, signal: AbortSignal): Promise<Decoding> {
    const isOwn = thing.role !== "header" && isInternalTopic(thing.name) && !this.hasRule(thing);
    return isOwn ? Promise.resolve(decodeOwn(bytes, thing)) : this.others.decode(bytes, thing, signal);
  }

  decodeAs(bytes: Uint8Array, format: string, thing: DecodedThing, signal: AbortSignal): Promise<Decoding> {
    return this.others.decodeAs(bytes, format, thing, signal);
  }

  /** Whether decoding a record may show more than its text. Most records are text, so that rows need not wait. */
  mayBeEncoded(topic: string, record: LogRecord): boolean {
    const { key, value, headers } = record;
    const thing = valueThing(topic, record);
    if (value && mayBeEncoded(value, thing, this)) return true;
    if (key && mayBeEncoded(key, { ...thing, role: "key" }, this)) return true;
    const header = { name: topic, role: "header" } as const;
    return headers.some(({ value: content }, at) => at < MAX_HEADERS && content && mayBeEncoded(content, header, this));
  }

  async meanings(topic: string, record: LogRecord, signal: AbortSignal): Promise<Meanings> {
    const thing = valueThing(topic, record);
    const [key, value] = await Promise.all([
      this.meaning(record.key, { ...thing, role: "key" }, signal),
      this.meaning(record.value, thing, signal),
    ]);
    const headers = new Map<Header, Decoding>();
    for (const header of record.headers.slice(0, MAX_HEADERS)) {
      const meaning = await this.headerMeaning(topic, header, signal);
      if (meaning) headers.set(header, meaning);
    }
    return { headers, ...(key ? { key } : {}), ...(value ? { value } : {}) };
  }

  /** Undefined if the header is plain text or unknown bytes. */
  headerMeaning(topic: string, header: Header, signal: AbortSignal): Promise<Decoding | undefined> {
    return this.meaning(header.value, { name: topic, role: "header", header: utf8(header.key) }, signal);
  }

  private async meaning(
    bytes: Uint8Array | null,
    thing: DecodedThing,
    signal: AbortSignal,
  ): Promise<Decoding | undefined> {
    if (!bytes || !mayBeEncoded(bytes, thing, this)) return undefined;
    const decoding = await this.decode(bytes, thing, signal);
    return isAsWritten(decoding) && !decoding.problems ? undefined : decoding;
  }
}

/** Describes the value of a record for the decoder. */
export const valueThing = (topic: string, { key, headers }: Pick<LogRecord, "key" | "headers">): DecodedThing => ({
  name: topic,
  role: "value",
  headers,
  recordKey: key,
});

/** For records of a newer Kafka, the bytes are shown with the reason. */
function decodeOwn(bytes: Uint8Array, { name, role, recordKey = null }: DecodedThing): Decoding {
  try {
    const record = role === "key" ? { key: bytes, value: null } : { key: recordKey, value: bytes };
    return {
      format: ["kafka"],
      chosen: "content",
      value: decodeInternal(name, record)[role === "key" ? "key" : "value"],
    };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const problem = { format: "kafka", why: error.why, ...(error.at === undefined ? {} : { at: error.at }) };
    return { format: ["bytes"], chosen: "content", value: bytes, problems: [problem] };
  }
}
