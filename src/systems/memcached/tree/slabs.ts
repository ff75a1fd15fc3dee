import { type Address, child } from "../../../core/address";
import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { count, duration, size, type Text, text, verbatim } from "../../../core/text";
import { countText } from "../../kit/names/name-tree";
import { buildPage, slicePage } from "../../kit/paging";
import type { Client } from "../client/client";
import { hitRate, numberIn, readStats, type Stats } from "../client/stats";
import { slabsAt } from "./target";

/** The row above all keys: how the server is doing at a glance. */
export function slabsNode(top: Address, stats: Stats): Node {
  const number = (name: string) => numberIn(stats, name);
  const [used, maxBytes, evicted] = ["bytes", "limit_maxbytes", "evictions"].map(number);
  const rate = hitRate(number("get_hits"), number("get_misses"));
  return {
    address: slabsAt(top),
    kind: "memcached.slabs",
    label: "Slab classes",
    title: text("Slab classes"),
    detail: [
      ...(used === undefined || !maxBytes ? [] : [text("{0} of {1}", size(used), size(maxBytes))]),
      ...(rate ? [text("hit rate {0}", rate)] : []),
      ...(evicted ? [text("{0} evicted", count(evicted))] : []),
    ],
    icon: "layers",
    expandable: true,
    readable: false,
  };
}

/** What a class holds: items of up to one size. */
interface Slab {
  readonly id: string;
  readonly stats: Stats;
}

/** The classes in use, as `stats items` and `stats slabs` tell: `items:5:number 12`, `5:chunk_size 240`. */
export async function readSlabs(client: Client, signal: AbortSignal): Promise<readonly Slab[]> {
  const classes = new Map<string, Map<string, string>>();
  for (const about of ["slabs", "items"] as const) {
    for (const [name, value] of await readStats(client, about, signal)) {
      const [, id, figure] = /^(?:items:)?(\d{1,3}):(\w+)$/.exec(name) ?? [];
      if (id === undefined || figure === undefined) continue;
      const known = classes.get(id) ?? new Map<string, string>();
      classes.set(id, known.set(figure, value));
    }
  }
  // `stats items` leaves out what is empty.
  return [...classes]
    .map(([id, stats]) => ({ id, stats: new Map([["number", "0"], ...stats]) }))
    .sort((one, other) => Number(one.id) - Number(other.id));
}

export function slabNode(top: Address, { id, stats }: Slab): Node {
  const number = (name: string) => numberIn(stats, name);
  const [largest, items, evicted, outOfMemory] = ["chunk_size", "number", "evicted", "outofmemory"].map(number);
  return {
    address: child(slabsAt(top), id),
    kind: "memcached.slab",
    label: id,
    title: text("Class {0}", id),
    detail: [
      ...(largest === undefined ? [] : [text("up to {0}", size(largest))]),
      countText({ keys: items }),
      ...(evicted ? [text("{0} evicted", count(evicted))] : []),
      ...(outOfMemory ? [text("{0} not stored", count(outOfMemory))] : []),
    ],
    icon: "symbol-array",
    ...(outOfMemory ? { tone: "warning" as const } : {}),
    expandable: false,
    readable: false,
    role: text("slab class"),
  };
}

export async function listSlabs(
  client: Client,
  top: Address,
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page> {
  const compare = (one: string, other: string) => Number(one) - Number(other);
  const { items, ...piece } = slicePage(await readSlabs(client, signal), request, ({ id }) => id, compare);
  return buildPage(
    items.map((slab) => slabNode(top, slab)),
    piece,
  );
}

/** The figures that `memcached-tool` shows, and the most useful others. */
const FIGURES: readonly (readonly [name: string, label: Text, show: (value: number) => Text])[] = [
  ["chunk_size", text("Largest item"), size],
  ["number", text("Keys"), count],
  ["age", text("Age of the oldest"), (seconds) => duration(seconds * 1_000)],
  ["total_pages", text("Pages of memory"), count],
  ["used_chunks", text("Chunks in use"), count],
  ["free_chunks", text("Free chunks"), count],
  ["get_hits", text("Hits"), count],
  ["evicted", text("Evicted keys"), count],
  ["evicted_time", text("Idle before the last eviction"), (seconds) => duration(seconds * 1_000)],
  ["reclaimed", text("Expired and reused"), count],
  ["outofmemory", text("Not stored for lack of memory"), count],
];

export const slabFacts = ({ id, stats }: Slab): readonly Fact[] => [
  { label: text("Slab class"), value: verbatim(id) },
  ...FIGURES.flatMap(([name, label, show]) => {
    const value = numberIn(stats, name);
    return value === undefined ? [] : [{ label, value: show(value) }];
  }),
];
