import type { Gap } from "../../../core/contract/coverage";
import { beginDump } from "../client/begin-dump";
import type { Client } from "../client/client";
import type { Dump } from "../client/dump";
import { dumpGap } from "../client/dump-coverage";
import { type DumpedItem, itemsIn } from "../client/dumped-items";
import { ItemTable } from "../client/item-table";
import { readStats, type Stats } from "../client/stats";

/** Number of dumps after which a listing that may still lack keys ends with a gap. */
const MAX_DUMPS = 4;

/** The counters of all that moves an item in the LRU or holds it, which is when a dump passes it by. */
const ACTIVITY = ["total_items", "cmd_get", "cmd_touch", "moves_to_cold", "moves_to_warm", "moves_within_lru"];
/** The server's own LRU maintainer also locks an item for an instant, so one undisturbed dump is not enough. */
const MIN_UNDISTURBED_DUMPS = 2;

const isUndisturbed = (before: Stats, after: Stats): boolean =>
  ACTIVITY.every((name) => before.has(name) && before.get(name) === after.get(name));

/** Counts the distinct keys that were listed since the statistics were read. */
class Tally {
  keys = 0;
  private readonly seen = new ItemTable(Date.now);

  constructor(readonly stats: Stats) {}

  /** False if the item was counted before. */
  add(item: DumpedItem): boolean {
    const isNew = this.seen.add(item);
    if (isNew) this.keys++;
    return isNew;
  }
}

/**
 * Lists keys in steps. A dump may omit keys that move in the LRU, so it is repeated until it has as many keys as the
 * server counts. That count includes expired keys, which no dump has, so dumps during which nothing moved suffice too.
 */
export class Listing {
  readonly items: DumpedItem[] = [];
  isDone = false;
  /** why keys may be missing */
  gap: Gap | undefined;
  /** The highest CAS value of all keys that were listed, wanted or not. */
  lastCas = 0n;
  private dumps = 0;
  private undisturbedDumps = 0;
  private all: Tally | undefined;
  private current: { readonly dump: Dump; readonly all: Tally; readonly own: Tally } | undefined;

  /** @param timeout of one call in milliseconds */
  constructor(
    private readonly client: Client,
    private readonly timeout: () => number,
    private readonly isWanted: (name: Buffer) => boolean,
  ) {}

  async step(signal: AbortSignal): Promise<void> {
    if (!this.current?.dump.isOpen) this.current = await this.begin(signal);
    const { dump, all, own } = this.current;
    const lines = await dump.next(signal);
    if (lines) {
      for (const item of itemsIn(lines)) {
        if (own !== all) own.add(item);
        const cas = BigInt(item.cas ?? 0);
        if (cas > this.lastCas) this.lastCas = cas;
        // The name is copied, since it would keep all lines in memory.
        if (all.add(item) && this.isWanted(item.name)) this.items.push({ ...item, name: Buffer.from(item.name) });
      }
      return;
    }
    this.current = undefined;
    const findGap = ({ stats, keys }: Tally) => dumpGap(this.client, stats, keys, signal);
    this.gap = (await findGap(own)) && (await findGap(all));
    if (this.gap && isUndisturbed(own.stats, await readStats(this.client, "", signal))) this.undisturbedDumps++;
    if (this.undisturbedDumps === MIN_UNDISTURBED_DUMPS) this.gap = undefined;
    this.isDone = !this.gap || ++this.dumps >= MAX_DUMPS;
  }

  private async begin(signal: AbortSignal) {
    const own = new Tally(await readStats(this.client, "", signal));
    this.all ??= own;
    return { dump: await beginDump(this.client, own.stats, this.timeout() / 2, signal), all: this.all, own };
  }
}
