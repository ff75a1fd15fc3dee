import { count, plural, size, type Text, text } from "../../../../core/text";
import type { Topic } from "../../client/metadata";
import type { KafkaEditContext } from "../context";
import { sampleTopic } from "../produce/topic-sample";
import { type Config, readPolicy } from "./config-loss";

/** What a changed setting means for the topic's producers, judged by its replicas and its newest records. */
export async function describeProducerEffects(
  context: KafkaEditContext,
  topic: Topic,
  name: string,
  before: Config,
  after: Config,
): Promise<readonly Text[]> {
  const [old, value] = [Number(before.get(name)), Number(after.get(name))];
  if (readPolicy(after).compacts && !readPolicy(before).compacts) {
    const hasKeyless = (await sampleTopic(context, topic))?.some(({ key }) => !key);
    return [
      text("New records without a key will be rejected."),
      ...(hasKeyless ? [text("Some of the newest records have no key: their producers will fail.")] : []),
    ];
  }
  if (name === "min.insync.replicas" && value > old) {
    const replicas = topic.partitions.reduce((min, { replicas }) => Math.min(min, replicas.length), value + 1);
    const short = topic.partitions.filter((one) => one.inSync.length < Math.min(value, one.replicas.length));
    return [
      ...(short.length
        ? [
            plural(
              short.length,
              "1 partition has too few in-sync replicas, and will reject writes with acks=all.",
              "{0} partitions have too few in-sync replicas, and will reject writes with acks=all.",
            ),
          ]
        : []),
      ...describeMinIsr(value, replicas),
    ];
  }
  if (name === "max.message.bytes" && value < old) {
    const sizes = (await sampleTopic(context, topic))?.map(
      ({ key, value }) => (key?.length ?? 0) + (value?.length ?? 0),
    );
    const largest = Math.max(0, ...(sizes ?? []));
    return largest + BATCH_OVERHEAD > value && sizes?.length
      ? [
          text(
            "One of the newest records has {0}. Such records will be rejected, unless they compress well.",
            size(largest),
          ),
        ]
      : [];
  }
  if (/^message\.timestamp\.\w+\.max\.ms$/.test(name) && value < old)
    return [text("Records whose timestamp differs more from the broker's clock will be rejected.")];
  if (name === "message.timestamp.type" && after.get(name) === "LogAppendTime" && before.get(name) !== "LogAppendTime")
    return [
      text("Brokers will overwrite the timestamps that producers set, which stream processors use as event time."),
    ];
  return [];
}

/** Bytes of a batch with one record, apart from its key and value. The limit applies to whole batches. */
const BATCH_OVERHEAD = 68;

/** A warning if `min.insync.replicas` leaves no replica to spare. */
export function describeMinIsr(minIsr: number, replicas: number): readonly Text[] {
  if (!(replicas > 0 && minIsr > 1 && minIsr >= replicas)) return [];
  return [
    minIsr > replicas
      ? text(
          "min.insync.replicas exceeds the replication factor, {0}. Before Kafka 3.7, all writes with acks=all fail; since then, they fail while any replica is down.",
          count(replicas),
        )
      : text("Writes with acks=all will fail while any replica is down, also during a rolling restart."),
  ];
}
