import type { SourceRecord } from "../../../../core/contract/transfer";
import { Failure, isFailure } from "../../../../core/failure";
import { plural, text } from "../../../../core/text";
import { comparing, type KafkaEditContext, refusal, UncertainFailure, uncertainResponse } from "../../edits/context";
import { BatchBuilder, compressBatch, estimateSize } from "../../edits/produce/record-batch";
import { mayBeWritten, nothingWritten, produce } from "../../edits/produce/write-record";
import type { RecordFile } from "../files/record-file";
import { type FileRecord, NO_HEADERS } from "../lines";
import { type Lane, type RoutedRecord, type Router, toSourceRecord } from "./router";

/** Brokers accept 1,000,012 bytes or more by default. */
const MAX_BATCH_BYTES = 1_000_000;
/** for the unsent batches of all partitions */
const MAX_BUFFERED_BYTES = 16 * 1024 * 1024;
/** Full batches that may wait while the file is read further. Partitions often fill theirs at the same time. */
const MAX_QUEUED_BATCHES = 8;

interface Batch {
  readonly lane: Lane;
  readonly builder: BatchBuilder;
  readonly memory: Buffer;
  /** without its content, which shares its memory with its neighbors in the file */
  readonly first: FileRecord;
  /** Empty unless the topic has a `watch`. */
  readonly keys: Buffer[];
  /** Empty unless the import has a `history`. */
  readonly sources: SourceRecord[];
}

/** Gets the number of records of each batch: before its request, and after its confirmation. */
export interface SendListener {
  onSending(records: number): void;
  onSent(records: number): void;
}

/**
 * Sends each record at most once. One request is under way at a time and the first failure ends all, so no record
 * overtakes another, and at most one batch is in doubt.
 */
export class RecordSender {
  sent = 0;
  failure: Failure | undefined;
  /** the batch without a response, which counts as passed */
  unconfirmed: { readonly lane: Lane; readonly count: number } | undefined;
  /** The offset of the last confirmed record of each lane. */
  readonly lastOffsets = new Map<Lane, bigint>();
  private maxBytes: number;
  private needsSmallerBatches = false;
  private hasLargeBatch = false;
  private readonly batches = new Map<Lane, Batch>();
  /** Buffers of sent batches. New ones would live long enough to need full garbage collections. */
  private readonly spareMemory: Buffer[] = [];
  private readonly queue: Promise<void>[] = [];

  /** @param signal stops between two requests, unlike that of `context`, so that stopping leaves no doubt */
  constructor(
    private readonly context: KafkaEditContext,
    private readonly router: Router,
    private readonly signal: AbortSignal,
    private readonly listener: SendListener,
  ) {
    const used = router.lanes.filter(({ total, passed }) => total > passed);
    this.maxBytes = Math.min(MAX_BATCH_BYTES, Math.ceil(MAX_BUFFERED_BYTES / used.length));
  }

  async send(file: RecordFile): Promise<void> {
    do {
      this.needsSmallerBatches = false;
      this.batches.clear();
      this.router.rewind();
      try {
        await this.readFile(file).finally(() => Promise.all(this.queue.splice(0)));
      } catch (error) {
        if (!isFailure(error)) throw error;
        if (!this.signal.aborted) this.failure ??= error;
      }
    } while (this.needsSmallerBatches && !this.failure);
  }

  private get isStopped(): boolean {
    return this.needsSmallerBatches || this.failure !== undefined || this.signal.aborted;
  }

  private async readFile(file: RecordFile): Promise<void> {
    for await (const page of file.read(this.signal, true)) {
      const now = Date.now();
      for (const entry of page)
        if (!("line" in entry)) this.router.addNote(entry);
        else if (!this.router.skips(entry)) this.add(this.router.route(entry), now);
      while (this.queue.length > (this.hasLargeBatch ? 0 : MAX_QUEUED_BATCHES)) await this.queue.shift();
      this.hasLargeBatch = false;
      if (this.isStopped) return;
    }
    for (const batch of this.batches.values()) this.enqueue(batch);
  }

