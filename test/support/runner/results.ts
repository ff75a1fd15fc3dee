import type { TallyEntry } from "../../../dev/servers/tally";
import { countBy } from "../../../src/core/collections/group-by";

const MAX_DEAREST_FILES = 20;

export interface Result {
  readonly passed: number;
  /** A line for each skipped test, or one for a file that could not run. */
  readonly skipped: readonly string[];
  /** An entry for each test or hook that failed: its title and the start of the message. */
  readonly failures: readonly string[];
  /** How long the file ran, with its hooks. */
  readonly seconds?: number;
  /** The CPU time in that span. On Linux, it includes the processes that the file's batch has started. */
  readonly cpuSeconds?: number;
}

/** By test file, or by name of a command that counts as one test. */
export type Results = Readonly<Record<string, Result>>;

export const PASSED: Result = { passed: 1, skipped: [], failures: [] };
export const skipped = (reason: string): Result => ({ passed: 0, skipped: [reason], failures: [] });
export const failed = (reason: string): Result => ({ passed: 0, skipped: [], failures: [reason] });

export const hasFailures = (results: Results): boolean =>
  Object.values(results).some(({ failures }) => failures.length);

const section = (title: string, lines: readonly string[]) => (lines.length ? [title, ...lines, ""] : []);

/** Where the time went: the dearest files, the expensive starts, and the actions that the workbench needed twice. */
export function summarizeCosts(results: Results, entries: readonly TallyEntry[], platform = process.platform): string {
  const format = (seconds: number) => `${seconds.toFixed(1).padStart(8)} s`;
  const dearest = Object.entries(results)
    .flatMap(([path, { seconds = 0, cpuSeconds }]) => (cpuSeconds === undefined ? [] : [{ path, seconds, cpuSeconds }]))
    .sort((a, b) => b.cpuSeconds - a.cpuSeconds)
    .slice(0, MAX_DEAREST_FILES)
    .map(({ path, seconds, cpuSeconds }) => `${format(cpuSeconds)}${format(seconds)}  ${path}`);
  const scope =
    platform === "linux"
      ? "CPU time includes a file's own servers, programs and browser, but not the shared servers, loading the files, or starting an extension host."
      : "CPU time is only that of the test's process. On this platform, it includes no server, program or browser.";
  const count = (kind: TallyEntry["kind"]) => entries.filter((entry) => entry.kind === kind).length;
  const repeats = entries.filter(({ kind }) => kind === "repeat").map(({ detail }) => `  ${detail}`);
  const jvms = [...countBy(entries, ({ kind, detail }) => (kind === "jvm" && detail ? [detail] : []))]
    .sort((a, b) => b[1] - a[1])
    .map(([starter, times]) => `${`${times}`.padStart(8)}  ${starter}`);
  return [
    ...section("Dearest files, with CPU time and duration:", dearest.length ? [...dearest, scope] : []),
    ...section("JVMs, by the file that started them:", jvms),
    ...section("Repeated actions:", repeats),
    `Windows: ${count("window")}, reloads: ${count("reload")}, JVMs: ${count("jvm")}, repeated actions: ${repeats.length}`,
  ].join("\n");
}

const countPassed = (results: Results): number => Object.values(results).reduce((sum, { passed }) => sum + passed, 0);

/**
 * Names all that did not simply pass. The last line is `N passed, N failed`.
 * @param earlier the part of `results` that did not run again
 */
export function summarize(results: Results, earlier: Results = {}): string {
  const linesOf = (kind: "skipped" | "failures") =>
    Object.entries(results).flatMap(([name, result]) => result[kind].map((line) => `  ${name}: ${line}`));
  const [skips, failures] = [linesOf("skipped"), linesOf("failures")];
  const earlierFiles = Object.keys(earlier).length;
  const carried = `The total includes earlier runs of this source (files: ${earlierFiles}, tests: ${countPassed(earlier)}).`;
  return [
    ...section("Skipped:", skips),
    ...section("Failed:", failures),
    ...(earlierFiles ? [carried] : []),
    `${countPassed(results)} passed, ${failures.length} failed${skips.length ? `, ${skips.length} skipped` : ""}`,
  ].join("\n");
}
