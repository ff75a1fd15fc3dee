import { clockTime, count, duration, joinSentences, text } from "../../../core/text";
import {
  type Facts,
  formatBacklog,
  formatWait,
  iso,
  pace,
  quiet,
  type Rule,
  rounded,
  stallTimeout,
  waited,
} from "../facts";
import { isBusyElsewhere } from "./standing-rules";

/** Rules for partitions with waiting records whose group commits, or did so until a moment ago. */

/**
 * The noise of the lag, in records: as many as are written or read between two commits, because a commit covers
 * everything that was read since the last one.
 */
function step({ group, seen }: Facts): number {
  const course = seen?.course;
  if (!course) return 0;
  const gap = seen.gap ?? course.span / (group.limits.commits + 1);
  return (Math.max(course.in, course.out) * gap) / 1000;
}

/** The number of commits in the judged window: 0, 1, or 2 for two and more. */
function commits({ group, seen }: Facts): number {
  const since = group.takenAt - (seen?.course?.span ?? 0);
  if (seen?.committedSince === undefined || seen.committedSince <= since) return 0;
  return seen.committedBefore === undefined || seen.committedBefore <= since ? 1 : 2;
}

/** Min points for a trend. Two points always lie on a line. */
const MIN_TREND_POINTS = 3;

/** The share, from 0 to 1, of the evidence that is needed to judge growth. */
function evidence(facts: Facts): number {
  const { limits } = facts.group;
  const { span = 0, points = 0 } = facts.seen?.course ?? {};
  const seen = commits(facts);
  // For a consumer that commits rarely, one commit in a long time is enough.
  const byCommits = Math.max(seen / limits.commits, seen && span / limits.stallTimeout);
  return Math.min(1, span / limits.evidence, byCommits, points / MIN_TREND_POINTS);
}

/** Whether the commits show beyond doubt that the lag grows (1) or falls (-1), so that no more evidence is needed. */
function clearly(direction: 1 | -1, { group: { limits }, seen }: Facts): boolean {
  const { course, drift = 0 } = seen ?? {};
  if (!course || course.span < limits.earliest) return false;
  return direction * drift >= limits.commits && direction * course.change > 0;
}

/** Whether an early verdict of growth still stands. One commit at another pace does not make the trend unknown again. */
const keepsGrowing = (facts: Facts): boolean =>
  facts.seen?.wasGrowing === true && evidence(facts) < 1 && (facts.seen.course?.change ?? 0) > 0;

const isSilent = (facts: Facts): boolean => waited(facts) > quiet(facts);

const isWorkingElsewhere = (facts: Facts): boolean => isBusyElsewhere(facts) && facts.elsewhere?.isCommitting === true;

const course = (facts: Facts) => ({
  spanMs: facts.seen?.course?.span ?? null,
  samples: facts.seen?.course?.points ?? null,
  lagChange: rounded(facts.seen?.course?.change ?? 0),
  betweenCommits: rounded(step(facts)),
  inPerSecond: rounded(facts.seen?.course?.in ?? 0),
  outPerSecond: rounded(facts.seen?.course?.out ?? 0),
});

export const REACHED_END: Rule = {
  state: "OK",
  holds: (facts) => {
    const { zeroAt } = facts.seen ?? {};
    if (zeroAt === undefined || isSilent(facts)) return false;
    return facts.group.takenAt - zeroAt <= quiet(facts) || evidence(facts) < 1;
  },
  rule: (facts) =>
    text("The group was caught up, and has not been silent for more than {0} since.", duration(quiet(facts))),
  inputs: (facts) => ({ atEnd: iso(facts.seen?.zeroAt), waitedMs: waited(facts), quietMs: quiet(facts) }),
  text: (facts) => text("Keeping up; {0}.", formatBacklog(facts)),
};

/**
 * The rule for a silent consumer. It only states the facts and is no alarm, since the consumer may be working on a
 * large batch.
 */
