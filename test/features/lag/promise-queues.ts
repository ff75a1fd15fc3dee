// Real servers with their usual clients for each kind of lag row, behind the few steps that the scenario needs.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ConsumeMessage, connect } from "amqplib";
import { Queue, Worker } from "bullmq";
import { Actors } from "../../../dev/servers/actors/actors";
import { LIBS } from "../../../dev/servers/folders";
import { startKafka, stopKafka } from "../../../dev/servers/kafka";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import { rabbitmq, startRabbit } from "../../../dev/servers/neighbours/rabbitmq";
import { amqpPort, callManagement, LOGIN } from "../../../dev/servers/neighbours/rabbitmq-shop";
import { freePort } from "../../../dev/servers/process";
import type { LagKind } from "../../../src/core/contract/lag";
import type { Values } from "../../../src/core/contract/system";
import { eventually } from "../../support/eventually";
import { Tools } from "../../systems/kafka/tools";
import { ownServer, writer } from "../../systems/redis/own-server";

export interface TestServer {
  /** The fields of a connection to it. */
  readonly values: Values;
  create(name: string): Promise<TestQueue>;
  /** Waits until the server reports all that has happened. */
  settle?(): Promise<void>;
  stop(): Promise<void>;
}

export interface TestQueue {
  /** The ID of its row. */
  readonly id: string;
  add(items: number): Promise<void>;
  /** Starts a consumer that takes up to `batch` items at a time, and holds them until it is told to finish them. */
  start(batch: number): Promise<TestConsumer>;
}

export interface TestConsumer {
  finish(items: number): Promise<void>;
  /** Ends it without giving its items back. */
  die(): Promise<void>;
}

/** Milliseconds for which a server keeps the work of a dead consumer, so that it does not end during a test. */
const LEASE = 1_800_000;

const repeat = async (times: number, act: () => Promise<unknown>): Promise<void> => {
  for (let done = 0; done < times; done++) await act();
};

