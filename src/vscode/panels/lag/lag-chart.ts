import { shown } from "../../../core/bytes";
import { groupBy } from "../../../core/collections/group-by";
import { text } from "../../../core/text";
import type { TrendPoint } from "../../../features/lag/past/story";
import type { GroupLag, PartitionLag } from "../../../features/lag/snapshot";
import type { Section, Series } from "../../../webview/panel/protocol/sections";
import { isTrouble, type TableWriter } from "../table-writer";
import { groupTone } from "./figures";
import { KIND_VIEWS } from "./kinds";

/** Largest number of lines, so that they can be told apart. */
const LINES = 8;

/**
 * The lag over time: one line for each topic. If there is only one topic, one line for each of its worst partitions.
 */
export function lagChart(group: GroupLag, write: TableWriter): Section | undefined {
  const times = group.trend.map((point) => point.at);
  const byTopic = groupBy(group.partitions, (partition) => partition.sample.topic);
  const lines = byTopic.size > 1 ? topicLines(byTopic, times) : partitionLines(group.partitions, times);
  const { unit, total = text("Lag") } = KIND_VIEWS[group.sample.kind];
  const all: Series = { label: write.say(total), values: valuesAt(times, group.trend) };
  if ([all, ...lines].every(({ values }) => values.every((value) => !value))) return undefined;
  return {
    kind: "chart",
    id: "chart",
    title: write.say(text("Lag over Time")),
    unit: write.say(unit),
    times,
    ...(isTrouble(groupTone(group)) && { tone: groupTone(group) }),
    series: lines.length > 1 ? [all, ...lines] : [all],
  };
}

function topicLines(byTopic: ReadonlyMap<string, readonly PartitionLag[]>, times: readonly number[]): Series[] {
  return worst(
    [...byTopic].map(([topic, partitions]) => {
      // Partitions without a commit have no lag, and are left out of the sum.
      const known = partitions.filter(({ trend }) => trend.some((point) => point.lag !== null));
      const none = times.map(() => null);
      return {
        label: shown(topic),
        values:
          known.map(({ trend }) => valuesAt(times, trend)).reduce<(number | null)[] | undefined>(plus, undefined) ??
          none,
      };
    }),
  );
}

function partitionLines(partitions: readonly PartitionLag[], times: readonly number[]): Series[] {
  return worst(
    partitions.map(({ sample, trend }) => ({ label: `P${sample.partition}`, values: valuesAt(times, trend) })),
  );
}

/** The lines with the most lag. One that is always 0 would only cover the axis. */
const worst = (lines: readonly Series[]): Series[] =>
  lines
    .filter(({ values }) => values.some(Boolean))
    .sort((one, other) => last(other) - last(one))
    .slice(0, LINES - 1);

const last = ({ values }: Series): number => values.findLast((value) => value !== null) ?? -1;

/** The sum is unknown if one of the numbers is. */
function plus(one: (number | null)[] | undefined, other: (number | null)[]): (number | null)[] {
  return other.map((more, index) => {
    const value = one ? (one[index] ?? null) : 0;
    return value === null || more === null ? null : value + more;
  });
}

function valuesAt(times: readonly number[], trend: readonly TrendPoint[]): (number | null)[] {
  const known = new Map(trend.map((point) => [point.at, point.lag]));
  return times.map((time) => known.get(time) ?? null);
}