export const SILENT: Rule = {
  state: "SILENT",
  holds: isSilent,
  rule: (facts) =>
    isWorkingElsewhere(facts)
      ? text("A partition is not considered stalled while its consumer commits in a backlog on other partitions.")
      : text(
          "There are unread records, and nothing was committed for more than {0}. The consumer may be processing a large batch; after {1} without a commit the partition is considered stalled.",
          duration(quiet(facts)),
          duration(stallTimeout(facts)),
        ),
  inputs: (facts) => ({
    waitingSince: iso(facts.seen?.waitingSince),
    waitedMs: waited(facts),
    patienceMs: stallTimeout(facts),
    longestGapMs: facts.seen?.gap ?? null,
    complete: rounded(Math.min(1, waited(facts) / stallTimeout(facts))),
  }),
  text: (facts) =>
    isWorkingElsewhere(facts)
      ? text("Its consumer is working through other partitions; {0}.", formatBacklog(facts))
      : text("No commit for {0}; {1}.", formatWait(facts), formatBacklog(facts)),
  silentFor: waited,
};

export const INCOMPLETE: Rule = {
  state: "UNKNOWN",
  holds: (facts) =>
    facts.seen?.course === undefined ||
    (evidence(facts) < 1 && !facts.seen.wasGrowing && !clearly(1, facts) && !clearly(-1, facts)),
  rule: ({ group: { limits } }) =>
    text(
      "The lag trend is evaluated after {0} and {1} commits, or after {2}.",
      duration(limits.evidence),
      count(limits.commits),
      duration(limits.stallTimeout),
    ),
  inputs: (facts) => ({
    watchedSince: iso(facts.seen?.watchedSince ?? facts.group.takenAt),
    spanMs: facts.seen?.course?.span ?? 0,
    commitsSeen: commits(facts),
    complete: rounded(evidence(facts)),
  }),
  text: (facts) => {
    const sentence = text("Too early to tell the trend; {0}.", formatBacklog(facts));
    const { progressAt = Number.NaN } = facts.seen ?? {};
    // Unreliable timestamps hide since when records have waited, but not how old the commit is.
    return facts.group.takenAt - progressAt > stallTimeout(facts)
      ? joinSentences(sentence, text("Last progress: {0}.", clockTime(progressAt)))
      : sentence;
  },
};

/** The rule for a group whose past commits are known, but not its past lag, since its records have unreliable timestamps. */
export const KEPT_UP: Rule = {
  state: "OK",
  holds: (facts) =>
    facts.group.takenAt - (facts.seen?.keptUpAt ?? Number.NaN) <= 2 * facts.group.limits.evidence &&
    INCOMPLETE.holds(facts),
  rule: ({ group }) =>
    text("Fewer records were waiting than the group had just consumed in {0}.", duration(group.limits.evidence)),
  inputs: ({ seen }) => ({ keptUpAt: iso(seen?.keptUpAt) }),
  text: (facts) => text("Keeping up; {0}.", formatBacklog(facts)),
};

/**
 * Whether the last commit passed all but the newest records. Rebalances add commits, so a short piece of the past can
 * make the usual wait for the next one look like growth.
 */
function wasLevel({ group, seen }: Facts): boolean {
  const { usesPast = false, progressAt = Number.NaN, passedAt = Number.NaN } = seen ?? {};
  return usesPast && progressAt - passedAt <= group.limits.earliest / 2;
}

/**
 * Whether the last commit left no more than about the next batch. A consumer that commits after each long batch is always
 * between one and two batches behind. The interval is doubled, since samples understate it.
 */
function isOneBatchBehind(facts: Facts): boolean {
  const { gap = 0 } = facts.seen ?? {};
  return gap > facts.group.limits.earliest && (measureDelay(facts) ?? Number.NaN) - waited(facts) <= 2 * gap;
}

const hasGrown = (facts: Facts): boolean =>
  (facts.seen?.course?.change ?? 0) > step(facts) * (isOneBatchBehind(facts) ? 2 : 1);

export const GROWING: Rule = {
  state: "FALLING_BEHIND",
  holds: (facts) => !wasLevel(facts) && (clearly(1, facts) || keepsGrowing(facts) || hasGrown(facts)),
  rule: (facts) =>
    clearly(1, facts) || keepsGrowing(facts)
      ? text("The group is committing, but records are produced much faster than it consumes them.")
      : text("The group is committing, but its lag has grown by more than is produced between two commits."),
  inputs: course,
  text: (facts) => {
    const { in: written = 0, out = 0 } = facts.seen?.slipping ?? facts.seen?.course ?? {};
    return text(
      "Falling behind, with {0}/s produced and {1}/s consumed; {2}.",
      pace(written),
      pace(out),
      formatBacklog(facts),
    );
  },
};

