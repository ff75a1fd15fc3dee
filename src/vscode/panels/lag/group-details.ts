import { shown } from "../../../core/bytes";
import { groupBy } from "../../../core/group-by";
import { duration, type LocaleContext, type Text, text } from "../../../core/text";
import type { GroupLag, LagSnapshot, PartitionLag, TrendPoint, Verdict } from "../../../features/lag/snapshot";
import { listLagRules } from "../../../features/rules/catalog";
import type { Section, Sentence, Series } from "../../../webview/panel/protocol/sections";
import { writeFailureLink } from "../failure-link";
import type { Details } from "../kind";
import { linkRules } from "../rule-links";
import { isTrouble, TableWriter } from "../table-writer";
import { groupLag, rate, rowTone, timeLag, timeLagMethod, VERDICT } from "./figures";
import { listFixes } from "./group-fixes";
import { headline, isStoppedGroup } from "./group-rows";
import type { Extras } from "./kind-view";
import { KIND_VIEWS } from "./kinds";

export function groupDetails(
  { groups }: LagSnapshot,
  id: string,
  reader: LocaleContext,
  actions: readonly string[],
  extras: Extras = {},
): Details | undefined {
  const group = groups.find((candidate) => candidate.sample.id === id);
  if (!group) return undefined;
  const write = new TableWriter(reader);
  const view = KIND_VIEWS[group.sample.kind];
  const chart = lagChart(group, write);
  return {
    title: view.formatName(id),
    sections: [
      verdictSection(group, write),
      write.why(listReasons(group)),
      ...(view.sections?.(group, write, extras) ?? []),
      factsSection(group, write),
      ...(chart ? [chart] : []),
      view.members(group.sample, write),
    ],
    actions: [...listFixes(group), ...actions],
  };
}

/** The verdict, and what it does not cover: one sentence for each other kind of trouble, and the topics that were left. */
function verdictSection(group: GroupLag, write: TableWriter): Section {
  const { verdict, partitions, sample } = group;
  const line = (message: Text | undefined, tone: Sentence["tone"], stated?: Verdict): Sentence[] =>
    message ? [{ text: write.say(message), tone, ...(stated && linkRules(listLagRules({ verdict: stated }))) }] : [];
  const verdicts = partitions.map((partition) => partition.verdict);
  const others = verdicts.filter(({ state }) => state !== verdict.state && isTrouble(VERDICT[state].tone));
  const lines = [
    ...line(headline(group), sample.failure ? "error" : rowTone(group), verdict),
    ...[...groupBy(others, ({ state }) => state)].flatMap(([state, [first]]) =>
      line(first?.text, VERDICT[state].tone, first),
    ),
    ...line([verdict, ...verdicts].find(({ warning }) => warning)?.warning, "error"),
    ...line(verdict.caveat, "muted"),
    // Without partitions, the verdict itself gives the reason.
    ...line(partitions.length ? sample.problem?.why : undefined, "warning"),
    ...line(
      sample.leftTopics &&
        text("The group has left {0}, which does not count for its verdict.", sample.leftTopics.join(", ")),
      "muted",
    ),
    ...(sample.link ? [{ text: "", ...writeFailureLink(sample.link, (title) => write.say(title)) }] : []),
  ];
  return { kind: "sentences", id: "verdict", lines };
}

/** The rule, and how the time lag was measured. */
function listReasons({ verdict, timeLag: lag, sample }: GroupLag): readonly Text[] {
  return [verdict.rule, ...(lag ? [timeLagMethod(lag, KIND_VIEWS[sample.kind].timeLagMethod)] : [])];
}

/** The figures that are known, and that the verdict does not state. */
function factsSection(group: GroupLag, write: TableWriter): Section {
  const { sample, verdict, rates, lag } = group;
  const isSum = !isStoppedGroup(group) && group.partitions.filter((partition) => partition.sample.lag).length > 1;
  return write.facts("facts", [
    [text("Total lag"), isSum || (lag.total !== undefined && !lag.complete) ? groupLag(group) : undefined],
    [text("Time lag"), group.timeLag && timeLag(group.timeLag)],
    [text("Produced"), rates.in === undefined ? undefined : rate(rates.in)],
    [text("Consumed"), rates.out === undefined ? undefined : rate(rates.out)],
    [
      text("Unread records are deleted in"),
      verdict.lossIn === undefined || verdict.warning ? undefined : duration(verdict.lossIn),
    ],
    ...KIND_VIEWS[sample.kind].facts(sample),
  ]);
}

/** Largest number of lines, so that they can be told apart. */
const LINES = 8;

/**
 * The lag over time: one line for each topic. If there is only one topic, one line for each of its worst partitions.
 */
function lagChart(group: GroupLag, write: TableWriter): Section | undefined {
  const times = group.trend.map((point) => point.at);
  if (times.length < 2) return undefined;
  const byTopic = groupBy(group.partitions, (partition) => partition.sample.topic);
  const lines = byTopic.size > 1 ? topicLines(byTopic, times) : partitionLines(group.partitions, times);
  const { unit, total = text("Lag") } = KIND_VIEWS[group.sample.kind];
  const all: Series = { label: write.say(total), values: valuesAt(times, group.trend) };
  if ([all, ...lines].every(({ values }) => values.every((value) => !value))) return undefined;
  return {
    kind: "chart",
    id: "chart",
    title: write.say(text("Lag over time")),
    unit: write.say(unit),
    times,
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

const worst = (lines: readonly Series[]): Series[] =>
  [...lines].sort((one, other) => last(other) - last(one)).slice(0, LINES - 1);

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
