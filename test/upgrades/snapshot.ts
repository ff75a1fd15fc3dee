import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import { assertExtends } from "./assert-extends";

/**
 * Compares the results of calls with the reviewed ones in `snapshot/`, or rewrites those if the environment says so.
 * A result may have more properties, since some depend on what other tests have done to the shared servers.
 */
export function assertSnapshot(name: "api" | "cli" | "mcp", results: Readonly<Record<string, unknown>>): void {
  const file = join(REPOSITORY, "test/upgrades/snapshot", `${name}.json`);
  if (process.env.CLUSTER_OBSERVER_SAVE_SNAPSHOT) writeFileSync(file, `${JSON.stringify(results, null, 2)}\n`);
  const reviewed: Record<string, unknown> = JSON.parse(readFileSync(file, "utf8"));
  assert.deepEqual(Object.keys(results), Object.keys(reviewed));
  assertExtends(results, reviewed, name);
}