/** A broker of its own, since a group with a dead member cannot be deleted from the shared one. */
async function startGroups(): Promise<TestServer> {
  const dir = mkdtempSync(join(tmpdir(), "lag-promise-"));
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const server = await startKafka({ libs: LIBS, dir, ...ports, heap: "384m" });
  const [tools, actors] = [new Tools(server), await Actors.start(server)];
  return {
    values: { brokers: server.brokers },
    async create(topic) {
      await tools.createTopics({ topic, numPartitions: 2 });
      const admin = tools.client.admin();
      const partitions = [0, 1].map((partition) => ({ partition, offset: "0" }));
      await admin.connect();
      await eventually("the first commit", async () => {
        await admin.setOffsets({ groupId: topic, topic, partitions });
        return true;
      }).finally(() => admin.disconnect());
      let members = 0;
      return {
        id: topic,
        // The range assignor gives the partitions to the members in the order of their names. The newest gets new records.
        add: (count) => actors.tell({ do: "fill", topic, partition: Math.max(0, members - 1), count }),
        async start() {
          const partition = members++;
          const name = `${topic}-${partition}`;
          const config = { "group.id": topic, "client.id": name, "session.timeout.ms": `${LEASE}` };
          await actors.tell({ do: "consume", name, topics: [topic], commits: 0, config });
          let offset = 0;
          return {
            finish(items) {
              offset += items;
              return actors.tell({ do: "change", name, seek: [{ topic, partition, offset }] });
            },
            die: () => actors.tell({ do: "end", name, leave: false }),
          };
        },
      };
    },
    async stop() {
      await actors.stop();
      await stopKafka(dir);
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

async function startStreams(): Promise<TestServer> {
  const server = await ownServer([], "lag-promise");
  const client = writer(server);
  return {
    values: { url: server.url },
    async create(key) {
      await client.xgroup("CREATE", key, "g", "0", "MKSTREAM");
      let consumers = 0;
      return {
        id: `0/${key}/g`,
        add: (items) => repeat(items, () => client.xadd(key, "*", "n", 1)),
        async start(batch) {
          const name = `consumer-${++consumers}`;
          const held: string[] = [];
          const read = async () => {
            if (held.length) return;
            const reply = await client.xreadgroup("GROUP", "g", name, "COUNT", batch, "STREAMS", key, ">");
            held.push(...(reply?.[0]?.[1] ?? []).map(([id]) => id));
          };
          await read();
          const finishOne = async () => {
            await read();
            await client.xack(key, "g", ...held.splice(0, 1));
            await read();
          };
          // Redis does not tie a consumer to a connection, so a dead one is one that sends nothing more.
          return { finish: (items) => repeat(items, finishOne), die: async () => {} };
        },
      };
    },
    async stop() {
      client.disconnect();
      await server.stop();
    },
  };
}

async function startJobs(): Promise<TestServer> {
  const server = await ownServer([], "lag-promise");
  const connection = { host: "127.0.0.1", port: server.port };
  const closers: (() => Promise<void>)[] = [];
  return {
    values: { url: server.url },
    async create(name) {
      const queue = new Queue(name, { connection });
      closers.push(() => queue.close());
      let [open, capacity] = [0, 0];
      const waitForWorkers = () =>
        eventually("the workers", async () => {
          const { active, waiting } = await queue.getJobCounts();
          return active === Math.min(open, capacity) && waiting === open - active;
        });
      return {
        id: `0/bullmq/bull:/${name}`,
        async add(items) {
          open += items;
          await repeat(items, () => queue.add("charge", {}));
          await waitForWorkers();
        },
        async start(concurrency) {
          const held: (() => void)[] = [];
          const options = { connection, concurrency, lockDuration: LEASE };
          const worker = new Worker(name, () => new Promise<void>((end) => held.push(end)), options);
          closers.push(() => worker.close(true));
          capacity += concurrency;
          await worker.waitUntilReady();
          await waitForWorkers();
          const finishOne = async () => {
            await eventually("a job", () => held.length > 0);
            held.shift()?.();
            open--;
            await waitForWorkers();
          };
          return { finish: (items) => repeat(items, finishOne), die: () => worker.close(true) };
        },
      };
    },
    async stop() {
      await Promise.all(closers.map((close) => close()));
      await server.stop();
    },
  };
}

async function startQueues(): Promise<TestServer> {
  // New counts come every second instead of every five.
  const configuration = [
    "collect_statistics_interval = 1000",
    ...["global", "basic", "detailed"].map((name) => `management.sample_retention_policies.${name}.minute = 1`),
  ];
  const server = await startOwn({ id: rabbitmq.id, start: (place) => startRabbit(place, { configuration }) });
  const connection = await connect({ hostname: "127.0.0.1", port: amqpPort(server.dir), ...LOGIN }, { noDelay: true });
  const producer = await connection.createConfirmChannel();
  const expected = new Map<string, { messages: number; consumers: number; acks: number }>();
  return {
    values: { url: `http://127.0.0.1:${server.port}` },
    async create(name) {
      await producer.assertQueue(name);
      const counts = { messages: 0, consumers: 0, acks: 0 };
      expected.set(name, counts);
      return {
        id: name,
        async add(items) {
          counts.messages += items;
          await repeat(items, async () => producer.sendToQueue(name, Buffer.from("1")));
          await producer.waitForConfirms();
        },
        async start(batch) {
          const channel = await connection.createChannel();
          const held: ConsumeMessage[] = [];
          await channel.prefetch(batch);
          await channel.consume(name, (message) => message && held.push(message));
          counts.consumers++;
          const finishOne = async () => {
            await eventually("a message", () => held.length > 0);
            for (const message of held.splice(0, 1)) channel.ack(message);
            counts.messages--;
            counts.acks++;
          };
          return {
            finish: (items) => repeat(items, finishOne),
            async die() {
              await channel.close();
              counts.consumers--;
            },
          };
        },
      };
    },
    settle: () =>
      eventually("the statistics", async () => {
        const queues = (await callManagement(server.port, "GET", "queues")) as readonly QueueStatistics[];
        return [...expected].every(([queue, counts]) => {
          const {
            messages,
            consumers,
            message_stats: { ack = 0 } = {},
          } = queues.find(({ name }) => name === queue) ?? {};
          return messages === counts.messages && consumers === counts.consumers && ack === counts.acks;
        });
      }),
    async stop() {
      await connection.close();
      await server.stop();
    },
  };
}

interface QueueStatistics {
  readonly name: string;
  readonly messages?: number;
  readonly consumers?: number;
  readonly message_stats?: { readonly ack?: number };
}

/** By the ID of a system and a kind that it offers. */
export const TEST_SERVERS: Readonly<Record<string, Partial<Record<LagKind, () => Promise<TestServer>>>>> = {
  kafka: { group: startGroups },
  redis: { stream: startStreams, jobs: startJobs },
  rabbitmq: { queue: startQueues },
};
