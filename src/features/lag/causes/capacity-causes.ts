// Why consumers that work fall behind. Only one member reads a partition, so more members do not always help.

import { clip, shown } from "../../../core/bytes";
import { clockTime, count, plural, text } from "../../../core/text";
import { findBursts } from "../bursts";
import { partitionKey } from "../history";
import { nameMemberWithHost } from "../member-name";
import type { GroupLag, PartitionLag } from "../snapshot";
import { type CauseFacts, type CauseRule, findWorstRow } from "./cause";

const MAX_KEY_LENGTH = 80;
/** A key is hot if it has more than this share of a sample of at least this size. */
const HOT_SHARE = 0.5;
const MIN_SAMPLE = 20;

export const BURST: CauseRule = {
  id: "burst",
  states: ["FALLING_BEHIND"],
  explain({ judged, group: { takenAt, limits }, worst }) {
    if (!worst || !judged.series) return undefined;
    // If more is waiting than the burst has brought, the consumer is too slow without it too.
    const burst = findBursts(judged.series, [findWorstRow(judged)], Number(worst.sample.lag)).at(-1);
    if (!burst || takenAt - burst.to > limits.judged) return undefined;
    return {
      text: text(
        "{0} got a burst of {1} records ({2}), which is over.",
        partitionKey(worst.sample),
        count(burst.records),
        clockTime(burst.to),
      ),
      fix: text("Check again in a minute. The group probably catches up by itself."),
    };
  },
};

/** A lagging partition is overloaded if it gets this many times the mean of its topic's other partitions. */
const MIN_SKEW = 3;

/** Unlike `PartitionLag.hot`, this also holds beside a single partition, or beside empty ones, which have no rate. */
export function isOverloaded({ partitions }: GroupLag, worst: PartitionLag): boolean {
  if (worst.hot) return true;
  const others = partitions.filter((one) => one !== worst && one.sample.topic === worst.sample.topic);
  const sum = others.reduce(
    (all, { sample, rates }) => all + (rates.in ?? (sample.end === (sample.logStart ?? 0n) ? 0 : Number.NaN)),
    0,
  );
  return (worst.rates.in ?? 0) > (MIN_SKEW * sum) / others.length;
}

export const HOT_KEY: CauseRule = {
  id: "hot-key",
  states: ["FALLING_BEHIND"],
  explain({ worst, topKey }) {
    if (!worst || !topKey || topKey.sampled < MIN_SAMPLE || topKey.count <= topKey.sampled * HOT_SHARE)
      return undefined;
    const figures = [count(topKey.count), count(topKey.sampled), partitionKey(worst.sample)] as const;
    const key = shown(clip(topKey.key.replace(/\n\s*/g, " "), MAX_KEY_LENGTH));
    return {
      text: text("{0} of {1} recent records in {2} have the key “{3}”.", ...figures, key),
      maskedText: text("{0} of {1} recent records in {2} have the same key.", ...figures),
      fix: text("Choose a key with more values, or make the handler faster. More members cannot share one key."),
    };
  },
};

export const HOT_PARTITION: CauseRule = {
  id: "hot-partition",
  states: ["FALLING_BEHIND"],
  explain: ({ judged, worst }) =>
    worst && isOverloaded(judged, worst)
      ? {
          text: text("{0} gets many more records than the topic's other partitions.", partitionKey(worst.sample)),
          fix: text("Spread the records more evenly, or make the handler faster."),
        }
      : undefined,
};

/** The partitions of each member that could read the worst one, and those of its owner. A rewind says nothing about capacity. */
function listShares({ judged, group, worst, isRewound }: CauseFacts) {
  if (group.owners !== "known" || worst?.sample.member === undefined || isRewound) return undefined;
  const { topic, member } = worst.sample;
  const byMember = Map.groupBy(judged.partitions, ({ sample }) => sample.member);
  const shares = [...group.members.values()]
    .filter(({ subscribed }) => subscribed?.some((name) => name === topic || name.startsWith("/")) ?? true)
    .map(({ id }) => byMember.get(id) ?? []);
  return { shares, own: byMember.get(member) ?? [], topic };
}

const keepsUp = (share: readonly PartitionLag[]): boolean => share.every(({ verdict }) => verdict.state === "OK");

/** Rates are estimates, so a member that gets this share of another's records counts as having as many. */
const SAME_LOAD = 0.8;

