// Rules for a streaming query with waiting records. If none holds, it is judged like a group.
import { count, duration, text } from "../../../core/text";
import { type Facts, formatBacklog, formatWait, iso, quiet, type Rule, stallTimeout, waited } from "../facts";
import { MIN_REST_MS } from "../query-progress";

/** How much longer than its longest rest a query may take to begin the next run. */
const REST_TOLERANCE = 1.5;

const getQuery = ({ group }: Facts) => group.sample.query;

const inputs = (facts: Facts) => ({
  waitingSince: iso(facts.seen?.waitingSince),
  waitedMs: waited(facts),
  patienceMs: stallTimeout(facts),
  intervalMs: getQuery(facts)?.intervalMs ?? null,
  longestRestMs: getQuery(facts)?.maxRestMs ?? null,
  openBatch: getQuery(facts)?.open?.batch ?? null,
});

/** Whether the last finished run has read what was there when it began. */
function hasFinishedRun(facts: Facts): boolean {
  const { open, lastCommit, runStarts = [] } = getQuery(facts) ?? {};
  const { takenAt, limits } = facts.group;
  const mayBeRunning = open !== undefined || takenAt - (lastCommit?.at ?? 0) < MIN_REST_MS;
  const writtenAt = Math.max(facts.seen?.record?.timestamp ?? takenAt, facts.seen?.passedAt ?? 0);
  return writtenAt >= (runStarts.at(mayBeRunning ? -2 : -1) ?? takenAt) - limits.evidence;
}

const ON_SCHEDULE: Rule = {
  state: "OK",
  holds: (facts) => getQuery(facts)?.isScheduled === true && waited(facts) <= quiet(facts) && hasFinishedRun(facts),
  rule: () => text("The query rests between its runs, and the next one is not overdue."),
  inputs,
  text: (facts) =>
    text("Rests for about {0} between runs; {1}.", duration(getQuery(facts)?.intervalMs ?? 0), formatBacklog(facts)),
};

/** A single long rest may have been an outage, or a weekend. */
const MAY_REST: Rule = {
  state: "SILENT",
  holds(facts) {
    const { open, maxRestMs = 0 } = getQuery(facts) ?? {};
    const wait = waited(facts);
    return !open && wait < REST_TOLERANCE * maxRestMs && wait > quiet(facts) && hasFinishedRun(facts);
  },
  rule: (facts) =>
    text(
      "The query has rested for {0} before, so it may be waiting for its next run.",
      duration(getQuery(facts)?.maxRestMs ?? 0),
    ),
  inputs,
  text: (facts) => text("No commit for {0}; {1}.", formatWait(facts), formatBacklog(facts)),
  silentFor: waited,
};

const STALLED: Rule = {
  state: "STALLED",
  holds: (facts) => getQuery(facts) !== undefined && waited(facts) >= stallTimeout(facts),
  rule: (facts) =>
    text(
      "There are unread records, and the checkpoint has not changed for {0} or more. It does not show whether the query has ended or hangs.",
      duration(stallTimeout(facts)),
    ),
  inputs,
  text(facts) {
    const open = getQuery(facts)?.open;
    return open
      ? text("Batch {0} has been unfinished for {1}; {2}.", count(open.batch), formatWait(facts), formatBacklog(facts))
      : text("No batch has begun for {0}; {1}.", formatWait(facts), formatBacklog(facts));
  },
  caveat({ group: { sample, smallestBatch = 0n } }) {
    const waiting = sample.partitions.reduce((sum, { lag = 0n }) => sum + lag, 0n);
    if (sample.query?.open || waiting >= smallestBatch) return undefined;
    return text(
      "Fewer records wait than any recent batch had. With minOffsetsPerTrigger, a healthy query waits for more, by default for up to 15 minutes.",
    );
  },
};

export const QUERY_RULES: readonly Rule[] = [ON_SCHEDULE, MAY_REST, STALLED];
