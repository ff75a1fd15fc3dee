import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { DocumentStatus } from "../../../core/contract/document";
import type { Fact } from "../../../core/contract/fact";
import type { Node, SessionContext } from "../../../core/contract/system";
import { duration, expiry, size, type Text, text, verbatim } from "../../../core/text";
import { MAX_RESCAN_KEYS } from "../../kit/names/followed-names";
import { Keyspaces } from "../../kit/names/keyspaces";
import { GONE, labelBelow } from "../../kit/names/name-tree";
import type { Source } from "../../kit/names/scanner";
import { beginDump } from "../client/begin-dump";
import type { Client } from "../client/client";
import type { Dump } from "../client/dump";
import { dumpGap } from "../client/dump-coverage";
import { itemsIn, namesIn } from "../client/dumped-items";
import type { Item, ItemTable } from "../client/item-table";
import { numberIn, readStats, type Stats } from "../client/stats";
import type { WriteCounters } from "./write-counters";

const DEFAULT_SCAN_LIMIT = 1_000_000;

/** The names of all keys, scanned in steps. @param listed gets what the list tells about each item, where that is needed */
export const createKeyspaces = (
  client: Client,
  context: SessionContext,
  counters: WriteCounters,
  listed: ItemTable | undefined,
): Keyspaces =>
  new Keyspaces(() => ({
    sources: async () => [new DumpSource(client, context.timeout, counters, listed)],
    stamp: async (signal) => counters.stamp(await readStats(client, "", signal)),
    topology: async () => "",
    limit: context.setting("scanLimit", DEFAULT_SCAN_LIMIT),
  }));

class DumpSource implements Source {
  private dump: Dump | undefined;
  /** from before the first dump */
  private stats: Stats = new Map();

  constructor(
    private readonly client: Client,
    private readonly timeout: () => number,
    private readonly counters: WriteCounters,
    private readonly listed: ItemTable | undefined,
  ) {}

  /** The server cannot continue a list that was closed, so it begins again. */
  async scan(cursor: string, signal: AbortSignal) {
    if (!this.dump?.isOpen || cursor === "0") {
      this.close();
      this.listed?.clear();
      this.dump = await beginDump(this.client, this.stats, this.timeout() / 2, signal);
    }
    const lines = await this.dump.next(signal);
    if (!lines) return { cursor: "0", items: [] };
    // A large dump must stay fast, and its first lines are a sample that tells when it is out of date.
    if (cursor === "0" || (numberIn(this.stats, "curr_items") ?? 0) < MAX_RESCAN_KEYS)
      this.counters.noteExpiries(lines);
    if (this.listed) for (const item of itemsIn(lines)) this.listed.add(item);
    return { cursor: "1", items: namesIn(lines) };
  }

  async size(signal: AbortSignal): Promise<number | undefined> {
    this.stats = await readStats(this.client, "", signal);
    return numberIn(this.stats, "curr_items");
  }

  verify(found: number, signal: AbortSignal) {
    return dumpGap(this.client, this.stats, found, signal);
  }

  close(): void {
    this.dump?.close();
  }
}

export const ttlText = ({ ttl }: Item): Text | undefined =>
  ttl === undefined ? undefined : ttl < 0 ? text("no TTL") : text("TTL {0}", duration(ttl));

/** @param item "gone" if there is none, undefined if the server does not tell */
export function keyNode(
  top: Address,
  key: Uint8Array,
  above: number,
  item: Item | "gone" | undefined,
  isAskable: boolean,
): Node {
  const isGone = item === "gone";
  const known = isGone ? undefined : item;
  const ttl = known?.ttl ?? -1;
  const isReadable = !isGone && isAskable;
  const facts = [...(ttl < 0 ? [] : [expiry(Date.now() + ttl)]), ...formatDetail(known)];
  return {
    address: child(top, key),
    kind: "memcached.key",
    ...labelBelow(key, above),
    detail: isGone ? [GONE] : isAskable ? facts : [text("unknown")],
    ...(isReadable && known?.ttl !== undefined && ttl < 0 && { moreDetail: [text("no TTL")] }),
    icon: isReadable ? "symbol-key" : "circle-slash",
    ...(isReadable ? { hasBytes: true, copyable: true } : { tone: "muted" as const }),
    expandable: false,
    readable: isReadable,
    role: text("key"),
  };
}

function formatDetail(item: Item = {}): readonly Text[] {
  const { memory, flags } = item;
  return [memory === undefined ? [] : size(memory), flags ? text("flags {0}", `${flags}`) : []].flat();
}

/** The status of an item. Without its CAS value, as on a server that was started with `-C`, nothing tells of a change. */
export function toItemStatus({ ttl, cas, flags, length }: Item): DocumentStatus {
  const facts = [
    ttl === undefined ? text("TTL unknown") : ttl < 0 ? text("no TTL") : expiry(Date.now() + ttl),
    ...(length === undefined ? [] : [size(length)]),
    ...formatDetail({ flags }),
  ];
  return { facts, ...(cas && ttl !== undefined ? { revision: `${cas}` } : {}) };
}

export function keyFacts(key: Uint8Array, item: Item): readonly Fact[] {
  const { memory, idle, flags } = item;
  const ttl = ttlText(item);
  return [
    ...(ttl ? [{ label: text("Time to live"), value: ttl }] : []),
    ...(memory === undefined ? [] : [{ label: text("Memory"), value: size(memory) }]),
    ...(idle === undefined ? [] : [{ label: text("Idle for"), value: duration(idle) }]),
    ...(flags === undefined ? [] : [{ label: text("Flags"), value: verbatim(`${flags}`) }]),
    { label: text("Key"), value: verbatim(shown(key)) },
  ];
}
