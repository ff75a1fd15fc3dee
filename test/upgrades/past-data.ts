// The data behind the recorded calls with `since`, and behind the recorded history. The fixtures of releases depend on it, so it must not change.
import { Redis } from "ioredis";
import { Partitioners } from "kafkajs";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";

/** The name of the topic, of its consumer group, and of the stream. */
export const PAST = "upgrade-past";
/** A lock that never expires, so that only its holder tells how long it has been held. */
export const PAST_LOCK = `${PAST}:lock:report`;

/** The group has read all records, and is then set back to the second one. */
export const RESET = [3, 1];

/**
 * Writes the data to this Redis and to the shared Kafka, and deletes it afterwards.
 * @param offsets what the group commits, in this order, of the topic's three records
 */
export async function withPastData<T>(
  redisPort: number,
  offsets: readonly number[],
  use: () => Promise<T>,
): Promise<T> {
  const redis = new Redis(redisPort, "127.0.0.1");
  const kafka = kafkaClient(servers().kafka.brokers);
  const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })];
  try {
    for (const id of ["1-1", "1-2", "1-3"]) await redis.xadd(PAST, id, "state", "new");
    await redis.xgroup("CREATE", PAST, "billing", "0");
    await redis.xreadgroup("GROUP", "billing", "worker-1", "COUNT", 1, "STREAMS", PAST, ">");
    await redis.set(PAST_LOCK, "0123456789abcdef0123456789abcdef");
    await newTopics(admin, { topic: PAST, numPartitions: 1 });
    await producer.connect();
    await producer.send({ topic: PAST, messages: ["a", "b", "c"].map((value) => ({ value })) });
    for (const offset of offsets)
      await admin.setOffsets({ groupId: PAST, topic: PAST, partitions: [{ partition: 0, offset: `${offset}` }] });
    return await use();
  } finally {
    await Promise.allSettled([
      redis.del(PAST, PAST_LOCK).finally(() => redis.disconnect()),
      Promise.allSettled([admin.deleteGroups([PAST]), admin.deleteTopics({ topics: [PAST] })]).then(() =>
        admin.disconnect(),
      ),
      producer.disconnect(),
    ]);
  }
}
