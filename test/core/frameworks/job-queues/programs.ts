import { execFileSync } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SCENARIOS, type ScenarioName } from "./scenarios";

export interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

interface Program {
  install(): Promise<Launch>;
  /** The scenarios for which the library has no feature. */
  readonly lacks?: readonly ScenarioName[];
}

/** Programs and libraries run outside the checkout, because tracebacks quote their paths. */
const FOLDER = join(tmpdir(), "job-libraries");

export const copyPrograms = (): void => cpSync(join(__dirname, "programs"), FOLDER, { recursive: true });

async function installPython(file: string, ...packages: string[]): Promise<Launch> {
  const folder = join(FOLDER, packages.join("-").replaceAll("==", "-"));
  if (!existsSync(folder))
    execFileSync("python3", ["-m", "pip", "install", "--quiet", "--no-compile", "--target", folder, ...packages]);
  const env = { ...process.env, PYTHONPATH: folder, PYTHONDONTWRITEBYTECODE: "" };
  return { command: "python3", args: [join(FOLDER, file)], env };
}

async function installNode(name: string, ...packages: string[]): Promise<Launch> {
  const folder = join(FOLDER, `node-${packages[0]}`);
  execFileSync("npm", ["install", "--ignore-scripts", "--no-audit", "--prefix", folder, ...packages]);
  const env = { ...process.env, LIBRARY: join(folder, "node_modules", name) };
  return { command: process.execPath, args: [join(FOLDER, "bull.cjs")], env };
}

async function buildGo(name: string): Promise<Launch> {
  const command = join(FOLDER, `go-${name}`);
  execFileSync("go", ["build", "-buildvcs=false", "-o", command], { cwd: join(FOLDER, name) });
  return { command, args: [] };
}

/** By the library's name in lower case. */
export const PROGRAMS: Readonly<Record<string, Program>> = {
  celery: {
    install: () => installPython("celery_jobs.py", "celery==5.7.0", "kombu==5.7.0", "redis==8.2.1"),
    lacks: ["paused"],
  },
  sidekiq: {
    install: async () => ({ command: "ruby", args: [join(FOLDER, "sidekiq_jobs.rb")] }),
    lacks: ["priorities", "paused", "flows"],
  },
  bullmq: { install: () => installNode("bullmq", "bullmq@6.9.0", "ioredis@6.2.0") },
  bull: { install: () => installNode("bull", "bull@4.16.5") },
  rq: { install: () => installPython("rq_jobs.py", "rq==3.1.0", "redis==8.2.1", "rq-scheduler==0.14.0") },
  dramatiq: {
    install: () => installPython("dramatiq_jobs.py", "dramatiq==2.2.1", "redis==8.2.1"),
    lacks: ["priorities", "paused"],
  },
  asynq: { install: () => buildGo("asynq"), lacks: ["priorities", "prefix"] },
  arq: {
    install: () => installPython("arq_jobs.py", "arq==0.28.0", "redis==5.3.1", "msgpack==1.2.4"),
    lacks: ["priorities", "paused", "prefix"],
  },
};

/** The libraries whose jobs can be changed, also in earlier major versions. */
export const CHANGED_PROGRAMS: Readonly<Record<string, Program | undefined>> = {
  ...Object.fromEntries(["bullmq", "bull", "sidekiq", "rq", "asynq"].map((name) => [name, PROGRAMS[name]])),
  "bullmq-5": { install: () => installNode("bullmq", "bullmq@5.81.6") },
  "rq-2": { install: () => installPython("rq_jobs.py", "rq==2.12.0", "redis==8.2.1") },
};

export const listScenarios = (library: string): ScenarioName[] =>
  (Object.keys(SCENARIOS) as ScenarioName[]).filter((name) => !PROGRAMS[library]?.lacks?.includes(name));
