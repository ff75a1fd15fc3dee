import { getOrCreate } from "../../../../core/collections/group-by";
import type { SourceRecord } from "../../../../core/contract/transfer";
import { needPartition } from "../../client/metadata";
import type { BatchBuilder } from "../../edits/produce/record-batch";
import type { Write } from "../../edits/produce/write-record";
import type { FileRecord } from "../lines";
import type { Lane } from "./router";

/** For the batches of one request. By default, brokers accept a batch of 1,000,012 bytes or more. */
export const MAX_REQUEST_BYTES = 1_000_000;
const MAX_REQUEST_BATCHES = 1_000;

export interface Batch {
  readonly lane: Lane;
  readonly builder: BatchBuilder;
  /** The size at which the batch is full. */
  readonly maxBytes: number;
  /** The buffer to reuse after sending. */
  readonly memory: Buffer | undefined;
  /** without its content, which shares its memory with its neighbors in the file */
  readonly first: FileRecord;
  /** Empty unless the topic has a `watch`. */
  readonly keys: Buffer[];
  /** Empty unless the import has a `history`. */
  readonly sources: SourceRecord[];
}

export interface QueuedBatch extends Batch, Write {
  bytes: Buffer;
  isCompressed?: boolean;
  /** True if it needs a request of its own. */
  isAlone?: boolean;
}

/** The finished batches of an import, until they are written. The partitions take turns. */
export class BatchQueue {
  /** The uncompressed size of all batches. */
  bytes = 0;
  private readonly lanes = new Map<Lane, QueuedBatch[]>();

  add(batch: Batch): void {
    const { lane, builder } = batch;
    const write = { topic: lane.destination.topic, partition: lane.partition, byKey: true, bytes: builder.finish() };
    getOrCreate(this.lanes, lane, () => []).push({ ...batch, ...write });
    this.bytes += builder.size;
  }

  /** The batches for the next request: the oldest of each partition that had the same leader in the plan. */
  choose(): readonly QueuedBatch[] {
    const chosen: QueuedBatch[] = [];
    let bytes = 0;
    for (const [batch] of this.lanes.values()) {
      const [first] = chosen;
      if (!batch || (first && (batch.isAlone || getLeader(batch) !== getLeader(first)))) continue;
      bytes += batch.bytes.length;
      if (first && bytes > MAX_REQUEST_BYTES) break;
      if (chosen.push(batch) === MAX_REQUEST_BATCHES || batch.isAlone) break;
    }
    return chosen;
  }

  /** Removes a batch that `choose` has returned. */
  remove({ lane, builder }: QueuedBatch): void {
    const batches = this.lanes.get(lane) ?? [];
    batches.shift();
    this.lanes.delete(lane);
    if (batches.length) this.lanes.set(lane, batches);
    this.bytes -= builder.size;
  }
}

const getLeader = ({ topic, partition }: Write): number => needPartition(topic, partition).leader;
