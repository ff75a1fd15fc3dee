// Branch coverage of the source. V8 counts in each Mocha process, and c8 merges the counts.
import { join } from "node:path";
import { LOCAL } from "../../../dev/servers/folders";

/** The environment variable with the folder for V8's counts. Without it, nothing is counted. */
export const COVERAGE_VARIABLE = "CLUSTER_OBSERVER_TEST_COVERAGE";

/** The arguments of Node that print a line for each source file, and write the annotated source as HTML. */
export const buildReportArguments = (
  counts: string,
  reports = join(LOCAL, "coverage"),
  folder = "src",
): readonly string[] => [
  "node_modules/c8/bin/c8.js",
  "report",
  `--temp-directory=${counts}`,
  `--reports-dir=${reports}`,
  "--reporter=text",
  "--reporter=html",
  // Files that no test has loaded are listed too.
  "--all",
  `--src=${folder}`,
  `--include=${folder}/**`,
  // Otherwise, the counts of all processes are in memory at once.
  "--merge-async",
];
