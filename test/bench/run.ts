import { availableParallelism, totalmem } from "node:os";
import { runBesideEngine } from "../../dev/containers/engine";
import { isBesideEngine } from "../../dev/containers/namespace";
import type { EngineNeed } from "../../dev/containers/needs";
import { hideMachineEngine } from "../support/no-engine.mjs";
import { stopSmokeBroker } from "./broker";
import type { BenchOptions } from "./options";

interface Benchmark {
  /** If it has this export, the benchmark runs in a process of its own, beside a container engine. */
  readonly ENGINE_NEEDS?: readonly EngineNeed[];
  /** Starts and stops its own servers. */
  run(options: BenchOptions): Promise<object>;
}

const BENCHMARKS: Readonly<Record<string, () => Promise<Benchmark>>> = {
  keys: () => import("./keys/keys"),
  directory: () => import("./directory"),
  redis: () => import("./redis"),
  hdfs: () => import("./hdfs"),
  kafka: () => import("./kafka"),
  lag: () => import("./lag"),
  locks: () => import("./locks"),
  recording: () => import("./locks/recording"),
  decode: () => import("./decode"),
  search: () => import("./search"),
  count: () => import("./count"),
  fields: () => import("./fields/fields"),
  masking: () => import("./masking"),
  tunnel: () => import("./tunnel"),
  neighbours: () => import("./neighbours"),
  start: () => import("./start"),
  "wide-parquet": () => import("./decode/wide-parquet"),
  "sort-parquet": () => import("./decode/sort-parquet"),
  tables: () => import("./tables"),
  partitions: () => import("./partitions"),
  entries: () => import("./entries"),
  streams: () => import("./streams"),
  programs: () => import("./programs"),
  containers: () => import("./containers"),
  jobs: () => import("./jobs/jobs"),
  health: () => import("./health"),
  changes: () => import("./changes/changes"),
  live: () => import("./live/live"),
  matrix: () => import("./matrix/matrix"),
  sweep: () => import("./sweep/sweep"),
  transfer: () => import("./transfer/transfer"),
  restore: () => import("./transfer/restore"),
  undo: () => import("./transfer/undo"),
  cli: () => import("./cli"),
  stalls: () => import("./stalls/stalls"),
  lookups: () => import("./lookups/lookups"),
  clicks: () => import("./clicks"),
  distance: () => import("./distance/distance"),
  libraries: () => import("./libraries/libraries"),
};

async function runBenchmark(
  name: string,
  { ENGINE_NEEDS: needs, run }: Benchmark,
  options: BenchOptions,
): Promise<object> {
  if (!needs || isBesideEngine()) return run(options);
  const args = [[name, ...(options.parts ?? [])].join(","), ...(options.smoke ? ["--smoke"] : [])];
  const command = [process.execPath, ...process.execArgv, __filename, ...args];
  const { code, output } = await runBesideEngine({ engine: "podman", needs, command, capturesOutput: true });
  if (code !== 0) throw new Error(`The benchmark ${name} failed beside its engine.`);
  return JSON.parse(output)[name];
}

async function main(args: readonly string[]): Promise<void> {
  const smoke = args.includes("--smoke");
  const selected = args.filter((arg) => !arg.startsWith("--")).map((arg) => arg.split(/[:,]/));
  const unknown = selected.filter(([name = ""]) => !(name in BENCHMARKS));
  if (unknown.length || selected.length === 0) {
    throw new Error(`Usage: npm run bench -- ${Object.keys(BENCHMARKS).join("|")}[:COMPARISON,…] [--smoke]`);
  }
  hideMachineEngine();
  const results: Record<string, object> = {};
  try {
    for (const [name = "", ...parts] of selected) {
      console.error(`Running ${name}`);
      const benchmark = await BENCHMARKS[name]?.();
      if (benchmark)
        results[name] = await runBenchmark(name, benchmark, { smoke, parts: parts.length ? parts : undefined });
    }
  } finally {
    await stopSmokeBroker();
  }
  const machine = { node: process.version, cores: availableParallelism(), memoryGiB: Math.round(totalmem() / 2 ** 30) };
  console.log(JSON.stringify({ machine, smoke, ...results }, undefined, 2));
}

main(process.argv.slice(2)).then(
  () => process.exit(0),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(1);
  },
);