/** The other rules allow a consumer more the rarer it commits, and one whose batches keep growing commits ever more rarely. */
export const SLIPPING: Rule = {
  state: "FALLING_BEHIND",
  holds: (facts) => facts.seen?.slipping !== undefined && !isSilent(facts),
  rule: () => text("The group commits rarely, and each of its last commits has left more records waiting."),
  inputs: (facts) => ({
    ...course(facts),
    inPerSecond: rounded(facts.seen?.slipping?.in ?? 0),
    outPerSecond: rounded(facts.seen?.slipping?.out ?? 0),
  }),
  text: GROWING.text,
};

export const CATCHING_UP: Rule = {
  state: "CATCHING_UP",
  holds: (facts) => clearly(-1, facts) || (facts.seen?.course?.change ?? 0) < -step(facts),
  rule: (facts) =>
    clearly(-1, facts)
      ? text("The group is committing, and consumes records much faster than they are produced.")
      : text("The group is committing, and its lag has fallen by more than it consumes between two commits."),
  inputs: course,
  text: (facts) => text("Catching up in about {0}; {1}.", duration(estimateCatchUp(facts) ?? 0), formatBacklog(facts)),
  eta: estimateCatchUp,
};

/** Milliseconds until the lag is 0, where it falls. */
function estimateCatchUp({ sample, seen }: Facts): number | undefined {
  const { change = 0, span = 0 } = seen?.course ?? {};
  return change < 0 ? Math.round((Number(sample.lag ?? 0n) * span) / -change) : undefined;
}

/** Replaces a verdict from the partition's own trend; see `judgePartition`. */
export const OWNER_CATCHING_UP: Rule = {
  state: "CATCHING_UP",
  holds: ({ decline }) => decline !== undefined,
  rule: () => text("The total lag of its consumer is falling. A consumer may take its partitions in turns."),
  inputs: ({ decline }) => ({ spanMs: decline?.span ?? null, lagChange: decline?.change ?? null }),
  text: (facts) => text("Catching up in about {0}; {1}.", duration(facts.decline?.eta ?? 0), formatBacklog(facts)),
  eta: ({ decline }) => decline?.eta,
};

/** How long the next record has waited. Producers set timestamps, so an old one does not count if the record arrived later. */
function measureDelay({ group, seen }: Facts): number | undefined {
  return seen?.timeLag && Math.min(seen.timeLag.ms, group.takenAt - (seen.passedAt ?? Number.NEGATIVE_INFINITY));
}

export const KEEPS_PACE: Rule = {
  state: "OK",
  holds: (facts) => (measureDelay(facts) ?? Number.POSITIVE_INFINITY) <= quiet(facts),
  rule: (facts) =>
    text("The lag is not growing, and the next record to read is not older than {0}.", duration(quiet(facts))),
  inputs: (facts) => ({ ...course(facts), behindMs: measureDelay(facts) ?? null, quietMs: quiet(facts) }),
  text: (facts) => text("Keeping up; {0}.", formatBacklog(facts)),
};

export const KEEPS_PACE_IN_BATCHES: Rule = {
  ...KEEPS_PACE,
  holds: isOneBatchBehind,
  rule: () => text("The lag is not growing, and the last commit has left only about one batch."),
};

/** The last rule, which always holds. */
export const NOT_FALLING: Rule = {
  state: "FALLING_BEHIND",
  holds: () => true,
  rule: (facts) =>
    text(
      "The group is committing, but its lag is not falling, and it is more than {0} behind.",
      duration(quiet(facts)),
    ),
  inputs: (facts) => ({ ...course(facts), behindMs: facts.seen?.timeLag?.ms ?? null, quietMs: quiet(facts) }),
  text: (facts) => {
    const { in: written = 0, out = 0 } = facts.seen?.course ?? {};
    return text(
      "Not catching up, with {0}/s produced and {1}/s consumed; {2}.",
      pace(written),
      pace(out),
      formatBacklog(facts),
    );
  },
};
