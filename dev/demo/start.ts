import { join } from "node:path";
import {
  clusterStatus,
  type ServerProblems,
  SetupProblem,
  SYSTEMS,
  startPartialCluster,
  stopCluster,
} from "../servers/cluster";
import { CLUSTER, DATA, LIBS } from "../servers/folders";
import type { Neighbour } from "../servers/neighbours/neighbour";
import { chosenNeighbours, runningNeighbours, startNeighbours, stopNeighbours } from "../servers/neighbours/neighbours";
import { isShuttingDown, shutDownOnSignal } from "../servers/shutdown";
import { isRunning, readRecord, removeRecord, writeRecord } from "../servers/start-record";
import type { LiveExamples } from "../shop/live-consumers";
import { fillExamples, startLiveExamples, startRegistryExamples } from "./examples";
import { parseNodes, REPLICATED, replicatedNodes, startReplicated, stopReplicated } from "./replicated";
import { chooseWindow } from "./window";

const RECORD = join(DATA, "start.json");
const ADD_SERVERS =
  "The example service for F5 needs all three servers. To add what is missing, fix the above and run npm start again.";

export interface StartOptions {
  /** false: prints the address of VS Code instead of opening it */
  readonly show: boolean;
  /** use VS Code in the browser even if desktop VS Code is installed */
  readonly browser: boolean;
  /** the servers to add: `zookeeper,rabbitmq`, or `all` */
  readonly neighbours?: string;
  /** the size of a replicated Redis and Kafka to add, as typed */
  readonly nodes?: string;
  /** the servers whose programs are missing */
  readonly unavailable: ServerProblems;
}

/** `npm start` after the build: starts the cluster, writes the example data and opens VS Code. Ends with Ctrl-C. */
export async function start({
  show,
  browser,
  neighbours: names,
  nodes: typed,
  unavailable,
}: StartOptions): Promise<void> {
  const nodes = parseNodes(typed);
  const neighbours = names === undefined ? [] : chosenNeighbours(names);
  const progress = (line: string) => {
    if (!isShuttingDown()) console.log(line);
  };
  const owns = await findOwned(neighbours, nodes !== undefined);
  const window = chooseWindow(browser);
  const stopping = new AbortController();
  let preparing: Promise<void> = Promise.resolve();
  let liveExamples: Promise<LiveExamples | undefined> = Promise.resolve(undefined);
  const end = async () => {
    stopping.abort(new Error("ended"));
    await Promise.allSettled([preparing, window.close()]);
    const examples = await liveExamples;
    if (examples?.started) await examples.stop();
    await Promise.all([
      stopCluster(
        CLUSTER,
        SYSTEMS.filter((name) => owns.includes(name)),
      ),
      stopNeighbours(CLUSTER, owns),
      owns.includes(REPLICATED) && stopReplicated(),
    ]);
    removeRecord(RECORD);
  };
  shutDownOnSignal(async () => {
    console.log("\nStopping servers …");
    await end();
    const left = SYSTEMS.filter((name) => !owns.includes(name));
    if (left.length) console.log(`${left.join(", ")} ran before and still run; they end with: npm run servers -- down`);
  });
  try {
    const problem = await window.problem();
    if (problem) throw new SetupProblem([problem]);
    writeRecord(RECORD, { owns });
    preparing = window.prepare(stopping.signal, progress);
    const [single] = await Promise.all([startServers(neighbours, unavailable, progress), preparing]);
    const canReplicate = single.redis && single.kafka;
    if (nodes && !canReplicate) progress("Replicated: not started, because it needs both Redis and Kafka.");
    // Afterwards, since so many JVMs that start at once can miss their timeouts on a small machine.
    const replicated = nodes && canReplicate ? await startReplicated(nodes, progress) : undefined;
    const servers = { ...single, replicated: replicated?.connections };
    liveExamples = startLiveExamples(servers, progress);
    const [{ line, url }] = await Promise.all([window.open(servers, show, progress), liveExamples]);
    writeRecord(RECORD, { owns, url });
    if (replicated) progress(`\n${replicated.instructions}`);
    const missing = describeProblems(single.problems);
    if (missing.length > 0) progress(["", ...missing, ADD_SERVERS].join("\n"));
    progress(`\n${line}\nCtrl-C stops everything.`);
    // It stops with Kafka, and so it is started by who has started Kafka.
    if (owns.includes("Kafka")) void startRegistryExamples(servers, progress);
    watch(single.problems, progress);
  } catch (error) {
    if (isShuttingDown()) return;
    await end();
    throw error;
  }
}

/** Keeps this process alive and reports servers that end by themselves. */
function watch(problems: ServerProblems, progress: (line: string) => void): void {
  const said = new Set(SYSTEMS.filter((name) => problems[name]));
  setInterval(async () => {
    for (const { name, pids } of await clusterStatus(CLUSTER)) {
      if (pids.length) said.delete(name);
      else if (!said.has(name)) {
        said.add(name);
        progress(
          `${name} has ended; its log is in ${join(CLUSTER, name.toLowerCase())}. npm run servers -- up starts it.`,
        );
      }
    }
  }, 3_000);
}

/** One paragraph for each reason, with the servers that it keeps from running. */
function describeProblems(problems: ServerProblems): string[] {
  return [...new Set(Object.values(problems))].map((reason) => {
    const names = SYSTEMS.filter((name) => problems[name] === reason);
    return `${names.join(" and ")} could not be started:\n${reason.replace(/^/gm, "  ")}`;
  });
}

async function startServers(
  neighbours: readonly Neighbour[],
  unavailable: ServerProblems,
  progress: (line: string) => void,
) {
  const starting = startPartialCluster({ dir: CLUSTER, libs: LIBS, ports: "tutorial", progress }, unavailable);
  const kafka = async () => (await starting).kafka ?? Promise.reject(new Error("It needs Kafka."));
  const adding = startNeighbours(neighbours, { cluster: CLUSTER, libs: LIBS, kafka, progress });
  const cluster = await starting;
  if (SYSTEMS.every((name) => cluster.problems[name])) throw new SetupProblem(describeProblems(cluster.problems));
  await fillExamples(cluster, progress);
  return { ...cluster, neighbours: await adding };
}

/** The servers that stop with this start: those it starts, and those left by a start that was killed. */
async function findOwned(neighbours: readonly Neighbour[], isReplicated: boolean): Promise<string[]> {
  const former = readRecord(RECORD);
  if (former && isRunning(former)) {
    const where = former.url ? ` at ${former.url}` : "";
    throw new SetupProblem([
      `Cluster Observer is running already${where} (pid ${former.pid}). Use that one, or end it with Ctrl-C first.`,
    ]);
  }
  const status = await clusterStatus(CLUSTER);
  const systems = status.map(({ name, pids }) => ({ name, runs: pids.length > 0 }));
  const running = runningNeighbours(CLUSTER);
  const added = neighbours.map((neighbour) => ({ name: neighbour.title, runs: running.includes(neighbour) }));
  const replicated =
    isReplicated || former?.owns.includes(REPLICATED) ? [{ name: REPLICATED, runs: replicatedNodes().length > 0 }] : [];
  return [...systems, ...added, ...replicated]
    .filter(({ name, runs }) => !runs || former?.owns.includes(name))
    .map(({ name }) => name);
}
