import { count, duration, text } from "../../../core/text";
import { type Facts, formatBacklog, formatWait, iso, type Rule, rounded, stallTimeout, waited } from "../facts";

/** Rules for queues without offsets, of which only the backlog and the rates are known. */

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
  text: () => text("Caught up; nothing is waiting."),
};

export const NO_CONSUMERS: Rule = {
  state: "STOPPED",
  holds: ({ group }) => group.owners === "none",
  rule: () => text("Messages are waiting, and the queue has no consumer."),
  inputs,
  text: (facts) => text("There is no consumer; {0}.", formatBacklog(facts)),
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
  text: (facts) => text("Nothing was consumed for {0}; {1}.", formatWait(facts), formatBacklog(facts)),
};

const INCOMPLETE: Rule = {
  state: "UNKNOWN",
  holds: (facts) => !facts.seen?.course || watched(facts) < facts.group.limits.evidence,
  rule: ({ group }) => text("The backlog trend is evaluated after {0}.", duration(group.limits.evidence)),
  inputs,
  text: (facts) => text("Too early to tell the trend; {0}.", formatBacklog(facts)),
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
      "Falling behind, by {0} in the last {1}; {2}.",
      count(change(facts)),
      duration(facts.seen?.course?.span ?? 0),
      formatBacklog(facts),
    ),
};

/** Milliseconds until the backlog is gone, where it falls. */
const estimateCatchUp = ({ sample, seen }: Facts): number | undefined =>
  seen?.course && Math.round((Number(sample.lag ?? 0n) * seen.course.span) / -seen.course.change);

const FALLING: Rule = {
  state: "CATCHING_UP",
  holds: (facts) => change(facts) < -step(facts),
  rule: () => text("Messages are consumed faster than they are published."),
  inputs,
  text: (facts) => text("Catching up in about {0}; {1}.", duration(estimateCatchUp(facts) ?? 0), formatBacklog(facts)),
  eta: estimateCatchUp,
};

const STEADY: Rule = {
  state: "OK",
  holds: () => true,
  rule: () => text("The backlog is not growing."),
  inputs,
  text: (facts) => text("The backlog is steady; {0}.", formatBacklog(facts)),
};

export const TREND_RULES: readonly Rule[] = [INCOMPLETE, GROWING, FALLING, STEADY];

export const QUEUE_RULES: readonly Rule[] = [EMPTY, NO_CONSUMERS, STALLED, ...TREND_RULES];
