import { type Address, root } from "../../../core/address";
import type { UsageEntry, UsageSource, UsageStep } from "../../../core/contract/usage";
import { coverageOf, gap } from "../../../core/coverage";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { parseNameTarget } from "../../kit/names/name-address";
import { RecentCache } from "../../kit/recent-cache";
import { beginDump } from "../client/begin-dump";
import type { Client } from "../client/client";
import type { Dump } from "../client/dump";
import { dumpGap, dumpMode } from "../client/dump-coverage";
import { type DumpedItem, itemsIn } from "../client/dumped-items";
import { ItemTable } from "../client/item-table";
import { numberIn, readStats, type Stats } from "../client/stats";

/** milliseconds per step */
const STEP = 300;
/** milliseconds for which a measurement can be continued, and how many can be */
const CURSOR_TTL_MS = 600_000;
const MAX_OPEN_SCANS = 4;

interface Measurement {
  readonly dump: Dump;
  /** from before the dump */
  readonly stats: Stats;
  /** A walk of the LRU queues can list a key twice, which would hide a missing one in the count. */
  readonly seen: ItemTable | undefined;
  /** distinct keys, also those outside the prefix */
  listed: number;
  /** read, but not returned yet */
  entries: UsageEntry[];
  steps: number;
  /** the last step, for a caller who gave up before it arrived: the server cannot tell anything twice */
  latest?: { readonly cursor: string | undefined; readonly step: UsageStep };
}

/** The server's list of all items has their sizes: nothing else is asked for them. */
export class MemcachedUsage implements UsageSource {
  private readonly begun = new RecentCache<Measurement>(CURSOR_TTL_MS, MAX_OPEN_SCANS);
  private last = 0;

  /** @param now the time of the server, in milliseconds since 1970 */
  constructor(
    private readonly client: Client,
    private readonly delimiter: () => string,
    private readonly timeout: () => number,
    private readonly now: () => number,
  ) {}

  async measure(address: Address, cursor: string | undefined, signal: AbortSignal): Promise<UsageStep> {
    const target = parseNameTarget(address.path);
    if (!target || target.kind === "name")
      throw new Failure({ code: "invalid", what: text("Only connections and prefixes can be analyzed.") });
    const prefix = target.kind === "namespace" ? target.prefix : Buffer.alloc(0);
    const id = cursor?.split(" ")[0] ?? `${++this.last}`;
    const measurement = this.begun.get(id) ?? (await this.begin(id, signal));
    if (cursor !== undefined && measurement.latest?.cursor === cursor) return measurement.latest.step;
    let isOver = false;
    for (const end = performance.now() + STEP; !isOver && performance.now() < end;) {
      const lines = await measurement.dump.next(signal);
      isOver = lines === undefined;
      const items = lines ? itemsIn(lines).filter((item) => measurement.seen?.add(item) ?? true) : [];
      measurement.listed += items.length;
      measurement.entries.push(...this.entriesIn(items, prefix));
    }
    const { entries, stats, listed, seen } = measurement;
    if (isOver) seen?.clear();
    const missed = isOver ? await dumpGap(this.client, stats, listed, signal) : undefined;
    // The server counts all keys, not those with a prefix.
    const coverage = prefix.length
      ? coverageOf(entries.length, missed && gap(missed.why))
      : { ...coverageOf(entries.length, missed), of: numberIn(stats, "curr_items") };
    const step = {
      top: root(address.profile, address.connection),
      delimiter: this.delimiter(),
      entries,
      coverage,
      ...(isOver ? {} : { cursor: `${id} ${++measurement.steps}` }),
    };
    measurement.entries = [];
    measurement.latest = { cursor, step };
    return step;
  }

  private entriesIn(items: readonly DumpedItem[], prefix: Buffer): readonly UsageEntry[] {
    const now = this.now();
    return items
      .filter(({ name }) => name.subarray(0, prefix.length).equals(prefix))
      .map(({ name, expires, used, memory }) => ({
        name,
        ttl: expires < 0 ? -1 : Math.max(0, expires * 1_000 - now),
        idle: Math.max(0, now - used * 1_000),
        ...(memory === undefined ? {} : { bytes: memory }),
      }));
  }

  private async begin(id: string, signal: AbortSignal): Promise<Measurement> {
    const stats = await readStats(this.client, "", signal);
    const dump = await beginDump(this.client, stats, this.timeout() / 2, signal);
    const seen = dumpMode(stats) === "all" ? new ItemTable(this.now) : undefined;
    const measurement = { dump, stats, seen, listed: 0, entries: [], steps: 0 };
    this.begun.set(id, measurement);
    return measurement;
  }
}
