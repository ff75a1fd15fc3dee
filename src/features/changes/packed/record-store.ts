import type { LoggedRecord, RecordContent } from "../../../core/contract/log-changes";
import { readAttempt } from "../../../core/frameworks/dead-letters";
import { hashValue, type MarkBudget } from "../copy";
import { type ByteCursor, measurePart, PackedList } from "./packed-list";
import { ABSENT, beginKey, PackedTable } from "./packed-table";

/** Bytes of a key that are known even if the record is not kept. */
export const KEY_HEAD_BYTES = 400;
/** The first byte of a body. It is followed by the key and the value, or by the key's head, the value's size and a digest. */
const [WHOLE, DIGEST] = [0, 1];
/** A record begins with its offset and its timestamp. Then follow the indexes of its body, its headers and its attempt. */
const [TIMESTAMP_AT, BODY_AT, MAX_FACTS_BYTES] = [8, 16, 26];
const NO_HEADERS: RecordContent["headers"] = [];

/** The records of one comparison. Those with the same key and value share one body, which also reveals duplicates. */
export class RecordStore {
  private readonly records = new PackedList();
  /** The value of an entry is one byte: whether several records have it. */
  private readonly bodies = new PackedTable();
  private readonly headers = new PackedList();

  constructor(private readonly budget: MarkBudget) {
    this.packHeaders(NO_HEADERS, 0);
  }

  /** Copies a record, without its content if that exceeds the budget. Returns its index. */
  add(topic: string, record: LoggedRecord): number {
    const body = this.addBody(record);
    const headers = this.addHeaders(record.headers);
    const counter = readAttempt(topic, record.headers);
    const attempt = counter === undefined ? null : Buffer.from(counter);
    const entry = this.records.begin(MAX_FACTS_BYTES + measurePart(attempt));
    entry.view.setBigInt64(entry.skip(8), record.offset, true);
    entry.writeDouble(record.timestamp ?? Number.NaN);
    entry.writeCount(body);
    entry.writeCount(headers + 1);
    entry.writePart(attempt);
    return this.records.commit(entry);
  }

  readOffset(index: number): bigint {
    const { view, at } = this.records.seek(index);
    return view.getBigInt64(at, true);
  }

  /** The digits of `readOffset`. Most offsets need no `bigint`, which is slow to print. */
  formatOffset(index: number): string {
    const { view, at } = this.records.seek(index);
    return `${view.getInt32(at + 4, true) ? view.getBigInt64(at, true) : view.getUint32(at, true)}`;
  }

  readTimestamp(index: number): number | undefined {
    const { view, at } = this.records.seek(index);
    const timestamp = view.getFloat64(at + TIMESTAMP_AT, true);
    return Number.isNaN(timestamp) ? undefined : timestamp;
  }

  readAttempt(index: number): string | undefined {
    const entry = this.seekIndexes(index);
    entry.readCount();
    entry.readCount();
    return entry.readPart()?.toString();
  }

  /** A positive number that equal records share; undefined if there is no equal one. */
  readFingerprint(index: number): number | undefined {
    const body = this.seekIndexes(index).readCount();
    return this.bodies.seekValue(body).readCount() ? body + 1 : undefined;
  }

  /** The key, or at least its first `KEY_HEAD_BYTES`. */
  readKeyHead(index: number): Buffer | null {
    const body = this.seekBody(index);
    body.readCount();
    return body.readPart();
  }

  /** The length of the value; -1 for a tombstone. */
  readSize(index: number): number {
    const body = this.seekBody(index);
    body.readCount();
    return body.skipPart().readCount() - 1;
  }

  readValue(index: number): Buffer | undefined {
    const body = this.seekBody(index);
    return body.readCount() === WHOLE ? (body.skipPart().readPart() ?? undefined) : undefined;
  }

  /** Undefined unless all of it is kept. */
  readContent(index: number): RecordContent | undefined {
    const entry = this.seekIndexes(index);
    const body = this.bodies.seekKey(entry.readCount());
    const headers = entry.readCount() - 1;
    if (headers === ABSENT || body.readCount() !== WHOLE) return undefined;
    return { key: body.readPart(), value: body.readPart(), headers: headers ? this.readHeaders(headers) : NO_HEADERS };
  }

  private readHeaders(index: number): RecordContent["headers"] {
    const entry = this.headers.seek(index);
    const headers = [];
    for (let left = entry.readCount(); left > 0; left--)
      headers.push({ key: entry.readPart() as Buffer, value: entry.readPart() });
    return headers;
  }

  private seekIndexes(index: number): ByteCursor {
    const entry = this.records.seek(index);
    entry.skip(BODY_AT);
    return entry;
  }

  private seekBody(index: number): ByteCursor {
    return this.bodies.seekKey(this.seekIndexes(index).readCount());
  }

  /** The budget only shrinks, so a body that did not fit once is never stored whole. */
  private addBody({ key, value }: RecordContent): number {
    const { bodies } = this;
    let body = beginKey(1 + measurePart(key) + measurePart(value));
    body.writeCount(WHOLE);
    body.writePart(key);
    body.writePart(value);
    let index = bodies.find(body);
    if (index === ABSENT && !this.spend(body.at)) {
      const digest = hashValue(body.bytes.subarray(0, body.at));
      body = beginKey(2 * KEY_HEAD_BYTES);
      body.writeCount(DIGEST);
      body.writePart(key && key.length > KEY_HEAD_BYTES ? key.subarray(0, KEY_HEAD_BYTES) : key);
      body.writeCount(value ? value.length + 1 : 0);
      body.writePart(digest);
      index = bodies.find(body);
    }
    const entry = index === ABSENT ? bodies.begin(body, 1) : bodies.seekValue(index);
    entry.writeCount(index === ABSENT ? 0 : 1);
    return index === ABSENT ? bodies.commit(entry) : index;
  }

  private addHeaders(headers: RecordContent["headers"]): number {
    if (!headers.length) return 0;
    const bytes = headers.reduce((sum, { key, value }) => sum + measurePart(key) + measurePart(value), 0);
    return this.spend(bytes) ? this.packHeaders(headers, bytes) : ABSENT;
  }

  private packHeaders(headers: RecordContent["headers"], bytes: number): number {
    const entry = this.headers.begin(5 + bytes);
    entry.writeCount(headers.length);
    for (const { key, value } of headers) {
      entry.writePart(key);
      entry.writePart(value);
    }
    return this.headers.commit(entry);
  }

  private spend(bytes: number): boolean {
    const fits = bytes <= this.budget.bytes;
    if (fits) this.budget.bytes -= bytes;
    return fits;
  }
}
