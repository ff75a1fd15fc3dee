// The run that the recorded baselines and previous runs describe. The fixtures of releases depend on it, so it must not change.
import { Redis } from "ioredis";
import { Kafka, logLevel, Partitioners } from "kafkajs";

/** The name of the topic, of its consumer group and of the launch. */
export const RUN_NAME = "upgrade-run";

export const RUN_PLACES = ["redis/0", `kafka/topics/${RUN_NAME}`];

export interface RunServers {
  readonly redisPort: number;
  readonly broker: string;
}

/** Places orders, and commits them for the group. Each run needs another `first` ID. */
export async function placeOrders({ redisPort, broker }: RunServers, first: number, count: number): Promise<void> {
  const redis = new Redis(redisPort, "127.0.0.1");
  const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING });
  const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })];
  try {
    await producer.connect();
    for (let id = first; id < first + count; id++) {
      const order = { id, total: 12.5, items: [{ sku: "A-1" }], ...(id % 2 === 0 && { coupon: "WINTER" }) };
      await redis.set(`order:${id}`, JSON.stringify(order), "EX", 3_600);
      await redis.hset(`customer:${id}`, "city", "Lyon", "orders", 1);
      await redis.xadd("events", "*", "order", id);
      await redis.set(`session:${id}`, "open");
      await producer.send({ topic: RUN_NAME, messages: [{ key: `${id}`, value: JSON.stringify(order) }] });
    }
    const partitions = await admin.fetchTopicOffsets(RUN_NAME);
    await admin.setOffsets({ groupId: RUN_NAME, topic: RUN_NAME, partitions });
  } finally {
    redis.disconnect();
    await Promise.all([admin.disconnect(), producer.disconnect()]);
  }
}

// As the command of `changes`, it takes the arguments of `placeOrders` as a JSON array.
if (require.main === module) void placeOrders(...(JSON.parse(process.argv[2] ?? "") as Parameters<typeof placeOrders>));
