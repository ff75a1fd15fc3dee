import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stopKafka } from "../../dev/servers/kafka";
import { folderOf, LARGE_SHAPE, openCluster, type Shape } from "./lag/cluster";
import { type Comparison, compare } from "./lag/compare";
import { measurePanel } from "./lag/panel";
import { measurePast } from "./lag/past/measure";
import { PEERS } from "./lag/peers";
import type { Rounds } from "./lag/race";
import { type BenchOptions, runParts } from "./options";

interface Scene {
  readonly shape: Shape;
  readonly rounds: Rounds;
}

const SMOKE: Scene = {
  shape: { brokers: 1, topics: 10, partitions: 4, groups: 20, topicsPerGroup: 3 },
  rounds: { counted: 2, warmUp: 1, tool: 1 },
};
/** 200 groups with 500 partitions each, of 10,000 */
const LARGE_GROUPS: Scene = {
  shape: LARGE_SHAPE,
  rounds: { counted: 11, warmUp: 8, tool: 3 },
};
/** 2,000 groups with 20 partitions each, of 40,000 */
const MANY_GROUPS: Scene = {
  shape: { brokers: 3, topics: 2_000, partitions: 20, groups: 2_000, topicsPerGroup: 1 },
  rounds: { counted: 5, warmUp: 3, tool: 1 },
};
/** milliseconds of script for a refresh of the panel */
const PANEL_AIM = 50;

interface Aim {
  readonly aim: number;
  readonly met: boolean;
}

export interface LagBench extends Comparison {
  readonly shape: Shape;
  /** what filling the cluster took; absent where an earlier run did it */
  readonly filled?: string;
  /** with the large clusters only: a small one says nothing of scale */
  readonly aims?: Readonly<Record<string, Aim>>;
}

export async function run(options: BenchOptions): Promise<object> {
  if (options.smoke) return { smoke: await measure(SMOKE) };
  const measureWithAims = async (scene: Scene) => {
    const result = await measure(scene);
    return { ...result, aims: aimsOf(result) };
  };
  return runParts(options, {
    largeGroups: () => measureWithAims(LARGE_GROUPS),
    manyGroups: () => measureWithAims(MANY_GROUPS),
    past: () => measurePast(1),
    pastTenfold: () => measurePast(10),
    async panel() {
      const panel = await measurePanel(MANY_GROUPS.shape.groups, 21);
      return { ...panel, ...below(panel.script.median, PANEL_AIM) };
    },
  });
}

async function measure({ shape, rounds }: Scene): Promise<LagBench> {
  const dir = mkdtempSync(join(tmpdir(), "observer-bench-lag-"));
  try {
    const cluster = await openCluster(shape);
    return { shape, filled: cluster.filled, ...(await compare(cluster, rounds, dir)) };
  } finally {
    await stopKafka(folderOf(shape));
    rmSync(dir, { recursive: true, force: true });
  }
}

function aimsOf({ ratios }: Comparison): LagBench["aims"] {
  const faster = PEERS.map((name) => [name, below(ratios[name], 1)] as const);
  return Object.fromEntries(faster);
}

const below = (value: number, aim: number): Aim => ({ aim, met: value <= aim });
