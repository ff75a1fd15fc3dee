import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import { count, duration, size, type Text, text, verbatim } from "../../../core/text";
import type { Client } from "./client";

/** The server's figures by their names, as it writes them. */
export type Stats = ReadonlyMap<string, string>;

const STAT = /^STAT ([^ ]+) ?(.*)$/;
/** No server has so many; another one could send them without end. */
const MAX_STATS = 20_000;

export async function readStats(
  client: Client,
  about: "" | "items" | "settings" | "slabs",
  signal: AbortSignal,
): Promise<Stats> {
  return client.ask([{ line: `stats ${about}`.trim() }], signal, async (responses) => {
    const stats = new Map<string, string>();
    for (let stat = await responses.match(STAT, "END"); stat; stat = await responses.match(STAT, "END")) {
      const [name = "", value = ""] = stat;
      if (stats.size >= MAX_STATS) throw responses.refusal(name);
      stats.set(name, value);
    }
    return stats;
  });
}

/** A figure that is a whole number; undefined if it is absent. */
export function numberIn(stats: Stats, name: string): number | undefined {
  const value = stats.get(name) ?? "";
  return /^\d{1,20}$/.test(value) ? Number(value) : undefined;
}

const OTHER_VERSION = 99_999;

/** `10618` for 1.6.18. What has another kind of version is taken for a new one. */
export function versionIn(stats: Stats): number {
  const [, major, minor, patch] = /^(\d)\.(\d{1,2})\.(\d{1,2})\b/.exec(stats.get("version") ?? "") ?? [];
  return major === undefined ? OTHER_VERSION : Number(major) * 10_000 + Number(minor) * 100 + Number(patch);
}

/**
 * The ID of the server's process and the second of its start, since every container has the same ID. Memcached derives
 * `time` and `uptime` from one reading of its clock, so their difference never varies. Another program that speaks the
 * protocol may round them apart, and so gets no identity.
 */
export function identifyProcess(stats: Stats): string | undefined {
  const [pid, time, uptime] = ["pid", "time", "uptime"].map((name) => numberIn(stats, name));
  if (pid === undefined || time === undefined || uptime === undefined) return undefined;
  return versionIn(stats) === OTHER_VERSION ? undefined : `${pid} ${time - uptime}`;
}

/** The time of the server in milliseconds since 1970, for what it tells as a point in time. */
export function createServerClock(stats: Stats): () => number {
  const ahead = (numberIn(stats, "time") ?? Number.NaN) * 1_000 - Date.now();
  // The server tells whole seconds.
  return () => Date.now() + (Math.abs(ahead) < 2_000 || Number.isNaN(ahead) ? 0 : ahead);
}

/** How many of the requests found their key; undefined if there were none. */
export function hitRate(hits = 0, misses = 0): Text | undefined {
  const all = hits + misses;
  if (!all) return undefined;
  const percent = (hits / all) * 100;
  // 99.97 % is not 100 %.
  return verbatim(
    `${percent > 99 && hits < all ? (Math.floor(percent * 100) / 100).toFixed(2) : percent.toFixed(1)} %`,
  );
}

export function serverFacts(stats: Stats): readonly Fact[] {
  const figure = (name: string, label: Text, show: (value: number) => Text): readonly Fact[] => {
    const value = numberIn(stats, name);
    return value === undefined ? [] : [{ label, value: show(value) }];
  };
  const [hits, misses, maxBytes] = ["get_hits", "get_misses", "limit_maxbytes"].map((name) => numberIn(stats, name));
  const rate = hitRate(hits, misses);
  return [
    { label: text("Server"), isVersion: true, value: verbatim(`Memcached ${shown(stats.get("version") ?? "?")}`) },
    ...figure("curr_items", text("Keys"), count),
    ...figure("bytes", text("Memory"), (used) =>
      maxBytes ? text("{0} of {1}", size(used), size(maxBytes)) : size(used),
    ),
    ...(rate ? [{ label: text("Hit rate"), value: text("{0} of {1}", rate, count((hits ?? 0) + (misses ?? 0))) }] : []),
    ...figure("evictions", text("Evicted keys"), count),
    ...figure("curr_connections", text("Clients"), count),
    ...figure("uptime", text("Running for"), (seconds) => duration(seconds * 1_000)),
  ];
}
