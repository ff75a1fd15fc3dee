import type { EngineName } from "../../../dev/containers/engines/engines";
import { type EngineNeed, isEngineNeed } from "../../../dev/containers/needs";
import type { SharedServer } from "../../../dev/servers/shared";
import { OLDEST_EDITOR_NODE } from "../../../scripts/setup/node.mjs";
import { type Need, runsInGate, sharedServersOf, TEST_SETS, type TestSet } from "./declaration";
import type { Job } from "./scheduler";
import { type Stage, type TestFile, usesWorkbench } from "./selection";

/** A set of shared servers. Windows have their own, so that server tests do not wait for them. */
export type ClusterName = "windows" | "server tests";

/** Files that run in one process, which saves loading the sources and starting Java tools for each of them. */
export interface Batch extends Job {
  readonly stage: Stage | "check";
  /** Test files, or the name of a check. */
  readonly paths: readonly string[];
  readonly cluster: ClusterName;
  readonly servers: readonly SharedServer[];
  /** If there are any, the process runs beside a container engine of its own. */
  readonly engineNeeds: readonly EngineNeed[];
  /** That engine. */
  readonly engine?: EngineName;
  readonly alone: boolean;
  /** The smallest set that has one of the files. */
  readonly set: TestSet;
  /** The estimated duration. */
  readonly seconds: number;
  /** The version of Node, if it is not that of the runner. */
  readonly node?: string;
}

/** The weight of a batch that keeps a core busy. Server tests weigh half of it, because they often wait. */
export const CORE_WEIGHT = 2;

/** Rough seconds per file on an idle machine. They only decide the size and the order of batches. */
const STAGE_SECONDS: Readonly<Record<Stage, number>> = {
  unit: 1,
  servers: 8,
  host: 6,
  ui: 40,
  faults: 200,
  load: 600,
  trial: 500,
};
const NEED_SECONDS: Readonly<Partial<Record<Need, number>>> = {
  "own:cassandra": 100,
  "own:rabbitmq": 100,
  "own:hdfs": 50,
  "own:kafka": 40,
  "own:mongodb": 20,
  "own:zookeeper": 20,
  "engine:hdfs": 60,
  "engine:kafka": 60,
  "engine:workers": 10,
  "engine:testcontainers": 40,
  engine: 20,
  kafka: 8,
  hdfs: 8,
};
/** Files that take far longer than their stage and needs suggest. Started late, they would end the run alone. */
export const FILE_SECONDS: Readonly<Record<string, number>> = {
  "test/upgrades/git-install.servers.ts": 100,
  "test/losses/losses.servers.ts": 80,
  "test/shortcuts/stores.servers.ts": 60,
  "test/shortcuts/caches.servers.ts": 100,
  "test/systems/kafka/edits/cut.servers.ts": 100,
  "test/observer/monitors/trouble-board.servers.ts": 50,
  "test/upgrades/runs.servers.ts": 60,
  "test/vscode/panels/pages/search/holes/topics.servers.ts": 30,
  "test/vscode/panels/pages/search/topic-page.servers.ts": 20,
  "test/systems/hdfs/health/high-availability.servers.ts": 80,
  "test/systems/hdfs/edits/no-loss.servers.ts": 60,
  "test/features/lag/protocols.servers.ts": 80,
  "test/webview/panel/panel.ui.ts": 70,
  "test/host/all-routes.host.ts": 50,
  "test/host/logins.host.ts": 30,
  "test/package.test.ts": 20,
};
/**
 * Long files of the gate, in the order of their start. The first two mostly wait, which costs nothing while other tests
 * keep the cores busy. The last needs the shared servers for itself.
 */
export const EARLY_FILES: readonly string[] = [
  "test/systems/kafka/edits/cut.servers.ts",
  "test/features/lag/protocols.servers.ts",
  "test/losses/losses.servers.ts",
];
/** A unit test is outside the core because it is slow. */
const SLOW_UNIT_SECONDS = 7;
const CHECK_SECONDS = 20;
/** Longer batches would leave a core idle at the end of a run. */
const MAX_BATCH_SECONDS = 100;

/**
 * Groups files with the same servers, and returns the batches in the order in which they should start.
 * @param first the paths of the files that start before all others, together with the checks
 */
