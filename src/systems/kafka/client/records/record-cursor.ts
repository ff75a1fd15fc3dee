import { ByteReader } from "../protocol/decode";
import { MalformedError } from "../protocol/schema";

export interface LogRecord {
  readonly offset: bigint;
  /** The record's time in milliseconds since 1970, or -1 if it has none. */
  readonly timestamp: bigint;
  readonly timestampType: "CreateTime" | "LogAppendTime";
  readonly key: Uint8Array | null;
  /** The value, or null for a tombstone, which marks the key as deleted. */
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
}

export interface Header {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** The members of a batch that its records are relative to. */
interface RecordBase {
  readonly firstOffset: bigint;
  readonly baseTimestamp: bigint;
  readonly appendTime?: bigint;
}

const NO_HEADERS: readonly Header[] = [];
const MAX_VARLONG_BYTES = 10;

/** Locates the parts of one record at a time without allocating, since a search skips most records. A length of -1 is null. */
export class RecordCursor {
  bytes: Uint8Array = Buffer.alloc(0);
  start = 0;
  end = 0;
  /** The record's offset relative to the first offset of its batch. */
  offsetDelta = 0;
  keyAt = 0;
  keyLength = 0;
  valueAt = 0;
  valueLength = 0;
  headerCount = 0;
  /**
   * Whether a header's name begins like one that names a schema, such as `__value_schema_id` or
   * `apicurio.value.globalId`.
   */
  mayNameSchema = false;
  private timeAt = 0;
  private timeEnd = 0;
  private headersAt = 0;
  private at = 0;

  /** Moves to the record at `start`, which begins with its length. Throws a `MalformedError` if it is damaged. */
  read(bytes: Uint8Array, start: number): this {
    this.bytes = bytes;
    this.start = start;
    if (!this.locateShort(bytes, start)) this.locate(bytes, start);
    this.headersAt = this.at;
    this.mayNameSchema = false;
    if (this.headerCount !== 0) this.checkHeaders();
    return this;
  }

  /**
   * The fast path of `locate`, for an intact record whose lengths and offset take up to two bytes each. Returns false
   * for any other.
   */
  private locateShort(bytes: Uint8Array, start: number): boolean {
    const length = peekShortVarint(bytes, start);
    let at = start + (length & 3);
    const end = at + (length >> 2);
    const timeAt = ++at;
    while (at < timeAt + 4 && (bytes[at] as number) >= 0x80) at++;
    if (!(length & 3 && end <= bytes.length && (bytes[at++] as number) < 0x80)) return false;
    this.timeAt = timeAt;
    this.timeEnd = at;
    const delta = peekShortVarint(bytes, at);
    at += delta & 3;
    const key = peekShortVarint(bytes, at);
    this.keyAt = at += key & 3;
    if (key > 0) at += key >> 2;
    const value = peekShortVarint(bytes, at);
    this.valueAt = at += value & 3;
    if (value > 0) at += value >> 2;
    const headers = peekShortVarint(bytes, at);
    this.at = at += headers & 3;
    this.end = end;
    this.offsetDelta = delta >> 2;
    this.keyLength = key >> 2;
    this.valueLength = value >> 2;
    this.headerCount = headers >> 2;
    // Nothing moves past a longer number, so `headers` is 0 after any of them.
    return headers > 0 && at + this.headerCount <= end;
  }

  private locate(bytes: Uint8Array, start: number): void {
    this.at = start;
    this.end = bytes.length;
    const length = this.readLength();
    if (length <= 0) throw new MalformedError(`a record of ${length} bytes`);
    this.end = this.at + length;
    this.timeAt = ++this.at;
    while ((bytes[this.at++] as number) >= 0x80)
      if (this.at - this.timeAt >= MAX_VARLONG_BYTES) throw new MalformedError("a number is too long");
    this.timeEnd = this.at;
    this.offsetDelta = this.readVarint();
    this.keyLength = this.readLength();
    this.keyAt = this.skip(this.keyLength);
    this.valueLength = this.readLength();
    this.valueAt = this.skip(this.valueLength);
    this.headerCount = this.readLength();
  }

