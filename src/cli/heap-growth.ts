import { getHeapSpaceStatistics, getHeapStatistics } from "node:v8";
import { HAS_GROWTH_FLAGS, MAX_YOUNG_BYTES, OLD_GROWTH_PERCENT, setHeapGrowth } from "../core/young-generation";

const CHECK_INTERVAL_MS = 20;
/** More than a search has before it reads. A changed flag would make Node compile its own modules without their cache. */
const MIN_BUFFER_BYTES = 16 * 1024 * 1024;
/** From this size on, with the buffers, the garbage of that growth would take the process above 400 MB. */
const LARGE_HEAP = { bytes: 160 * 1024 * 1024, growthPercent: 10 } as const;
/** Up to this size, the old generation may grow by so much between two collections. */
const SMALL_HEAP = { bytes: 32 * 1024 * 1024, growthPercent: 400 } as const;
/** A relaxed heap counts as large once the process has had this size, which keeps a transfer below 300 MB. */
const MAX_RELAXED_BYTES = 220 * 1024 * 1024;

/**
 * When V8 collects garbage.
 * - "limited": earlier. On a large machine, it would grow the young generation to 128 MB, and the old one to four times
 *   its live objects.
 * - "relaxed": later, while the heap is small. Buffers count as its growth, so a search that receives many and creates
 *   few objects would collect the whole heap every 25 MB or so, which is a quarter of its time.
 * - "relaxedThenLimited": later while the heap is small, and then earlier.
 */
export type HeapGrowth = "limited" | "relaxed" | "relaxedThenLimited";

/** Sizes in bytes. */
export interface HeapSizes {
  readonly young: number;
  readonly old: number;
  readonly objects: number;
  readonly buffers: number;
  /** The size of the process, which takes a system call to read. */
  readResident(): number;
}

/** Returns the growth factor of the young generation, and the growth of the old one in percent, where 0 lets V8 choose. */
type GrowthPolicy = (heap: HeapSizes) => readonly [youngFactor: number, oldPercent: number];

export const EMPTY_HEAP: HeapSizes = { young: 0, old: 0, objects: 0, buffers: 0, readResident: () => 0 };

/** Adjusts V8 while the process runs. The generations' sizes can only be set at a start, but it reads these flags whenever they grow. */
export function controlHeapGrowth(growth: HeapGrowth): void {
  if (!HAS_GROWTH_FLAGS) return;
  const choose = createGrowthPolicy(growth);
  // No flag is set before the first change, so a short run keeps V8's defaults.
  let last = choose(EMPTY_HEAP);
  setInterval(() => {
    const [youngFactor, oldPercent] = choose(measureHeap());
    if (youngFactor === last[0] && oldPercent === last[1]) return;
    last = [youngFactor, oldPercent];
    setHeapGrowth(youngFactor, oldPercent);
  }, CHECK_INTERVAL_MS).unref();
}

export const createGrowthPolicy = (growth: HeapGrowth): GrowthPolicy =>
  growth === "relaxed" ? createRelaxedPolicy() : createLimitedPolicy(growth === "relaxedThenLimited");

function createRelaxedPolicy(): GrowthPolicy {
  let hasBuffers = false;
  let hasGrown = false;
  return ({ old, buffers }) => {
    hasBuffers ||= buffers >= MIN_BUFFER_BYTES;
    hasGrown ||= hasBuffers && old > SMALL_HEAP.bytes;
    return [2, hasBuffers && !hasGrown ? SMALL_HEAP.growthPercent : 0];
  };
}

function createLimitedPolicy(relaxesSmall: boolean): GrowthPolicy {
  let isLarge = false;
  return ({ young, old, objects, buffers, readResident }) => {
    isLarge ||= objects + buffers > LARGE_HEAP.bytes || (relaxesSmall && readResident() > MAX_RELAXED_BYTES);
    const isYoungFull = young > MAX_YOUNG_BYTES;
    const isRelaxed = relaxesSmall && (isYoungFull || buffers >= MIN_BUFFER_BYTES) && old <= SMALL_HEAP.bytes;
    const percent = isLarge ? LARGE_HEAP.growthPercent : isRelaxed ? SMALL_HEAP.growthPercent : OLD_GROWTH_PERCENT;
    return [isYoungFull ? 1 : 2, percent];
  };
}

function measureHeap(): HeapSizes {
  const spaces = getHeapSpaceStatistics();
  const { used_heap_size: objects, external_memory: buffers } = getHeapStatistics();
  return {
    young: spaces.find((space) => space.space_name === "new_space")?.space_size ?? 0,
    old: spaces.reduce((sum, space) => sum + (space.space_name.startsWith("new_") ? 0 : space.space_used_size), 0),
    objects,
    buffers,
    readResident: process.memoryUsage.rss,
  };
}
