import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Command, Consume } from "../servers/actors/commands";
import { actorsProgram } from "../servers/actors/program";
import { newTopics } from "../servers/new-topics";
import { launch, running, stop } from "../servers/process";
import type { KafkaServer } from "../servers/shared";
import { CUSTOMERS, HOUR, PRODUCTS } from "./catalogue";
import { PAYMENTS } from "./lagging-groups";
import { fillReviews, REVIEWS } from "./reviews";
import { createShopClient } from "./topics";

const NAME = "shop";
/** In the brokers' folder, so that it stops with them. */
const folderOf = (kafkaDir: string): string => join(resolve(kafkaDir), "living");

const CLICKS = { topic: "clicks", partitions: 2 } as const;
const CATALOGUE = { topic: "catalogue-changes", partitions: 2 } as const;
const COUPONS = { topic: "coupons", partitions: 1 } as const;
/** Limits the size of the topics, since the shop may run for weeks. */
export const A_DAY = [
  { name: "retention.ms", value: `${24 * HOUR}` },
  { name: "segment.ms", value: `${HOUR}` },
];

export interface LiveExamples {
  /** false if they were running already */
  readonly started: boolean;
  /** Stops all consumers. Their groups and the shop's data stay. */
  stop(): Promise<void>;
}

/**
 * Starts the clicks and consumers of the example shop: they keep up, catch up, fall behind, hang, crash, never commit or
 * wait for an open transaction. They run in one background process, which outlives this one and mostly sleeps.
 * It ends with the brokers or with `stop`. Needs the data of `fillExamples`.
 */
export async function startLiveConsumers(server: KafkaServer): Promise<LiveExamples> {
  const dir = folderOf(server.dir);
  const end = () => stopLiveConsumers(server.dir);
  if (running(NAME, dir)) return { started: false, stop: end };
  const { command, args } = await actorsProgram(server);
  const [fresh] = await Promise.all([makeTopics(server), fillReviews(server)]);
  const file = join(server.dir, "living.jsonl");
  rmSync(laterFile(server), { force: true });
  writeCommands(file, [...(fresh ? backlog() : []), ...feeds(), ...consumers()]);
  await launch({ name: NAME, dir, command, args: [...args, file, laterFile(server)] });
  return { started: true, stop: end };
}

/** Commands for the same process, which waits for them: what needs more than Kafka. */
export const tellLiveExamples = (server: KafkaServer, commands: readonly Command[]): void =>
  writeCommands(laterFile(server), commands);

const laterFile = ({ dir }: KafkaServer): string => join(dir, "living-later.jsonl");

/** The file appears with all that it holds. */
function writeCommands(file: string, commands: readonly Command[]): void {
  writeFileSync(`${file}.draft`, commands.map((command) => `${JSON.stringify(command)}\n`).join(""));
  renameSync(`${file}.draft`, file);
}

/** Stops them if they are running, whoever started them. */
export async function stopLiveConsumers(kafkaDir: string): Promise<void> {
  const daemon = running(NAME, folderOf(kafkaDir));
  if (daemon) await stop(daemon);
}

/** Returns true the first time. */
async function makeTopics({ brokers }: KafkaServer): Promise<boolean> {
  const kafka = createShopClient(brokers);
  const admin = kafka.admin();
  await admin.connect();
  try {
    const topics = [CLICKS, CATALOGUE, COUPONS].map(({ topic, partitions: numPartitions }) => ({
      topic,
      numPartitions,
      configEntries: A_DAY,
    }));
    return await newTopics(admin, ...topics);
  } finally {
    await admin.disconnect();
  }
}

const CHANGES = PRODUCTS.map(({ id, name, price }) => JSON.stringify({ product: id, name, price }));

/** The backlog of the search index: 20 minutes of work. */
function backlog(): Command[] {
  const { topic } = CATALOGUE;
  const since = Date.now() - 6 * HOUR;
  return [0, 1].map((partition) => ({ do: "fill", topic, partition, count: 10_000, since, values: CHANGES }));
}

function feeds(): Command[] {
  const page = (n: number) => `/products/${PRODUCTS[n % PRODUCTS.length]?.id}`;
  const clicks = CUSTOMERS.map((customer, n) => JSON.stringify({ customer, page: page(n), milliseconds: 40 + n }));
  const coupons = CUSTOMERS.slice(0, 12).map((customer) => JSON.stringify({ customer, percent: 10 }));
  return [
    { do: "feed", name: "clicks", ...CLICKS, rate: 4, every: 2_000, values: clicks },
    { do: "feed", name: "changes", ...CATALOGUE, rate: 2, every: 2_000, values: CHANGES },
    { do: "feed", name: "coupons", ...COUPONS, rate: 0.5, every: 2_000, values: coupons },
  ];
}

/** Consumers poll rarely, so that the JVM and the broker use little CPU time. */
function consumers(): Command[] {
  const consumer = (group: string, topic: string, more: Partial<Consume> = {}): Consume => ({
    do: "consume",
    name: group,
    topics: [topic],
    poll: 5_000,
    wait: false,
    ...more,
    config: { "group.id": group, "client.id": group, ...CALM, ...more.config },
  });
  return [
    consumer("web-analytics", CLICKS.topic, { config: { "group.protocol": "consumer" } }),
    consumer("recommendations", CLICKS.topic, { rate: 1, config: FEW }),
    // Reads slowly for two minutes, then hangs.
    consumer("session-replay", CLICKS.topic, { rate: 1, commits: 24, config: FEW }),
    consumer("ab-tests", CLICKS.topic, { commits: 0 }),
    consumer("search-index", CATALOGUE.topic, {
      rate: 20,
      restart: true,
      config: { "group.protocol": "consumer", "max.poll.records": "100", "max.partition.fetch.bytes": "4000" },
    }),
    consumer(PAYMENTS.group, PAYMENTS.topic, { config: { "isolation.level": "read_committed" } }),
    {
      do: "crash",
      name: REVIEWS.group,
      topic: REVIEWS.topic,
      backoff: 5_000,
      config: { "group.id": REVIEWS.group, "client.id": REVIEWS.group },
    },
    {
      do: "share",
      name: "coupon-mail",
      topics: [COUPONS.topic],
      // It takes one record for each fetch, so it could not keep up if a fetch waited for more.
      config: { "group.id": "coupon-mail", "client.id": "coupon-mail", ...CALM, "fetch.min.bytes": "1" },
    },
  ];
}

const CALM = { "fetch.max.wait.ms": "2000", "fetch.min.bytes": "100000" };

/** Small fetches, so that a slow consumer does not read one partition alone for minutes. */
const FEW = { "max.poll.records": "5", "max.partition.fetch.bytes": "500" };
