import type { ProjectedValue, SearchFilter, SearchSink } from "../../../core/contract/search";
import { TimeSlice } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { getOrCreate } from "../../../core/group-by";
import { namedSchema } from "../../../decoders/schemas/wire-format";
import { isConnectJson } from "../../kit/decoded-value";
import { lesser } from "../client/offsets";
import { ByteReader } from "../client/protocol/decode";
import { MalformedError } from "../client/protocol/schema";
import {
  decompressedRecords,
  LARGEST_BATCH,
  type LogRecord,
  type RecordBatch,
  readRecord,
} from "../client/records/batch";
import { batchFailure } from "../client/records/log";
import { Candidates, MAX_PROJECTED_BYTES } from "./candidates";
import type { RecordReader } from "./item";
import { JsonFields } from "./json-fields";
import { JsonProjection } from "./json-projection";
import type { SearchRange } from "./ranges";
import type { Skips } from "./skips";
import { SpecialBytes } from "./special-bytes";

/** initial size of the buffer, enough for most decompressed batches */
const MEMORY = 1024 * 1024;

export interface SearchCriteria {
  readonly filter: SearchFilter;
  readonly sink?: SearchSink;
  /** milliseconds since 1970: the first time that matches, and the first one after it that does not */
  readonly from?: bigint;
  readonly to?: bigint;
}

/** Its bytes are only valid until the next batch is searched. */
export interface FoundRecord {
  readonly record: LogRecord;
  readonly found: string;
}

/** For each sink and range, the first offset that was not counted. A cursor cannot hold it: a failed step has none. */
const PROGRESS = new WeakMap<SearchSink, Map<string, { next: bigint }>>();

function findProgress(sink: SearchSink, { topic, partition, start }: SearchRange): { next: bigint } {
  const ranges = PROGRESS.get(sink) ?? new Map<string, { next: bigint }>();
  PROGRESS.set(sink, ranges);
  return getOrCreate(ranges, `${partition} ${start} ${topic}`, () => ({ next: start }));
}

/** Reads some fields of a record's value, if that is plain JSON. `batch` has the record's bytes. */
function projectValue(fields: JsonFields, batch: Buffer, { value, headers }: LogRecord): ProjectedValue | undefined {
  if (!value || value.length > MAX_PROJECTED_BYTES || isConnectJson(value)) return undefined;
  if (headers.length && namedSchema(value, { role: "value", headers })) return undefined;
  const start = value.byteOffset - batch.byteOffset;
  return fields.project(batch, start, start + value.length);
}

/** Searches one batch at a time, and decompresses all of them into the same buffer. */
export class BatchSearch {
  private readonly projection: JsonProjection | undefined;
  /** reads the fields that a count needs */
  private readonly fields: JsonFields | undefined;
  private readonly special = new SpecialBytes();
  private readonly slice = new TimeSlice();
  /** allocated for the first compressed batch */
  private memory: Uint8Array | undefined;
  /** the offset of the last record that was read from the current batch */
  private lastRead = -1n;

  constructor(
    private readonly reader: RecordReader,
    private readonly wanted: SearchCriteria,
    private readonly skips: Skips,
    private readonly signal: AbortSignal,
  ) {
    this.projection = wanted.filter.projection && new JsonProjection(wanted.filter.projection);
    this.fields = wanted.sink?.paths?.size ? new JsonFields(wanted.sink.paths) : undefined;
  }

  /** Reports the offsets that `search` had not reached when it threw. */
  skipRest(batch: RecordBatch, range: SearchRange, cause: unknown): void {
    const from = lesser(this.lastRead + 1n, batch.lastOffset);
    this.skips.addUnread(range, from, batch.lastOffset + 1n, batchFailure(range, batch, cause).what);
  }

  /**
   * Adds the matches within the remaining range to `found`, in the order of the log. If the batch is damaged, it
   * throws, and `found` has the matches before the damage. Throws a `Failure` if the schema registry does not answer.
   */
  async search(batch: RecordBatch, range: SearchRange, found: FoundRecord[]): Promise<void> {
    const { filter, sink, from, to } = this.wanted;
    const counted = sink && findProgress(sink, range);
    this.lastRead = batch.firstOffset - 1n;
    if (batch.codec !== "none") this.memory ??= new Uint8Array(MEMORY);
    const bytes = await decompressedRecords(batch, { unpacked: LARGEST_BATCH, memory: this.memory });
    const isDecoded = (part: "key" | "value" | "headers") =>
      this.reader.isDecoded(range.topic, part === "headers" ? "header" : part);
    const candidates = new Candidates(bytes, batch.count, filter.literal, isDecoded, this.projection, this.special);
    const fields = isDecoded("value") ? undefined : this.fields;
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    while (!candidates.isDone) {
      const candidate = candidates.next();
      if (this.slice.isOver) await this.slice.next(this.signal);
      if (!candidate) continue;
      const record = readRecord(batch, new ByteReader(bytes.subarray(candidate.start, candidate.end)));
      const { offset, timestamp } = record;
      if (offset <= this.lastRead || offset > batch.lastOffset) throw new MalformedError("an offset out of order");
      this.lastRead = offset;
      if (offset < range.low || offset >= range.high) continue;
      if ((from !== undefined && timestamp < from) || (to !== undefined && timestamp >= to)) continue;
      const item = this.reader.createItem(range, record, fields && projectValue(fields, buffer, record));
      const words = await filter.matches(item);
      const result = sink && typeof words === "string" ? await sink.prepare(item) : words;
      if (item.unanswered) throw new Failure({ code: "unavailable", what: item.unanswered });
      if (typeof result === "string") found.push({ record, found: result });
      else if (typeof result === "object") this.skips.addUndecided(range, offset, result.why);
      else if (result && counted && offset >= counted.next) {
        result();
        counted.next = offset + 1n;
      }
    }
  }
}