export function planBatches(
  files: readonly TestFile[],
  checks: readonly string[] = [],
  oldest: readonly TestFile[] = [],
  first: ReadonlySet<string> = new Set(),
  engines: readonly EngineName[] = ["docker"],
): Batch[] {
  const onOldest = groupFiles(oldest, first).map((batch) => ({ ...batch, node: OLDEST_EDITOR_NODE }));
  const onEngines = groupFiles(files, first).flatMap((batch) =>
    batch.engineNeeds.length ? engines.map((engine) => ({ ...batch, engine })) : batch,
  );
  const batches = [...checks.map(checkBatch), ...onOldest, ...onEngines];
  const isFirst = ({ stage, paths }: Batch) =>
    stage === "check" ? first.size > 0 : paths.some((path) => first.has(path));
  return batches.sort(
    (a, b) =>
      Number(isFirst(b)) - Number(isFirst(a)) ||
      rankEarly(a) - rankEarly(b) ||
      TEST_SETS.indexOf(a.set) - TEST_SETS.indexOf(b.set) ||
      rank(a) - rank(b) ||
      b.seconds - a.seconds,
  );
}

/** The name of a file's result. A file that runs on two versions of Node, or on two engines, has two. */
export const resultName = ({ node, engine }: Pick<Batch, "node" | "engine">, path: string): string =>
  node ? `${path} on Node ${node}` : engine ? `${path} on ${engine}` : path;

function groupFiles(files: readonly TestFile[], first: ReadonlySet<string>): Batch[] {
  const groups: { key: string; stage: Stage; members: TestFile[] }[] = [];
  for (const file of files) {
    // Splitting these files would cost another window or other servers.
    const sharesStart = usesWorkbench(file.stage) || file.reuse;
    const key = [batchKey(file), ...(sharesStart ? [runsInGate(file)] : [file.set, first.has(file.path)])].join(" ");
    const fits = (members: readonly TestFile[]) =>
      sharesStart || estimateSeconds([...members, file]) <= MAX_BATCH_SECONDS;
    const open = groups.find((group) => group.key === key && fits(group.members));
    if (open) open.members.push(file);
    else groups.push({ key, stage: file.stage, members: [file] });
  }
  return groups.map(({ stage, members }) => testBatch(stage, members));
}

function testBatch(stage: Stage, members: readonly TestFile[]): Batch {
  const cluster = usesWorkbench(stage) ? "windows" : "server tests";
  const servers = sharedServersOf(members);
  return {
    stage,
    paths: members.map(({ path }) => path),
    cluster,
    servers,
    engineNeeds: members.flatMap(({ needs }) => needs.filter(isEngineNeed)),
    locks: servers.map((name) => `${name} for ${cluster}`),
    // A window shows whole servers: the names of other tests would move its rows.
    exclusive: usesWorkbench(stage) || members.some(({ exclusive }) => exclusive),
    weight: stage === "servers" ? CORE_WEIGHT / 2 : CORE_WEIGHT,
    alone: members.some(({ alone }) => alone),
    set: TEST_SETS.find((name) => members.some(({ set }) => set === name)) ?? "core",
    seconds: estimateSeconds(members),
  };
}

function checkBatch(name: string): Batch {
  return { ...testBatch("unit", []), stage: "check", paths: [name], seconds: CHECK_SECONDS };
}

function estimateSeconds(files: readonly TestFile[]): number {
  const parts = files.flatMap(({ path, stage, needs, set }) => [
    FILE_SECONDS[path] ?? (stage === "unit" && set !== "core" ? SLOW_UNIT_SECONDS : STAGE_SECONDS[stage]),
    ...(stage === "servers" ? needs.map((need) => NEED_SECONDS[need] ?? 0) : []),
  ]);
  return parts.reduce((sum, seconds) => sum + seconds, 0);
}

function batchKey(file: TestFile): string {
  if (EARLY_FILES.includes(file.path) || file.needs.some(isEngineNeed)) return file.path;
  // Starting an extension host takes longer than most of its suites.
  if (file.stage === "host") return file.stage;
  if (usesWorkbench(file.stage)) return `${file.stage} ${file.window ?? file.path}`;
  if (file.reuse) return `${file.stage} ${file.reuse}`;
  const own = file.needs.filter((need) => need.startsWith("own:"));
  return [file.stage, file.alone, file.exclusive, ...sharedServersOf([file]), ...own].join(" ");
}

/**
 * `EARLY_FILES` start before all else, except for the gate's few short files that compare a whole server. Those would
 * otherwise see what the long files leave behind, which in `npm test` they never do.
 */
function rankEarly(batch: Batch): number {
  const index = EARLY_FILES.findIndex((path) => batch.paths.includes(path));
  if (index >= 0) return index;
  return runsInGate(batch) && rank(batch) === 0 ? -1 : EARLY_FILES.length;
}

/** Exclusive batches form queues, which are the longest paths of a run. The others fill the time beside and after them. */
function rank({ stage, locks, exclusive }: Batch): number {
  if (!exclusive || locks.length === 0) return 3;
  // A window shows whole servers, so it comes before the host tests that write to them.
  return stage === "servers" ? 0 : stage === "ui" ? 1 : 2;
}
