import type { Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { advise, text } from "../../../core/text";
import type { Client } from "./client";
import type { DumpMode } from "./dump";
import { numberIn, readStats, type Stats, versionIn } from "./stats";

/**
 * "hash" exists since 1.6.9, but could stall other clients: it held an item lock while writing to the network (fixed in
 * 1.6.19), and waited for a hash table expansion while holding the crawler's lock (fixed in 1.6.28).
 */
const SAFE_HASH_WALK = 10_628;

export const dumpMode = (stats: Stats): DumpMode =>
  /^\d\.\d/.test(stats.get("version") ?? "") && versionIn(stats) >= SAFE_HASH_WALK ? "hash" : "all";

const MAY_BE_MISSING = advise(
  text(
    "Before version 1.6.28, Memcached's key list can omit recently used keys, which cannot be told apart from expired ones. Try again, or use “Go to Key…”.",
  ),
  {
    outside:
      "Before version 1.6.28, Memcached's key list can omit recently used keys, which cannot be told apart from expired ones. Try again, or read a key by its full address.",
  },
);

/** An older server has this gap whenever an expired key has not been removed yet. */
export const isDumpGap = ({ why }: Gap): boolean => why === MAY_BE_MISSING;

/**
 * What a finished dump may have missed, judged by the server's counters.
 * @param before the statistics from before the dump
 * @param listed number of distinct keys in it
 */
export async function dumpGap(
  client: Client,
  before: Stats,
  listed: number,
  signal: AbortSignal,
): Promise<Gap | undefined> {
  if (dumpMode(before) === "hash") return undefined;
  const after = await readStats(client, "", signal);
  const keys = numberIn(before, "curr_items");
  if (keys === undefined) return gap(MAY_BE_MISSING);
  const missing = Math.min(keys, numberIn(after, "curr_items") ?? keys) - listed;
  if (missing > 0) return gap(MAY_BE_MISSING, { count: missing, unit: "keys" });
  // Each key that was stored meanwhile may make up for a missing one in the count.
  const stored = (numberIn(after, "total_items") ?? 0) - (numberIn(before, "total_items") ?? 0);
  return listed < keys + stored ? gap(MAY_BE_MISSING) : undefined;
}
