// Servers of all eight systems with the same three orders, so that one value of an option tells them apart everywhere.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { SUPERUSER } from "../../dev/servers/hdfs-configuration";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { cassandra, withCql } from "../../dev/servers/neighbours/cassandra";
import { memcached, stored, tellMemcached } from "../../dev/servers/neighbours/memcached";
import { mongodb, tellMongodb } from "../../dev/servers/neighbours/mongodb";
import { type Neighbour, type Place, startOwn } from "../../dev/servers/neighbours/neighbour";
import { rabbitmq } from "../../dev/servers/neighbours/rabbitmq";
import { callManagement } from "../../dev/servers/neighbours/rabbitmq-shop";
import { zookeeper } from "../../dev/servers/neighbours/zookeeper";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";
import { fillBullQueue } from "../support/bull-queue";
import { isReused, reuseServer } from "../support/reused-servers";
import { Files } from "../systems/hdfs/files";
import { ownServer, writer } from "../systems/redis/own-server";
import { zkCli } from "../systems/zookeeper/tools";

export interface World {
  readonly profiles: readonly object[];
  /** has `profiles.json`, and the same files as HDFS */
  readonly folder: string;
  readonly redisUrl: string;
}

/** Begins the names on the servers that other tests share. */
export const NAME = "crossing";

const ORDERS = ["PAID", "paid", "OPEN"].map((status, at) => ({
  id: `order-${at + 1}`,
  status,
  total: 10 * (at + 1),
  placed: "2020-01-01T12:00:00Z",
}));
const JSON_ORDERS = ORDERS.map((order) => [order.id, JSON.stringify(order)] as const);
/** Records and stream entries are a day apart, the last one being of yesterday. Older ones would outlast their retention. */
const toTime = (at: number): number => Date.now() - (ORDERS.length - at) * 86_400_000;

const FILES: Readonly<Record<string, string>> = {
  "orders.jsonl": JSON_ORDERS.map(([, json]) => `${json}\n`).join(""),
  "note.txt": "The order is PAID\n",
  ...Object.fromEntries(JSON_ORDERS.map(([, json], at) => [`output/part-0000${at}`, `${json}\n`])),
  "output/_SUCCESS": "",
  "output/_logs/history/job_1_conf.xml": "<configuration/>\n",
};

const FILLS: readonly (readonly [Neighbour, (place: Place) => Promise<unknown>])[] = [
  [
    memcached,
    ({ port }) =>
      tellMemcached(port, [
        ...JSON_ORDERS.flatMap(([id, json]) => stored(`orders:${id}`, json)),
        ...stored("version", "1"),
      ]),
  ],
  [
    mongodb,
    ({ port }) =>
      tellMongodb(
        port,
        "shop",
        ...["orders", "returns"].map((insert) => ({
          insert,
          documents: ORDERS.map((order) => ({ _id: order.id, ...order })),
        })),
      ),
  ],
  [
    { ...cassandra, connection: (port) => ({ servers: [`localhost:${port}`] }) },
    ({ port }) =>
      withCql(port, async (client) => {
        await client.execute(
          "CREATE KEYSPACE shop WITH replication = {'class':'SimpleStrategy','replication_factor':1}",
        );
        await client.execute("CREATE TABLE shop.orders (id text PRIMARY KEY, status text, total int, placed text)");
        for (const [, json] of JSON_ORDERS) await client.execute(`INSERT INTO shop.orders JSON '${json}'`);
      }),
  ],
  [
    rabbitmq,
    async ({ port }) => {
      for (const { id, ...order } of ORDERS)
        await callManagement(port, "PUT", `queues/%2F/${id}`, { durable: true, arguments: order });
    },
  ],
  [
    zookeeper,
    (place) =>
      zkCli(
        place,
        "create /orders",
        ...JSON_ORDERS.map(([id, json]) => `create /orders/${id} ${json}`),
        "create /locks",
        "create /locks/report",
        "create -s /locks/report/lock-",
      ),
  ],
];

async function fillRedis(port: number): Promise<void> {
  const redis = writer({ port, dir: "" });
  for (const [at, order] of ORDERS.entries()) {
    const json = JSON.stringify(order);
    await redis.set(`orders:${order.id}`, json);
    await redis.hset("by-id", order.id, json);
    await redis.rpush("recent", json);
    await redis.xadd("events", `${toTime(at)}-0`, ...Object.entries(order).flat());
    await redis.set(`lock:${order.id}`, crypto.randomUUID());
  }
  await redis.hset("orders:order-4", "status", "OPEN", "total", 40);
  for (const group of ["billing", "shipping"]) await redis.xgroup("CREATE", "events", group, "0");
  redis.disconnect();
  await fillBullQueue(port, { db: 1, waiting: 2 });
}

async function fillKafka(): Promise<void> {
  const kafka = kafkaClient(servers().kafka.brokers);
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await Promise.all([admin.connect(), producer.connect()]);
  const topic = `${NAME}-orders`;
  await newTopics(admin, { topic, numPartitions: 2 }, { topic: `${NAME}-imports` });
  const messages = JSON_ORDERS.map(([key, value], at) => ({ key, value, partition: 0, timestamp: `${toTime(at)}` }));
  await producer.send({ topic, messages });
  for (const group of ["billing", "shipping"])
    await admin.setOffsets({ groupId: `${NAME}-${group}`, topic, partitions: [{ partition: 0, offset: "1" }] });
  await Promise.all([admin.disconnect(), producer.disconnect()]);
}

async function fillFiles(folder: string): Promise<void> {
  const files = new Files(servers().hdfs);
  for (const [path, content] of Object.entries(FILES)) {
    await files.write([NAME, ...path.split("/")], Buffer.from(content));
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

/** @param stops gets what ends each server, also if another one fails to start */
export async function startWorld(stops: (() => unknown)[]): Promise<World> {
  const folder = mkdtempSync(join(tmpdir(), "options-"));
  stops.push(() => rmSync(folder, { recursive: true }));
  const redis = await ownServer();
  stops.push(redis.stop);
  const neighbours = FILLS.map(async ([neighbour, fill]) => {
    const place = await (isReused(neighbour.id) ? reuseServer(neighbour.id) : startOwn(neighbour));
    stops.push(place.stop);
    await fill(place);
    return { system: neighbour.id, ...neighbour.connection(place.port) };
  });
  const work = [...neighbours, fillRedis(redis.port), fillKafka(), fillFiles(folder)];
  await Promise.allSettled(work);
  await Promise.all(work);
  const { kafka, hdfs } = servers();
  const connections = [
    { system: "redis", url: redis.url },
    { system: "kafka", brokers: kafka.brokers },
    { system: "hdfs", url: hdfs.url, user: SUPERUSER },
    ...(await Promise.all(neighbours)),
  ];
  const search = ["redis/0/orders:/", `kafka/topics/${NAME}-orders`, "mongodb/shop/orders"];
  const profiles = [{ name: "all", access: "edit", agents: true, connections, search }];
  writeFileSync(join(folder, "profiles.json"), JSON.stringify(profiles));
  return { profiles, folder, redisUrl: redis.url };
}
