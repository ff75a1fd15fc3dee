// Compares the CPU time of an agent's search or count with that of the same call without a mask.
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { REPOSITORY } from "../../dev/servers/folders";
import { Tools } from "../systems/kafka/tools";
import { ownServer, writer } from "../systems/redis/own-server";
import { withBroker } from "./broker";
import { type BenchOptions, selectParts } from "./options";
import { buildObserver, measureProcess } from "./processes";
import { alternate, planRounds } from "./rounds";

const CLI = join(REPOSITORY, "dist", "cli.js");
const STATUSES = ["paid", "open", "shipped", "canceled"];
const BATCH = 1_000;

/** About 250 bytes. One in 10,000 has the text that is searched for. */
const toSmall = (at: number) =>
  JSON.stringify({
    id: `order-${at}`,
    status: STATUSES[at % 4],
    total: at % 500,
    customer: { name: `Customer ${at % 977}`, email: `c${at % 977}@example.com` },
    reference: randomUUID(),
    note: at % 10_000 === 77 ? "needle in this order" : "Leave the parcel with the neighbor on the ground floor",
  });

/** About 8 KB. */
const toLarge = (at: number) =>
  JSON.stringify({
    ...JSON.parse(toSmall(at)),
    items: Array.from({ length: 100 }, (_, item) => ({ id: randomUUID(), name: `Product number ${item}`, n: 1 })),
  });

const DATA = {
  records: { path: "kafka/topics/masking" },
  keys: { path: "redis/0/small:/" },
  large: { path: "redis/0/large:/" },
  hash: { path: "redis/0/hash", entries: true },
};

const QUERIES = {
  count: { tool: "count", input: { by: ["status"] }, flags: ["--by", "status"] },
  text: { tool: "search", input: { text: "needle" }, flags: ["--text", "needle"] },
  id: { tool: "search", input: { expression: 'id = "order-77"' }, flags: ["--where", "id=order-77"] },
  // Every item has the text, so each is masked in full.
  countText: { tool: "count", input: { text: "order" }, flags: ["--text", "order"] },
};

/** One call of the MCP server, which ends with its input. */
const CLIENT = `
coproc SERVER { exec "$0" "$1" mcp --profiles "$2"; }
pid=$SERVER_PID
printf '%s\\n' "$3" "$4" "$5" >&"\${SERVER[1]}"
read -r greeting <&"\${SERVER[0]}" && read -r answer <&"\${SERVER[0]}" && printf '%s' "$answer"
exec {SERVER[1]}>&-
wait $pid`;

async function measureAgent(profiles: string, name: string, input: object) {
  const hello = { protocolVersion: "2025-11-25", capabilities: {}, clientInfo: { name: "bench", version: "1" } };
  const messages = [
    { id: 1, method: "initialize", params: hello },
    { method: "notifications/initialized" },
    { id: 2, method: "tools/call", params: { name, arguments: input } },
  ].map((message) => JSON.stringify({ jsonrpc: "2.0", ...message }));
  const args = ["-c", CLIENT, process.execPath, CLI, profiles, ...messages];
  const { sample, output } = await measureProcess({ command: "bash", args });
  if (output.includes('"Error: ')) throw new Error(output);
  return { ...sample, complete: Number(output.includes("Status: complete")) };
}

async function fill(count: number, write: (numbers: readonly number[]) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < count; first += BATCH)
    await write(Array.from({ length: Math.min(BATCH, count - first) }, (_, at) => first + at));
}

async function fillRedis(redis: Redis, count: number): Promise<void> {
  await fill(count, (numbers) => redis.mset(numbers.flatMap((at) => [`small:${at}`, toSmall(at)])));
  await fill(count / 50, (numbers) => redis.mset(numbers.flatMap((at) => [`large:${at}`, toLarge(at)])));
  await fill(count, (numbers) => redis.hset("hash", ...numbers.flatMap((at) => [`order-${at}`, toSmall(at)])));
}

export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const count = smoke ? 500 : 100_000;
  await buildObserver(smoke);
  return withBroker({ name: "masking", smoke }, async (kafka) => {
    const server = await ownServer();
    const redis = writer(server);
    const tools = new Tools(kafka);
    const folder = mkdtempSync(join(tmpdir(), "co-bench-"));
    try {
      const profiles = join(folder, "profiles.json");
      const connections = [
        { system: "redis", url: `redis://127.0.0.1:${server.port}` },
        { system: "kafka", brokers: kafka.brokers },
      ];
      const profile = { name: "p", agents: { mask: ["email"] }, connections };
      writeFileSync(profiles, JSON.stringify({ "clusterObserver.profiles": [profile] }));
      await fillRedis(redis, count);
      await tools.createTopics({ topic: "masking", numPartitions: 1 });
      const toRecord = (at: number) => ({ value: toSmall(at), headers: { authorization: `Bearer ${randomUUID()}` } });
      await fill(count, (numbers) => tools.produce("masking", numbers.map(toRecord)));
      const cells = Object.entries(DATA).flatMap(([data, place]) =>
        Object.entries(QUERIES).map(([query, call]) => ({ name: `${data}.${query}`, ...place, ...call })),
      );
      const selected = selectParts(
        options,
        cells.map(({ name }) => name),
      );
      const results: Record<string, object> = {};
      for (const { name, path, tool, input, flags, ...rest } of cells.filter((cell) => selected.includes(cell.name))) {
        const address = `cluster://p/${path}`;
        const entries = "entries" in rest;
        const args = [CLI, tool, address, "--profiles", profiles, "--allow-trace", ...flags];
        const plain = { command: process.execPath, args: entries ? [...args, "--entries"] : args };
        results[name] = await alternate(
          {
            ours: () => measureAgent(profiles, tool, { address, allowTrace: true, entries, ...input }),
            plain: async () => (await measureProcess(plain)).sample,
          },
          planRounds(smoke, 3, 0),
        );
        console.error(name, JSON.stringify(results[name]));
      }
      return results;
    } finally {
      redis.disconnect();
      rmSync(folder, { recursive: true, force: true });
      await Promise.all([server.stop(), tools.cleanUp()]);
    }
  });
}
