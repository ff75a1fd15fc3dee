// npm run bench -- NAME [--smoke]: prints one JSON object; compares with the peers in the same run.
import { install, run } from "./install.mjs";
import { runNode } from "./setup/node.mjs";
import { activateFetched } from "./setup/provide.mjs";

await run(async () => {
  await install(console.error);
  activateFetched();
  process.exit(await runNode(["--expose-gc", "--import", "tsx", "test/bench/run.ts", ...process.argv.slice(2)]));
});
