// The cost of keeping expanded trees and the Overview of Redis and Kafka up to date, with idle servers and with busy writers.
import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { Redis } from "ioredis";
import { stopKafka } from "../../../dev/servers/kafka";
import type { KafkaServer } from "../../../dev/servers/shared";
import { NEVER } from "../../support/session";
import { at, detail, withSession } from "../../systems/kafka/opened";
import { Tools } from "../../systems/kafka/tools";
import { ownServer, writer } from "../../systems/redis/own-server";
import { withBroker } from "../broker";
import { bundle } from "../bundle";
import { folderOf, LARGE_SHAPE, openCluster } from "../lag/cluster";
import { type BenchOptions, runParts } from "../options";
import type { LiveScene } from "./follow";

const WRITE_PAUSE_MS = 100;
const VALUE = "x".repeat(200);

const repeat = <T>(length: number, create: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => create(index));

export async function run(options: BenchOptions): Promise<object> {
  if (options.smoke) return withBroker({ name: "live", smoke: true }, (kafka) => measure(kafka, options));
  try {
    const { server } = await openCluster(LARGE_SHAPE);
    await waitForPartitions(server);
    return await measure(server, options);
  } finally {
    await stopKafka(folderOf(LARGE_SHAPE));
  }
}

/** A restarted broker accepts connections long before it serves all of its partitions. */
const waitForPartitions = ({ brokers }: KafkaServer): Promise<void> =>
  withSession({ brokers }, { timeout: 600_000 }, async (session) => {
    for (const end = Date.now() + 600_000; Date.now() < end; await sleep(3_000)) {
      const { nodes } = await session.children(at("topics"), { limit: LARGE_SHAPE.topics, filter: "bench-lag" }, NEVER);
      if (nodes.filter((node) => /^(≤|empty)/.test(detail(node))).length === LARGE_SHAPE.topics) return;
    }
    throw new Error("Some partitions have no leader.");
  });

async function measure(kafka: KafkaServer, options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const prefixes = repeat(smoke ? 2 : 100, (index) => `cache${index}`);
  // The writers have their own topics, which sort first, so that the data of the lag benchmark stays as it is.
  const topics = repeat(smoke ? 1 : 20, (index) => `bench-busy-${index}`);
  const tools = new Tools(kafka);
  const redis = await ownServer(["--save", "", "--enable-debug-command", "yes"], "bench-live");
  const client = writer(redis);
  try {
    for (const prefix of prefixes) await client.call("DEBUG", "POPULATE", smoke ? 10 : 10_000, prefix);
    await tools.createTopics(...topics.map((topic) => ({ topic, numPartitions: 1 })));
    for (const topic of topics)
      await tools.produce(
        topic,
        repeat(500, () => ({ value: VALUE })),
      );
    const scene: LiveScene = {
      smoke,
      connections: [
        { system: "redis", url: `redis://127.0.0.1:${redis.port}` },
        { system: "kafka", brokers: kafka.brokers },
      ],
      expanded: {
        redis: ["", "0", ...prefixes.slice(0, 98).map((prefix) => `0/${prefix}:/`)],
        kafka: [
          ...["", "topics", "groups", "brokers"],
          ...topics.flatMap((topic) => [`topics/${topic}`, `topics/${topic}/0`]),
          ...repeat(smoke ? 0 : 56, (index) => `topics/bench-lag-${String(index).padStart(5, "0")}`),
        ],
      },
    };
    const follow = async (script: string): Promise<object> => {
      const args = [await bundle(`test/bench/live/${script}.ts`, redis.dir), JSON.stringify(scene)];
      return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
    };
    const besideWriters = async (script: string): Promise<object> => {
      const done = new AbortController();
      const writing = keepWriting({ client, prefixes, tools, topics }, done.signal);
      return (await Promise.all([follow(script).finally(() => done.abort()), writing]))[0];
    };
    return await runParts(options, {
      idle: () => follow("follow"),
      busy: () => besideWriters("follow"),
      overview: () => besideWriters("overview"),
    });
  } finally {
    client.disconnect();
    await redis.stop();
    await tools.cleanUp();
  }
}

interface Targets {
  readonly client: Redis;
  readonly prefixes: readonly string[];
  readonly tools: Tools;
  readonly topics: readonly string[];
}

/** Adds a key to every prefix and a record to every topic, again and again. */
async function keepWriting({ client, prefixes, tools, topics }: Targets, signal: AbortSignal): Promise<void> {
  const producer = tools.client.producer({ allowAutoTopicCreation: false });
  const topicMessages = topics.map((topic) => ({ topic, messages: [{ value: VALUE }] }));
  await producer.connect();
  try {
    for (let step = 0; !signal.aborted; step++) {
      const keys = prefixes.flatMap((prefix) => [`${prefix}:0-${step}`, VALUE]);
      await Promise.all([client.mset(keys), producer.sendBatch({ topicMessages }), sleep(WRITE_PAUSE_MS)]);
    }
  } finally {
    await producer.disconnect();
  }
}
