// Rules for job queues. Their lag is only the jobs that are due, and no rates are known.

import type { JobFigures } from "../../../core/contract/job-queues";
import { duration, joinSentences, plural, type Text, text } from "../../../core/text";
import {
  type Facts,
  formatBacklog,
  formatWait,
  type Inputs,
  iso,
  offset,
  quiet,
  type Rule,
  stallTimeout,
  waited,
} from "../facts";
import { type ActiveJobFigures, getJobs } from "../job-rows";
import { change, EMPTY, FALLING, GROWING, INCOMPLETE, STALLED, STEADY, UNVERIFIED } from "./queue-rules";

/** The change of a backlog, in jobs, that the ups and downs of a healthy queue can cause. */
const NOISE = 5;
/** Milliseconds that the oldest job may have waited while a growing backlog is still no delay. */
const MAX_FRESH_MS = 5_000;

const figures = ({ sample }: Facts): JobFigures & ActiveJobFigures => getJobs(sample.queue) ?? {};

export function jobInputs(facts: Facts): Inputs {
  const { active, overdue = 0, workers, isPaused } = figures(facts);
  return {
    group: facts.sample.topic,
    takenAt: iso(facts.group.takenAt),
    lag: offset(facts.sample.lag),
    overdue,
    active: active ?? null,
    workers: workers?.length ?? null,
    paused: isPaused ?? null,
  };
}

const PAUSED: Rule = {
  state: "OK",
  holds: (facts) => figures(facts).isPaused === true,
  rule: () => text("Workers take no jobs from a paused queue."),
  text: (facts) => text("The queue is paused; {0}.", formatBacklog(facts)),
};

const ABANDONED: Rule = {
  state: "STOPPED",
  holds: (facts) => facts.group.owners === "none" && EMPTY.holds(facts) && Boolean(figures(facts).active),
  rule: () => text("Jobs are active, and no worker serves the queue."),
  text: (facts) =>
    plural(
      figures(facts).active ?? 0,
      "There is no worker; 1 job was started and has not ended.",
      "There is no worker; {0} jobs were started and have not ended.",
    ),
};

const NONE_WAITING: Rule = {
  ...EMPTY,
  rule: () => text("No job is waiting. Jobs for later, blocked jobs and failed jobs do not count."),
  text(facts) {
    const queue = figures(facts);
    const sentences = [describeEnded(queue), describeBlocked(queue), queue.mayLackOverdue ? NOT_ALL_READ : undefined];
    const [first = EMPTY.text(facts), ...rest] = sentences.filter((sentence) => sentence !== undefined);
    return rest.reduce(joinSentences, first);
  },
};

const NOT_ALL_READ = text("The jobs for later are too many to check whether any is overdue.");

function describeEnded({ failed, retrying }: JobFigures): Text | undefined {
  if (failed)
    return plural(failed, "Nothing is waiting; 1 job has failed.", "Nothing is waiting; {0} jobs have failed.");
  if (!retrying) return undefined;
  return plural(
    retrying,
    "Nothing is waiting; 1 job will be retried.",
    "Nothing is waiting; {0} jobs will be retried.",
  );
}

function describeBlocked({ blocked, hasFailedDependency }: JobFigures): Text | undefined {
  if (!blocked) return undefined;
  return hasFailedDependency
    ? plural(
        blocked,
        "1 job is blocked by a job that has failed.",
        "{0} jobs are blocked by other jobs, some of which have failed.",
      )
    : plural(
        blocked,
        "1 job is blocked until other jobs have finished.",
        "{0} jobs are blocked until other jobs have finished.",
      );
}

/** How long the first overdue job has been due; 0 without one. */
const overdueFor = (facts: Facts): number =>
  Math.max(0, facts.group.takenAt - (figures(facts).overdueSince ?? facts.group.takenAt));

const overdueInputs = (facts: Facts): Inputs => ({ overdueSince: iso(figures(facts).overdueSince) });

const adviseScheduler = (option: string): Text => text("Start a worker with {0}.", option);

const NO_WORKER: Rule = {
  state: "STOPPED",
  holds: ({ group }) => group.owners === "none",
  rule: () => text("Jobs are waiting, and no worker serves the queue."),
  text(facts) {
    const { schedulerOption } = figures(facts);
    const sentence = text("There is no worker; {0}.", formatBacklog(facts));
    return schedulerOption ? joinSentences(sentence, adviseScheduler(schedulerOption)) : sentence;
  },
};

const describeOverdue = (facts: Facts): Text =>
  text(
    "Nothing moves due jobs to the queue, and one has been due for {0}; {1}.",
    duration(overdueFor(facts)),
    formatBacklog(facts),
  );

const NO_SCHEDULER: Rule = {
  state: "STOPPED",
  holds: (facts) => figures(facts).schedulerOption !== undefined,
  rule: () => text("Jobs are overdue, and no scheduler runs for the queue."),
  inputs: overdueInputs,
  text: (facts) => joinSentences(describeOverdue(facts), adviseScheduler(figures(facts).schedulerOption ?? "")),
};

