import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { KEEP_EXAMPLES, SetupProblem } from "../servers/cluster";
import { CLUSTER, LIBS } from "../servers/folders";
import { startKafka, stopKafka } from "../servers/kafka";
import { type Daemon, daemonsIn, freePort, stop } from "../servers/process";
import { MASTER_NAME, startSentinels } from "../servers/redis-sentinel";
import type { NeighbourConnection } from "../servers/shared";
import { fillOrders } from "./examples";

/** The name of the profile, and of these servers in `StartRecord.owns`. */
export const REPLICATED = "replicated";

const [MIN_NODES, MAX_NODES] = [2, 5];

export interface Replicated {
  readonly connections: readonly NeighbourConnection[];
  /** how to stop a node and watch it */
  readonly instructions: string;
}

/** The value of `--nodes`; undefined if the single servers are enough. */
export function parseNodes(typed: string | undefined): number | undefined {
  if (typed === undefined || typed === "1") return undefined;
  const nodes = Number(typed);
  if (Number.isInteger(nodes) && nodes >= MIN_NODES && nodes <= MAX_NODES) return nodes;
  throw new SetupProblem([`--nodes must be a number from 1 to ${MAX_NODES}, not “${typed}”. Try: --nodes 3`]);
}

/** Starts a replicated Redis and Kafka with example data beside the single servers, or the nodes that were stopped. */
export async function startReplicated(nodes: number, progress: (line: string) => void): Promise<Replicated> {
  // The voters of a KRaft quorum are fixed, so each size has its own data.
  const dir = join(CLUSTER, `${REPLICATED}-${nodes}`);
  const log = (line: string) => progress(`Replicated: ${line}`);
  const began = Date.now();
  const copies = Math.min(nodes, 3);
  const [redis, kafka] = await Promise.all([
    startSentinels({ libs: LIBS, dir: join(dir, "redis"), nodes, log }),
    startKafka({
      libs: LIBS,
      dir: join(dir, "kafka"),
      port: await freePort(),
      controllerPort: await freePort(),
      nodes,
      controllers: nodes % 2 ? nodes : nodes - 1,
      heap: "384m",
      properties: {
        ...KEEP_EXAMPLES,
        "default.replication.factor": `${copies}`,
        "min.insync.replicas": `${copies - 1}`,
      },
      log,
    }),
  ]);
  await fillOrders({ redis: { port: redis.master, dir: join(dir, "redis") }, kafka }, log);
  log(`${nodes} nodes each of Redis and Kafka are ready (${((Date.now() - began) / 1_000).toFixed(1)} s)`);
  const [sentinel, ...sentinels] = redis.sentinels.map((port) => `127.0.0.1:${port}`);
  const commands = [
    [`npm run servers -- stop kafka-${nodes}`, `stops broker ${nodes}`],
    [`npm run servers -- stop redis-${redis.master}`, "stops the Redis master; Sentinel promotes a replica"],
    [`npm run servers -- up --nodes ${nodes}`, "starts the stopped nodes again"],
  ];
  return {
    connections: [
      { system: "redis", url: `redis://${sentinel}`, master: MASTER_NAME, sentinels },
      { system: "kafka", brokers: kafka.brokers },
    ],
    instructions: [
      `To watch a node fail, run “Cluster Health” on the profile “${REPLICATED}”, then in another terminal:`,
      ...commands.map(([command = "", effect]) => `  ${command.padEnd(38)} ${effect}`),
    ].join("\n"),
  };
}

const foldersOf = (system: "redis" | "kafka"): string[] =>
  (existsSync(CLUSTER) ? readdirSync(CLUSTER) : [])
    .filter((name) => name.startsWith(`${REPLICATED}-`))
    .map((name) => join(CLUSTER, name, system));

export const replicatedNodes = (): Daemon[] => [...foldersOf("kafka"), ...foldersOf("redis")].flatMap(daemonsIn);

export async function stopNode(name: string | undefined): Promise<void> {
  const nodes = replicatedNodes();
  const node = nodes.find((one) => one.name === name);
  if (node) return stop(node);
  throw new SetupProblem([
    nodes.length
      ? `Name one of the running nodes: ${nodes.map((one) => one.name).join(", ")}`
      : "No replicated node is running. Start them with: npm start -- --nodes 3",
  ]);
}

/** Returns whether any node was running. The data stay. */
export async function stopReplicated(): Promise<boolean> {
  const wasRunning = replicatedNodes().length > 0;
  const stopRedis = async () => {
    // Sentinels first, or they would begin a failover.
    for (const role of ["sentinel", "redis"]) {
      const nodes = replicatedNodes().filter(({ name }) => name.startsWith(role));
      await Promise.all(nodes.map((node) => stop(node)));
    }
  };
  await Promise.all([...foldersOf("kafka").map(stopKafka), stopRedis()]);
  return wasRunning;
}
