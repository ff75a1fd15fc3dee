import { count, duration, text } from "../../../core/text";
import { type Facts, formatBacklog, formatWait, offset, quiet, type Rule, stallTimeout, waited } from "../facts";
import { addInputs, EMPTY, NO_CONSUMERS, STALLED, TREND_RULES } from "./queue-rules";

/** Rules for the consumer groups of Redis streams, which are judged like queues. */

const streamFigures = ({ sample }: Facts) => sample.queue?.stream;

function inputs(facts: Facts) {
  const stream = streamFigures(facts);
  return {
    undelivered: offset(stream?.undelivered),
    pending: offset(stream?.pending),
    lastDeliveredId: stream?.lastDelivered ?? null,
  };
}

export const TRIMMED: Rule = {
  state: "DATA_LOSS",
  holds: (facts) => (streamFigures(facts)?.lost ?? "unknown") !== "unknown",
  rule: () => text("Entries after the group's last delivered ID are no longer in the stream."),
  inputs: (facts) => ({ ...inputs(facts), lost: streamFigures(facts)?.lost?.toString() ?? null }),
  text: (facts) => {
    const lost = streamFigures(facts)?.lost;
    if (lost === 1n) return text("1 entry was removed before the group read it.");
    return typeof lost === "bigint"
      ? text("{0} entries were removed before the group read them.", count(lost))
      : text("Entries were removed before the group read them.");
  },
};

/** Milliseconds since any consumer was active; 0 if the consumers were not read. */
function idleFor({ group }: Facts): number {
  const { members = [] } = group.sample;
  return members.reduce((min, { idle = 0 }) => Math.min(min, idle), members[0]?.idle ?? 0);
}

/**
 * The rule for consumers that are all idle. Redis keeps a consumer after its process has ended; only its idle time
 * shows that.
 */
const IDLE_CONSUMERS: Rule = {
  state: "STALLED",
  holds: (facts) => Math.min(idleFor(facts), facts.seen?.timeLag?.ms ?? 0) >= stallTimeout(facts),
  rule: (facts) =>
    text(
      "Entries have been waiting, and all consumers have been idle, for {0} or more.",
      duration(stallTimeout(facts)),
    ),
  inputs: (facts) => ({ idleMs: idleFor(facts), patienceMs: stallTimeout(facts) }),
  text: (facts) => text("No consumer was active for {0}; {1}.", duration(idleFor(facts)), formatBacklog(facts)),
};

const SILENT: Rule = {
  state: "SILENT",
  holds: (facts) => waited(facts) > quiet(facts),
  rule: (facts) =>
    text("Entries are waiting, and none was delivered or acknowledged for more than {0}.", duration(quiet(facts))),
  inputs: (facts) => ({ waitedMs: waited(facts), patienceMs: stallTimeout(facts) }),
  text: (facts) => text("Nothing was consumed for {0}; {1}.", formatWait(facts), formatBacklog(facts)),
  silentFor: waited,
};

export const STREAM_RULES = addInputs(
  [
    { ...EMPTY, rule: () => text("The group is caught up.") },
    { ...NO_CONSUMERS, rule: () => text("Entries are waiting, and the group has no consumer.") },
    IDLE_CONSUMERS,
    STALLED,
    SILENT,
    ...TREND_RULES,
  ],
  inputs,
);
