import { appendJsonLine, readJsonLines } from "./json-lines";

/** The environment variable with the file in which the test runner collects the entries of all its processes. */
export const TALLY_VARIABLE = "CLUSTER_OBSERVER_TEST_TALLY";

export interface TallyEntry {
  readonly kind: "window" | "reload" | "jvm" | "repeat";
  readonly detail?: string;
}

/** Records an expensive start or a repeated action for the test runner's summary. Does nothing outside the runner. */
export function tally(kind: TallyEntry["kind"], detail?: string): void {
  const file = process.env[TALLY_VARIABLE];
  if (file) appendJsonLine(file, { kind, detail });
}

export const readTally = (file: string): TallyEntry[] => readJsonLines(file);
