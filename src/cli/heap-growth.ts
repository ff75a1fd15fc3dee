const CHECK_INTERVAL_MS = 100;
const MB = 1024 * 1024;
/** A smaller process keeps V8's defaults, which are faster. */
const MIN_RESIDENT_BYTES = 110 * MB;
const MAX_YOUNG_BYTES = 16 * MB;
const OLD_GROWTH_PERCENT = 30;
/** The V8 of Node 22 to 24. Another one may lack the flags, and would print an error. */
const KNOWN_V8 = /^1[23]\./;

/**
 * Makes V8 collect garbage earlier. On a large machine, it would grow the young generation to 128 MB, and the old one to
 * four times its live objects. Their sizes can only be set at a start, but it reads these factors whenever they grow.
 */
export function limitHeapGrowth(): void {
  if (!KNOWN_V8.test(process.versions.v8)) return;
  const check = async (): Promise<void> => {
    if (process.memoryUsage.rss() < MIN_RESIDENT_BYTES) return;
    const { getHeapSpaceStatistics, setFlagsFromString } = await import("node:v8");
    const young = getHeapSpaceStatistics().find((space) => space.space_name === "new_space")?.space_size ?? 0;
    setFlagsFromString(`--semi-space-growth-factor=${young < MAX_YOUNG_BYTES ? 2 : 1}`);
    setFlagsFromString(`--heap-growing-percent=${OLD_GROWTH_PERCENT}`);
  };
  setInterval(check, CHECK_INTERVAL_MS).unref();
}
