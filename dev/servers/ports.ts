import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { type Daemon, freePort, isListening } from "./process";

const run = promisify(execFile);

/** The default ports, which the tutorials' programs expect. An environment variable overrides each of them. */
export const TUTORIAL_PORTS = {
  Redis: { port: 6379, variable: "CLUSTER_OBSERVER_REDIS_PORT" },
  Kafka: { port: 9092, variable: "CLUSTER_OBSERVER_KAFKA_PORT" },
  HDFS: { port: 9870, variable: "CLUSTER_OBSERVER_HDFS_PORT" },
} as const;

/** The port in an environment variable, or else `port`. */
export function chosenPort({ port, variable }: { port: number; variable: string }): number {
  const value = process.env[variable];
  if (!value) return port;
  const chosen = Number(value);
  if (Number.isInteger(chosen) && chosen > 0 && chosen < 65_536) return chosen;
  throw new Error(`${variable} is “${value}”: it must be a port, 1 to 65535.`);
}

/** One line that says which program uses the port and what to do; undefined if the port is free. */
export async function portProblem(name: string, port: number, variable: string): Promise<string | undefined> {
  if (!(await isListening(port))) return undefined;
  const other = port + (port < 50_000 ? 10_000 : -10_000);
  const user = (await listener(port)) ?? "another program";
  return `Port ${port}, which ${name} needs, is in use by ${user}. End that, or choose another port: ${variable}=${other} (before the command).`;
}

/** `preferred` if it is free, else any free port. */
export async function preferFree(preferred: number): Promise<number> {
  return (await isListening(preferred)) ? freePort() : preferred;
}

/**
 * Throws if another program than the daemons, or their children, listens at a port. A port that was free may be taken
 * before its server has bound it, and the other program then passes the check for readiness.
 */
export async function assertOwnPort(name: string, port: number, daemons: readonly Daemon[]): Promise<void> {
  const user = await listener(port);
  const pid = /\(pid (\d+)\)$/.exec(user ?? "")?.[1];
  const group = pid && Number(await output("ps", ["-o", "pgid=", "-p", pid]));
  if (!group || daemons.some((daemon) => daemon.pid === group)) return;
  throw new Error(`Port ${port}, which ${name} needs, was taken by ${user}. Nothing was written there.`);
}

/** The program that listens on a port, if this user may see it: `redis-server (pid 812)`. */
export async function listener(port: number): Promise<string | undefined> {
  const lsof = await output("lsof", ["-nP", `-iTCP:${port}`, "-sTCP:LISTEN", "-Fpc"]);
  const byLsof = /p(\d+)\nc(.*)/.exec(lsof);
  if (byLsof) return `${byLsof[2]} (pid ${byLsof[1]})`;
  const ss = await output("ss", ["-ltnpH", `sport = :${port}`]);
  const bySs = /\("([^"]+)",pid=(\d+)/.exec(ss);
  return bySs ? `${bySs[1]} (pid ${bySs[2]})` : undefined;
}

async function output(command: string, args: readonly string[]): Promise<string> {
  try {
    return (await run(command, args, { timeout: 5_000 })).stdout;
  } catch {
    return "";
  }
}
