import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { crc32c } from "../../../../core/crc32";
import { ByteWriter } from "../../client/protocol/encode";
import type { LogRecord } from "../../client/records/record-cursor";

export type NewRecord = Pick<LogRecord, "timestamp" | "key" | "value" | "headers">;

/** A record batch of format 2: without compression, transaction and producer id. All records get the time of the first. */
export const writeBatch = (records: readonly NewRecord[]): Uint8Array =>
  encodeBatch(records, UNCOMPRESSED, encodeBody(records));

/** Like `writeBatch`, with the codec that every broker and client supports. */
export const writeGzipBatch = async (records: readonly NewRecord[]): Promise<Uint8Array> =>
  encodeBatch(records, GZIP, await promisify(gzip)(encodeBody(records)));

const UNCOMPRESSED = 0;
const GZIP = 1;

const encodeBody = (records: readonly NewRecord[]): Uint8Array => Buffer.concat(records.map(recordBytes));

function encodeBatch(records: readonly NewRecord[], codec: number, body: Uint8Array): Uint8Array {
  const { timestamp = 0n } = records[0] ?? {};
  const checked = new ByteWriter();
  // No other flags: the time is the producer's.
  checked.int16(codec);
  // The last record's offset from the first one.
  checked.int32(records.length - 1);
  checked.int64(timestamp);
  checked.int64(timestamp);
  // Producer id, epoch and sequence number: none.
  checked.int64(-1n);
  checked.int16(-1);
  checked.int32(-1);
  checked.int32(records.length);
  checked.raw(body);
  const batch = new ByteWriter();
  batch.int64(0n);
  batch.int32(HEAD + checked.bytes.length);
  // The leader's epoch is filled in by the broker.
  batch.int32(-1);
  batch.int8(2);
  // The checksum is unsigned, but written as a signed number.
  batch.int32(crc32c(checked.bytes) | 0);
  batch.raw(checked.bytes);
  return batch.bytes;
}

/** bytes between the length and the part that the checksum covers */
const HEAD = 9;

function recordBytes({ key, value, headers }: NewRecord, offset: number): Uint8Array {
  const body = new ByteWriter();
  body.int8(0);
  // Time and offset, relative to those of the batch.
  body.varint(0);
  body.varint(offset);
  writeBytes(body, key);
  writeBytes(body, value);
  body.varint(headers.length);
  for (const header of headers) {
    writeBytes(body, header.key);
    writeBytes(body, header.value);
  }
  const record = new ByteWriter();
  record.varint(body.bytes.length);
  record.raw(body.bytes);
  return record.bytes;
}

function writeBytes(writer: ByteWriter, bytes: Uint8Array | null): void {
  writer.varint(bytes ? bytes.length : -1);
  if (bytes) writer.raw(bytes);
}
