import { text } from "../../../../core/text";
import { DAY_MS } from "../../../../core/time-units";
import { type ConfigEntry, fetchTopicConfigs } from "../../client/configs";
import type { Topic } from "../../client/metadata";
import type { KafkaEditContext } from "../../edits/context";
import { outdatedPlan } from "../../edits/planned-topic";
import { readTogether } from "../../edits/produce/topic-sample";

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

const SETTINGS = [
  "cleanup.policy",
  "compression.type",
  "max.message.bytes",
  "message.timestamp.after.max.ms",
  "message.timestamp.before.max.ms",
  "message.timestamp.difference.max.ms",
  "message.timestamp.type",
  "retention.bytes",
  "retention.ms",
] as const;
type Setting = (typeof SETTINGS)[number];

/** The limits of each topic. */
export async function readLimits(context: KafkaEditContext, topics: readonly Topic[]): Promise<readonly TopicLimits[]> {
  const configs = await readTogether(context, topics, (cluster, some) =>
    fetchTopicConfigs(
      cluster,
      some.map(({ name }) => name),
      SETTINGS,
    ),
  );
  return topics.map(({ name }, at) => toLimits(configs[at]?.get(name)));
}

function toLimits(config: readonly ConfigEntry[] | undefined): TopicLimits {
  const read = (wanted: Setting) => config?.find(({ name }) => name === wanted)?.value;
  const readLimit = (name: Setting, applies = true) => {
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

/** Rejects if a topic now deletes records sooner than the plan has assumed. */
export async function assertSameRetention(
  context: KafkaEditContext,
  planned: readonly { readonly topic: Topic; readonly limits: TopicLimits }[],
): Promise<void> {
  const known = planned.filter(({ limits }) => limits.isCompacted !== undefined);
  const current = await readLimits(
    context,
    known.map(({ topic }) => topic),
  );
  for (const [at, { topic, limits }] of known.entries()) {
    const { isCompacted, retentionMs, retentionBytes } = current[at] as TopicLimits;
    if (
      (isCompacted && !limits.isCompacted) ||
      retentionMs < limits.retentionMs ||
      retentionBytes < limits.retentionBytes
    )
      throw outdatedPlan(
        text("Nothing was changed."),
        text("The retention of {0} has changed in the meantime.", topic.name),
      );
  }
}

/** Kafka's default, which is assumed for a topic whose settings cannot be read. */
export const USUAL_RETENTION_MS = 7 * DAY_MS;

/** Whether retention deletes a record with this timestamp as soon as it is written. -1 is no timestamp. */
export const isExpired = ({ isCompacted, usesAppendTime, retentionMs }: TopicLimits, time: number, now: number) =>
  !usesAppendTime && time !== -1 && now - time > (isCompacted === undefined ? USUAL_RETENTION_MS : retentionMs);
