// The data that the recorded calls read. The fixtures of releases depend on it, so it must not change.
import { Redis } from "ioredis";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import { newTopics } from "../../dev/servers/new-topics";
import { type RedisServer, servers } from "../../dev/servers/shared";
import { Files } from "../systems/hdfs/files";

/** The name of the topic, the consumer group, the key prefix and the HDFS directory. */
export const NAME = "upgrade-calls";
export const CITIES = "id,city\n1,Lyon\n2,Berlin\n3,Austin\n";
const HOUR_MS = 3_600_000;

const COMMANDS = [
  ["SET", `${NAME}:json`, '{"id":9007199254740993,"city":"Lyon"}'],
  ["SET", `${NAME}:bytes`, Buffer.from([0xff, 0, 0xc1])],
  ["HSET", `${NAME}:hash`, "city", "Lyon"],
  ["PFADD", `${NAME}:visitors`, "a", "b"],
  ["XADD", `${NAME}:stream`, "1-1", "state", "new"],
  ["XADD", `${NAME}:stream`, "1-2", "state", "paid"],
  ["XGROUP", "CREATE", `${NAME}:stream`, "billing", "0"],
  ["XREADGROUP", "GROUP", "billing", "worker-1", "COUNT", 1, "STREAMS", `${NAME}:stream`, ">"],
  ["SET", `${NAME}:lock:held`, "0123456789abcdef0123456789abcdef", "PX", HOUR_MS],
  ["SET", `${NAME}:lock:leaked`, "0123456789abcdef"],
  ["HSET", `${NAME}:lock:redisson`, "6f1c0d5e-8a52-4c0b-9d37-2b7e41a9c3f0:7", 2],
  ["PEXPIRE", `${NAME}:lock:redisson`, HOUR_MS],
  ["SET", `${NAME}:prices`, '{"net":20.0,"tax":3.80,"rate":0.19}'],
  ["SET", `${NAME}:login`, '{"user":"ada","password":"hunter2","card":"4111"}'],
  ["SET", `${NAME}:run:order`, '{"state":"new"}'],
  ["SET", `${NAME}:run:draft`, "text"],
] as const;

/** What a program does after a mark: it changes one key, deletes one, and leaves a lock behind. */
export const CHANGES = [
  ["SET", `${NAME}:run:order`, '{"state":"paid"}'],
  ["DEL", `${NAME}:run:draft`],
  ["SET", `${NAME}:run:lock:7`, "0123456789abcdef0123456789abcdef"],
] as const;

const JOB_QUEUE = [
  ["HSET", `${NAME}:mail:meta`, "version", "bullmq:5.0.0", "opts.maxLenEvents", 10_000],
  ["SET", `${NAME}:mail:id`, 1],
  ["HSET", `${NAME}:mail:1`, "name", "welcome", "data", '{"to":"ada"}', "opts", "{}", "timestamp", 1_700_000_000_000],
  ["DEL", `${NAME}:mail:wait`],
  ["LPUSH", `${NAME}:mail:wait`, 1],
] as const;

/** Writes a queue of BullMQ with one job. Its calls come last, because earlier results have the number of keys. */
export async function writeJobQueue(redis: Redis): Promise<void> {
  for (const [command, ...args] of JOB_QUEUE) await redis.call(command, ...args);
}

/** Resets the idle time of the stream's pending entry. After 30 s, its group would have another verdict. */
export async function touchPendingEntry(redis: Redis): Promise<void> {
  await redis.xclaim(`${NAME}:stream`, "billing", "worker-1", 0, "1-1", "JUSTID");
}

/** Writes the data to this Redis and to the shared Kafka and HDFS, and deletes it afterwards. */
export async function withFixedData<T>(server: RedisServer, use: (redis: Redis) => Promise<T>): Promise<T> {
  const redis = new Redis(server.port, "127.0.0.1");
  const kafka = new Kafka({ brokers: [...servers().kafka.brokers], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const files = new Files(servers().hdfs);
  try {
    for (const [command, ...args] of COMMANDS) await redis.call(command, ...args);
    await files.write([NAME, "cities.csv"], Buffer.from(CITIES));
    await files.write([NAME, "notes.txt"], Buffer.from("first\nsent to Lyon\n"));
    await newTopics(admin, { topic: NAME, numPartitions: 1, configEntries: [{ name: "retention.ms", value: "-1" }] });
    await producer.connect();
    const messages = ["Lyon", "Berlin", "Lyon"].map((city, index) => ({
      key: `order-${index}`,
      value: JSON.stringify({ city, total: index * 100 }),
      headers: { trace: `t${index}` },
      timestamp: `${1_700_000_000_000 + index * 1_000}`,
    }));
    await producer.send({ topic: NAME, messages });
    await admin.setOffsets({ groupId: NAME, topic: NAME, partitions: [{ partition: 0, offset: "1" }] });
    return await use(redis);
  } finally {
    await Promise.allSettled([
      redis
        .keys(`${NAME}:*`)
        .then((keys) => redis.del(keys))
        .finally(() => redis.disconnect()),
      Promise.allSettled([admin.deleteGroups([NAME]), admin.deleteTopics({ topics: [NAME] })]).then(() =>
        admin.disconnect(),
      ),
      producer.disconnect(),
      files.remove(NAME),
    ]);
  }
}
