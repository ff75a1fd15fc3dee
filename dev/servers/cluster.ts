import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { stopLiveConsumers } from "../shop/live-consumers";
import { stopLiveLocks } from "../shop/live-locks";
import { startHdfs, stopHdfs } from "./hdfs";
import { startKafka, stopKafka } from "./kafka";
import { assertOwnPort, chosenPort, portProblem, preferFree, TUTORIAL_PORTS } from "./ports";
import { daemonsIn, freePort, isListening } from "./process";
import { startRedis, stopRedis } from "./redis";
import { stopRegistry } from "./registry";
import type { Servers } from "./shared";
import { withStartLock } from "./start-lock";

export const SYSTEMS = ["Redis", "Kafka", "HDFS"] as const;
export type SystemName = (typeof SYSTEMS)[number];

export interface ClusterStart {
  /** the folder with data, logs and pid files of all three; data are kept between runs: `.local/cluster` */
  readonly dir: string;
  /** jars, kept between runs: `.local/lib` */
  readonly libs: string;
  /** "tutorial": 6379, 9092 and 9870, unless environment variables say otherwise · "free": any free ports */
  readonly ports: "tutorial" | "free";
  readonly progress?: (line: string) => void;
}

export interface Cluster extends Servers {
  /** the servers that this call started; the others were running already */
  readonly started: readonly SystemName[];
  /** Stops the servers that this call started. Their data stay. */
  stop(): Promise<void>;
}

/** Why servers do not run, with what the user can do. */
export type ServerProblems = Partial<Record<SystemName, string>>;

export interface PartialCluster extends Partial<Servers>, Pick<Cluster, "started" | "stop"> {
  readonly problems: ServerProblems;
}

/** A problem that the user can solve: one line each, which says how. */
export class SetupProblem extends Error {
  constructor(readonly lines: readonly string[]) {
    super(lines.join("\n"));
    this.name = "SetupProblem";
  }
}

interface Ports {
  readonly Redis: number;
  readonly Kafka: number;
  readonly HDFS: number;
  /** ports of Kafka's controller, of its schema registry and of the NameNode's RPC */
  readonly controller: number;
  readonly registry: number;
  readonly rpc: number;
}

/**
 * Starts a real Redis, Kafka and HDFS at the same time, or finds those that are already running in `dir`.
 * If one of them cannot start, stops those it has started and rejects with a `SetupProblem`.
 */
export async function startCluster(start: ClusterStart): Promise<Cluster> {
  const { problems, ...cluster } = await startPartialCluster(start);
  if (hasAllServers(cluster)) return cluster;
  await cluster.stop();
  throw new SetupProblem([...new Set(Object.values(problems))]);
}

export const hasAllServers = <T extends Partial<Servers>>(servers: T): servers is T & Servers =>
  Boolean(servers.redis && servers.kafka && servers.hdfs);

/**
 * Like `startCluster`, but goes on without the servers that cannot be fetched or started. A port in use still rejects,
 * because the example programs would write to whatever listens there.
 * @param unavailable the servers not to try
 */
export async function startPartialCluster(
  { dir, libs, ports: wanted, progress = () => {} }: ClusterStart,
  unavailable: ServerProblems = {},
): Promise<PartialCluster> {
  const folder = resolve(dir);
  return withStartLock(folder, progress, async () => {
    const started = SYSTEMS.filter((name) => !isRunning(folder, name));
    const ports = await choosePorts(folder, wanted, started);
    const stop = async () => void (await Promise.all(started.map((name) => STOP[name](folderOf(folder, name)))));
    const problems = { ...unavailable };
    const begin = async <T>(name: SystemName, start: (context: Context) => Promise<T>): Promise<T | undefined> => {
      if (problems[name]) return undefined;
      const log = (line: string) => progress(`${name}: ${line}`);
      const began = Date.now();
      try {
        const server = await start({ libs: resolve(libs), dir: folderOf(folder, name), log });
        await assertOwnPort(name, ports[name], daemonsIn(folderOf(folder, name)));
        const seconds = ((Date.now() - began) / 1_000).toFixed(1);
        log(`${started.includes(name) ? "ready" : "runs already"} on localhost:${ports[name]} (${seconds} s)`);
        return server;
      } catch (error) {
        problems[name] = error instanceof Error ? error.message : String(error);
        // One of its processes may be running.
        if (started.includes(name)) await STOP[name](folderOf(folder, name));
        return undefined;
      }
    };
    const [redis, kafka, hdfs] = await Promise.all([
      begin("Redis", (context) => startRedis({ ...context, port: ports.Redis })),
      begin("Kafka", (context) =>
        startKafka({
          ...context,
          port: ports.Kafka,
          controllerPort: ports.controller,
          properties: KEEP_EXAMPLES,
        }),
      ),
      begin("HDFS", (context) => startHdfs({ ...context, httpPort: ports.HDFS, rpcPort: ports.rpc })),
    ]);
    const registry = { dir: registryOf(folderOf(folder, "Kafka")), port: ports.registry };
    const shop = wanted === "tutorial" ? { registry } : {};
    return { redis, kafka, hdfs, ...shop, problems, started, stop };
  });
}