const measureLoad = (share: readonly PartitionLag[]): number =>
  share.reduce((sum, { rates }) => sum + (rates.in ?? 0), 0);

export const SLOW_MEMBER: CauseRule = {
  id: "slow-member",
  states: ["FALLING_BEHIND"],
  explain(facts) {
    const { shares = [], own = [], topic } = listShares(facts) ?? {};
    const [member, load] = [facts.group.members.get(own[0]?.sample.member ?? ""), measureLoad(own)];
    const peers = shares.filter((share) => share !== own && share.some(({ sample }) => sample.topic === topic));
    const faster = peers.filter((share) => measureLoad(share) >= SAME_LOAD * load && keepsUp(share));
    if (!member || !load || faster.length <= peers.length / 2) return undefined;
    return {
      text: text(
        "{0} falls behind, while other members keep up with about as many records.",
        nameMemberWithHost(member, facts.judged.names),
      ),
      fix: text("Find out what slows this member down: its machine, or the records of its partitions."),
    };
  },
};

export const TOO_FEW_PARTITIONS: CauseRule = {
  id: "too-few-partitions",
  states: ["FALLING_BEHIND"],
  explain(facts) {
    const { shares = [], own = [] } = listShares(facts) ?? {};
    if (own.length !== 1) return undefined;
    const idle = shares.filter((share) => !share.length).length;
    return {
      text: idle
        ? plural(
            idle,
            "1 of {1} members has no partition.",
            "{0} of {1} members have no partition.",
            count(shares.length),
          )
        : text("The partition already has a member to itself."),
      fix: text("More members alone will not help. Make the handler faster, or add partitions."),
    };
  },
};

export const UNEVEN_ASSIGNMENT: CauseRule = {
  id: "uneven-assignment",
  states: ["FALLING_BEHIND"],
  explain(facts) {
    const { shares = [], own = [] } = listShares(facts) ?? {};
    const fewest = Math.min(...shares.map(({ length }) => length));
    // Other assignors, such as that of Kafka Streams, may keep partitions together on purpose.
    if (facts.judged.sample.assignor !== "range" || own.length - fewest < 2) return undefined;
    return {
      text: text(
        "The assignor “range” gives one member {0} partitions, and another {1}.",
        count(own.length),
        count(fewest),
      ),
      fix:
        facts.judged.sample.type === "consumer"
          ? text("Choose the broker's assignor “uniform”, which balances all topics together.")
          : text("Choose an assignor that balances all topics together, such as a sticky or round-robin one."),
    };
  },
};

/** The rates of a verdict cover only the present trend, and not the calm time before it. */
const sumRates = (partitions: readonly PartitionLag[], side: "in" | "out"): number =>
  partitions.reduce(
    (sum, { verdict, rates }) => sum + Number(verdict.inputs[`${side}PerSecond`] ?? rates[side] ?? 0),
    0,
  );

/** The owner's partitions from which its pace is estimated. */
const MAX_MEASURED = 100;

export const TOO_FEW_MEMBERS: CauseRule = {
  id: "too-few-members",
  states: ["FALLING_BEHIND"],
  explain(facts) {
    const { shares = [], own: all = [], topic } = listShares(facts) ?? {};
    const inTopic = (share: readonly PartitionLag[]) => share.filter(({ sample }) => sample.topic === topic);
    const own = inTopic(all);
    // If another member keeps up with as many partitions, this one is slow.
    if (own.length < 2 || shares.some((share) => !share.length || (share.length >= all.length && keepsUp(share))))
      return undefined;
    const measured = own.slice(0, MAX_MEASURED);
    const pace = sumRates(measured, "out") / sumRates(measured, "in");
    if (!(pace > 0)) return undefined;
    const partitions = inTopic(shares.flat()).length;
    const affordable = Math.min(Math.floor(own.length * pace), own.length - 1);
    return {
      text: plural(
        shares.length,
        "1 member cannot keep up with {1} partitions.",
        "{0} members cannot keep up with {1} partitions.",
        count(partitions),
      ),
      fix: affordable
        ? text("Run about {0} members, or make the handler faster.", count(Math.ceil(partitions / affordable)))
        : text(
            "Even one member for each partition would be too slow. Make the handler faster, or add both partitions and members.",
          ),
    };
  },
};
