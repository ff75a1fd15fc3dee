// The data in the recorded exports and checkpoints. The fixtures of releases depend on it, so it must not change.
import type { Redis } from "ioredis";
import { BSON } from "mongodb";

/** The name of the topic, the consumer group, the MongoDB database and the HDFS directory. */
export const SAVED = "upgrade-saved";

/** The recorded connections. Their hosts do not exist: `hostMap` leads to a server, and 0.4.0 does not record it. */
const CONNECTIONS = {
  redis: ["cache.invalid:6379", { url: "redis://cache.invalid:6379" }],
  kafka: ["broker.invalid:9092", { brokers: ["broker.invalid:9092"] }],
  mongodb: ["documents.invalid:27017", { url: "mongodb://documents.invalid:27017" }],
  hdfs: ["namenode.invalid:9870", { url: "http://namenode.invalid:9870", user: "hadoop" }],
} as const;

/** The recorded profile. @param ports of the servers on this machine, by system */
export const buildSavedProfile = (ports: Readonly<Record<string, number>> = {}) => ({
  name: "shop",
  access: "edit",
  connections: Object.entries(CONNECTIONS).map(([system, [host, fields]]) => ({
    system,
    ...fields,
    ...(ports[system] && { hostMap: { [host]: `127.0.0.1:${ports[system]}` } }),
  })),
});

type Command = readonly [name: string, ...args: (string | number | Buffer)[]];

const BINARY = Buffer.of(0xff, 0, 0xc1);
const DAY_S = 86_400;

/** A key of each type, in database 0. */
export const KEYS: readonly Command[] = [
  ["SET", "string", '{"id":9007199254740993,"city":"北京"}'],
  ["SET", "expiring", "soon", "EX", 30 * DAY_S],
  ["SET", BINARY, BINARY],
  ["SET", "", ""],
  ["HSET", "hash", "city", "Lyon", BINARY, BINARY],
  ["RPUSH", "list", "a", "b", "a", BINARY],
  ["SADD", "set", "a", 7, BINARY],
  ["ZADD", "zset", 0.1, "a", "-inf", "b", 2 ** 63, BINARY],
  ["PFADD", "visitors", "a", "b"],
  ["XADD", "stream", "1-1", "state", "new", "state", BINARY],
  ["XADD", "stream", "1-2", "state", "paid"],
  ["XADD", "stream", "1-3", "state", "sent"],
  ["XGROUP", "CREATE", "stream", "billing", "0"],
  ["XREADGROUP", "GROUP", "billing", "worker-1", "COUNT", 2, "STREAMS", "stream", ">"],
  ["XDEL", "stream", "1-2"],
];

/** Only in the export, where it takes several lines. */
export const LONG_LIST: Command = [
  "RPUSH",
  "long:list",
  ...Array.from({ length: 300 }, (_, at) => `${at}`.padEnd(1_000)),
];

/** What a run did to the keys after the checkpoint. The undo copy has the result. */
export const RUN: readonly Command[] = [
  ["SET", "string", "changed"],
  ["DEL", "hash"],
  ["RPUSH", "list", "c"],
  ["SET", "added", "by the run"],
];

/** Since 0.5.0, the run also wrote this key, and its group was left out of the restore. */
export const LEFT_OUT: Command = ["SET", "session:1", "by the run"];

export async function sendAll(redis: Redis, commands: readonly Command[]): Promise<void> {
  for (const [name, ...args] of commands) await redis.call(name, ...args);
}

/** Of a topic with two partitions. The group had read 1 record of partition 0 at the checkpoint, and 2 after the run. */
export const RECORDS = [
  { partition: 0, key: Buffer.from("order-1"), value: Buffer.from('{"id":1}'), headers: { trace: BINARY } },
  { partition: 0, key: BINARY, value: null, headers: {} },
  { partition: 1, key: null, value: BINARY, headers: {} },
].map((record, index) => ({ ...record, timestamp: `${1_700_000_000_000 + index}` }));

/** Of the collection `orders`. The run deleted the first, and added `{ _id: "added" }`. */
export const DOCUMENTS: readonly BSON.Document[] = [
  { _id: 1, count: new BSON.Int32(2), weight: new BSON.Double(2), version: BSON.Long.fromBigInt(2n ** 53n + 1n) },
  { _id: "O-2", price: new BSON.Decimal128("1.10"), at: new Date(1_700_000_000_000), items: [{ sku: "北京" }, null] },
  { _id: new BSON.ObjectId("0123456789abcdef01234567"), bytes: new BSON.Binary(BINARY, 128), query: { $date: "no" } },
];
