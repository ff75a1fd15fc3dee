export interface Result {
  readonly passed: number;
  /** A line for each skipped test, or one for a file that could not run. */
  readonly skipped: readonly string[];
  /** An entry for each test or hook that failed: its title and the start of the message. */
  readonly failures: readonly string[];
  /** The failures of the first run, if the file was retried. */
  readonly retried?: readonly string[];
}

/** By test file, or by name of a command that counts as one test. */
export type Results = Readonly<Record<string, Result>>;

export const PASSED: Result = { passed: 1, skipped: [], failures: [] };
export const skipped = (reason: string): Result => ({ passed: 0, skipped: [reason], failures: [] });
export const failed = (reason: string): Result => ({ passed: 0, skipped: [], failures: [reason] });

export const hasFailures = (results: Results): boolean =>
  Object.values(results).some(({ failures }) => failures.length);

/** Names all that did not simply pass. The last line is `N passed, N failed`. */
export function summarize(results: Results): string {
  const linesOf = (kind: "skipped" | "retried" | "failures") =>
    Object.entries(results).flatMap(([name, result]) => (result[kind] ?? []).map((line) => `  ${name}: ${line}`));
  const section = (title: string, lines: readonly string[]) => (lines.length ? [title, ...lines, ""] : []);
  const [skips, failures] = [linesOf("skipped"), linesOf("failures")];
  const passed = Object.values(results).reduce((count, result) => count + result.passed, 0);
  return [
    ...section("Skipped:", skips),
    ...section("Retried once, after:", linesOf("retried")),
    ...section("Failed:", failures),
    `${passed} passed, ${failures.length} failed${skips.length ? `, ${skips.length} skipped` : ""}`,
  ].join("\n");
}
