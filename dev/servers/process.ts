import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect as tcp } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { recordProcess } from "./ledger";
import { pollIntervalMs, pollSync } from "./polling";
import { ownedPorts } from "./port-blocks";

/** A server that this project started in its own process group. Its pid file and log are in `dir`. */
export interface Daemon {
  readonly name: string;
  readonly dir: string;
  readonly pid: number;
}

export interface Launch {
  readonly name: string;
  /** holds `<name>.pid` and `<name>.log` */
  readonly dir: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

let ending = false;

/** Prevents further launches, so that stopping all servers does not race with a start. */
export function refuseLaunches(): void {
  ending = true;
}

/** Starts a detached server, which can outlive this process and be stopped as a group. */
export async function launch({ name, dir, command, args, env, cwd }: Launch): Promise<Daemon> {
  if (ending) throw new Error(`${name} is not started: all servers are being stopped.`);
  mkdirSync(dir, { recursive: true });
  const log = openSync(join(dir, `${name}.log`), "a");
  try {
    const child = spawn(command, args, { detached: true, stdio: ["ignore", log, log], env: env ?? process.env, cwd });
    await started(child, command);
    child.unref();
    const pid = child.pid ?? 0;
    const born = birth(pid);
    recordProcess({ pid, born, dir });
    writeFileSync(join(dir, `${name}.pid`), `${pid}\n${born}\n`);
    return { name, dir, pid };
  } finally {
    closeSync(log);
  }
}

function started(child: ChildProcess, command: string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.once("spawn", resolve);
    child.once("error", (cause) => reject(new Error(`Cannot run ${command}: ${cause.message}`, { cause })));
  });
}

/** The server that an earlier run left in `dir`, if it is still running. */
export function running(name: string, dir: string): Daemon | undefined {
  try {
    const [pid, born] = readFileSync(join(dir, `${name}.pid`), "utf8").split("\n");
    const daemon = { name, dir, pid: Number(pid) };
    // After a reboot the pid may belong to another program, which must not be stopped.
    return daemon.pid > 0 && isAlive(daemon.pid) && (!born || born === birth(daemon.pid)) ? daemon : undefined;
  } catch {
    return undefined;
  }
}

/** All running servers with a pid file in `dir`. */
export function daemonsIn(dir: string): Daemon[] {
  if (!existsSync(dir)) return [];
  const names = readdirSync(dir).filter((file) => file.endsWith(".pid"));
  return names.flatMap((file) => running(file.slice(0, -".pid".length), dir) ?? []);
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    const state = processState(pid);
    // Its first thread may have ended while others still hold the ports.
    return state?.[0] !== "Z" || Number(state[17]) > 1;
  } catch {
    return false;
  }
}

/** The start time of a process as the system reports it, to tell it from a later one with the same pid. */
export function birth(pid: number): string {
  const ticks = processState(pid)?.[19];
  if (ticks) return `${readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim()} ${ticks}`;
  try {
    return execFileSync("ps", ["-o", "lstart=", "-p", `${pid}`], { encoding: "utf8" }).trim();
  } catch {
    return "";
  }
}

/** Linux: the fields after the program's name in /proc/<pid>/stat. A thread's ID gives that thread's state. */
function processState(pid: number): string[] | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  } catch {
    return undefined;
  }
}

/** Stops the whole process group with SIGTERM, and after `timeoutMs` ms with SIGKILL. */
export async function stop(daemon: Daemon, timeoutMs = 15_000): Promise<void> {
  signalGroup(daemon.pid, "SIGTERM");
  for (let waited = 0; isAlive(daemon.pid); waited += 50) {
    if (waited >= timeoutMs) signalGroup(daemon.pid, "SIGKILL");
    if (waited >= timeoutMs + 5_000) throw new Error(`${daemon.name} (pid ${daemon.pid}) does not end.`);
    await sleep(50);
  }
  rmSync(join(daemon.dir, `${daemon.name}.pid`), { force: true });
}

/** Ends the whole process group at once, as a crash does. */
export function kill(daemon: Daemon): Promise<void> {
  signalGroup(daemon.pid, "SIGKILL");
  return stop(daemon);
}

/** Sends a signal to every process of the group; SIGSTOP and SIGCONT freeze and continue a server. */
export function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
  if (signal === "SIGSTOP") waitUntilFrozen(pid);
}

const FREEZE_TIMEOUT_MS = 60_000;
const FREEZE_POLL_MS = 1;

/** A server's threads keep answering after SIGSTOP, until the one that got the signal is scheduled. */
function waitUntilFrozen(pid: number): void {
  const isAwake = (thread: number) => /[RS]/.test(processState(thread)?.[0] ?? "");
  const isFrozen = () => !listThreads(pid).some(isAwake);
  if (!pollSync(isFrozen, FREEZE_TIMEOUT_MS, FREEZE_POLL_MS)) throw new Error(`The process ${pid} does not freeze.`);
}

/** Linux: the IDs of a process's threads. */
function listThreads(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    return [];
  }
}

/** How long a server may take to start. It only ends what hangs: on a busy machine, a start can take minutes. */
export const START_TIMEOUT_MS = 600_000;

/**
 * Polls `ready` until it returns true. Rejects with the last lines of the log if the server ends or the time is over.
 * @param peers other servers without which it cannot become ready
 */
export async function waitUntil(
  daemon: Daemon,
  ready: () => Promise<boolean>,
  peers: readonly Daemon[] = [],
): Promise<void> {
  for (const start = Date.now(); Date.now() - start < START_TIMEOUT_MS; await sleep(pollIntervalMs(start))) {
    const ended = [daemon, ...peers].find(({ pid }) => !isAlive(pid));
    if (ended) throw new Error(`${ended.name} ended while starting:\n${lastLines(ended)}`);
    if (await ready().catch(() => false)) return;
  }
  throw new Error(`${daemon.name} was not ready after ${START_TIMEOUT_MS / 1000} s:\n${lastLines(daemon)}`);
}

function lastLines(daemon: Daemon, lines = 15): string {
  const log = readFileSync(join(daemon.dir, `${daemon.name}.log`), "utf8");
  // One stack trace of Java would fill the excerpt.
  const messages = log.split("\n").filter((line) => line.trim() && !/^\s+(at |\.\.\. \d+ more)/.test(line));
  return messages.slice(-lines).join("\n") || "(its log is empty)";
}

const ports = ownedPorts();

/** A free port on 127.0.0.1. Each call returns another one, in this and in other processes. */
export async function freePort(): Promise<number> {
  const next = await ports.next();
  if (next.done) throw new Error("Every port from 10,000 to 20,000 is in use.");
  return next.value;
}

/** Whether something accepts connections at the port. */
export function isListening(port: number, host = "127.0.0.1"): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = tcp({ port, host, timeout: 1_000 });
    const answer = (yes: boolean) => {
      socket.destroy();
      resolve(yes);
    };
    socket.once("connect", () => answer(true));
    socket.once("error", () => answer(false));
    socket.once("timeout", () => answer(false));
  });
}
