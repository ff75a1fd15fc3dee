// Measures each operation through each interface that offers it, at a usual size and at ten times that.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LIBS, LOCAL } from "../../../dev/servers/folders";
import { startHdfs, stopHdfs } from "../../../dev/servers/hdfs";
import { freePort } from "../../../dev/servers/process";
import type { HdfsServer, KafkaServer } from "../../../dev/servers/shared";
import { OPERATIONS } from "../../../src/observer/operations/operations";
import { Files } from "../../systems/hdfs/files";
import { Tools } from "../../systems/kafka/tools";
import { ownServer, writer } from "../../systems/redis/own-server";
import { type OpenedWorkbench, openWorkbench } from "../../workbench/browser";
import { withBroker } from "../broker";
import { tenths } from "../figures";
import type { BenchOptions } from "../options";
import { buildObserver } from "../processes";
import { CELLS, type Cell, OTHER_CELLS } from "./cells";
import { type Amounts, fillHdfs, fillKafka, fillRedis, USUAL } from "./data";
import { driveEditor } from "./editor";
import { listPrograms, type Usage } from "./programs";

const INTERFACES = ["cli", "api", "mcp", "editor"];
const START = "profiles.start";
/** A smaller cost counts as this one in a ratio, since loading a client takes about as long. */
const MIN_COST_MS = 250;

interface Named {
  readonly name: string;
  readonly operation: string;
  readonly cell: Cell;
}

/** By cell and interface. */
type Figures = Record<string, Record<string, Usage & { readonly redisCommands: number }>>;

async function measureAll(
  servers: { readonly kafka: KafkaServer; readonly hdfs: HdfsServer },
  amounts: Amounts,
  cells: readonly Named[],
  interfaces: readonly string[],
  failed: string[],
): Promise<Figures> {
  const redis = await ownServer(["--save", ""], "bench-sweep");
  const [client, tools] = [writer(redis), new Tools(servers.kafka)];
  const needs = (system: string) => cells.some(({ cell }) => cell.path.startsWith(system));
  const countCommands = async () => Number(/total_commands_processed:(\d+)/.exec(await client.info("stats"))?.[1]);
  let workbench: OpenedWorkbench | undefined;
  try {
    if (needs("redis")) await fillRedis(client, amounts);
    if (needs("kafka")) await fillKafka(tools, amounts);
    if (needs("hdfs")) await fillHdfs(new Files(servers.hdfs), amounts);
    const connections = [
      { system: "redis", url: redis.url, allowTrace: true },
      { system: "kafka", brokers: servers.kafka.brokers },
      { system: "hdfs", url: servers.hdfs.url, user: "hdfs", allowTrace: true },
    ];
    const profiles = [{ name: "sweep", access: "edit", agents: true, connections }];
    const file = join(redis.dir, "profiles.json");
    writeFileSync(file, JSON.stringify(profiles));
    const figures: Figures = Object.fromEntries(cells.map(({ name }) => [name, {}]));
    for (const kind of interfaces) {
      // A poll would run beside the work that is measured.
      const settings = { "clusterObserver.liveTrees": "never", "clusterObserver.profiles": profiles };
      if (kind === "editor") workbench = await openWorkbench({ settings });
      const measure = workbench ? driveEditor(workbench) : listPrograms(file, OPERATIONS)[kind];
      for (const { name, operation, cell } of cells) {
        const before = await countCommands();
        const usage = await measure?.(operation, cell).catch((error: unknown) => {
          console.error(name, kind, error);
          failed.push(`${name}.${kind}`);
        });
        if (!usage) continue;
        const redisCommands = (await countCommands()) - before - 1;
        const rounded = { ...usage, cpuMs: Math.round(usage.cpuMs), peakMB: Math.round(usage.peakMB), redisCommands };
        figures[name] = { ...figures[name], [kind]: rounded };
        console.error(name, kind, JSON.stringify(rounded));
      }
    }
    return figures;
  } finally {
    await workbench?.close();
    client.disconnect();
    await Promise.all([redis.stop(), tools.cleanUp()]);
  }
}

/** The CPU time beyond the interface's start. */
const findCost = (figures: Figures, name: string, kind: string): number =>
  Math.max(MIN_COST_MS, (figures[name]?.[kind]?.cpuMs ?? 0) - (figures[START]?.[kind]?.cpuMs ?? 0));

/** A part is an interface, or a word of the cells' names: `sweep:count,fields,mcp`. */
export async function run({ smoke, parts = [] }: BenchOptions): Promise<object> {
  const words = parts.filter((part) => !INTERFACES.includes(part));
  const named = INTERFACES.filter((kind) => parts.includes(kind));
  const cells = Object.entries({ ...CELLS, ...OTHER_CELLS })
    .flatMap(([operation, own]) =>
      Object.entries(own).map(([place, cell]) => ({ name: `${operation}.${place}`, operation, cell })),
    )
    .filter(({ name }) => name === START || !words.length || words.some((word) => name.includes(word)));
  const scale = (factor: number) =>
    Object.fromEntries(
      Object.entries(USUAL).map(([name, amount]) => [name, Math.ceil(amount * factor * (smoke ? 0.03 : 1))]),
    ) as Amounts;
  await buildObserver(smoke);
  const dir = join(LOCAL, "bench", "sweep-hdfs");
  try {
    const hdfs = await startHdfs({ libs: LIBS, dir, httpPort: await freePort(), rpcPort: await freePort() });
    return await withBroker({ name: "sweep", smoke }, async (kafka) => {
      const interfaces = named.length ? named : INTERFACES;
      const failed: string[] = [];
      const usual = await measureAll({ kafka, hdfs }, scale(1), cells, interfaces, failed);
      const tenfold = await measureAll({ kafka, hdfs }, scale(10), cells, interfaces, failed);
      if (failed.length) throw new Error(`These cells failed: ${failed.join(", ")}`);
      const rows = Object.entries(tenfold).flatMap(([name, sides]) => {
        const cheapest = Math.min(...Object.keys(sides).map((kind) => findCost(tenfold, name, kind)));
        return Object.keys(sides).map((kind) => {
          const cost = findCost(tenfold, name, kind);
          const ratios = { growth: tenths(cost / findCost(usual, name, kind)), toCheapest: tenths(cost / cheapest) };
          return [`${name}.${kind}`, { ...ratios, usual: usual[name]?.[kind], tenfold: sides[kind] }];
        });
      });
      return Object.fromEntries(rows);
    });
  } finally {
    await stopHdfs(dir);
  }
}
