import { Redis } from "ioredis";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import { Uri } from "vscode";
import { servers } from "../../dev/servers/shared";
import type { ClusterObserverApi } from "../../src/api";

const TOPIC = "upgrades";
/** part of the example data */
const DIRECTORY = "/user/hadoop/test";
/** `{"id":7}`; a literal, because the output of gzip depends on the platform. */
const GZIP = Buffer.from("H4sIAAAAAAAAA6tWykxRsjKvBQBDXwcSCAAAAA==", "base64");

const COMMANDS = [
  ["SET", "upgrades:string", '{"id":9007199254740993}'],
  ["HSET", "upgrades:hash", "name", "Ada"],
  ["RPUSH", "upgrades:list", "a", "b"],
  ["SADD", "upgrades:set", "a"],
  ["ZADD", "upgrades:zset", "1.5", "a"],
  ["XADD", "upgrades:stream", "1-1", "state", "new"],
] as const;
const KEYS = COMMANDS.map(([, key]) => key);

/** Properties whose values depend on the server or the clock. Only their types are recorded. */
const VOLATILE = new Set(["bytes", "default", "set", "detail", "modified"]);

/** Writes fixed data to the servers of the profile `local`, and returns the API's results for it, by call. */
export async function apiResults(api: ClusterObserverApi): Promise<Record<string, unknown>> {
  const redis = new Redis(servers().redis.port, "127.0.0.1");
  const kafka = new Kafka({ brokers: [...servers().kafka.brokers], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  try {
    for (const [command, ...args] of COMMANDS) await redis.call(command, ...args);
    await admin.createTopics({
      topics: [{ topic: TOPIC, numPartitions: 1, configEntries: [{ name: "retention.ms", value: "-1" }] }],
      waitForLeaders: false,
    });
    await producer.connect();
    const messages = [{ key: "a", value: '{"id":1}', headers: { trace: "t" } }, { value: GZIP }];
    await producer.send({ topic: TOPIC, messages: messages.map((one) => ({ ...one, timestamp: "1700000000000" })) });
    return JSON.parse(JSON.stringify(await callApi(api), stableValue));
  } finally {
    await Promise.allSettled([
      redis.del(KEYS).finally(() => redis.disconnect()),
      admin.deleteTopics({ topics: [TOPIC] }).finally(() => admin.disconnect()),
      producer.disconnect(),
    ]);
  }
}

async function callApi(api: ClusterObserverApi): Promise<Record<string, unknown>> {
  const at = (path: string) => Uri.parse(`cluster://local/${path}`, true);
  const read = async (path: string) => Buffer.from((await api.read(at(path))).bytes).toString();
  const topic = `kafka/topics/${TOPIC}`;
  const results: Record<string, unknown> = {
    version: api.version,
    members: Object.fromEntries(Object.entries(api).map(([name, member]) => [name, typeof member])),
  };
  for (const path of [...KEYS.map((key) => `redis/0/${key}`), `hdfs${DIRECTORY}/test.txt`])
    results[`read ${path}`] = await read(path);
  for (const path of [topic, `${topic}/0`, `${topic}/0/0`, `${topic}/0/1`]) {
    const document = JSON.parse(await read(path));
    results[`read ${path}`] = { ...document, id: document.id && typeof document.id };
  }
  for (const path of [topic, `${topic}/0`, `hdfs${DIRECTORY}`]) results[`list ${path}`] = await api.list(at(path));
  results["read missing"] = await read("redis/0/upgrades:missing").catch(({ code }) => ({ code }));
  results.profiles = api.profiles();
  results.decode = await api.decode(at(`${topic}/0/1`));
  results.search = (await api.search(at(topic), { text: "id" })).hits.map(({ uri }) => uri);
  return results;
}

function stableValue(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const original = this[name];
  if (original instanceof Uri) return original.toString();
  return VOLATILE.has(name) && value !== undefined ? typeof value : value;
}
