import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { kafkaToolOf } from "../../../dev/servers/toolbox/toolbox";
import type { ApiSearch, SearchOptions } from "../../../src/api";
import { withBroker } from "../broker";
import { buildObserver, measureObserver } from "../processes";
import { alternate, planRounds, type Side } from "../rounds";
import { NEEDLE, orderOf } from "./orders";
import { consumers, type Haystack, kcat } from "./peers";

const KEY = "the customer";

/** Small index files, of which a partition has two. */
const PROPERTIES = { "log.index.size.max.bytes": "65536", "num.partitions": "1" };

/** Runs `use` on a broker whose topic has one order with `NEEDLE` among many, compressed with LZ4. */
export function withHaystack<T>(smoke: boolean, isWide: boolean, use: (haystack: Haystack) => Promise<T>): Promise<T> {
  const topic = isWide ? "many" : "few";
  const partitions = isWide ? (smoke ? 20 : 10_000) : 4;
  return withBroker({ name: `search-${topic}`, smoke, heap: "1500m", properties: PROPERTIES }, async (server) => {
    const haystack = { server, topic, records: smoke ? 20_000 : 1_000_000 };
    await fill(haystack, partitions);
    return use(haystack);
  });
}

type Sides = Record<string, Side>;

/** A smoke run has no peers, which would have to be installed. */
const listPeers = async (list: (haystack: Haystack) => Sides | Promise<Sides>, haystack: Haystack, smoke: boolean) =>
  smoke ? {} : list(haystack);

export const COMPARISONS = {
  text: async (haystack, smoke) =>
    alternate<string>(
      { ours: ours(haystack, { text: NEEDLE }), ...(await listPeers(kcat, haystack, smoke)) },
      planRounds(smoke, 9, 2),
    ),
  conditions: async (haystack, smoke) =>
    alternate<string>(
      {
        ours: ours(haystack, { where: [{ field: "value.id", equals: NEEDLE }] }),
        byKey: ours(haystack, { key: KEY }),
        firstHit: ours(haystack, { text: NEEDLE, limit: 1 }),
      },
      planRounds(smoke, 5),
    ),
  consumers: async (haystack, smoke) =>
    alternate<string>(
      { ours: ours(haystack, { text: NEEDLE }), ...(await listPeers(consumers, haystack, smoke)) },
      planRounds(smoke, 3),
    ),
} satisfies Record<string, (haystack: Haystack, smoke: boolean) => Promise<object>>;

/** Runs comparisons in which every client is a new process. */
export async function compareAtBroker(
  smoke: boolean,
  isWide: boolean,
  names: readonly (keyof typeof COMPARISONS)[],
): Promise<object> {
  await buildObserver(smoke);
  return withHaystack(smoke, isWide, async (haystack) => {
    const results: Record<string, object> = {};
    for (const name of names) results[name] = await COMPARISONS[name](haystack, smoke);
    return { records: haystack.records, ...results };
  });
}

const ours =
  ({ server, topic }: Haystack, options: SearchOptions): Side =>
  async () => {
    const connection = { system: "kafka", brokers: server.brokers };
    const call = { connection, operation: "search", path: `/topics/${topic}`, options };
    const { sample, output } = await measureObserver<ApiSearch<string>>(call);
    assert.equal(output.hits.length, 1);
    // A search by key ends with the partition of that key.
    assert.ok(output.complete || options.limit || options.key, "The search is incomplete");
    return sample;
  };

async function fill({ server, topic, records }: Haystack, partitions: number): Promise<void> {
  const [bootstrap = ""] = server.brokers;
  const tool = (name: string, args: readonly string[], input?: string) =>
    kafkaToolOf(server, `org.apache.kafka.tools.${name}`, args, input);
  const ends = await tool("GetOffsetShell", ["--bootstrap-server", bootstrap, "--topic", topic]).catch(() => "");
  if (ends.includes(`${topic}:`)) return;
  // The controller refuses to make 10,000 partitions at once.
  for (let made = 0; made < partitions;) {
    const change = made ? "--alter" : "--create";
    made = Math.min(partitions, made + 5_000);
    await tool("TopicCommand", ["--bootstrap-server", bootstrap, change, "--topic", topic, "--partitions", `${made}`]);
  }
  const lines = Array.from({ length: 20_000 }, (_, number) => orderOf(number, false));
  const file = join(server.dir, "orders.txt");
  writeFileSync(file, lines.join("\n"));
  const produce = (count: number) =>
    tool("ProducerPerformance", [
      ...["--topic", topic, "--num-records", `${count}`, "--payload-file", file, "--throughput", "-1"],
      ...["--producer-props", `bootstrap.servers=${bootstrap}`, "compression.type=lz4"],
    ]);
  const last = Math.floor(records / 200);
  await produce(records - last - 1);
  const wanted = `${KEY}\t${orderOf(0, true)}\n`;
  const keyed = ["--reader-property", "parse.key=true"];
  await tool("ConsoleProducer", ["--bootstrap-server", bootstrap, "--topic", topic, ...keyed], wanted);
  await produce(last);
}
