import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { classPathOptions } from "../../dev/servers/class-archive";
import { REPOSITORY } from "../../dev/servers/folders";
import { kafkaToolCommand } from "../../dev/servers/kafka";
import type { KafkaServer } from "../../dev/servers/shared";
import { timed } from "./figures";
import { TOOL_OPTIONS } from "./lag/tool";
import type { Sample } from "./rounds";

const execute = promisify(execFile);
const OBSERVER = join(REPOSITORY, "dist", "observer.js");

export interface Program {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** shell words after the command, such as `| wc -l`; their time counts too */
  readonly suffix?: string;
}

export interface Finished<Output> {
  readonly sample: Sample;
  readonly output: Output;
}

/** Measures a new process from its start to its end. Rejects if it fails. */
export async function measureProcess({ command, args, env, suffix = "" }: Program): Promise<Finished<string>> {
  const script = `set -o pipefail; "$0" "$@" ${suffix} && times >&2`;
  const options = { env, maxBuffer: 256 * 1024 * 1024 };
  const { ms, result } = await timed(() => execute("bash", ["-c", script, command, ...args], options));
  // The last line of `times` has the user and system time of the shell's children: `0m1.250s 0m0.104s`.
  const times = [...result.stderr.matchAll(/(\d+)m(\d+)[.,](\d{3})s/g)].slice(-2);
  const cpuMs = times.reduce((sum, [, m, s, rest]) => sum + Number(m) * 60_000 + Number(`${s}${rest}`), 0);
  return { sample: { ms, cpuMs }, output: result.stdout };
}

/** A tool of Kafka with the JVM options of its scripts. @param name below `org.apache.kafka.tools` */
export function toKafkaTool(server: KafkaServer, name: string, args: readonly string[]): Program {
  const mainClass = `org.apache.kafka.tools.${name}`;
  const { command, env } = kafkaToolCommand(server, mainClass, args);
  const bootstrap = ["--bootstrap-server", server.brokers.join(",")];
  return {
    command,
    env,
    args: [...TOOL_OPTIONS, ...classPathOptions(server.classPath), mainClass, ...bootstrap, ...args],
  };
}

let built: Promise<unknown> | undefined;

/** Builds dist/ as it is shipped, once. A smoke run keeps an existing build, which other tests may be using. */
export async function buildObserver(smoke: boolean): Promise<void> {
  if (smoke && existsSync(OBSERVER)) return;
  built ??= execute(process.execPath, ["scripts/build.mjs", "--production"], { cwd: REPOSITORY });
  await built;
}

export interface ObserverCall {
  /** as in a profile */
  readonly connection: { readonly system: string; readonly [field: string]: unknown };
  readonly operation: string;
  /** below the connection */
  readonly path?: string;
  readonly options?: object;
}

const CALL = `
const [file, input] = process.argv.slice(1);
const { connection, operation, path = "", options } = JSON.parse(input);
const profiles = [{ name: "bench", connections: [connection] }];
const { json, close } = require(file).openObserver({ profiles, timeoutMs: 60000 });
json(operation, "cluster://bench/" + connection.system + path, options).then(console.log).finally(close);`;

/** Measures one operation of dist/observer.js as a new process. Needs `buildObserver`. */
export async function measureObserver<Output>(call: ObserverCall): Promise<Finished<Output>> {
  const args = ["-e", CALL, OBSERVER, JSON.stringify(call)];
  const { sample, output } = await measureProcess({ command: process.execPath, args });
  return { sample, output: JSON.parse(output) };
}
