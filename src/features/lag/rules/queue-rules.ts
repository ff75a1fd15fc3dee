import { count, duration, type Text, text, time } from "../../../core/text";
import { type Facts, iso, type Rule, rounded, stallTimeout, waited } from "../facts";

/** Rules for queues without offsets, of which only the backlog and the rates are known. */

const backlog = ({ sample }: Facts): readonly [queue: string, messages: Text] => [
  sample.topic,
  count(sample.lag ?? 0n),
];

const watched = ({ group, seen }: Facts): number => group.takenAt - (seen?.watchedSince ?? group.takenAt);

const inputs = ({ sample: { queue }, seen }: Facts) => ({
  ...(queue?.stream
    ? {}
    : {
        ready: queue?.ready ?? null,
        unacknowledged: queue?.unacknowledged ?? null,
        inPerSecond: queue?.in ?? null,
        outPerSecond: queue?.out ?? null,
      }),
  oldestAt: iso(queue?.oldestAt),
  lagChange: seen?.course ? rounded(seen.course.change) : null,
  spanMs: seen?.course?.span ?? null,
});

export const EMPTY: Rule = {
  state: "OK",
  holds: ({ sample }) => sample.lag === 0n,
  rule: () => text("No messages are waiting in the queue."),
  inputs,
  text: ({ sample }) => text("{0}: no messages are waiting.", sample.topic),
};

export const NO_CONSUMERS: Rule = {
  state: "STOPPED",
  holds: ({ group }) => group.owners === "none",
  rule: () => text("Messages are waiting, and the queue has no consumer."),
  inputs,
  text: (facts) => text("{0}: waiting messages: {1}; consumers: 0.", ...backlog(facts)),
};

/**
 * Whether the sample shows if the queue is read. A server without statistics reports neither consumers nor rates, so a
 * steady backlog may well be read.
 */
const tellsReading = ({ group, sample }: Facts): boolean =>
  group.sample.phase !== "unknown" || sample.queue?.out !== undefined;

export const STALLED: Rule = {
  state: "STALLED",
  holds: (facts) => tellsReading(facts) && waited(facts) >= stallTimeout(facts),
  rule: (facts) =>
    text("Messages are waiting, and none has been consumed for {0} or more.", duration(stallTimeout(facts))),
  inputs: (facts) => ({ ...inputs(facts), waitedMs: waited(facts), patienceMs: stallTimeout(facts) }),
  text: (facts) =>
    text(
      "{0}: waiting messages: {1}; none consumed since {2}.",
      ...backlog(facts),
      time(facts.seen?.waitingSince ?? facts.group.takenAt),
    ),
};

const INCOMPLETE: Rule = {
  state: "UNKNOWN",
  holds: (facts) => !facts.seen?.course || watched(facts) < facts.group.limits.evidence,
  rule: ({ group }) => text("The backlog trend is evaluated after {0}.", duration(group.limits.evidence)),
  inputs,
  text: (facts) => text("{0}: waiting messages: {1}; watched for {2}.", ...backlog(facts), duration(watched(facts))),
};

const change = ({ seen }: Facts): number => Math.round(seen?.course?.change ?? 0);

/** Seconds between two updates of RabbitMQ's statistics, by default. */
const COUNTED = 5;

/** The noise of the backlog, in messages: as many as arrive or leave between two updates of the statistics. */
function step({ sample: { queue }, seen }: Facts): number {
  const rates = queue?.stream ? seen?.course : queue;
  return COUNTED * Math.max(rates?.in ?? 0, rates?.out ?? 0);
}

const GROWING: Rule = {
  state: "FALLING_BEHIND",
  holds: (facts) => change(facts) > step(facts),
  rule: () => text("Messages are published faster than they are consumed."),
  inputs,
  text: (facts) =>
    text(
      "{0}: waiting messages: {1}, {2} more than {3} ago.",
      ...backlog(facts),
      count(change(facts)),
      duration(facts.seen?.course?.span ?? 0),
    ),
};

const FALLING: Rule = {
  state: "CATCHING_UP",
  holds: (facts) => change(facts) < -step(facts),
  rule: () => text("Messages are consumed faster than they are published."),
  inputs,
  text: (facts) =>
    text(
      "{0}: waiting messages: {1}, {2} fewer than {3} ago.",
      ...backlog(facts),
      count(-change(facts)),
      duration(facts.seen?.course?.span ?? 0),
    ),
  eta: ({ sample, seen }) =>
    seen?.course && Math.round((Number(sample.lag ?? 0n) * seen.course.span) / -seen.course.change),
};

const STEADY: Rule = {
  state: "OK",
  holds: () => true,
  rule: () => text("The backlog is not growing."),
  inputs,
  text: (facts) => text("{0}: waiting messages: {1}, about as many as before.", ...backlog(facts)),
};

export const TREND_RULES: readonly Rule[] = [INCOMPLETE, GROWING, FALLING, STEADY];

export const QUEUE_RULES: readonly Rule[] = [EMPTY, NO_CONSUMERS, STALLED, ...TREND_RULES];
