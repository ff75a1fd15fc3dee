import type { Gap } from "../../../../core/contract/coverage";
import { gap } from "../../../../core/coverage";
import { Failure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import type { RunCall } from "../../call-context";
import { readableEnd } from "../../client/fetch";
import { needPartition, type PartitionName } from "../../client/metadata";
import { fetchExtents, lesser, needExtent } from "../../client/offsets";
import { MalformedError } from "../../client/protocol/schema";
import {
  decompressedRecords,
  MAX_UNCOMPRESSED_BYTES,
  type RecordBatch,
  readBatchesBefore,
} from "../../client/records/batch";
import { batchFailure, Transactions } from "../../client/records/log";
import type { PlannedRead, ReadAhead } from "../../client/records/read-ahead";
import { type LogRecord, RecordCursor } from "../../client/records/record-cursor";
import { logChanged, skipOffsets } from "../../records/read-page";
import { toLineStart } from "../lines";
import { awaitLeader } from "./await-leader";
import type { SelectedLog } from "./select-logs";

/** What an export leaves out. */
export interface Omissions {
  readonly gaps: Gap[];
  /** selected records of aborted transactions */
  aborted: number;
}

/** What the logs of one export share. */
export interface ExportContext {
  readonly run: RunCall;
  readonly readAhead: ReadAhead;
  readonly omissions: Omissions;
  readonly signal: AbortSignal;
}

/** The batches of one response. */
interface Stretch {
  readonly batches: readonly RecordBatch[];
  readonly transactions?: Transactions;
  readonly next: bigint;
  /** why the offsets before `next` cannot be read */
  readonly why?: Text;
}

/** A selected record with no other within so many offsets is fetched with its batch alone. */
const MIN_LONE_DISTANCE = 1_000n;
const LONE_FETCH_BYTES = 1_024;
/** A response for several partitions has no batch that exceeds its limit. Those of a Java producer have 16 KB. */
const SELECTED_FIRST_BYTES = 32 * 1024;

export const planFirstRead = ({ topic, partition, start, offsets }: SelectedLog): PlannedRead =>
  offsets
    ? { topic, partition, offset: offsets[0] ?? start, bytes: SELECTED_FIRST_BYTES }
    : { topic, partition, offset: start };

/** Reads the committed records of a partition one at a time. It holds two responses and one decompressed batch. */
export class CommittedLog {
  /** undefined: `load` must be called, or the log has ended */
  head: LogRecord | undefined;
  readonly lineStart: Buffer;
  private readonly name: PartitionName;
  /** the first offset that has not been passed */
  private position: bigint;
  /** the index of the first of the selected offsets that has not been passed */
  private selectedAt = 0;
  private absent = 0;
  private stretch: Stretch;
  private batchAt = 0;
  private ahead: Promise<Stretch> | undefined;
  private open: { readonly batch: RecordBatch; readonly bytes: Uint8Array; left: number; at: number } | undefined;
  private readonly cursor = new RecordCursor();

  constructor(
    private readonly context: ExportContext,
    private readonly log: SelectedLog,
    private readonly fetchBytes: number,
  ) {
    this.name = { topic: log.topic.name, partition: log.partition };
    this.lineStart = toLineStart(this.name);
    this.position = log.start;
    this.stretch = { batches: [], next: log.start };
  }

  /** Moves to the next record of the open batch, if there is one. */
  advance(): boolean {
    const { open, cursor } = this;
    this.head = undefined;
    if (!open) return false;
    try {
      while (!this.head && open.left-- > 0) {
        open.at = cursor.read(open.bytes, open.at).end;
        if (this.takes(open.batch.firstOffset + BigInt(cursor.offsetDelta))) this.head = cursor.toRecord(open.batch);
      }
    } catch (error) {
      this.skipUnreadable(open.batch, error);
    }
    if (!this.head) this.open = undefined;
    return this.head !== undefined;
  }

  /** Moves to the next record. False at the end. */
  async load(): Promise<boolean> {
    while (!this.advance()) {
      const batch = this.stretch.batches[this.batchAt++];
      if (batch) await this.openBatch(batch);
      else if (!(await this.loadStretch())) return false;
    }
    return true;
  }

  private takes(offset: bigint): boolean {
    const { offsets, end } = this.log;
    if (offset < this.position || offset >= end) return false;
    if (!offsets) return true;
    this.absent += this.pass(offset);
    return this.pass(offset + 1n) > 0;
  }

  /** Moves on to an offset. Returns the number of selected offsets on the way. */
  private pass(next: bigint): number {
    const { position, selectedAt, log } = this;
    if (next > position) this.position = next;
    if (!log.offsets) return Number(this.position - position);
    while ((log.offsets[this.selectedAt] ?? next) < next) this.selectedAt++;
    return this.selectedAt - selectedAt;
  }

  private async openBatch(batch: RecordBatch): Promise<void> {
    const { offsets, end } = this.log;
    const outcome = this.stretch.transactions?.outcome(batch);
    this.absent += this.pass(batch.firstOffset);
    if (batch.control || (offsets && (offsets[this.selectedAt] ?? end) > batch.lastOffset)) return;
    if (outcome === "aborted") {
      if (offsets) this.context.omissions.aborted += this.pass(batch.lastOffset + 1n);
      return;
    }
    try {
      const { buffer, byteOffset, length } = await decompressedRecords(batch, { unpacked: MAX_UNCOMPRESSED_BYTES });
      this.open = { batch, bytes: new Uint8Array(buffer, byteOffset, length), left: batch.count, at: 0 };
    } catch (error) {
      this.skipUnreadable(batch, error);
    }
  }

  private skipUnreadable(batch: RecordBatch, error: unknown): void {
    this.context.omissions.gaps.push(
      skipOffsets(batchFailure(this.name, batch, error).what, this.pass(batch.lastOffset + 1n)),
    );
  }

  private async loadStretch(): Promise<boolean> {
    const { offsets, end } = this.log;
    const { next, why } = this.stretch;
    if (why) this.context.omissions.gaps.push(skipOffsets(why, this.pass(next)));
    else this.absent += this.pass(next);
    const from = offsets ? (offsets[this.selectedAt] ?? end) : next;
    if (from >= end) {
      const count = offsets && this.absent + offsets.length - this.selectedAt;
      if (count)
        this.context.omissions.gaps.push(
          gap(text("They are not in {0}: retention or compaction may have removed them.", this.name.topic), {
            count,
            unit: "records",
          }),
        );
      return false;
    }
    const isLone = offsets && (offsets[this.selectedAt + 1] ?? from + MIN_LONE_DISTANCE) - from >= MIN_LONE_DISTANCE;
    this.stretch = await (this.ahead ?? this.fetch(from, isLone ? LONE_FETCH_BYTES : this.fetchBytes));
    this.batchAt = 0;
    this.ahead = offsets || this.stretch.next >= end ? undefined : this.fetch(this.stretch.next, this.fetchBytes);
    // Its failure is reported when it is needed.
    this.ahead?.catch(() => {});
    return true;
  }

  private fetch(from: bigint, bytes: number): Promise<Stretch> {
    const { name } = this;
    const { topic, partition, end } = this.log;
    const { run, readAhead, signal } = this.context;
    return awaitLeader(run, signal, ({ cluster }) =>
      readAhead.withLog(cluster, name, async (log, current): Promise<Stretch> => {
        const { leader } = log;
        if (current.id !== topic.id) throw logChanged(name);
        const fetched = await log.fetch(from, bytes, 1);
        if (!fetched) {
          const extents = await fetchExtents(cluster, [
            { name: topic.name, partitions: [{ index: partition, leader }] },
          ]);
          const { start } = needExtent(extents, name, leader);
          if (start <= from) throw logChanged(name);
          return {
            batches: [],
            next: lesser(start, end),
            why: text("Records of {0} were deleted during the export.", topic.name),
          };
        }
        if (from >= fetched.highWatermark) {
          // A new leader learns only from its followers that the last records are committed.
          const isNewLeader =
            needPartition(current, partition).leaderEpoch !== needPartition(topic, partition).leaderEpoch;
          throw isNewLeader ? new Failure({ code: "unavailable", what: logChanged(name).what }) : logChanged(name);
        }
        const stable = lesser(readableEnd(fetched, 1), end);
        if (from >= stable)
          return { batches: [], next: end, why: text("A transaction in {0} is still open.", topic.name) };
        const { batches, next } = readBatchesBefore(fetched.records, stable);
        if (next === undefined ? fetched.records.length : next <= from)
          throw new MalformedError("no batch at the offset asked for");
        // If the response is empty, `fetchLogs` has checked that compaction is the cause.
        return { batches, next: next ?? stable, transactions: new Transactions(fetched.aborted, stable) };
      }),
    );
  }
}
