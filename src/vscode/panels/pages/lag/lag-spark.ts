import { count, duration, text } from "../../../../core/text";
import type { TrendPoint } from "../../../../features/lag/past/story";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { Period } from "../../../../webview/panel/protocol/sections";
import type { Cell } from "../../../../webview/panel/protocol/table";
import type { TableWriter } from "../../frame/table-writer";
import { groupTone } from "../monitors/lag-figures";
import { readPoints } from "./period";

/** Number of points in a row's line chart. */
const SLOTS = 60;
/** A lag of one or two must not look like an outage. */
const MIN_TOP = 20;

const listLags = (points: readonly TrendPoint[]): readonly number[] => points.flatMap(({ lag }) => lag ?? []);

/**
 * A row's lag over time. It sorts by the growth in the recent samples, so that only visible rows need their story.
 * @param range absent for a row that is not visible
 */
export function sparkCell(group: GroupLag, write: TableWriter, range?: Period): Cell {
  const isKnown = ({ lag }: TrendPoint) => lag !== null;
  const sort = (group.trend.findLast(isKnown)?.lag ?? 0) - (group.trend.find(isKnown)?.lag ?? 0);
  if (!range) return { kind: "spark", values: [], title: "", sort };
  const points = readPoints(group, range);
  const known = points.filter((point) => isKnown(point) && point.at >= range.from);
  const [first, last] = [known[0], known.at(-1)];
  if (!first || !last || first === last) return { ...write.muted(), sort };
  const title = text(
    "Lag over {0}: from {1} to {2}, with a peak of {3}",
    duration(last.at - first.at),
    count(first.lag ?? 0),
    count(last.lag ?? 0),
    count(Math.max(...listLags(known))),
  );
  return {
    kind: "spark",
    values: resample(points, range),
    minTop: MIN_TOP,
    title: write.say(title),
    tone: groupTone(group),
    sort,
  };
}

/** The lag in equal slots of time. A slot has its highest point, so a burst stays visible, and no line crosses a null. */
export function resample(points: readonly TrendPoint[], { from, to }: Period, slots = SLOTS): (number | null)[] {
  const values = new Array<number | null>(slots).fill(null);
  const toSlot = (at: number) => Math.round(((at - from) / (to - from)) * (slots - 1));
  const gaps = new Set<number>();
  for (const [index, { at, lag }] of points.entries()) {
    const slot = toSlot(at);
    if (slot < 0 || slot >= slots) continue;
    if (lag === null) {
      gaps.add(slot);
      continue;
    }
    values[slot] = Math.max(lag, values[slot] ?? 0);
    const before = points[index - 1];
    if (!before || before.lag === null) continue;
    const start = toSlot(before.at);
    for (let between = Math.max(0, start + 1); between < slot; between++)
      values[between] = before.lag + ((lag - before.lag) * (between - start)) / (slot - start);
  }
  const isBridged = (slot: number) => gaps.has(slot) && values[slot - 1] !== null && values[slot + 1] !== null;
  return values.map((value, slot) => (isBridged(slot) ? null : value));
}
