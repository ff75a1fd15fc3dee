// npm run test:windows: installs the packages, then runs tests in Windows' Node under Wine.
// Needs Linux x64, and installs Debian's Wine for root. See docs/contributing/testing.md.
import { install, run } from "./install.mjs";
import { runNode } from "./setup/node.mjs";

await run(async () => {
  await install();
  process.exit(await runNode(["--import", "tsx", "test/windows/main.ts", ...process.argv.slice(2)]));
});
