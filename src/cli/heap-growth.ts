import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";

const CHECK_INTERVAL_MS = 20;
/** More than a search has before it reads. A changed flag would make Node compile its own modules without their cache. */
const MIN_BUFFER_BYTES = 16 * 1024 * 1024;
/** The young generation stops doubling beyond this size, which gives it the 32 MB of Node 22. */
const MAX_YOUNG_BYTES = 24 * 1024 * 1024;
const OLD_GROWTH_PERCENT = 30;
/** From this size on, with the buffers, the garbage of that growth would take the process above 400 MB. */
const LARGE_HEAP = { bytes: 160 * 1024 * 1024, growthPercent: 10 } as const;
/** Up to this size, the old generation may grow by so much between two collections. */
const SMALL_HEAP = { bytes: 32 * 1024 * 1024, growthPercent: 400 } as const;
/** A relaxed heap counts as large once the process has had this size, which keeps a transfer below 300 MB. */
const MAX_RELAXED_BYTES = 220 * 1024 * 1024;
/** The V8 of Node 22 to 24. Another one may lack the flags, and would print an error. */
const KNOWN_V8 = /^1[23]\./;

/**
 * Makes V8 collect garbage earlier. On a large machine, it would grow the young generation to 128 MB, and the old one to
 * four times its live objects. Their sizes can only be set at a start, but it reads these factors whenever they grow.
 * @param relaxesSmall true: as long as the heap is small, it grows as with `relaxSmallHeap`
 */
export function limitHeapGrowth(relaxesSmall = false): void {
  if (!KNOWN_V8.test(process.versions.v8)) return;
  let isLimited = false;
  let isLargeHeap = false;
  let percent = OLD_GROWTH_PERCENT;
  const check = (): void => {
    const young = getHeapSpaceStatistics().find((space) => space.space_name === "new_space")?.space_size ?? 0;
    const isLarge = young > MAX_YOUNG_BYTES;
    const { used_heap_size: objects, external_memory: buffers } = getHeapStatistics();
    isLargeHeap ||= objects + buffers > LARGE_HEAP.bytes;
    isLargeHeap ||= relaxesSmall && process.memoryUsage.rss() > MAX_RELAXED_BYTES;
    const isRelaxed = relaxesSmall && (isLarge || buffers >= MIN_BUFFER_BYTES) && isHeapSmall();
    const next = isLargeHeap ? LARGE_HEAP.growthPercent : isRelaxed ? SMALL_HEAP.growthPercent : OLD_GROWTH_PERCENT;
    if (isLarge === isLimited && next === percent) return;
    percent = next;
    isLimited = isLarge;
    setFlagsFromString(`--semi-space-growth-factor=${isLarge ? 1 : 2}`);
    setFlagsFromString(`--heap-growing-percent=${percent}`);
  };
  setInterval(check, CHECK_INTERVAL_MS).unref();
}

/**
 * Makes V8 collect a small heap later. Buffers count as its growth, so a search that receives many and creates few objects
 * would collect the whole heap every 25 MB or so, which is a quarter of its time.
 */
export function relaxSmallHeap(): void {
  if (!KNOWN_V8.test(process.versions.v8)) return;
  let isRelaxed = false;
  const timer = setInterval(() => {
    if (!isRelaxed && getHeapStatistics().external_memory < MIN_BUFFER_BYTES) return;
    const isSmall = isHeapSmall();
    if (isSmall !== isRelaxed) setFlagsFromString(`--heap-growing-percent=${isSmall ? SMALL_HEAP.growthPercent : 0}`);
    isRelaxed = isSmall;
    if (!isSmall) clearInterval(timer);
  }, CHECK_INTERVAL_MS).unref();
}

function isHeapSmall(): boolean {
  const old = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith("new_"));
  return old.reduce((sum, space) => sum + space.space_used_size, 0) <= SMALL_HEAP.bytes;
}
