import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EngineRun, runBesideEngine } from "../../../dev/containers/engine";
import { recordProcess } from "../../../dev/servers/ledger";
import { birth } from "../../../dev/servers/process";
import { SERVERS_VARIABLE, type Servers } from "../../../dev/servers/shared";
import { fetchNode } from "../../../scripts/setup/node.mjs";
import { buildHostSuites } from "../host-suites";
import type { Batch } from "./batches";
import { MOCHA } from "./compile";
import { COVERAGE_VARIABLE } from "./coverage";
import { PROGRESS_VARIABLE } from "./progress";
import { failed, hasFailures, PASSED, type Result, type Results } from "./results";

/** How long all files of one extension host may run. */
const SUITE_LIMIT_S = 3_600;
/** Saves processor time while all cores are busy. Fault tests measure memory, so they keep the defaults. */
const CHEAP_COLLECTION = ["--min-semi-space-size=32", "--single-threaded-gc"];

interface Command {
  /** The path of Node. Default: that of the runner. */
  readonly node?: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** Runs a Node script that counts as one test. */
export async function runScript(name: string, args: readonly string[], signal: AbortSignal): Promise<Result> {
  const began = performance.now();
  const code = await runNode({ args }, signal);
  console.log(`${code ? "FAIL" : "ok  "} ${((performance.now() - began) / 1_000).toFixed(1).padStart(6)} s  ${name}`);
  return code ? failed(`exit code ${code}`) : PASSED;
}

/**
 * Runs the files of a batch. Rejects if the process fails although no test has failed.
 * @param progressFile where the reporter records each file as it finishes
 */
export async function runBatch(
  batch: Batch,
  servers: Partial<Servers>,
  signal: AbortSignal,
  progressFile?: string,
): Promise<Results> {
  const file = join(tmpdir(), `cluster-observer-results-${randomUUID()}.json`);
  const command = await commandOf(batch);
  const variables = {
    [SERVERS_VARIABLE]: JSON.stringify(servers),
    [PROGRESS_VARIABLE]: progressFile,
    CLUSTER_OBSERVER_TEST_RESULTS: file,
    CLUSTER_OBSERVER_TEST_RUNNER: `${process.pid}`,
  };
  const complete = { ...command, env: { ...command.env, ...variables } };
  const { engine, engineNeeds: needs } = batch;
  const code = await (engine ? runWithEngine(complete, { engine, needs, signal }) : runNode(complete, signal));
  if (!existsSync(file)) throw new Error(`The process exited with code ${code} before the tests finished.`);
  const results = JSON.parse(readFileSync(file, "utf8")) as Results;
  rmSync(file);
  if (code !== 0 && !hasFailures(results)) throw new Error(`No test failed, but the exit code was ${code}.`);
  return { ...Object.fromEntries(batch.paths.map((path) => [path, failed("No test ran.")])), ...results };
}

async function commandOf({ stage, paths, node }: Batch): Promise<Command> {
  if (stage === "host" || stage === "load") {
    return {
      args: ["test/workbench/run.mjs", "--suite", await buildHostSuites(paths)],
      env: { CLUSTER_OBSERVER_SUITE_LIMIT: `${SUITE_LIMIT_S}` },
    };
  }
  return {
    args: [...(stage === "faults" ? [] : CHEAP_COLLECTION), ...MOCHA, ...paths],
    env: {
      NODE_V8_COVERAGE: process.env[COVERAGE_VARIABLE],
      CLUSTER_OBSERVER_TEST_ENDS: "1",
      ...(node && { CLUSTER_OBSERVER_TEST_NAME_NODE: "1" }),
    },
    node: node && (await fetchNode(node)),
  };
}

async function runWithEngine(command: Command, run: Pick<EngineRun, "engine" | "needs" | "signal">): Promise<number> {
  const { node = process.execPath, args } = command;
  // The first process of the namespace has the parent 0. The CPU time then includes the engine and its containers.
  const env = { ...process.env, ...command.env, CLUSTER_OBSERVER_TEST_RUNNER: "0" };
  return (await runBesideEngine({ ...run, command: [node, ...args], env })).code;
}

async function runNode({ node = process.execPath, args, env }: Command, signal: AbortSignal): Promise<number> {
  signal.throwIfAborted();
  const hasGroups = process.platform !== "win32";
  const child = spawn(node, args, {
    stdio: ["ignore", "inherit", "inherit"],
    env: { ...process.env, ...env },
    signal,
    // Ctrl-C must reach only the runner. It finds a batch's browsers and programs through their living parents.
    detached: hasGroups,
  });
  if (hasGroups && child.pid) recordProcess({ pid: child.pid, born: birth(child.pid) });
  const [code] = (await once(child, "exit")) as [number | null];
  return code ?? 1;
}
