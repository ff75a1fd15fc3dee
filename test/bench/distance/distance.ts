// What the usual questions cost behind a VPN. `--link=bad` takes the slower link.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BAD_LINK, Link, USUAL_LINK } from "../../support/link";
import { thousandths } from "../figures";
import { once } from "../matrix/contenders";
import { type BenchOptions, runParts } from "../options";
import { compare, type DistantConnection, type Stage, toApi, withObserver } from "./compare";
import { setUpHdfs } from "./hdfs";
import { measureIdleSidebar } from "./idle-sidebar";
import { setUpKafka } from "./kafka";
import { compareEngines, QUESTIONS, setUpLargeTable } from "./large-table";
import { setUpRedis } from "./redis";
import { setUpClusterDeletion } from "./redis-cluster";
import { setUpQueues } from "./redis-queues";
import { compareWithPySpark, setUpSpark } from "./spark";

export async function run(options: BenchOptions): Promise<object> {
  const link = new Link(process.argv.includes("--link=bad") ? BAD_LINK : USUAL_LINK);
  const folder = await mkdtemp(join(tmpdir(), "distance-"));
  const closers: (() => Promise<unknown>)[] = [];
  const stage: Stage = { link, folder, smoke: options.smoke, onClose: (close) => closers.push(close) };
  const kafka = once(() => setUpKafka(stage));
  const redis = once(() => setUpRedis(stage));
  const hdfs = once(() => setUpHdfs(stage));
  const table = once(async () => setUpLargeTable(stage, await hdfs()));
  const spark = once(async () => setUpSpark(stage, await table()));
  try {
    const parts = await runParts(options, {
      newest: async () => compare(link, (await kafka()).newest),
      hour: async () => compare(link, (await kafka()).hour),
      produce: async () => compare(link, (await kafka()).produce),
      locks: async () => compare(link, (await redis()).locks),
      delete: async () => compare(link, (await redis()).deletion),
      queues: async () => compare(link, await setUpQueues(stage)),
      clusterDelete: async () => compare(link, await setUpClusterDeletion(stage)),
      files: async () => compare(link, (await hdfs()).files),
      cities: async () => compareEngines(link, await table(), QUESTIONS.cities),
      customer: async () => compareEngines(link, await table(), QUESTIONS.customer),
      duplicates: async () => compareEngines(link, await table(), QUESTIONS.duplicates),
      sparkCities: async () => compareWithPySpark(stage, await spark(), "cities"),
      sparkCustomer: async () => compareWithPySpark(stage, await spark(), "customer"),
      sparkDuplicates: async () => compareWithPySpark(stage, await spark(), "duplicates"),
      async idle() {
        const connections = [await kafka(), await redis(), await hdfs()].map(({ connection }) => connection);
        return measureIdle(stage, connections, (await redis()).countCommands);
      },
    });
    return { link: link.speed, ...parts };
  } finally {
    link.close();
    for (const close of closers) await close();
    await rm(folder, { recursive: true });
  }
}

async function measureIdle(
  { link, smoke }: Stage,
  connections: readonly DistantConnection[],
  countCommands: () => Promise<number>,
): Promise<object> {
  let redisCommands = 0;
  const measure: Link["measure"] = async (work) => {
    const before = await countCommands();
    const traffic = await link.measure(work);
    redisCommands = (await countCommands()) - before;
    return traffic;
  };
  const times = smoke ? { settleMs: 0, idleMs: 2_000 } : { settleMs: 60_000 };
  const { bytes } = await withObserver(connections, async (observer) => {
    // The sidebar's own first search for streams and queues would take minutes.
    await toApi(observer).lag("cluster://p/redis");
    return measureIdleSidebar(observer, { measure }, times);
  });
  return { megabytes: thousandths(bytes / 1e6), redisCommands };
}