  private add({ record, lane }: RoutedRecord, now: number): void {
    if (lane.seen <= lane.passed) return;
    const maxBytes = Math.min(this.maxBytes, lane.destination.limits.maxBatchBytes);
    let batch = this.batches.get(lane);
    if (!batch || batch.builder.size + estimateSize(record) > maxBytes) {
      if (batch) this.enqueue(batch);
      const memory = this.spareMemory.pop() ?? Buffer.allocUnsafe(maxBytes);
      batch = {
        lane,
        builder: new BatchBuilder(memory),
        memory,
        first: { ...record, key: null, value: null, headers: NO_HEADERS },
        keys: [],
        sources: [],
      };
      this.batches.set(lane, batch);
    }
    if (lane.destination.watch && record.key) batch.keys.push(Buffer.from(record.key));
    const source = this.router.options.sendAgain?.history && toSourceRecord(record);
    if (source) batch.sources.push(source);
    const { timestamp = now } = record;
    batch.builder.add(record, this.router.renews(lane.destination.limits, Number(timestamp)) ? now : timestamp);
    if (batch.builder.size > maxBytes) this.enqueue(batch);
  }

  private enqueue(batch: Batch): void {
    this.batches.delete(batch.lane);
    this.hasLargeBatch ||= batch.builder.size > MAX_BATCH_BYTES;
    const sending = Promise.resolve(this.queue.at(-1)).then(() => this.sendBatch(batch));
    // An error is thrown where the queue is awaited.
    sending.catch(() => {});
    this.queue.push(sending);
  }

  private async sendBatch({ lane, builder, memory, first, keys, sources }: Batch): Promise<void> {
    if (this.isStopped) return;
    const { count, size } = builder;
    this.listener.onSending(count);
    try {
      const firstOffset = await this.write(lane, builder.finish(), keys);
      lane.destination.watch?.noteOwn(lane.partition, firstOffset, count);
      this.lastOffsets.set(lane, firstOffset + BigInt(count - 1));
      lane.passed += count;
      this.spareMemory.push(memory);
      this.sent += count;
      this.router.options.sendAgain?.history?.add(sources, lane.destination.topic.name);
      this.listener.onSent(count);
    } catch (error) {
      if (!isFailure(error)) throw error;
      const where = [lane.destination.topic.name, lane.partition, this.router.nameRecord(first)];
      if (error instanceof UncertainFailure) {
        lane.passed += count;
        this.unconfirmed = { lane, count };
        lane.destination.watch?.forgetPosition(lane.partition);
        this.failure = error.about(
          plural(
            count,
            "It is not known whether {3} was written to {1}, partition {2}.",
            "It is not known whether {0} records were written to {1}, partition {2}. The first is {3}.",
            ...where,
          ),
        );
      } else if (error.code === "tooLarge" && count > 1) {
        this.maxBytes = size >> 1;
        this.needsSmallerBatches = true;
      } else {
        // Replaces "Nothing was written", which is only true of the last batch.
        const what = text("Sending to {0}, partition {1} stopped before {2}.", ...where);
        this.failure = new Failure({ code: error.code, what, why: error.why, fix: error.fix, cause: error });
      }
    }
  }

  /** Writes all records of a batch or none, and returns the first offset. Throws an `UncertainFailure` if in doubt. */
  private async write(lane: Lane, batch: Buffer, keys: readonly Buffer[], isCompressed = false): Promise<bigint> {
    const {
      destination: { topic, watch },
      partition,
    } = lane;
    const context = comparing(this.context, async () => watch?.assertUnwritten(this.context, partition, keys));
    const produced = await produce(context, { topic, partition, byKey: true }, batch);
    if (!produced.error) return produced.offset;
    if (mayBeWritten(produced)) throw uncertainResponse(produced.error, produced.message);
    const failure = refusal(produced.error, nothingWritten(topic.name, partition), produced.message);
    // max.message.bytes limits the batch as it is compressed.
    if (failure.code === "tooLarge" && !isCompressed) return this.write(lane, await compressBatch(batch), keys, true);
    throw failure;
  }
}
