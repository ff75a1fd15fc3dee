import assert from "node:assert/strict";
import { inSlices } from "../../../src/core/deadline";
import { judgeHealth } from "../../../src/features/health/judge";
import { buildSample } from "../../../src/systems/kafka/health/sample";
import { NEVER } from "../../support/session";
import { largeCluster, type Scale } from "../../systems/kafka/health/simulated";
import { median, tenths, timed } from "../figures";

const BROKERS = 200;
const MAX_BLOCK_MS = 50;
/** Four times the partitions would take four times as long in linear time, and sixteen times in quadratic time. */
const MAX_GROWTH = 8;

/** Milliseconds for building the sample and judging it. */
interface Cost {
  /** the median */
  readonly ms: number;
  /** the longest time without a turn of the event loop in any run, including the first */
  readonly longestBlock: number;
}

interface Scaling extends Cost {
  /** `ms` over that for a quarter of the partitions */
  readonly growth: number;
}

export interface RulesBench {
  readonly brokers: number;
  readonly partitions: number;
  readonly scenes: Readonly<Record<string, Scaling>>;
  readonly aim: { readonly longestBlock: number; readonly growth: number; readonly met: boolean };
}

const SCENES: Readonly<Record<string, Omit<Scale, "brokers" | "topics">>> = {
  healthy: { partitions: 100 },
  brokerDown: { partitions: 100, down: 3 },
  onePartitionTopics: { partitions: 1 },
  onePartitionTopicsBrokerDown: { partitions: 1, down: 3 },
  // The worst case: every broker is critical for thousands of topics.
  onePartitionTopicsAtMinIsr: { partitions: 1, minIsr: 3 },
};

export async function measureRules(partitions: number, runs: number): Promise<RulesBench> {
  const scenes: Record<string, Scaling> = {};
  for (const [name, scene] of Object.entries(SCENES)) {
    const costAt = (total: number) => measure({ ...scene, brokers: BROKERS, topics: total / scene.partitions }, runs);
    const full = await costAt(partitions);
    const quarter = await costAt(partitions / 4);
    scenes[name] = {
      ms: tenths(full.ms),
      longestBlock: tenths(full.longestBlock),
      growth: tenths(full.ms / quarter.ms),
    };
  }
  const met = Object.values(scenes).every(
    ({ longestBlock, growth }) => longestBlock < MAX_BLOCK_MS && growth <= MAX_GROWTH,
  );
  return { brokers: BROKERS, partitions, scenes, aim: { longestBlock: MAX_BLOCK_MS, growth: MAX_GROWTH, met } };
}

async function measure(scale: Scale, runs: number): Promise<Cost> {
  const readings = largeCluster(scale);
  const times: number[] = [];
  let longestBlock = 0;
  for (let run = 0; run < runs; run++) {
    // Removes the garbage of the simulation and of the last run, not that of this run.
    globalThis.gc?.();
    const stopWatching = watchEventLoop();
    const { ms, result } = await timed(async () => judgeHealth(await inSlices(buildSample(readings), NEVER), NEVER));
    longestBlock = Math.max(longestBlock, stopWatching());
    times.push(ms);
    assert.deepEqual(
      [result.state, result.tolerates],
      [scale.down ? "degraded" : "available", scale.down || scale.minIsr ? 0 : 1],
    );
  }
  return { ms: median(times), longestBlock };
}

/** Unlike `monitorEventLoopDelay`, it also sees the work before the first turn and after the last one. */
function watchEventLoop(): () => number {
  let [last, longest] = [performance.now(), 0];
  const mark = () => {
    longest = Math.max(longest, performance.now() - last);
    last = performance.now();
  };
  const turn = () => {
    mark();
    next = setImmediate(turn);
  };
  let next = setImmediate(turn);
  return () => {
    clearImmediate(next);
    mark();
    return longest;
  };
}
