import { appendFileSync, existsSync, readFileSync } from "node:fs";

/** The environment variable with the file in which the test runner collects the entries of all its processes. */
export const TALLY_VARIABLE = "CLUSTER_OBSERVER_TEST_TALLY";

export interface TallyEntry {
  readonly kind: "window" | "reload" | "jvm" | "repeat";
  readonly detail?: string;
}

/** Records an expensive start or a repeated action for the test runner's summary. Does nothing outside the runner. */
export function tally(kind: TallyEntry["kind"], detail?: string): void {
  const file = process.env[TALLY_VARIABLE];
  if (file) appendFileSync(file, `${JSON.stringify({ kind, detail })}\n`);
}

export function readTally(file: string): TallyEntry[] {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return lines.filter(Boolean).map((line) => JSON.parse(line) as TallyEntry);
}
