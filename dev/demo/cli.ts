import { spawn } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { runEngineCommand } from "../containers/cli";
import { clusterStatus, SetupProblem, SYSTEMS, startCluster, stopCluster } from "../servers/cluster";
import { CLUSTER, LIBS, LOCAL } from "../servers/folders";
import { chosenNeighbours, neighbourStatus, startNeighbours, stopNeighbours } from "../servers/neighbours/neighbours";
import { signalGroup } from "../servers/process";
import { SERVERS_VARIABLE } from "../servers/shared";
import { isShuttingDown, shutDownOnSignal } from "../servers/shutdown";
import { fillExamples, startLiveExamples, startRegistryExamples } from "./examples";
import { parseNodes, replicatedNodes, startReplicated, stopNode, stopReplicated } from "./replicated";
import { makeDesktopWorkspace } from "./window";

const USAGE = `npm run servers -- up       starts Redis, Kafka and HDFS on the tutorial's ports; they run until
                            (up --with zookeeper,rabbitmq adds these, --with all every one that is known;
                            up --nodes 3 adds a replicated Redis and Kafka, or starts their stopped nodes)
npm run servers -- down     ends them; their data stay in .local/cluster
npm run servers -- stop NODE   stops one replicated node, such as kafka-3
npm run servers -- status   says what runs
npm run servers -- run COMMAND …   runs a command beside servers of its own, on free ports
npm run servers -- engine [--podman] [--images NAME,…] [COMMAND …]   runs a command or a shell beside a Docker or Podman of its own`;

/** Returns the exit code. */
export async function runServers(args: readonly string[]): Promise<number> {
  const [command, ...rest] = args;
  switch (command) {
    case "up":
      return up(rest);
    case "down":
      return down();
    case "stop":
      await stopNode(rest[0]);
      console.log(`Stopped ${rest[0]}.`);
      return 0;
    case "status":
      return status();
    case "run":
      return beside(rest);
    case "engine":
      return runEngineCommand(rest);
    default:
      throw new SetupProblem([USAGE]);
  }
}

function upOptions(args: readonly string[]): { readonly with?: string; readonly nodes?: string } {
  try {
    return parseArgs({ args: [...args], options: { with: { type: "string" }, nodes: { type: "string" } } }).values;
  } catch {
    throw new SetupProblem([USAGE]);
  }
}

async function up(args: readonly string[]): Promise<number> {
  const { with: names, nodes: typed } = upOptions(args);
  const nodes = parseNodes(typed);
  const neighbours = names === undefined ? [] : chosenNeighbours(names);
  const before = (await clusterStatus(CLUSTER)).filter(({ pids }) => pids.length).map(({ name }) => name);
  shutDownOnSignal(async () => {
    await stopCluster(
      CLUSTER,
      SYSTEMS.filter((name) => !before.includes(name)),
    );
  });
  const starting = startCluster({ dir: CLUSTER, libs: LIBS, ports: "tutorial", progress: console.log });
  const kafka = async () => (await starting).kafka;
  const adding = startNeighbours(neighbours, { cluster: CLUSTER, libs: LIBS, kafka, progress: console.log });
  const cluster = await starting;
  await fillExamples(cluster, console.log);
  await startLiveExamples(cluster, console.log);
  const replicated = nodes === undefined ? undefined : await startReplicated(nodes, console.log);
  await makeDesktopWorkspace(
    { ...cluster, neighbours: await adding, replicated: replicated?.connections },
    console.log,
  );
  await startRegistryExamples(cluster, console.log);
  if (replicated) console.log(replicated.instructions);
  console.log("They run until: npm run servers -- down");
  return 0;
}

async function down(): Promise<number> {
  const replicated = stopReplicated().then((wasRunning) => (wasRunning ? ["the replicated nodes"] : []));
  const ended = (await Promise.all([stopCluster(CLUSTER), stopNeighbours(CLUSTER), replicated])).flat();
  console.log(ended.length ? `Ended: ${ended.join(", ")}` : "Nothing was running.");
  return 0;
}

/** Returns 0 when all three servers answer, else 1, for scripts. */
async function status(): Promise<number> {
  const all = await clusterStatus(CLUSTER);
  for (const { name, pids, port, answers } of [...all, ...(await neighbourStatus(CLUSTER))]) {
    const what = pids.length ? `pid ${pids.join(" and ")}` : "not running";
    const where = answers ? `localhost:${port}` : pids.length ? `does not answer on port ${port}` : "";
    console.log(`${name.padEnd(9)} ${what}${where && `, ${where}`}`);
  }
  for (const { name, pid } of replicatedNodes()) console.log(`${name.padEnd(9)} pid ${pid}`);
  return all.every(({ answers }) => answers) ? 0 : 1;
}

/**
 * Runs a command with the servers' addresses in its environment. The servers stop with it; their data stay in
 * .local/test-cluster.
 */
async function beside([command, ...args]: readonly string[]): Promise<number> {
  if (!command) throw new SetupProblem([USAGE]);
  const dir = join(LOCAL, "test-cluster");
  let running: number | undefined;
  shutDownOnSignal(async () => {
    if (running) signalGroup(running, "SIGTERM");
    await stopCluster(dir);
  });
  const cluster = await startCluster({ dir, libs: LIBS, ports: "free", progress: (line) => console.error(line) });
  try {
    const env = { ...process.env, [SERVERS_VARIABLE]: JSON.stringify(cluster) };
    const child = spawn(command, args, { stdio: "inherit", env, detached: true });
    running = child.pid;
    return await new Promise((resolve, reject) => {
      child.once("error", (cause) => reject(new SetupProblem([`Cannot run ${command}: ${cause.message}`])));
      child.once("close", (code) => resolve(isShuttingDown() ? 0 : (code ?? 1)));
    });
  } finally {
    await cluster.stop();
  }
}
