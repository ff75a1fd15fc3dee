// Counts a topic's records over time from its offsets. It finds the span, looks up the offset at each edge of a bar,
// first for wide bars and then for narrow ones, and checks the result against a few records.
import type { Histogram, HistogramScope } from "../../../core/contract/histogram";
import type { TimeSpan } from "../../../core/contract/search";
import { count, joinSentences, plural, type Text, text, time } from "../../../core/text";
import { chooseStep, isWorthCharting } from "../../../core/time-bars";
import type { RecentCache } from "../../kit/recent-cache";
import type { CallContext } from "../call-context";
import { needPartition, needTopic, type Topic } from "../client/metadata";
import { type Extents, fetchExtents } from "../client/offsets";
import { Lookups } from "./lookups";
import { checkOrder, type Grid, type Order } from "./order";
import { findSpan } from "./span";
import { sumOver, TimeIndex } from "./time-index";

/** The budget of one read. A lookup is one time in one partition, for which a broker may have to read from its disk. */
const MAX_BARS = 100;
const MAX_LOOKUPS = 10_000;
const MAX_PARTITIONS = 1_000;
/** The shares of the timeout for which a broker may be silent during the lookups, and during the samples. */
const LOOKUP_SHARE = 0.3;
const SAMPLE_SHARE = 0.2;
/** The widths of the bars in each pass, in steps. If a broker falls silent, the last complete pass is shown. */
const PASSES = [8, 2, 1];

/** By a topic's ID, the indexes of its partitions as they were last read. */
export type KnownTimes = RecentCache<Map<number, TimeIndex>>;

export async function readHistogram(
  { cluster }: CallContext,
  known: KnownTimes,
  name: string,
  scope: HistogramScope,
): Promise<Histogram> {
  const whole = await needTopic(cluster, name);
  const chosen = scope.partitions?.map((index) => needPartition(whole, index)) ?? whole.partitions;
  const topic = { ...whole, partitions: chosen.slice(0, MAX_PARTITIONS) };
  const extents = await fetchExtents(cluster, [topic]);
  const allow = (share: number) => Math.max(1, Math.min(share * cluster.timeout, cluster.timeLeft * 0.6));
  const lookups = new Lookups(cluster, name, openIndexes(topic, extents, known), allow(LOOKUP_SHARE));
  const span = await findSpan(lookups, scope, Date.now());
  const grid = span && span.from < span.to ? await readGrid(lookups, span) : undefined;

  const { indexes } = grid ?? lookups;
  const total = sumOver(indexes, ({ size }) => size);
  const notes: Text[] = [];
  const missing = chosen.length - indexes.length;
  if (missing) {
    const { what } = [...extents.failures.values()][0] ?? lookups.failure ?? {};
    const note = text("Partitions not counted: {0} of {1}.", count(missing), count(chosen.length));
    notes.push(what ? joinSentences(note, what) : note);
  }
  if (total && !span) notes.push(text("Offsets cannot be counted by time, because timestamps are missing or invalid."));
  if (!total || !span || !grid) return { notes };

  const { order, doubtful } = await checkOrder(cluster, name, grid, allow(SAMPLE_SHARE));
  if (order !== "ordered") notes.push(ORDER_NOTES[order]);
  const isZoomed = scope.from !== undefined || scope.to !== undefined;
  if (order === "disordered" || !(isZoomed || isWorthCharting(total, span.to - span.from))) return { notes };

  const { edges, step } = grid;
  const [from = 0] = edges;
  const positions = edges.map((edge) => sumOver(indexes, (index) => index.countBefore(edge)));
  const counts = positions.slice(1).map((position, bar) => Math.max(0, position - (positions[bar] ?? 0)));
  const deletedUntil = Math.max(0, ...indexes.map((index) => (index.log.start ? (index.find(0)?.time ?? 0) : 0)));
  if (deletedUntil > from) notes.push(describeDeleted(deletedUntil));
  notes.push(...describeOutliers(scope, positions[0] ?? 0, total - (positions.at(-1) ?? 0)));
  const partial = [...counts.keys()].filter((bar) => missing || doubtful.has(bar) || from + bar * step < deletedUntil);
  return { bars: { from, step, counts, partial }, notes };
}

/** Leaves out the partitions whose extent is unknown. */
function openIndexes({ id, name, partitions }: Topic, { extent }: Extents, known: KnownTimes): readonly TimeIndex[] {
  // Without an ID, a topic that was created again cannot be told from its predecessor, so nothing is kept.
  const kept = (id && known.get(id)) || new Map<number, TimeIndex>();
  if (id && !kept.size) known.set(id, kept);
  return partitions.flatMap(({ index: partition, leader, leaderEpoch }) => {
    const { start, end } = extent(name, partition);
    if (start === undefined || end === undefined || end < start) return [];
    const index = new TimeIndex({ partition, leader, leaderEpoch, start, end }, kept.get(partition));
    kept.set(partition, index);
    return [index];
  });
}

async function readGrid(lookups: Lookups, span: TimeSpan): Promise<Grid | undefined> {
  const filled = lookups.indexes.filter(({ size }) => size).length;
  const narrowest = chooseStep(span.to - span.from, Math.min(MAX_BARS, MAX_LOOKUPS / filled));
  const from = Math.floor(span.from / narrowest) * narrowest;
  let grid: Grid | undefined;
  for (const steps of PASSES) {
    const step = steps * narrowest;
    const edges = Array.from({ length: Math.ceil((span.to - from) / step) + 1 }, (_, bar) => from + bar * step);
    await lookups.find(edges);
    if (grid && lookups.indexes.length < grid.indexes.length) break;
    grid = { step, edges, indexes: lookups.indexes };
  }
  return grid;
}

const ORDER_NOTES: Readonly<Record<Exclude<Order, "ordered">, Text>> = {
  mixed: text("Some timestamps are out of order or missing, so bars may be too high or too low."),
  disordered: text("Offsets cannot be counted by time, because timestamps are out of order."),
  unchecked: text("The order of the timestamps could not be checked."),
};

/** @param until infinite if a partition has no record left that would tell */
const describeDeleted = (until: number): Text =>
  until <= Date.now()
    ? text("Some records before {0} were deleted.", time(until))
    : text("Records of unknown times were deleted.");

/** What lies outside of a chosen range needs no note. */
function describeOutliers({ from, to }: HistogramScope, before: number, after: number): readonly Text[] {
  const earlier = plural(
    before,
    "1 record with a much older or no timestamp is not drawn.",
    "Up to {0} records with much older or no timestamps are not drawn.",
  );
  const later = plural(
    after,
    "1 record with a future timestamp is not drawn.",
    "Up to {0} records at or after a future timestamp are not drawn.",
  );
  return [...(before && from === undefined ? [earlier] : []), ...(after && to === undefined ? [later] : [])];
}
