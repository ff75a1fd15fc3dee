// npm test: installs the packages, then starts the test runner. docs/contributing/testing.md describes the arguments.
import { install, run } from "./install.mjs";
import { findConda, JVM } from "./programs.mjs";
import { runNode } from "./setup/node.mjs";
import { assertTestsRun } from "./setup/platform.mjs";
import { providePrograms } from "./setup/provide.mjs";

const CORE_PROGRAMS = [...JVM, "redis", "python", "openssl", "chromium"];

await run(async () => {
  const args = process.argv.slice(2);
  assertTestsRun(args);
  // Without conda, macOS can fetch nothing, and only root can get Java. The runner would say so after the downloads.
  if (args.length === 0 && !findConda()) {
    const programs = process.platform === "darwin" ? CORE_PROGRAMS : JVM;
    for (const problem of providePrograms(programs).values()) console.error(`${problem} (its tests cannot run)`);
  }
  await install();
  process.exit(await runNode(["--import", "tsx", "test/support/runner/main.ts", ...args]));
});
