import type { EditOutcome, EditStep, SentRecord } from "../../../../core/contract/edit";
import { Failure, isFailure } from "../../../../core/failure";
import { portion } from "../../../../core/quantity";
import { count, plural, type Text, text } from "../../../../core/text";
import { endsAll, Meter } from "../../../kit/edits";
import { addressIn } from "../../call-context";
import type { Topic } from "../../client/metadata";
import { type KafkaEditContext, refusal, UncertainFailure, uncertainResponse } from "../context";
import { mayBeWritten, nothingWritten, produce } from "./write-record";

/** limits of one request: brokers accept 1 MB by default */
const MAX_BATCH_RECORDS = 500;
const MAX_BATCH_BYTES = 512 * 1024;

/** The records for one partition, in the order of writing. */
export interface PartitionQueue {
  readonly topic: Topic;
  readonly partition: number;
  readonly records: readonly SentRecord[];
  /** true: it is unknown whether the records before these were written */
  readonly followsUnconfirmed?: boolean;
}

export const countRecords = (queues: readonly PartitionQueue[]): number =>
  queues.reduce((sum, { records }) => sum + records.length, 0);

/** Sends each record at most once. `unsent` has those that certainly were not written. */
export async function sendQueues(
  context: KafkaEditContext,
  queues: readonly PartitionQueue[],
  progress: (step: EditStep) => void,
): Promise<EditOutcome & { readonly unsent: readonly PartitionQueue[] }> {
  const total = countRecords(queues);
  const meter = new Meter(progress, total);
  const failed: Failure[] = [];
  const unsent: PartitionQueue[] = [];
  let sent = 0;
  const onConfirmed = (records: number) => {
    sent += records;
    meter.add(records, () => plural(total, "{1} of 1 record", "{1} of {0} records", count(sent)));
  };
  for (const queue of queues) {
    const { rest, failure } = failed.some(endsAll) ? { rest: queue } : await sendQueue(context, queue, onConfirmed);
    if (failure) failed.push(failure);
    if (rest.records.length) unsent.push(rest);
  }
  return {
    done: sent ? [text("Sent {0}.", portion(sent, total, "records"))] : [],
    failed,
    left: unsent.length ? [text("Did not send {0}.", portion(countRecords(unsent), total, "records"))] : [],
    changed: queues.map(({ topic, partition }) => addressIn(context, "topics", topic.name, `${partition}`)),
    unsent,
  };
}

/** Stops at the first failure, so that no record overtakes an earlier one. */
async function sendQueue(
  context: KafkaEditContext,
  queue: PartitionQueue,
  onConfirmed: (records: number) => void,
): Promise<{ readonly rest: PartitionQueue; readonly failure?: Failure }> {
  let { records } = queue;
  let maxBytes = MAX_BATCH_BYTES;
  while (records.length && !context.signal.aborted) {
    const batch = { ...queue, records: firstBatch(records, maxBytes) };
    const { length } = batch.records;
    try {
      await sendBatch(context, batch);
      records = records.slice(length);
      onConfirmed(length);
    } catch (error) {
      if (!isFailure(error)) throw error;
      if (error instanceof UncertainFailure) {
        const rest = { ...queue, records: records.slice(length), followsUnconfirmed: true };
        return { rest, failure: error.about(uncertain(batch)) };
      }
      if (error.code !== "tooLarge" || length === 1)
        return { rest: { ...queue, records }, failure: stoppedAt(batch, error) };
      maxBytes = batch.records.reduce((sum, record) => sum + estimateSize(record), 0) / 2;
    }
  }
  return { rest: { ...queue, records } };
}

function firstBatch(records: readonly SentRecord[], maxBytes: number): readonly SentRecord[] {
  let bytes = 0;
  return records.slice(0, MAX_BATCH_RECORDS).filter((record, at) => {
    bytes += estimateSize(record);
    return at === 0 || bytes <= maxBytes;
  });
}

const estimateSize = ({ key, value, headers }: SentRecord): number =>
  headers.reduce(
    (sum, header) => sum + header.key.length + (header.value?.length ?? 0) + 10,
    (key?.length ?? 0) + (value?.length ?? 0) + 20,
  );

/** Replaces "Nothing was written", which is only true of the last batch. */
const stoppedAt = ({ topic, partition, records }: PartitionQueue, cause: Failure): Failure =>
  new Failure({
    code: cause.code,
    what: text("Sending to {0}, partition {1} stopped before {2}.", topic.name, partition, records[0]?.name ?? ""),
    why: cause.why,
    fix: cause.fix,
    cause,
  });

const uncertain = ({ topic, partition, records }: PartitionQueue): Text =>
  text(
    "It is not known whether {0} were written to {1}, partition {2}.",
    records.length === 1
      ? (records[0]?.name ?? "")
      : text("{0} to {1}", records[0]?.name ?? "", records.at(-1)?.name ?? ""),
    topic.name,
    partition,
  );

/** Writes all records of a batch or none. Throws an `UncertainFailure` if that is not known. */
async function sendBatch(context: KafkaEditContext, batch: PartitionQueue, compress = false): Promise<void> {
  const { topic, partition, records } = batch;
  const timestamp = BigInt(Date.now());
  const written = records.map(({ key, value, headers }) => ({ timestamp, key, value, headers }));
  const produced = await produce(context, { topic, partition, byKey: true }, written, compress);
  if (!produced.error) return;
  if (mayBeWritten(produced)) throw uncertainResponse(produced.error, produced.message);
  const failure = refusal(produced.error, nothingWritten(topic.name, partition), produced.message);
  // max.message.bytes limits the batch as it is compressed.
  if (failure.code === "tooLarge" && !compress) return sendBatch(context, batch, true);
  throw failure;
}
