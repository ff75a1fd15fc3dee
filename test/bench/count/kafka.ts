import assert from "node:assert/strict";
import { join } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import { kafkaToolOf } from "../../../dev/servers/toolbox/toolbox";
import { MAX_GROUPS } from "../../../src/features/count/groups";
import { withBroker } from "../broker";
import { buildObserver, measureProcess } from "../processes";
import { runUsualCell } from "../search/usual-cell";

const BROKER = { name: "count", heap: "512m", properties: { "num.partitions": "4" } };

/** Counts the orders of a topic by a field. */
export const compareWithKcat = (smoke: boolean): Promise<object> => runUsualCell("count", smoke);

const WRITE_KEYS = `
for (let first = 0; first < ${MAX_GROUPS}; first += 10_000) {
  const line = (_, index) => crypto.randomUUID() + '|{"total":' + (index % 1_000) / 4 + "}\\n";
  fs.writeFileSync(1, Array.from({ length: 10_000 }, line).join(""));
}`;

const COUNT_KEYS = `
const [file, brokers] = process.argv.slice(1);
const profiles = [{ name: "bench", connections: [{ system: "kafka", brokers: [brokers] }] }];
const { api, close } = require(file).openObserver({ profiles, timeoutMs: 60000 });
const delay = perf_hooks.monitorEventLoopDelay({ resolution: 5 });
delay.enable();
api.count("cluster://bench/kafka/topics/keys", { by: ["key"], measure: "total" }).then(({ distinct, complete }) => {
  const peakMb = Math.round(process.resourceUsage().maxRSS / 1024);
  console.log(JSON.stringify({ distinct, complete, peakMb, longestBlockMs: Math.round(delay.max / 1e6) }));
}).finally(close);`;

/** The memory of a whole process at the limit: a group with a measure for each UUID key of a topic. */
export async function countDistinctKeys(): Promise<object> {
  await buildObserver(false);
  return withBroker({ ...BROKER, smoke: false }, async (server) => {
    const [broker = ""] = server.brokers;
    const topics = (...args: string[]) =>
      kafkaToolOf(server, "org.apache.kafka.tools.TopicCommand", ["--bootstrap-server", broker, ...args]);
    if (!/^keys$/m.test(await topics("--list"))) {
      await topics("--create", "--topic", "keys");
      const suffix = `| kcat -P -b ${broker} -t keys -K '|' -z lz4 -X enable.idempotence=true`;
      await measureProcess({ command: process.execPath, args: ["-e", WRITE_KEYS], suffix });
    }
    const args = ["-e", COUNT_KEYS, join(REPOSITORY, "dist", "observer.js"), broker];
    const { sample, output } = await measureProcess({ command: process.execPath, args });
    const { distinct, complete, ...figures } = JSON.parse(output);
    assert.deepEqual([distinct, complete], [MAX_GROUPS, true]);
    return { ...sample, ...figures };
  });
}
