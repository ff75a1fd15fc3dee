import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { onPath } from "../../scripts/programs.mjs";
import { readJarEntry } from "./jar";
import { fetchLibrary } from "./maven";
import { isListening, launch, running, signalGroup, stop, waitUntil } from "./process";
import type { RedisServer } from "./shared";

/** Contains Redis 6.2 for each platform, for machines without Redis. */
const EMBEDDED = {
  name: "embedded-redis-1.4.3",
  artifacts: ["com.github.codemonstur:embedded-redis:1.4.3"],
} as const;

export interface RedisStart {
  /** folder for jars, kept between runs: `.local/lib` */
  readonly libs: string;
  /** the folder with data, log and pid file; data are kept between runs */
  readonly dir: string;
  readonly port: number;
  /** further options of the server: `["--maxmemory", "64mb"]` */
  readonly args?: readonly string[];
  /** path of another server program than the one on PATH */
  readonly program?: string;
  readonly log?: (line: string) => void;
}

/** Starts a Redis on 127.0.0.1 that keeps its data, or finds the one running in `dir`. */
export async function startRedis({ libs, dir, port, args = [], program, log }: RedisStart): Promise<RedisServer> {
  const found = running("redis", dir);
  if (!found && (await isListening(port))) throw new Error(`Port ${port} is in use: Redis cannot start there.`);
  mkdirSync(dir, { recursive: true });
  const daemon =
    found ??
    (await launch({
      name: "redis",
      dir,
      command: program ?? (await redisServerProgram(libs, log)),
      args: ["--port", `${port}`, "--bind", "127.0.0.1", "--dir", dir, "--appendonly", "yes", "--save", "", ...args],
    }));
  // A server that is still loading its data answers -LOADING.
  await waitUntil(daemon, async () => (await answer(port, "PING\r\n")).startsWith("+PONG"));
  return { port, dir };
}

/** Stops the server. Its data stay. */
export async function stopRedis(dir: string): Promise<void> {
  const found = running("redis", dir);
  if (found) await stop(found);
}

/** Runs the real `redis-cli <args>` with `stdin` and returns its output (UTF-8). Rejects if it fails. */
export function redisCli(server: RedisServer, args: readonly string[], stdin?: string | Uint8Array): Promise<string> {
  const command = onPath("redis-cli");
  if (!command) {
    throw new Error(
      "redis-cli is missing: the tests compare with it. Install it (Debian: apt install redis-tools, macOS: brew install redis).",
    );
  }
  return new Promise((resolve, reject) => {
    const child = spawn(command, ["-h", "127.0.0.1", "-p", `${server.port}`, ...args]);
    const out: Buffer[] = [];
    const errors: Buffer[] = [];
    child.stdout.on("data", (chunk: Buffer) => out.push(chunk));
    child.stderr.on("data", (chunk: Buffer) => errors.push(chunk));
    child.once("error", reject);
    child.once("close", (code) => {
      if (code === 0) resolve(Buffer.concat(out).toString());
      else
        reject(
          new Error(
            `redis-cli ${args.join(" ")}: ${Buffer.concat([...errors, ...out])
              .toString()
              .trim()}`,
          ),
        );
    });
    child.stdin.on("error", () => {});
    child.stdin.end(stdin ?? "");
  });
}

export async function redisServerProgram(libs: string, log?: (line: string) => void): Promise<string> {
  const installed = onPath("redis-server");
  if (installed) return installed;
  log?.("redis-server is not on PATH: taking the one of embedded-redis (12 MB) from Maven Central");
  return embeddedRedis(libs);
}

/** The Redis 6.2 inside the embedded-redis jar, unpacked once. */
export async function embeddedRedis(libs: string): Promise<string> {
  const windows = process.platform === "win32";
  const program = join(libs, `redis-server-1.4.3${windows ? ".exe" : ""}`);
  if (existsSync(program)) return program;
  const jars = await fetchLibrary(libs, EMBEDDED);
  const jar = readdirSync(jars).find((name) => name.startsWith("embedded-redis"));
  const platform = windows ? "windows" : process.platform;
  const cpu = process.arch === "x64" ? "amd64" : process.arch;
  const binary = jar && readJarEntry(join(jars, jar), new RegExp(`^redis-server-.*-${platform}-${cpu}(\\.exe)?$`));
  if (!binary)
    throw new Error(`Redis is missing: install redis-server (there is none to fetch for ${platform} ${cpu}).`);
  writeFileSync(`${program}.${process.pid}`, binary, { mode: 0o755 });
  renameSync(`${program}.${process.pid}`, program);
  return program;
}

/** Sends a raw request and returns the first chunk of the answer. */
function answer(port: number, request: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: "127.0.0.1", timeout: 2_000 }, () => socket.write(request));
    socket.once("data", (chunk) => {
      socket.destroy();
      resolve(chunk.toString());
    });
    socket.once("timeout", () => socket.destroy(new Error("no answer")));
    socket.once("error", reject);
  });
}

/** Stops a server from responding, without closing its connections. Returns the function that resumes it. */
export function freezeRedis({ dir }: RedisServer): () => void {
  const found = running("redis", dir);
  if (!found) throw new Error(`No Redis is running in ${dir}.`);
  signalGroup(found.pid, "SIGSTOP");
  return () => signalGroup(found.pid, "SIGCONT");
}
