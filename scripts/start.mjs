// `npm start`: everything from a fresh clone to VS Code on a real Redis, Kafka and HDFS.
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { install, load, run } from "./install.mjs";
import { JVM, onPath } from "./programs.mjs";
import { assertServersRun } from "./setup/platform.mjs";
import { activateFetched, listMissing, providePrograms } from "./setup/provide.mjs";

const top = join(dirname(fileURLToPath(import.meta.url)), "..");
const USAGE = `Usage: npm start -- [options]
  --no-open          only prints where VS Code is
  --browser          VS Code in the browser, even where there is one on the desktop
  --with NAME,NAME   adds other servers: zookeeper, rabbitmq, connect, …; all adds every one that is known
  --nodes N          adds a Redis and a Kafka of N nodes each, in the profile "replicated"`;
const OPTIONS = /** @type {const} */ ({
  "no-open": { type: "boolean", default: false },
  browser: { type: "boolean", default: false },
  help: { type: "boolean", default: false },
  with: { type: "string" },
  nodes: { type: "string" },
});

await run(async () => {
  const { values: options } = parseArgs({ options: OPTIONS });
  if (options.help) return console.log(USAGE);
  assertServersRun();
  const unavailable = provideServerPrograms();
  await install();
  await build();
  const { start } = await load("dev/demo/start.ts");
  await start({
    show: !options["no-open"],
    browser: options.browser,
    neighbours: options.with,
    nodes: options.nodes,
    unavailable,
  });
});

/** Returns the servers whose programs cannot be had, each with the reason. Throws if no server is left. */
function provideServerPrograms() {
  activateFetched();
  // On Linux, Maven can fetch a Redis. While Maven is in doubt, Redis is requested with it, so that one question covers both.
  const needsRedis = !onPath("redis-server") && (process.platform === "darwin" || listMissing(JVM).length > 0);
  const missing = providePrograms(needsRedis ? [...JVM, "redis"] : JVM);
  const reason = JVM.flatMap((id) => missing.get(id) ?? []).join("\n");
  if (!reason) return {};
  if (!onPath("redis-server")) throw new Error([...missing.values()].join("\n"));
  return { Kafka: reason, HDFS: reason };
}

async function build() {
  const began = Date.now();
  const child = spawn(process.execPath, [join(top, "scripts/build.mjs")], { stdio: "inherit" });
  const code = await new Promise((resolve) => child.once("close", resolve));
  if (code !== 0) throw new Error("The extension could not be built: see the lines above.");
  console.log(`Extension: built (${((Date.now() - began) / 1000).toFixed(1)} s)`);
}
