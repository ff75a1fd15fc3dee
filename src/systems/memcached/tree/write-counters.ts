import type { WriteStamp } from "../../kit/names/keyspace";
import { numberIn, type Stats } from "../client/stats";

/** The statistics that change with the names, sizes and times to live of items. */
const FIELDS = ["pid", "total_items", "curr_items", "bytes", "cmd_touch", "cmd_flush"];

/** Tells whether any item has changed. No statistic counts an expiry when it happens, so the dumps supply those. */
export class WriteCounters {
  /** seconds since 1970 on the server's clock */
  private nextExpiry = Number.POSITIVE_INFINITY;
  private expiries = 0;

  /** Undefined if the server, such as a proxy, does not count its items. */
  stamp(stats: Stats): WriteStamp | undefined {
    const keys = numberIn(stats, "curr_items");
    if (keys === undefined || !stats.has("total_items")) return undefined;
    if ((numberIn(stats, "time") ?? 0) > this.nextExpiry) {
      this.nextExpiry = Number.POSITIVE_INFINITY;
      this.expiries++;
    }
    return { keys, writes: [this.expiries, ...FIELDS.map((name) => stats.get(name))].join() };
  }

  /** @param lines of a dump */
  noteExpiries(lines: Buffer): void {
    for (const [, seconds] of lines.toString("latin1").matchAll(/ exp=(\d+)/g))
      this.nextExpiry = Math.min(this.nextExpiry, Number(seconds));
  }
}
