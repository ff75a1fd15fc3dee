import { Redis } from "ioredis";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import { Uri } from "vscode";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";
import type { ClusterObserverApi } from "../../src/api";
import { isRecord } from "../../src/core/is-record";
import { Files } from "../systems/hdfs/files";

/** The name of the topic, the consumer group, the key prefix and the HDFS directory. */
const NAME = "upgrade-calls";
/** part of the example data */
const WAREHOUSE = "hdfs/data/shop/warehouse";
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
] as const;
const KEYS = ["json", "bytes", "hash", "visitors", "stream", "lock:held", "lock:leaked", "lock:redisson"];

/** Properties that depend on the server or the clock, and sentences, whose wording may change. Only their types are recorded. */
const VOLATILE = new Set([
  ...["takenAt", "ttlMs", "idleMs", "ms", "scanned", "cursor", "detail", "inputs"],
  ...["why", "problem", "summary", "text", "rule", "message"],
]);

/**
 * Writes fixed data to the servers of the profile `local`, and returns the results of the calls that e4db4f64 was the
 * first release to record: the options, pages and rejections of all methods.
 */
export async function apiCalls(api: ClusterObserverApi): Promise<Record<string, unknown>> {
  const redis = new Redis(servers().redis.port, "127.0.0.1");
  const kafka = new Kafka({ brokers: [...servers().kafka.brokers], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const files = new Files(servers().hdfs);
  try {
    for (const [command, ...args] of COMMANDS) await redis.call(command, ...args);
    await files.write([NAME, "cities.csv"], Buffer.from("id,city\n1,Lyon\n2,Berlin\n3,Austin\n"));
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
    const results: Record<string, unknown> = {};
    for (const [name, call] of Object.entries(listCalls(api))) results[name] = await call();
    return JSON.parse(JSON.stringify(results, stableValue));
  } finally {
    await Promise.allSettled([
      redis.del(KEYS.map((key) => `${NAME}:${key}`)).finally(() => redis.disconnect()),
      Promise.allSettled([admin.deleteGroups([NAME]), admin.deleteTopics({ topics: [NAME] })]).then(() =>
        admin.disconnect(),
      ),
      producer.disconnect(),
      files.remove(NAME),
    ]);
  }
}

const at = (path: string): Uri => Uri.parse(`cluster://local/${path}`, true);

function listCalls(api: ClusterObserverApi): Record<string, () => Promise<unknown>> {
  const key = (name: string) => at(`redis/0/${NAME}:${name}`);
  const topic = at(`kafka/topics/${NAME}`);
  const record = at(`kafka/topics/${NAME}/0/2`);
  const directory = at(`hdfs/${NAME}`);
  const csv = at(`hdfs/${NAME}/cities.csv`);

  /** The facts by label: the values of the `stable` labels, and the types of the others. */
  const describe = async (uri: Uri, ...stable: string[]) =>
    Object.fromEntries(
      (await api.describe(uri)).map(({ label, value }) => [label, stable.includes(label) ? value : typeof value]),
    );

  /** Node names contain the port, and findings depend on what other tests have done to the server. */
  const health = async (system: string) => {
    const { findings, balance, ...result } = await api.health(at(system));
    const masked = JSON.stringify({ ...result, findings: Array.isArray(findings), balance: Array.isArray(balance) });
    return JSON.parse(masked.replace(/[\w.-]+:\d{4,5}\b/g, "host:port"));
  };

  return {
    "list in pages": () => twoPages((cursor) => api.list(directory, { limit: 1, cursor })),
    "list with a filter": () => api.list(directory, { filter: "*.txt" }),
    "read a range": () => api.read(csv, { offset: 3, length: 4 }),

    "decode JSON": () => api.decode(key("json")),
    "decode bytes": () => api.decode(key("bytes")),
    "decode a hash": () => api.decode(key("hash")),
    "decode a HyperLogLog": () => api.decode(key("visitors")),
    "decode as hex": () => api.decode(key("bytes"), { as: "hex" }),
    "decode as a wrong format": () => api.decode(key("bytes"), { as: "gzip" }),
    "decode a record": () => api.decode(record),
    "decode CSV in pages": () => twoPages((cursor) => api.decode(csv, { limit: 2, cursor })),
    "decode columns": () => api.decode(csv, { columns: ["city"] }),
    "decode Parquet": () => api.decode(at(`${WAREHOUSE}/customers.parquet`), { limit: 2 }),
    "decode a directory": () => api.decode(at(`${WAREHOUSE}/orders`), { limit: 1 }),

    "describe a key": () => describe(key("hash"), "Type", "Key", "Expires"),
    "describe a topic": () => describe(topic, "Topic", "Partitions"),
    "describe a record": () => describe(record, "Key", "Compression"),
    "describe a file": () => describe(csv, "Path", "Size", "Owner"),

    "health of Redis": () => health("redis"),
    "health of Kafka": () => health("kafka"),
    "health of HDFS": () => health("hdfs"),

    "lag of a group": () => api.lag(at("kafka"), { groups: [NAME] }),
    "lag of a stream": () => api.lag(key("stream")),

    "locks by pattern": async () => {
      const { coverage, ...result } = await api.locks(at("redis"), { patterns: [`${NAME}:lock:*`] });
      return { ...result, coverage: { scanned: coverage?.scanned, complete: coverage?.complete } };
    },
    "locks of a key": async () => (await api.locks(key("lock:leaked"))).locks,

    "search text in pages": () => twoPages((cursor) => api.search(topic, { text: "lyon", limit: 1, cursor })),
    "search a field": () => api.search(topic, { where: [{ field: "value.total", equals: 100n }] }),
    "search an expression": () => api.search(topic, { expression: "value.total > 0", order: "oldest" }),
    "search a key": () => api.search(topic, { key: Buffer.from("order-1") }),
    "search a range": () => api.search(topic, { from: { group: NAME }, to: 1_700_000_002_000 }),
    "search files": async () => {
      const result = await api.search(directory, { text: "sent to" });
      return { ...result, hits: result.hits.map((hit) => ({ ...hit, time: typeof hit.time })) };
    },

    "reject an unknown profile": () => rejection(api.list(Uri.parse("cluster://nobody/redis"))),
    "reject another scheme": () => rejection(api.describe(Uri.file("/redis"))),
    "reject a limit": () => rejection(api.list(directory, { limit: 0 })),
    "reject an offset": () => rejection(api.read(csv, { offset: -1 })),
    "reject a cursor": () => rejection(api.decode(csv, { cursor: "next" })),
    "reject a column": () => rejection(api.decode(csv, { columns: ["country"] })),
    "reject an expression": () => rejection(api.search(topic, { expression: "value.total >" })),
    "reject a search limit": () => rejection(api.search(topic, { limit: 0 })),
    "reject locks of Kafka": () => rejection(api.locks(at("kafka"))),
    "reject lag of HDFS": () => rejection(api.lag(at("hdfs"))),
    "reject when canceled": () => rejection(api.health(at("redis"), { signal: AbortSignal.abort() })),
  };
}

async function twoPages<Page extends { readonly cursor?: string }>(read: (cursor?: string) => Promise<Page>) {
  const first = await read();
  return [first, await read(first.cursor)];
}

const rejection = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => "resolved",
    (error: unknown) => ({
      isError: error instanceof Error,
      isRangeError: error instanceof RangeError,
      ...(isRecord(error) && { code: error.code, message: error.message }),
    }),
  );

/** A JSON replacer that keeps the types that JSON lacks apart from strings and arrays. */
function stableValue(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const original = this[name];
  if (original instanceof Uri) return { Uri: original.toString() };
  if (original instanceof Uint8Array) return { Uint8Array: Buffer.from(original).toString("hex") };
  if (typeof original === "bigint") return { bigint: `${original}` };
  if (name === "evidence" && Array.isArray(value)) return [...new Set(value.map((sentence) => typeof sentence))];
  return VOLATILE.has(name) && value !== undefined && value !== null ? typeof value : value;
}
