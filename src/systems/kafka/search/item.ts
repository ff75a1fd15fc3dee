import { utf8 } from "../../../core/bytes";
import type { ValueSource } from "../../../core/contract/decoding";
import type { ProjectedValue, SearchedItem } from "../../../core/contract/search";
import { type Decoded, MAX_ISO_TIME_MS } from "../../../core/decoded";
import type { Text } from "../../../core/text";
import { plainText, searchedValue } from "../../kit/decoded-value";
import type { PartitionName } from "../client/metadata";
import type { LogRecord } from "../client/records/batch";
import { isInternalTopic } from "../records/internal-topics";
import { MAX_HEADERS, type RecordDecoder, recordValueSource } from "../records/record-decoder";

type Role = "key" | "value";

/** Decodes the records of a search in the same way as the views do. */
export class RecordReader {
  constructor(
    private readonly decoder: RecordDecoder,
    private readonly signal: AbortSignal,
  ) {}

  /** Whether rules decode the keys or values of a topic even if they are text. */
  isDecoded(topic: string, role: Role | "header"): boolean {
    return (role !== "header" && isInternalTopic(topic)) || this.decoder.hasRule({ name: topic, role });
  }

  createItem(name: PartitionName, record: LogRecord, projected?: ProjectedValue): RecordItem {
    return new RecordItem(name, record, this.decoder, this.signal, projected);
  }
}

/** A class, since there may be a million of these objects. */
class RecordItem implements SearchedItem {
  /** why the schema of a part could not be read: the record might match */
  unanswered?: Text;
  format?: string;
  private problems?: Partial<Record<Role, Text>>;
  private readonly known: { key?: Promise<Decoded>; value?: Promise<Decoded> } = {};

  constructor(
    private readonly name: PartitionName,
    private readonly record: LogRecord,
    private readonly decoder: RecordDecoder,
    private readonly signal: AbortSignal,
    readonly projected: ProjectedValue | undefined,
  ) {}

  get key() {
    return this.record.key;
  }

  get value() {
    return this.record.value;
  }

  get headers() {
    return this.record.headers;
  }

  get facts(): ReadonlyMap<string, Decoded> {
    const { offset, timestamp } = this.record;
    // Some producers write microseconds or nanoseconds, which conditions recognize by their number of digits.
    const time = timestamp > MAX_ISO_TIME_MS ? timestamp : new Date(Number(timestamp)).toJSON();
    return new Map<string, Decoded>([
      ["topic", this.name.topic],
      ["partition", this.name.partition],
      ["offset", offset],
      ["time", timestamp < 0n ? null : time],
    ]);
  }

  text(role: Role): string | undefined {
    const bytes = this.record[role];
    return bytes && !isInternalTopic(this.name.topic)
      ? plainText(bytes, this.valueSource(role), this.decoder)
      : undefined;
  }

  decoded(role: Role): Promise<Decoded> {
    this.known[role] ??= this.decode(role);
    return this.known[role];
  }

  problem(role: Role): Text | undefined {
    return this.problems?.[role];
  }

  async decodedHeader(at: number): Promise<Decoded> {
    const header = this.record.headers[at];
    if (!header?.value) return null;
    const { topic } = this.name;
    const meaning = at < MAX_HEADERS ? await this.decoder.headerMeaning(topic, header, this.signal) : undefined;
    return meaning ? meaning.value : (utf8(header.value) ?? header.value);
  }

  private async decode(role: Role): Promise<Decoded> {
    const bytes = this.record[role];
    if (!bytes) return null;
    const { value, problem, unanswered, format } = await searchedValue(
      bytes,
      this.text(role),
      this.valueSource(role),
      this.decoder,
      this.signal,
    );
    if (problem) this.problems = { ...this.problems, [role]: problem };
    if (format && role === "value") this.format = format;
    this.unanswered ??= unanswered;
    return value;
  }

  private valueSource(role: Role): ValueSource {
    return { ...recordValueSource(this.name.topic, this.record), role };
  }
}

/** Copies a record, so that it does not keep its whole batch in memory. */
export function ownRecord(record: LogRecord): LogRecord {
  const own = (bytes: Uint8Array | null) => bytes && new Uint8Array(bytes);
  return {
    ...record,
    key: own(record.key),
    value: own(record.value),
    headers: record.headers.map(({ key, value }) => ({ key: new Uint8Array(key), value: own(value) })),
  };
}
