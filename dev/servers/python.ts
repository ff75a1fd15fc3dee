import { execFile } from "node:child_process";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { onPath } from "../../scripts/programs.mjs";
import { LIBS, LOCAL, REPOSITORY } from "./folders";
import type { Servers } from "./shared";
import { oneAtATime } from "./start-lock";

const run = promisify(execFile);

/** What is installed from PyPI, and into which folder of `.local`: its version is that of the list. */
export interface PythonPackages {
  readonly folder: string;
  readonly packages: readonly string[];
}

/** The clients of the tutorial's programs. */
const CLIENTS: PythonPackages = {
  folder: "python-3",
  packages: ["hdfs==2.7.3", "redis==8.2.1", "kafka-python==3.0.12", "python-redis-lock==4.0.1"],
};

/** A Python that has the clients. */
export interface Python {
  readonly command: string;
  readonly env: NodeJS.ProcessEnv;
}

/** Installs packages from PyPI into `.local`, once. */
export async function python({ folder, packages } = CLIENTS): Promise<Python> {
  const target = join(LOCAL, folder);
  const system = onPath("python3") ?? onPath("python");
  if (!system)
    throw new Error("Python is missing: install it (Debian: apt install python3-venv, macOS: brew install python).");
  if (!existsSync(target)) {
    await oneAtATime(join(LIBS, ".claims", folder), async () => {
      if (existsSync(target)) return;
      const draft = `${target}.${process.pid}`;
      try {
        mkdirSync(draft, { recursive: true });
        await install(system, packages, join(draft, "packages"), join(draft, "venv"));
        renameSync(draft, target);
      } finally {
        rmSync(draft, { recursive: true, force: true });
      }
    });
  }
  const path = [join(target, "packages"), process.env.PYTHONPATH].filter(Boolean).join(delimiter);
  const encoding = { PYTHONIOENCODING: "utf-8", PYTHONUTF8: "1" };
  // Containers often turn bytecode files off, and each program would then compile the clients again.
  const bytecode = { PYTHONDONTWRITEBYTECODE: "", PYTHONPYCACHEPREFIX: join(LOCAL, "python-bytecode") };
  return { command: system, env: { ...process.env, PYTHONPATH: path, ...encoding, ...bytecode } };
}

/** A venv only lends its pip to a Python without one: packages that lie in a plain folder survive that the folder is moved. */
async function install(system: string, packages: readonly string[], target: string, venv: string): Promise<void> {
  const pip = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-compile"];
  const bin = join(venv, process.platform === "win32" ? "Scripts" : "bin", "python");
  const hasPip = await run(system, ["-c", "import pip"]).then(
    () => true,
    () => false,
  );
  try {
    if (!hasPip) await run(system, ["-m", "venv", venv]);
    await run(hasPip ? system : bin, [...pip, "--target", target, ...packages], { maxBuffer: 16 * 1024 * 1024 });
  } catch (cause) {
    const why = cause instanceof Error ? cause.message.trim().split("\n").at(-1) : "";
    throw new Error(`Python's packages cannot be installed (Debian: apt install python3-venv): ${why}`, { cause });
  }
  rmSync(venv, { recursive: true, force: true });
}

/** Where the tutorial's programs find these servers. */
export function addresses(servers: Partial<Servers>): Record<string, string> {
  // The copy has only the servers that the test has declared.
  const { redis, kafka, hdfs } = { ...servers };
  return {
    ...(hdfs && { HDFS_URL: hdfs.url }),
    ...(redis && { REDIS_HOST: "localhost", REDIS_PORT: `${redis.port}` }),
    ...(kafka && { KAFKA_BOOTSTRAP_SERVERS: kafka.brokers.join(",") }),
  };
}

/** Runs a program given as text; returns what it prints. Rejects with what it says when it fails. */
export async function runPython(program: string, env: Record<string, string>, packages = CLIENTS): Promise<string> {
  const { command, env: own } = await python(packages);
  return (await run(command, ["-c", program], { env: { ...own, ...env } })).stdout;
}

/** Runs one of the programs in examples/. */
export async function runExample(name: string, env: Record<string, string>): Promise<string> {
  const { command, env: own } = await python();
  return (await run(command, [join(REPOSITORY, "examples", name)], { env: { ...own, ...env } })).stdout;
}