  /** Whether the value of any header passes the test. Empty values are skipped. */
  someHeader(test: (start: number, end: number) => boolean): boolean {
    this.at = this.headersAt;
    for (let left = this.headerCount; left > 0; left--) {
      this.skip(this.readVarint());
      const start = this.skip(this.readVarint());
      if (this.at > start && test(start, this.at)) return true;
    }
    return false;
  }

  readTimestamp({ appendTime, baseTimestamp }: RecordBase): bigint {
    if (appendTime !== undefined) return appendTime;
    this.at = this.timeAt;
    const isShort = this.timeEnd - this.timeAt < 5;
    return (
      baseTimestamp + (isShort ? BigInt(this.readVarint()) : new ByteReader(this.bytes.subarray(this.at)).varlong())
    );
  }

  /**
   * Builds the record, whose parts are views of `memory`.
   * @param base The number that is added to a position in `bytes` to get that in `memory`.
   */
  toRecord(batch: RecordBase, memory = this.bytes, base = 0): LogRecord {
    return {
      offset: batch.firstOffset + BigInt(this.offsetDelta),
      timestamp: this.readTimestamp(batch),
      timestampType: batch.appendTime === undefined ? "CreateTime" : "LogAppendTime",
      key: toView(memory, base + this.keyAt, this.keyLength),
      value: toView(memory, base + this.valueAt, this.valueLength),
      headers: this.headerCount ? this.readHeaders(memory, base) : NO_HEADERS,
    };
  }

  readHeaders(memory = this.bytes, base = 0): readonly Header[] {
    const headers: Header[] = [];
    this.at = this.headersAt;
    while (headers.length < this.headerCount) {
      const keyLength = this.readVarint();
      const key = memory.subarray(base + this.skip(keyLength), base + this.at);
      const valueLength = this.readVarint();
      headers.push({ key, value: toView(memory, base + this.skip(valueLength), valueLength) });
    }
    return headers;
  }

  private checkHeaders(): void {
    if (this.headerCount < 0) throw new MalformedError(`${this.headerCount} headers`);
    for (let left = this.headerCount; left > 0; left--) {
      const length = this.readLength();
      if (length < 0) throw new MalformedError("a header without a name");
      const name = this.skip(length);
      this.mayNameSchema ||= SCHEMA_HEADERS.includes(packStart(this.bytes, name));
      this.skip(this.readLength());
    }
  }

  /** Returns where the skipped bytes begin. */
  private skip(length: number): number {
    const { at } = this;
    if (length > 0) this.at += length;
    return at;
  }

  private readLength(): number {
    const length = this.readVarint();
    const left = this.end - this.at;
    if (left < 0 || length > left) throw new MalformedError(`${length} bytes expected, ${Math.max(0, left)} left`);
    return length;
  }

  /** Reads a signed number of up to 32 bits in zigzag encoding. */
  private readVarint(): number {
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.bytes[this.at++] as number;
      value |= (byte & 0x7f) << shift;
      if (byte < (shift < 28 ? 0x80 : 0x10)) return (value >>> 1) ^ -(value & 1);
    }
    throw new MalformedError(this.at > this.end ? "a record that is cut off" : "a number is too long");
  }
}

/**
 * Returns a zigzag number times four, plus its size in bytes. Returns 0 if it has more than two bytes, or is cut off.
 */
function peekShortVarint(bytes: Uint8Array, at: number): number {
  let value = bytes[at] as number;
  let size = 1;
  if (!(value < 0x80)) {
    const high = bytes[at + size++] as number;
    if (!(high < 0x80)) return 0;
    value += (high << 7) - 0x80;
  }
  return (((value >> 1) ^ -(value & 1)) << 2) | size;
}

const toView = (memory: Uint8Array, at: number, length: number): Uint8Array | null =>
  length < 0 ? null : memory.subarray(at, at + length);

/** The first four letters of a name as one number. */
const packStart = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] as number) << 21) ^
  ((bytes[at + 1] as number) << 14) ^
  ((bytes[at + 2] as number) << 7) ^
  (bytes[at + 3] as number);

const SCHEMA_HEADERS = ["__key", "__value", "apicurio"].map((name) => packStart(Buffer.from(name), 0));
