import { isReadable, utf8 } from "../../../core/bytes";
import type { Decoding, SchemaRegistry, ValueDecoder, ValueSource } from "../../../core/contract/decoding";
import { DecodeError } from "../../../decoders/budget";
import { isAsWritten, mayBeEncoded, UNDECODED } from "../../kit/decoded-value";
import type { Header, LogRecord } from "../client/records/record-cursor";
import { decodeInternal, isInternalTopic } from "./internal-topics";
import type { TopicNumbers } from "./topic-numbers";

/** The decoded parts of a record; undefined for those that are plain text or unknown bytes. */
export interface Meanings {
  readonly key?: Decoding;
  readonly value?: Decoding;
  readonly headers: ReadonlyMap<Header, Decoding>;
}

export const AS_WRITTEN: Meanings = { headers: new Map() };

/**
 * number of headers that are decoded, since a crafted record has half a million
 * @limit Decoded values | Headers of a Kafka record | {count}. A search reports a record as skipped if it needs a
 * later binary one.
 */
export const MAX_HEADERS = 1_000;

const MAX_NUMBER_BYTES = 8;

/** Decodes records: those of internal topics by Kafka's own formats, all others by the rules of the profile. */
export class RecordDecoder implements ValueDecoder {
  /**
   * @param registry the one that `others` uses
   * @param numbers absent if `others` already asks it
   */
  constructor(
    private readonly others: ValueDecoder = UNDECODED,
    readonly registry?: SchemaRegistry,
    private readonly numbers?: TopicNumbers,
  ) {}

  hasRule(source: ValueSource): boolean {
    return this.others.hasRule(source);
  }

  ruleFor(source: ValueSource): string | undefined {
    return this.others.ruleFor?.(source);
  }

  get schemaFile(): ValueDecoder["schemaFile"] {
    return this.others.schemaFile?.bind(this.others);
  }

  decode(bytes: Uint8Array, source: ValueSource, signal: AbortSignal): Promise<Decoding> {
    const isOwn = source.role !== "header" && isInternalTopic(source.name) && !this.hasRule(source);
    if (isOwn) return Promise.resolve(decodeOwn(bytes, source));
    const { numbers } = this;
    const decoding = this.others.decode(bytes, source, signal);
    if (!numbers || bytes.length > MAX_NUMBER_BYTES || !isReadable(bytes)) return decoding;
    return decoding.then((found) =>
      isAsWritten(found) && found.format[0] === "text" && !found.problems
        ? numbers.reconsider(found, bytes, source, signal)
        : found,
    );
  }

  decodeAs(bytes: Uint8Array, format: string, source: ValueSource, signal: AbortSignal): Promise<Decoding> {
    return this.others.decodeAs(bytes, format, source, signal);
  }

  /** Whether decoding a record may show more than its text. Most records are text, so that rows need not wait. */
  mayBeEncoded(topic: string, record: LogRecord): boolean {
    const { key, value, headers } = record;
    const source = recordValueSource(topic, record);
    if (value && mayBeEncoded(value, source, this)) return true;
    if (key && mayBeEncoded(key, { ...source, role: "key" }, this)) return true;
    const header = { name: topic, role: "header" } as const;
    return headers.some(({ value: content }, at) => at < MAX_HEADERS && content && mayBeEncoded(content, header, this));
  }

  async meanings(topic: string, record: LogRecord, signal: AbortSignal): Promise<Meanings> {
    const source = recordValueSource(topic, record);
    const [key, value] = await Promise.all([
      this.meaning(record.key, { ...source, role: "key" }, signal),
      this.meaning(record.value, source, signal),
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
    source: ValueSource,
    signal: AbortSignal,
  ): Promise<Decoding | undefined> {
    if (!bytes || !mayBeEncoded(bytes, source, this)) return undefined;
    const decoding = await this.decode(bytes, source, signal);
    return isAsWritten(decoding) && !decoding.problems ? undefined : decoding;
  }
}

/** Describes the value or the key of a record for the decoder. */
export const recordValueSource = (
  topic: string,
  { key, headers }: Pick<LogRecord, "key" | "headers">,
  role: "key" | "value" = "value",
): ValueSource => ({
  name: topic,
  role,
  headers,
  recordKey: key,
});

/** For records of a newer Kafka, the bytes are shown with the reason. */
function decodeOwn(bytes: Uint8Array, { name, role, recordKey = null }: ValueSource): Decoding {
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
