import { existsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Servers } from "../servers/shared";
import { ordersUntil } from "../shop/catalogue";
import { runInvoiceJobs } from "../shop/invoice-jobs";
import { fillTroubles } from "../shop/lagging-groups";
import { type LiveExamples, startLiveConsumers } from "../shop/live-consumers";
import { startLiveLocks } from "../shop/live-locks";
import { fillHdfs } from "../shop/logs";
import { fillKafka } from "../shop/orders";
import { startRegisteredOrders } from "../shop/registered-orders";
import { fillRedis } from "../shop/sessions";

/**
 * Writes the tutorial's data and those of a small example shop to the given servers, only once:
 * later changes by the user stay. The data are the same on every machine, apart from the dates.
 */
export async function fillExamples(
  servers: Partial<Servers>,
  progress: (line: string) => void = () => {},
): Promise<void> {
  const now = Date.now();
  const orders = ordersUntil(now);
  const { redis, kafka, hdfs } = servers;
  await Promise.all([
    fillOrders(servers, progress, now),
    redis && once("Redis' jobs", join(redis.dir, "jobs-are-in"), () => runInvoiceJobs(redis), progress),
    kafka &&
      once("Kafka's groups", join(kafka.dir, "troubles-are-in"), () => fillTroubles(kafka, orders, now), progress),
    hdfs && once("HDFS", join(hdfs.dir, "examples-are-in"), () => fillHdfs(hdfs, orders, now), progress),
  ]);
}

/** The part of the examples in Redis and in the topic of orders. */
export async function fillOrders(
  { redis, kafka }: Partial<Servers>,
  progress: (line: string) => void,
  now = Date.now(),
): Promise<void> {
  const orders = ordersUntil(now);
  await Promise.all([
    redis && once("Redis", join(redis.dir, "examples-are-in"), () => fillRedis(redis, orders, now), progress),
    kafka && once("Kafka", join(kafka.dir, "examples-are-in"), () => fillKafka(kafka, orders), progress),
  ]);
}

/**
 * Starts the shop's consumers and the workers that hold locks, in the background. A failure is only reported through
 * `progress`: the example data are useful without them.
 */
export async function startLiveExamples(
  { kafka, redis }: Partial<Servers>,
  progress: (line: string) => void,
): Promise<LiveExamples> {
  const [consumers, keepers] = await Promise.all([
    kafka && begun("Kafka", "consumers", () => startLiveConsumers(kafka), progress),
    redis && begun("Redis", "holders of locks", () => startLiveLocks(redis), progress),
  ]);
  const started = [consumers, keepers].filter((examples) => examples?.started);
  return {
    started: started.length > 0,
    stop: async () => void (await Promise.all(started.map((examples) => examples?.stop()))),
  };
}

/**
 * Starts the shop's schema registry and the orders that need it. It takes some seconds, and the first time a download: nobody
 * who wants to look waits for it.
 */
export async function startRegistryExamples(
  { kafka, registry }: Partial<Servers>,
  progress: (line: string) => void,
): Promise<void> {
  if (!kafka || !registry) return;
  const log = (line: string) => progress(`Schema registry: ${line}`);
  const began = Date.now();
  try {
    await startRegisteredOrders(kafka, { ...registry, log });
    log(`ready on localhost:${registry.port} (${((Date.now() - began) / 1_000).toFixed(1)} s)`);
  } catch (error) {
    log(`there is none: ${error instanceof Error ? error.message : error}`);
  }
}

async function begun(
  name: string,
  who: string,
  start: () => Promise<LiveExamples>,
  progress: (line: string) => void,
): Promise<LiveExamples | undefined> {
  try {
    const examples = await start();
    progress(`${name}: ${who} of the example shop ${examples.started ? "started" : "already running"}`);
    return examples;
  } catch (error) {
    progress(`${name}: no ${who} work in the example shop: ${error instanceof Error ? error.message : error}`);
    return undefined;
  }
}

/** Fills a server unless the file `done` exists. */
export async function once(
  name: string,
  done: string,
  fill: () => Promise<void>,
  progress: (line: string) => void,
): Promise<void> {
  if (existsSync(done)) return;
  const began = Date.now();
  await fill().catch((cause: unknown) => {
    const why = cause instanceof Error ? cause.message || String(cause) : String(cause);
    throw new Error(`${name}: the example data could not be loaded: ${why}\nThe server's log is in ${dirname(done)}.`, {
      cause,
    });
  });
  writeFileSync(done, `${new Date().toISOString()}\n`);
  progress(`${name}: example data loaded (${((Date.now() - began) / 1_000).toFixed(1)} s)`);
}
