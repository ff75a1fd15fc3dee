import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { kafkaToolOf } from "../../../dev/servers/toolbox/toolbox";
import type { SearchQuery } from "../../../src/core/contract/search";
import type { Session } from "../../../src/core/contract/system";
import { compileFilter } from "../../../src/features/search/filter";
import { NEVER } from "../../support/session";
import { at, withSession } from "../../systems/kafka/opened";
import { searchAll } from "../../systems/kafka/search/search-all";
import { withBroker } from "../broker";
import { type Haystack, peers } from "./peers";

const KEY = "the customer";

/** Small index files, of which a partition has two. */
const PROPERTIES = { "log.index.size.max.bytes": "65536", "num.partitions": "1" };

/**
 * One record among all of a topic, packed with lz4: ours against what else is there, in the same run.
 * @param lines the values, which are repeated
 */
export async function searchAtBroker(smoke: boolean, lines: readonly string[], needle: string): Promise<object> {
  const records = smoke ? 20_000 : 1_000_000;
  return withBroker({ name: "search", smoke, heap: "1500m", properties: PROPERTIES }, async (server) => {
    const results: Record<string, object> = {};
    for (const [topic, partitions] of [["few", 4] as const, ["many", smoke ? 20 : 10_000] as const]) {
      const haystack = { server, topic, records, needle };
      await fill(haystack, partitions, lines);
      const ours = await withSession({ brokers: server.brokers }, {}, async (session) => {
        const search = (query: SearchQuery, limit?: number) => measure(session, topic, query, limit);
        await search({ text: needle });
        return {
          whole: await search({ text: needle }),
          field: await search({ where: [{ field: "value.id", equals: needle }] }),
          // Ranges have no literal, so that every record is evaluated.
          expression: await search({ expression: `amount >= 0 and id >= "${needle}" and id <= "${needle}"` }),
          key: await search({ key: KEY }),
          newest: await search({ text: needle }, 1),
        };
      });
      results[topic] = { partitions, records, ours, ...(smoke ? {} : { others: await peers(haystack) }) };
    }
    return results;
  });
}

export async function fill(
  { server, topic, records, needle }: Haystack,
  partitions: number,
  lines: readonly string[],
): Promise<void> {
  const [bootstrap = ""] = server.brokers;
  const tool = (name: string, args: readonly string[], input?: string) =>
    kafkaToolOf(server, `org.apache.kafka.tools.${name}`, args, input);
  const ends = await tool("GetOffsetShell", ["--bootstrap-server", bootstrap, "--topic", topic]).catch(() => "");
  if (ends.includes(`${topic}:`)) return;
  // The controller refuses to make 10,000 partitions at once.
  for (let made = 0; made < partitions; ) {
    const change = made ? "--alter" : "--create";
    made = Math.min(partitions, made + 5_000);
    await tool("TopicCommand", ["--bootstrap-server", bootstrap, change, "--topic", topic, "--partitions", `${made}`]);
  }
  const file = join(server.dir, "orders.txt");
  writeFileSync(file, lines.join("\n"));
  const produce = (count: number) =>
    tool("ProducerPerformance", [
      ...["--topic", topic, "--num-records", `${count}`, "--payload-file", file, "--throughput", "-1"],
      ...["--producer-props", `bootstrap.servers=${bootstrap}`, "compression.type=lz4"],
    ]);
  const last = Math.floor(records / 200);
  await produce(records - last - 1);
  const wanted = `${KEY}\t${(lines[0] ?? "").replace(/"id":"[^"]*"/, `"id":"${needle}"`)}\n`;
  const keyed = ["--reader-property", "parse.key=true"];
  await tool("ConsoleProducer", ["--bootstrap-server", bootstrap, "--topic", topic, ...keyed], wanted);
  await produce(last);
}

/** Milliseconds until everything was searched; with a `limit` of 1 until the record was found. */
async function measure(session: Session, topic: string, query: SearchQuery, limit = 100): Promise<object> {
  const delay = monitorEventLoopDelay({ resolution: 1 });
  delay.enable();
  const [before, begin] = [process.cpuUsage(), performance.now()];
  const request = { filter: compileFilter(query), limit };
  const hits =
    limit > 1
      ? (await searchAll(session.search, ["topics", topic], request)).hits
      : (await session.search?.search(at("topics", topic), request, NEVER))?.hits;
  const ms = Math.round(performance.now() - begin);
  const { user, system } = process.cpuUsage(before);
  delay.disable();
  if (hits?.length !== 1) throw new Error(`${hits?.length} hits instead of one`);
  return { ms, processorMs: Math.round((user + system) / 1_000), delayP99Ms: Math.round(delay.percentile(99) / 1e6) };
}
