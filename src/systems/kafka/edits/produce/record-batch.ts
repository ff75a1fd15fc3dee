import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { crc32c } from "../../../../core/binary/crc32";
import { BATCH_POSITIONS as AT } from "../../client/records/batch";
import type { LogRecord } from "../../client/records/record-cursor";

export type NewRecord = Pick<LogRecord, "timestamp" | "key" | "value" | "headers">;
type Content = Omit<NewRecord, "timestamp">;

/** Milliseconds since 1970. Some producers write nanoseconds, which only a bigint holds. */
export type Timestamp = number | bigint;

const GZIP = 1;
/** The most that a record has beside its content: length, attributes, time and offset. */
const MAX_RECORD_OVERHEAD = 21;
const MAX_SHORT_DELTA = 2 ** 30;

export function writeBatch(records: readonly NewRecord[]): Buffer {
  const batch = new BatchBuilder();
  for (const record of records) batch.add(record, record.timestamp);
  return batch.finish();
}

/** The same batch with the codec that every broker and client supports. */
export async function compressBatch(plain: Buffer): Promise<Buffer> {
  const batch = Buffer.concat([plain.subarray(0, AT.records), await promisify(gzip)(plain.subarray(AT.records))]);
  batch.writeInt16BE(GZIP, AT.attributes);
  return seal(batch);
}

/** The most bytes that a record takes, even as a batch of its own. */
export const estimateSize = (record: Content): number => AT.records + MAX_RECORD_OVERHEAD + measureContent(record);

export function measureContent({ key, value, headers }: Content): number {
  let bytes = measureBytes(key) + measureBytes(value) + measureVarint(headers.length);
  for (const header of headers) bytes += measureBytes(header.key) + measureBytes(header.value);
  return bytes;
}

/** Builds a record batch of format 2, without compression, transaction and producer ID. */
export class BatchBuilder {
  count = 0;
  size: number = AT.records;
  private firstTime: Timestamp = 0;
  private maxTime: Timestamp = 0;

  /** @param bytes the memory to use until it is full */
  constructor(private bytes: Buffer = Buffer.allocUnsafe(AT.records)) {}

  add(record: Content, time: Timestamp): void {
    if (this.count === 0) this.firstTime = time;
    if (this.count === 0 || time > this.maxTime) this.maxTime = time;
    const content = measureContent(record);
    if (this.size + MAX_RECORD_OVERHEAD + content > this.bytes.length)
      this.bytes = Buffer.concat([this.bytes], 2 * this.size + MAX_RECORD_OVERHEAD + content);
    const delta = subtract(time, this.firstTime);
    const deltaBytes = typeof delta === "number" ? measureVarint(delta) : delta.length;
    this.writeVarint(1 + deltaBytes + measureVarint(this.count) + content);
    this.bytes[this.size++] = 0;
    if (typeof delta === "number") this.writeVarint(delta);
    else for (const byte of delta) this.bytes[this.size++] = byte;
    this.writeVarint(this.count++);
    this.writeBytes(record.key);
    this.writeBytes(record.value);
    this.writeVarint(record.headers.length);
    for (const { key, value } of record.headers) {
      this.writeBytes(key);
      this.writeBytes(value);
    }
  }

  finish(): Buffer {
    const batch = this.bytes.subarray(0, this.size).fill(0, 0, AT.records);
    // The broker fills in the leader's epoch.
    batch.writeInt32BE(-1, AT.leaderEpoch);
    batch.writeInt8(2, AT.magic);
    batch.writeInt32BE(this.count - 1, AT.lastOffsetDelta);
    batch.writeBigInt64BE(BigInt(this.firstTime), AT.baseTimestamp);
    batch.writeBigInt64BE(BigInt(this.maxTime), AT.maxTimestamp);
    // Producer ID, epoch and sequence number are -1.
    batch.fill(0xff, AT.producerId, AT.count);
    batch.writeInt32BE(this.count, AT.count);
    return seal(batch);
  }

  private writeBytes(bytes: Uint8Array | null): void {
    this.writeVarint(bytes ? bytes.length : -1);
    if (!bytes) return;
    this.bytes.set(bytes, this.size);
    this.size += bytes.length;
  }

  private writeVarint(value: number): void {
    let rest = zigzag(value);
    for (; rest > 0x7f; rest >>>= 7) this.bytes[this.size++] = rest | 0x80;
    this.bytes[this.size++] = rest;
  }
}

function seal(batch: Buffer): Buffer {
  batch.writeInt32BE(batch.length - AT.leaderEpoch, AT.length);
  batch.writeUInt32BE(crc32c(batch.subarray(AT.attributes)), AT.checksum);
  return batch;
}

/** A small difference as a number, and any other as the bytes of its varlong. */
function subtract(time: Timestamp, base: Timestamp): number | readonly number[] {
  if (typeof time === "number" && typeof base === "number" && Math.abs(time - base) < MAX_SHORT_DELTA)
    return time - base;
  const delta = BigInt.asIntN(64, BigInt(time) - BigInt(base));
  const bytes: number[] = [];
  let rest = (delta << 1n) ^ (delta >> 63n);
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return [...bytes, Number(rest)];
}

const zigzag = (value: number): number => (value << 1) ^ (value >> 31);
const measureVarint = (value: number): number => ((38 - Math.clz32(zigzag(value) | 1)) / 7) | 0;
const measureBytes = (bytes: Uint8Array | null): number => (bytes ? measureVarint(bytes.length) + bytes.length : 1);
