// Rules for job queues. Their lag is only the jobs that are due, and no rates are known.

import type { JobFigures } from "../../../core/contract/job-queues";
import { duration, plural, text } from "../../../core/text";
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
import { getJobs } from "../job-rows";
import { change, EMPTY, FALLING, GROWING, INCOMPLETE, STALLED, STEADY } from "./queue-rules";

/** The change of a backlog, in jobs, that the ups and downs of a healthy queue can cause. */
const NOISE = 5;
/** Milliseconds that the oldest job may have waited while a growing backlog is still no delay. */
const MAX_FRESH_MS = 5_000;

const figures = ({ sample }: Facts): JobFigures => getJobs(sample.queue) ?? {};

export function jobInputs(facts: Facts): Inputs {
  const { active, workers, isPaused } = figures(facts);
  return {
    group: facts.sample.topic,
    takenAt: iso(facts.group.takenAt),
    lag: offset(facts.sample.lag),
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
  rule: () => text("No job is waiting. Delayed, retrying and failed jobs do not count."),
  text(facts) {
    const { failed, retrying } = figures(facts);
    if (failed)
      return plural(failed, "Nothing is waiting; 1 job has failed.", "Nothing is waiting; {0} jobs have failed.");
    return retrying
      ? plural(retrying, "Nothing is waiting; 1 job will be retried.", "Nothing is waiting; {0} jobs will be retried.")
      : EMPTY.text(facts);
  },
};

const NO_WORKER: Rule = {
  state: "STOPPED",
  holds: ({ group }) => group.owners === "none",
  rule: () => text("Jobs are waiting, and no worker serves the queue."),
  text: (facts) => text("There is no worker; {0}.", formatBacklog(facts)),
};

/** A steady backlog may well be served, so the next job must be known to have stayed the same. */
const untakenFor = (state: Rule["state"], limit: (facts: Facts) => number): Rule => ({
  state,
  holds: (facts) => figures(facts).head !== undefined && waited(facts) >= limit(facts),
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

export const JOB_RULES: readonly Rule[] = [
  PAUSED,
  ABANDONED,
  NONE_WAITING,
  NO_WORKER,
  untakenFor("STALLED", stallTimeout),
  { ...untakenFor("SILENT", quiet), silentFor: waited },
  WAS_EMPTY,
  TOO_EARLY,
  {
    ...GROWING,
    holds: (facts) => change(facts) > NOISE && !isFresh(facts),
    rule: () => text("Jobs are added faster than workers take them."),
  },
  {
    ...FALLING,
    holds: (facts) => change(facts) < -NOISE,
    rule: () => text("Workers take jobs faster than they are added."),
  },
  STEADY,
];
