// How many batches this machine runs at a time.
import { availableParallelism, cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { CORE_WEIGHT } from "./batches";
import type { Reserve } from "./scheduler";

/** With more, the memory of the servers is the limit. */
const MAX_CAPACITY = 4 * CORE_WEIGHT;
/** One more than the cores hold, so that they stay busy while a test waits. */
export const CAPACITY = Math.min(availableParallelism() * CORE_WEIGHT + 1, MAX_CAPACITY);

const SAMPLE_MS = 2_000;
const MIN_IDLE_CORES = 0.4;

const readIdleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

export const RESERVE: Reserve = {
  // In a container, the idle cores may belong to others.
  capacity: cpus().length === availableParallelism() ? MAX_CAPACITY - CAPACITY : 0,
  async isIdle() {
    const before = readIdleMs();
    await sleep(SAMPLE_MS);
    return readIdleMs() - before > MIN_IDLE_CORES * SAMPLE_MS;
  },
};