/** The schedule has the time, so this needs no history. A scheduler that is working off a backlog lowers the lag. */
const UNMOVED: Rule = {
  state: "STALLED",
  holds: (facts) => overdueFor(facts) >= stallTimeout(facts) && change(facts) >= -NOISE,
  rule: (facts) =>
    text("A job has been due for {0} or more, and is still in the library's schedule.", duration(stallTimeout(facts))),
  inputs: overdueInputs,
  text: describeOverdue,
  stalledFor: overdueFor,
};

const limitedFor = (facts: Facts): number => (figures(facts).limitedUntil ?? 0) - facts.group.takenAt;

const FALLING_BEHIND: Rule = {
  ...GROWING,
  holds: (facts) => change(facts) > NOISE && !isFresh(facts),
  rule: () => text("Jobs are added faster than workers take them."),
};

/** A limit with a short period only sets the pace, so the trend is judged as usual. */
const RATE_LIMITED: Rule = {
  state: "OK",
  holds: (facts) =>
    limitedFor(facts) > 0 && limitedFor(facts) + waited(facts) >= quiet(facts) && !FALLING_BEHIND.holds(facts),
  rule: () => text("Workers take no jobs while the queue's rate limit is reached."),
  inputs: (facts) => ({ limitedUntil: iso(figures(facts).limitedUntil) }),
  text: (facts) => text("Rate-limited for another {0}; {1}.", duration(limitedFor(facts)), formatBacklog(facts)),
};

/** A steady backlog may well be served, so the next job must be known to have stayed the same. */
const untakenFor = (state: Rule["state"], limit: (facts: Facts) => number): Rule => ({
  state,
  holds: (facts) => figures(facts).head !== undefined && limitedFor(facts) <= 0 && waited(facts) >= limit(facts),
  rule: (facts) =>
    text(
      "Jobs are waiting, and none was taken for {0} or more. The workers are missing, hang, or run long jobs.",
      duration(limit(facts)),
    ),
  inputs: STALLED.inputs,
  text: (facts) => text("No job was taken for {0}; {1}.", formatWait(facts), formatBacklog(facts)),
});

const WAS_EMPTY: Rule = {
  state: "OK",
  holds: (facts) => facts.seen?.zeroAt !== undefined && facts.group.sample.phase === "stable" && TOO_EARLY.holds(facts),
  rule: () => text("The queue has a worker, and was empty a moment ago."),
  inputs: ({ seen }) => ({ emptyAt: iso(seen?.zeroAt) }),
  text: (facts) => text("Keeping up; {0}.", formatBacklog(facts)),
};

const TOO_EARLY: Rule = {
  ...INCOMPLETE,
  holds: (facts) =>
    INCOMPLETE.holds(facts) ||
    (facts.seen?.zeroAt !== undefined && (facts.seen.course?.span ?? 0) < facts.group.limits.evidence),
  text: (facts) =>
    figures(facts).workers
      ? INCOMPLETE.text(facts)
      : text("It is unknown whether a worker serves the queue; {0}.", formatBacklog(facts)),
};

const isFresh = ({ seen }: Facts): boolean => seen?.timeLag !== undefined && seen.timeLag.ms <= MAX_FRESH_MS;

const activeFor = (facts: Facts): number => figures(facts).activeFor ?? 0;

/** A long job looks like a hang, and libraries hand the jobs of a dead worker to others in time, so this is no alarm. */
const HELD: Rule = {
  state: "SILENT",
  holds: (facts) => Boolean(figures(facts).abandoned) || activeFor(facts) >= stallTimeout(facts),
  rule: (facts) =>
    text(
      "A job has lost its worker, or has been active for {0} or more. A worker that hangs looks like one that runs a long job.",
      duration(stallTimeout(facts)),
    ),
  inputs: (facts) => ({ activeMs: activeFor(facts), abandoned: figures(facts).abandoned ?? null }),
  text(facts) {
    const { abandoned } = figures(facts);
    return abandoned
      ? plural(abandoned, "1 active job has lost its worker.", "{0} active jobs have lost their workers.")
      : text("A job has been active for at least {0}.", duration(activeFor(facts)));
  },
  silentFor: (facts) => activeFor(facts) || undefined,
};

export const jobCaveat = (facts: Facts): Text | undefined =>
  figures(facts).isActiveUnread
    ? text("Not all active jobs were read, so a worker that hangs or has died can go unnoticed.")
    : undefined;

export const JOB_RULES: readonly Rule[] = [
  PAUSED,
  ABANDONED,
  { ...HELD, holds: (facts) => EMPTY.holds(facts) && HELD.holds(facts) },
  NONE_WAITING,
  NO_WORKER,
  NO_SCHEDULER,
  RATE_LIMITED,
  UNMOVED,
  untakenFor("STALLED", stallTimeout),
  { ...untakenFor("SILENT", quiet), silentFor: waited },
  // SILENT is no alarm, so it must not take the place of one.
  { ...HELD, holds: (facts) => HELD.holds(facts) && (TOO_EARLY.holds(facts) || !FALLING_BEHIND.holds(facts)) },
  WAS_EMPTY,
  TOO_EARLY,
  FALLING_BEHIND,
  {
    ...FALLING,
    holds: (facts) => change(facts) < -NOISE,
    rule: () => text("Workers take jobs faster than they are added."),
  },
  UNVERIFIED,
  STEADY,
];
