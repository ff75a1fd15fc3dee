import { text } from "../../../../core/text";
import { DAY_MS } from "../../../../core/time-units";
import { fetchTopicConfig } from "../../client/configs";
import type { KafkaEditContext } from "../../edits/context";
import { outdatedPlan } from "../../edits/planned-topic";
import { optionalRead } from "../../edits/produce/topic-sample";

/** The settings by which a topic refuses, changes or deletes records. A limit that is off or unknown is infinite. */
export interface TopicLimits {
  /** undefined: the settings cannot be read */
  readonly isCompacted: boolean | undefined;
  readonly usesAppendTime: boolean;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  readonly maxBatchBytes: number;
  /** the codec in which the broker stores batches; "producer": that in which they arrive */
  readonly compression: string;
  readonly maxAgeMs: number;
  readonly maxAheadMs: number;
}

export async function readLimits(context: KafkaEditContext, topic: string): Promise<TopicLimits> {
  const config = await optionalRead(context, topic, (cluster) => fetchTopicConfig(cluster, topic));
  const read = (wanted: string) => config?.find(({ name }) => name === wanted)?.value;
  const readLimit = (name: string, applies = true) => {
    const limit = Number(read(name) ?? -1);
    return applies && limit >= 0 ? limit : Number.POSITIVE_INFINITY;
  };
  const policy = read("cleanup.policy");
  // Kafka 3.6 has split this setting in two, which take precedence unless they are unlimited.
  const orDifference = (limit: number) => (limit < 2 ** 63 ? limit : readLimit("message.timestamp.difference.max.ms"));
  return {
    isCompacted: policy?.includes("compact"),
    usesAppendTime: read("message.timestamp.type") === "LogAppendTime",
    retentionMs: readLimit("retention.ms", policy?.includes("delete")),
    retentionBytes: readLimit("retention.bytes", policy?.includes("delete")),
    maxBatchBytes: readLimit("max.message.bytes"),
    compression: read("compression.type") ?? "producer",
    maxAgeMs: orDifference(readLimit("message.timestamp.before.max.ms")),
    maxAheadMs: orDifference(readLimit("message.timestamp.after.max.ms")),
  };
}

/** Rejects if the topic now deletes records sooner than the plan has assumed. */
export async function assertSameRetention(context: KafkaEditContext, topic: string, planned: TopicLimits) {
  if (planned.isCompacted === undefined) return;
  const { isCompacted, retentionMs, retentionBytes } = await readLimits(context, topic);
  if (
    (isCompacted && !planned.isCompacted) ||
    retentionMs < planned.retentionMs ||
    retentionBytes < planned.retentionBytes
  )
    throw outdatedPlan(text("Nothing was changed."), text("The retention of {0} has changed in the meantime.", topic));
}

/** Kafka's default, which is assumed for a topic whose settings cannot be read. */
export const USUAL_RETENTION_MS = 7 * DAY_MS;

/** Whether retention deletes a record with this timestamp as soon as it is written. -1 is no timestamp. */
export const isExpired = ({ isCompacted, usesAppendTime, retentionMs }: TopicLimits, time: number, now: number) =>
  !usesAppendTime && time !== -1 && now - time > (isCompacted === undefined ? USUAL_RETENTION_MS : retentionMs);
