// Runs the unit tests and session.windows.ts in Windows' Node under Wine. Arguments are parts of paths.
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../../dev/servers/folders";
import { freePort } from "../../dev/servers/process";
import { startRedis, stopRedis } from "../../dev/servers/redis";
import { SERVERS_VARIABLE } from "../../dev/servers/shared";
import { requirePrograms } from "../../scripts/setup/provide.mjs";
import { COMPILED_VARIABLE, compileSources, MOCHA } from "../support/runner/compile";
import { runScript } from "../support/runner/processes";
import { failed, hasFailures, type Result, type Results, skipped, summarize } from "../support/runner/results";
import { findTestFiles } from "../support/runner/selection";
import { prepareWine, runWindowsNode, toWindowsPath } from "./wine";

const SESSION = "test/windows/session.windows.ts";
/** Each process loads the sources again, but its output appears only when it ends. */
const FILES_PER_PROCESS = 40;
const MAX_PROCESSES = 4;
/** The files that run esbuild, whose program for Windows needs a library that Wine 8 lacks. */
const BUILD_TESTS = ["test/package.test.ts"];

const results: Record<string, Result> = {};
const scratch = mkdtempSync(join(tmpdir(), "cluster-observer-windows-"));
const compiled = join(scratch, "compiled");
const redisFolder = join(scratch, "redis");
const stopping = new AbortController();

async function runTests(parts: readonly string[]): Promise<void> {
  if (process.platform !== "linux" || process.arch !== "x64")
    throw new Error("This command needs Linux on x64, for Wine. On Windows, run: npm test -- check unit");
  const units = findTestFiles().filter(({ stage }) => stage === "unit");
  const all = [{ path: SESSION, needs: [] }, ...units];
  const unmatched = parts.find((part) => !all.some(({ path }) => path.includes(part)));
  if (unmatched) throw new Error(`No test file matches ${unmatched}.`);
  const selected = all.filter(({ path }) => parts.length === 0 || parts.some((part) => path.includes(part)));
  for (const { path, needs } of selected) {
    const missing = BUILD_TESTS.includes(path) ? ["esbuild"] : needs;
    if (missing.length) results[path] = skipped(`needs ${missing.join(" and ")} for Windows`);
  }
  const paths = selected.map(({ path }) => path).filter((path) => !results[path]);

  requirePrograms(["wine", "redis"]);
  prepareWine();
  await compileSources(compiled);
  if (paths.includes(SESSION)) {
    results.build = await runScript("build", ["scripts/build.mjs"], stopping.signal);
    const redis = await startRedis({ libs: LIBS, dir: redisFolder, port: await freePort() });
    process.env[SERVERS_VARIABLE] = JSON.stringify({ redis });
  }
  const runQueue = async () => {
    while (paths.length) Object.assign(results, await runFiles(paths.splice(0, FILES_PER_PROCESS)));
  };
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), MAX_PROCESSES) }, runQueue));
}

async function runFiles(paths: readonly string[]): Promise<Results> {
  const folder = mkdtempSync(join(scratch, "run-"));
  const [log, report] = [join(folder, "log"), join(folder, "results.json")];
  const variables = {
    [COMPILED_VARIABLE]: toWindowsPath(compiled),
    CLUSTER_OBSERVER_TEST_RESULTS: toWindowsPath(report),
    CLUSTER_OBSERVER_TEST_ENDS: "1",
  };
  const code = await runWindowsNode([...MOCHA, ...paths], variables, log, stopping.signal);
  process.stdout.write(readFileSync(log));
  const reported = (existsSync(report) ? JSON.parse(readFileSync(report, "utf8")) : {}) as Results;
  const all = { ...Object.fromEntries(paths.map((path) => [path, failed("No test ran.")])), ...reported };
  if (code === 0 || hasFailures(all)) return all;
  return { ...all, [`the process of ${paths[0]}`]: failed(`No test failed, but the exit code was ${code}.`) };
}

async function main(): Promise<void> {
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => stopping.abort());
  try {
    await runTests(process.argv.slice(2));
  } catch (error) {
    results["npm run test:windows"] = failed(error instanceof Error ? error.message : String(error));
  }
  stopping.abort();
  await stopRedis(redisFolder);
  rmSync(scratch, { recursive: true, force: true });
  // Exiting at once could cut off what is written to a pipe.
  process.stdout.write(`\n${summarize(results)}\n`, () => process.exit(hasFailures(results) ? 1 : 0));
}

void main();
