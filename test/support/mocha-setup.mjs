// Lets `npx mocha FILE` find the programs that `npm test` has fetched, and the assembled kernels.
import { rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assembleKernels } from "../../scripts/assemble.mjs";
import { activateFetched } from "../../scripts/setup/provide.mjs";
import { hideMachineEngine } from "./no-engine.mjs";

activateFetched();
hideMachineEngine();
await assembleKernels();

// The hold times and findings of tests stay out of the user's home.
const locksFolder = join(tmpdir(), `cluster-observer-locks-${process.pid}`);
process.env.CLUSTER_OBSERVER_LOCKS_FOLDER = locksFolder;
process.env.CLUSTER_OBSERVER_FINDINGS_FOLDER = join(locksFolder, "findings");
process.once("exit", () => rmSync(locksFolder, { recursive: true, force: true }));

// Tests load it with `require`, which may give another instance than `import`.
createRequire(import.meta.url)("fast-check").configureGlobal({
  seed: Number(process.env.CLUSTER_OBSERVER_TEST_SEED ?? 1),
});
