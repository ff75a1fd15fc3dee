// The data of the sweep. No other benchmark has these shapes, so no code is tuned to them.
import type { Redis } from "ioredis";
import pMap from "p-map";
import { chunks } from "../../../src/core/collections/chunks";
import type { Files } from "../../systems/hdfs/files";
import type { Tools } from "../../systems/kafka/tools";

/** How much there is of each thing at the usual size. */
export const USUAL = { small: 20_000, large: 40, names: 5_000, topics: 50, groups: 20, locks: 50, files: 100 };
export type Amounts = typeof USUAL;

/** The text of the last item, which only a search of everything finds. */
export const RARE = "Schäferhund";

const AT_ONCE = { concurrency: 8 };
const STATES = ["sorted", "in transit", "zugestellt", "已签收", "returned"];
const count = (length: number) => Array.from({ length }, (_, n) => n);

const toParcel = (n: number, all: number, events = 2) => ({
  tracking: `1Z${((n + 1) * 2_654_435_761).toString(36).toUpperCase()}`,
  state: STATES[n % STATES.length],
  grams: 100 + ((n * 37) % 30_000),
  to: { zip: `${10_000 + (n % 8_000)}`, remark: n === all - 1 ? `Vorsicht, ${RARE}` : null },
  events: count(events).map((at) => ({ at: new Date(1.79e12 + n * 1_000 + at).toISOString(), hub: `hub-${at % 40}` })),
});

/** About 230 bytes. */
const toSmall = (n: number, all: number) => JSON.stringify(toParcel(n, all));
/** About 100 KB. */
const toLarge = (n: number, all: number) => JSON.stringify(toParcel(n, all, 2_000));
/** Each has a field that no other has. */
const toNamed = (n: number, all: number) => JSON.stringify({ ...toParcel(n, all, 0), [`sensor${n}x`]: n });

const toLines = (numbers: readonly number[], write: (n: number) => string) =>
  Buffer.from(`${numbers.map(write).join("\n")}\n`);

/** Each shape has its own database, so that none pays for scanning another. */
export async function fillRedis(client: Redis, { small, large, names, locks }: Amounts): Promise<void> {
  const fill = async (db: number, amount: number, toCommands: (n: number) => (string | number)[][]) => {
    await client.select(db);
    for (const some of chunks(count(amount), 1_000)) await client.pipeline(some.flatMap(toCommands)).exec();
  };
  await fill(1, small, (n) => [["set", `parcel:${n}`, toSmall(n, small)]]);
  await fill(2, large, (n) => [["set", `route:${n}`, toLarge(n, large)]]);
  await fill(3, names, (n) => [["hset", `depot${n}x:${n}`, `sensor${n}x`, n, "state", STATES[n % 5] ?? ""]]);
  await fill(4, small, (n) => [["xadd", "scans", "*", "parcel", toSmall(n, small), "state", STATES[n % 5] ?? ""]]);
  await fill(5, locks, (n) => [["set", `lock:tour:${n}`, `driver-${n}-7f3a9c21`, "PX", 7_200_000]]);
  await fill(6, names, (n) => [
    ["hset", `bull:labels:${n}`, "name", "print", "data", toSmall(n, names), "opts", "{}", "timestamp", Date.now()],
    ["lpush", "bull:labels:wait", n],
    ["hset", "bull:labels:meta", "version", "bullmq:5.0.0"],
    ["set", "bull:labels:id", n],
  ]);
  await fill(7, small, (n) => [["set", `parcel:${n}`, toSmall(n % 1_000 ? n : n + 1, small)]]);
}

export async function fillKafka(tools: Tools, { small, large, names, topics, groups }: Amounts): Promise<void> {
  const shapes = { parcels: [small, toSmall], routes: [large, toLarge], sensors: [names, toNamed] } as const;
  const depots = count(topics).map((n) => `depot-${n}`);
  await tools.createTopics(...[...Object.keys(shapes), "parcels-copy"].map((topic) => ({ topic, numPartitions: 3 })));
  for (const some of chunks(depots, 50))
    await tools.createTopics(...some.map((topic) => ({ topic, numPartitions: 2 })));
  for (const [topic, [amount, write]] of [...Object.entries(shapes), ["parcels-copy", shapes.parcels] as const])
    for (const some of chunks(count(amount), write === toLarge ? 5 : 2_000))
      await tools.produce(
        topic,
        some.map((n) => ({ key: `P${n}`, value: write(n, amount) })),
      );
  await pMap(depots, (topic, n) => tools.produce(topic, [{ value: toSmall(n, topics) }]), AT_ONCE);
  await pMap(count(groups), (n) => tools.commit(`sorter-${n}`, `depot-${n}`, [0, 0]), AT_ONCE);
}

export async function fillHdfs(files: Files, { small, files: parts }: Amounts): Promise<void> {
  await files.remove("sweep");
  const rows = small * 5;
  await files.write(
    ["sweep", "parcels.jsonl"],
    toLines(count(rows), (n) => toSmall(n, rows)),
  );
  await pMap(
    chunks(count(parts * 20), 20),
    (some, n) =>
      files.write(
        ["sweep", "parts", `part-${n}.jsonl`],
        toLines(some, (row) => toSmall(row, parts * 20)),
      ),
    AT_ONCE,
  );
}
