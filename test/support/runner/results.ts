import type { TallyEntry } from "../../../dev/servers/tally";
import { countBy } from "../../../src/core/collections/group-by";

const SLOWEST_FILES = 10;

export interface Result {
  readonly passed: number;
  /** A line for each skipped test, or one for a file that could not run. */
  readonly skipped: readonly string[];
  /** An entry for each test or hook that failed: its title and the start of the message. */
  readonly failures: readonly string[];
  /** How long the file ran, with its hooks. */
  readonly seconds?: number;
}

/** By test file, or by name of a command that counts as one test. */
export type Results = Readonly<Record<string, Result>>;

export const PASSED: Result = { passed: 1, skipped: [], failures: [] };
export const skipped = (reason: string): Result => ({ passed: 0, skipped: [reason], failures: [] });
export const failed = (reason: string): Result => ({ passed: 0, skipped: [], failures: [reason] });

export const hasFailures = (results: Results): boolean =>
  Object.values(results).some(({ failures }) => failures.length);

const section = (title: string, lines: readonly string[]) => (lines.length ? [title, ...lines, ""] : []);

/** Where the time went: the slowest files, the expensive starts, and the actions that the workbench needed twice. */
export function summarizeCosts(results: Results, entries: readonly TallyEntry[]): string {
  const slowest = Object.entries(results)
    .flatMap(([path, { seconds }]) => (seconds === undefined ? [] : [{ path, seconds }]))
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_FILES)
    .map(({ path, seconds }) => `${seconds.toFixed(1).padStart(8)} s  ${path}`);
  const count = (kind: TallyEntry["kind"]) => entries.filter((entry) => entry.kind === kind).length;
  const repeats = entries.filter(({ kind }) => kind === "repeat").map(({ detail }) => `  ${detail}`);
  const jvms = [...countBy(entries, ({ kind, detail }) => (kind === "jvm" && detail ? [detail] : []))]
    .sort((a, b) => b[1] - a[1])
    .map(([starter, times]) => `${`${times}`.padStart(8)}  ${starter}`);
  return [
    ...section("Slowest files:", slowest),
    ...section("JVMs, by the file that started them:", jvms),
    ...section("Repeated actions:", repeats),
    `Windows: ${count("window")}, reloads: ${count("reload")}, JVMs: ${count("jvm")}, repeated actions: ${repeats.length}`,
  ].join("\n");
}

/** Names all that did not simply pass. The last line is `N passed, N failed`. */
export function summarize(results: Results): string {
  const linesOf = (kind: "skipped" | "failures") =>
    Object.entries(results).flatMap(([name, result]) => result[kind].map((line) => `  ${name}: ${line}`));
  const [skips, failures] = [linesOf("skipped"), linesOf("failures")];
  const passed = Object.values(results).reduce((count, result) => count + result.passed, 0);
  return [
    ...section("Skipped:", skips),
    ...section("Failed:", failures),
    `${passed} passed, ${failures.length} failed${skips.length ? `, ${skips.length} skipped` : ""}`,
  ].join("\n");
}