interface Context {
  readonly libs: string;
  readonly dir: string;
  readonly log: (line: string) => void;
}

/** The largest value that Kafka accepts. */
const FOR_EVER = "2147483647";

/** Broker settings that keep the example groups and transactions from expiring. */
export const KEEP_EXAMPLES = {
  // By default Kafka deletes the offsets of an empty group after a week, and a group without offsets after 10 minutes.
  "offsets.retention.minutes": FOR_EVER,
  "offsets.retention.check.interval.ms": FOR_EVER,
  // By default Kafka aborts an open transaction after 15 minutes.
  "transaction.max.timeout.ms": FOR_EVER,
};

/** Stops the named servers in `dir`, whoever started them, and returns which were running. Their data stay. */
export async function stopCluster(dir: string, names: readonly SystemName[] = SYSTEMS): Promise<SystemName[]> {
  const found = names.filter((name) => isRunning(dir, name));
  await Promise.all(names.map((name) => STOP[name](folderOf(dir, name))));
  return found;
}

export interface Status {
  readonly name: SystemName;
  readonly pids: readonly number[];
  /** undefined before the first start */
  readonly port?: number;
  readonly answers: boolean;
}

export async function clusterStatus(dir: string): Promise<Status[]> {
  const ports = knownPorts(dir);
  return Promise.all(
    SYSTEMS.map(async (name) => {
      const pids = daemonsIn(folderOf(dir, name)).map(({ pid }) => pid);
      const port = ports?.[name];
      return { name, pids, port, answers: pids.length > 0 && port !== undefined && (await isListening(port)) };
    }),
  );
}

/** The consumers of the example shop stop before the brokers do. */
async function stopKafkaAndLiving(dir: string): Promise<void> {
  await Promise.all([stopLiveConsumers(dir), stopRegistry(registryOf(dir))]);
  await stopKafka(dir);
}

const registryOf = (kafkaDir: string): string => join(kafkaDir, "registry");

async function stopRedisAndLiving(dir: string): Promise<void> {
  await stopLiveLocks(dir);
  await stopRedis(dir);
}

const STOP = { Redis: stopRedisAndLiving, Kafka: stopKafkaAndLiving, HDFS: stopHdfs };

const folderOf = (dir: string, name: SystemName): string => join(resolve(dir), name.toLowerCase());

const isRunning = (dir: string, name: SystemName): boolean => daemonsIn(folderOf(dir, name)).length > 0;

const portsFile = (dir: string): string => join(dir, "ports.json");

function knownPorts(dir: string): Ports | undefined {
  const file = portsFile(dir);
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Ports) : undefined;
}

/** Running servers keep their ports. Throws, with all problems at once, if the port of another one is not free. */
export async function choosePorts(
  dir: string,
  wanted: "tutorial" | "free",
  toStart: readonly SystemName[],
): Promise<Ports> {
  const known = knownPorts(dir);
  const problems: (string | undefined)[] = [];
  const choose = async (name: SystemName): Promise<number> => {
    if (known && !toStart.includes(name)) return known[name];
    if (wanted === "free") return freePort();
    const { variable } = TUTORIAL_PORTS[name];
    const port = chosenPort(TUTORIAL_PORTS[name]);
    problems.push(await portProblem(name, port, variable));
    return port;
  };
  const inner = async (name: SystemName, running: number | undefined, usual: number) => {
    if (running && !toStart.includes(name)) return running;
    // A usual port stays unbound for a while, so only the start that has the system's usual main port may count on it.
    const isUsual = wanted === "tutorial" && chosenPort(TUTORIAL_PORTS[name]) === TUTORIAL_PORTS[name].port;
    return isUsual ? preferFree(usual) : freePort();
  };
  const ports = {
    Redis: await choose("Redis"),
    Kafka: await choose("Kafka"),
    HDFS: await choose("HDFS"),
    controller: await inner("Kafka", known?.controller, 9093),
    registry: await inner("Kafka", known?.registry, 8081),
    rpc: await inner("HDFS", known?.rpc, 8020),
  };
  const lines = problems.filter((problem) => problem !== undefined);
  if (lines.length) throw new SetupProblem(lines);
  mkdirSync(dir, { recursive: true });
  writeFileSync(portsFile(dir), `${JSON.stringify(ports)}\n`);
  return ports;
}
