import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import { type Daemon, freePort, isListening, launch, running, waitUntil } from "./process";
import { redisServerProgram } from "./redis";

export const MASTER_NAME = "shop";
const SENTINELS = 3;

export interface SentinelStart {
  readonly libs: string;
  /** the folder with data, configuration, logs and pid files; data and roles are kept between runs */
  readonly dir: string;
  /** the master and its replicas */
  readonly nodes: number;
  readonly log?: (line: string) => void;
}

export interface SentinelServers {
  /** ports; the processes are named `redis-<port>` and `sentinel-<port>` */
  readonly nodes: readonly number[];
  readonly sentinels: readonly number[];
}

/** Starts a master with replicas and three Sentinels, or those of them that are not running. */
export async function startSentinels({
  libs,
  dir,
  nodes,
  log,
}: SentinelStart): Promise<SentinelServers & { readonly master: number }> {
  mkdirSync(dir, { recursive: true });
  const servers = await choosePorts(dir, nodes);
  const command = await redisServerProgram(libs, log);
  const start = async (role: "redis" | "sentinel", port: number, lines: readonly string[]): Promise<Daemon> => {
    const name = `${role}-${port}`;
    const found = running(name, dir);
    if (found) return found;
    if (await isListening(port)) throw new Error(`Port ${port} is in use: ${name} cannot start there.`);
    const file = join(dir, name, "redis.conf");
    mkdirSync(join(dir, name), { recursive: true });
    // Each failover rewrites these files, so that a restart keeps the roles.
    if (!existsSync(file)) writeFileSync(file, [`port ${port}`, "bind 127.0.0.1", ...lines, ""].join("\n"));
    const args = role === "sentinel" ? [file, "--sentinel"] : [file];
    const daemon = await launch({ name, dir, command, args, cwd: join(dir, name) });
    await waitUntil(daemon, () => isListening(port));
    return daemon;
  };
  const [first] = servers.nodes;
  for (const port of servers.nodes) {
    const replicaOf = port === first ? [] : [`replicaof 127.0.0.1 ${first}`];
    await start("redis", port, ["appendonly yes", 'save ""', "repl-diskless-sync-delay 0", ...replicaOf]);
  }
  const monitor = [
    `sentinel monitor ${MASTER_NAME} 127.0.0.1 ${first} 2`,
    `sentinel down-after-milliseconds ${MASTER_NAME} 3000`,
    `sentinel failover-timeout ${MASTER_NAME} 10000`,
  ];
  let master = 0;
  const daemons = await Promise.all(servers.sentinels.map((port) => start("sentinel", port, monitor)));
  for (const [index, daemon] of daemons.entries()) {
    await waitUntil(daemon, async () => {
      const told = await masterOf(servers.sentinels[index] ?? 0);
      master = Number(told.get("port"));
      const counts = [told.get("num-slaves"), told.get("num-other-sentinels")].map(Number);
      return told.get("flags") === "master" && `${counts}` === `${[nodes - 1, SENTINELS - 1]}`;
    });
  }
  return { ...servers, master };
}

/** The ports never change, since the configuration files name them. */
async function choosePorts(dir: string, nodes: number): Promise<SentinelServers> {
  const file = join(dir, "ports.json");
  if (existsSync(file)) return JSON.parse(readFileSync(file, "utf8")) as SentinelServers;
  const ports: number[] = [];
  while (ports.length < nodes + SENTINELS) ports.push(await freePort());
  const servers = { nodes: ports.slice(0, nodes), sentinels: ports.slice(nodes) };
  writeFileSync(file, JSON.stringify(servers));
  return servers;
}

async function masterOf(port: number): Promise<ReadonlyMap<string, string>> {
  const sentinel = new Redis({ host: "127.0.0.1", port, retryStrategy: () => null, commandTimeout: 2_000 });
  // The command that fails reports the same error.
  sentinel.on("error", () => {});
  try {
    const fields = (await sentinel.call("SENTINEL", "MASTER", MASTER_NAME)) as string[];
    return new Map(fields.flatMap((name, at) => (at % 2 ? [] : [[name, fields[at + 1] ?? ""] as const])));
  } finally {
    sentinel.disconnect();
  }
}
