// The systems whose values are bytes or text without types of their own.

import { Partitioners } from "kafkajs";
import { memcached, stored, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import { rabbitmq } from "../../../dev/servers/neighbours/rabbitmq";
import { callManagement, LOGIN } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { curatorHolder, zookeeper } from "../../../dev/servers/neighbours/zookeeper";
import { newTopics } from "../../../dev/servers/new-topics";
import { redisCli } from "../../../dev/servers/redis";
import { servers } from "../../../dev/servers/shared";
import { createShopClient } from "../../../dev/shop/topics";
import { reuseServer } from "../../support/reused-servers";
import { ownServer, writer } from "../../systems/redis/own-server";
import {
  DECODED,
  JSON_ORDERS,
  listTextSamples,
  ORDERED_JSON,
  PACKED,
  type Sample,
  type Subject,
  TEXTS,
} from "./subject";

const VALUES = Object.entries({ ...TEXTS, ...ORDERED_JSON });

/** The printed forms come from redis-cli itself. */
export const redisSubject: Subject = {
  async prepare(onEnd) {
    const server = await ownServer();
    const redis = writer(server);
    onEnd(() => server.stop());
    onEnd(() => redis.disconnect());
    const strings = { ...TEXTS, lines: "one\ntwo\tthree", binary: Buffer.of(0xff, 0, 0xfe, 0x41), packed: PACKED };
    await redis.mset({ ...strings, ...ORDERED_JSON });
    await redis.hset("hash", "name", "Genève");
    await redis.hset("packed-hash", "body", Buffer.concat([PACKED.subarray(0, -1), Buffer.from("k")]));
    await redis.rpush("list", '{"sku":"A-1"}');
    await redis.sadd("set", Buffer.of(0xfe, 1, 2, 0xff));
    await redis.zadd("zset", 1, "gold");
    await redis.xadd("stream", "1-1", "city", "北京");

    /** What redis-cli prints last in a terminal, without the number of the line. */
    const print = async (...command: string[]) =>
      (await redisCli(server, ["--no-raw", ...command])).trimEnd().replace(/^.*?(?="[^\n]*$)/s, "");
    const samples: Sample[] = [];
    for (const item of Object.keys(strings)) {
      const fieldGap = item === "packed" ? DECODED : undefined;
      samples.push({ item, printed: await print("GET", item), field: "value", fieldGap });
    }
    samples.push(
      { item: "hash", printed: await print("HGET", "hash", "name"), field: "value.name" },
      { item: "packed-hash", printed: await print("HGET", "packed-hash", "body"), gap: DECODED },
      { item: "list", printed: await print("LINDEX", "list", "0") },
      { item: "set", printed: await print("SMEMBERS", "set"), field: "value" },
      { item: "zset", printed: await print("ZRANGE", "zset", "0", "0"), field: "value" },
      { item: "stream", printed: await print("XRANGE", "stream", "-", "+"), field: "value.city" },
    );
    return { connection: { url: server.url }, path: "0", samples, orders: JSON_ORDERS };
  },
};

/** The console consumer and kcat print a value as it is. `kcat -J` prints it as a JSON string. */
export const kafkaSubject: Subject = {
  async prepare(onEnd) {
    const { brokers } = servers().kafka;
    const client = createShopClient(brokers);
    const [admin, producer] = [client.admin(), client.producer({ createPartitioner: Partitioners.DefaultPartitioner })];
    const topic = `search-scenario-${Date.now()}`;
    onEnd(() => Promise.all([admin.disconnect(), producer.disconnect()]));
    await Promise.all([admin.connect(), producer.connect()]);
    await newTopics(admin, { topic, numPartitions: 1 });
    onEnd(() => admin.deleteTopics({ topics: [topic] }));
    await producer.send({ topic, messages: VALUES.map(([key, value]) => ({ key, value })) });
    const asJson = listTextSamples().map((sample) => ({ ...sample, printed: JSON.stringify(sample.printed) }));
    return {
      connection: { brokers },
      path: `topics/${topic}`,
      flags: ["--values"],
      identify: ({ key }) => `${key}`,
      samples: [...listTextSamples(), ...asJson],
      orders: JSON_ORDERS,
    };
  },
};

/** `get` prints a value as it is. */
export const memcachedSubject: Subject = {
  async prepare(onEnd) {
    const server = await startOwn(memcached);
    onEnd(() => server.stop());
    await tellMemcached(
      server.port,
      VALUES.flatMap(([key, value]) => stored(key, value)),
    );
    return { connection: memcached.connection(server.port), path: "", samples: listTextSamples(), orders: JSON_ORDERS };
  },
};

/** zkCli's `get` prints the data of a znode as UTF-8. */
export const zookeeperSubject: Subject = {
  async prepare(onEnd) {
    const server = await startOwn(zookeeper);
    onEnd(() => server.stop());
    const curator = await curatorHolder(server);
    onEnd(() => curator.kill());
    for (const [name, value] of VALUES)
      await curator.ask("fill", "create", `/values/${name}`, "PERSISTENT", Buffer.from(value).toString("base64"));
    const connection = zookeeper.connection(server.port);
    return { connection, path: "values", samples: listTextSamples(), orders: JSON_ORDERS };
  },
};

/** A search reads queues, but not their messages, which that would mark as redelivered. */
export const rabbitmqSubject: Subject = {
  async prepare(onEnd) {
    const server = await reuseServer("rabbitmq");
    onEnd(() => server.stop());
    const queues = {
      low: { "x-max-length": 9 },
      high: { "x-max-length": 10, "x-dead-letter-exchange": "订单.dlx" },
      other: {},
    };
    for (const [name, args] of Object.entries(queues))
      await callManagement(server.port, "PUT", `queues/%2F/${name}`, { durable: true, arguments: args });
    const message = { properties: {}, routing_key: "low", payload: "paid in full", payload_encoding: "string" };
    await callManagement(server.port, "POST", "exchanges/%2F/amq.default/publish", message);
    const gap = /Messages are not searched/;
    return {
      connection: { ...rabbitmq.connection(server.port), user: LOGIN.username, password: "${env:PASSWORD}" },
      environment: { PASSWORD: LOGIN.password },
      path: "~2F/queues",
      samples: [
        { item: "high", printed: '"订单.dlx"', field: "value.arguments.x-dead-letter-exchange" },
        { item: "low", printed: message.payload, gap },
      ],
      orders: { "value.arguments.x-max-length > 9": ["high"] },
      gap,
    };
  },
};
