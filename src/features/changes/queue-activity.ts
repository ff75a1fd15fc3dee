import type { Address } from "../../core/address";
import { JOB_STATES, type JobState } from "../../core/contract/job-queues";
import { count, joinWithComma, type Text, text } from "../../core/text";
import type { Change } from "./change";
import { formatName } from "./names";

/** What has happened in a job queue since the mark. Lists show it instead of the library's keys. */
export interface QueueActivity {
  /** An ID that is unique within the connection. */
  readonly id: string;
  readonly address: Address;
  readonly library: string;
  /** The name of the queue. It is absent for those keys and results of a library that name no queue. */
  readonly name?: string;
  /**
   * The number of jobs that have entered each state since the mark, and are still in it. A state without any is absent.
   */
  readonly counts: Readonly<Partial<Record<JobState, number>>>;
  /** The states of which not all jobs were read. */
  readonly partial: readonly JobState[];
  readonly changes: readonly Change[];
  /** True if the run wrote keys of a library whose queues are not read. Those keys stay in the list of changes. */
  readonly isUnsupported?: boolean;
}

const COUNTS: Readonly<Record<JobState, (jobs: Text) => Text>> = {
  finished: (jobs) => text("{0} finished", jobs),
  failed: (jobs) => text("{0} failed", jobs),
  retrying: (jobs) => text("{0} to be retried", jobs),
  delayed: (jobs) => text("{0} delayed", jobs),
  blocked: (jobs) => text("{0} blocked", jobs),
  active: (jobs) => text("{0} active", jobs),
  waiting: (jobs) => text("{0} waiting", jobs),
};

export const countJobs = (jobs: number, isPartial: boolean): Text =>
  isPartial ? text("{0} or more", count(jobs)) : count(jobs);

export const formatQueueName = ({ name, library }: Pick<QueueActivity, "name" | "library">): string =>
  formatName(name ?? library);

/** Builds a phrase such as "6 finished, 1 failed". */
export function describeJobCounts({ counts, partial, isUnsupported }: QueueActivity): Text {
  if (isUnsupported) return text("jobs not checked, since this library is not supported");
  const parts = JOB_STATES.toReversed().flatMap((state) =>
    counts[state] ? COUNTS[state](countJobs(counts[state], partial.includes(state))) : [],
  );
  if (!parts.length) return partial.length ? text("jobs not counted") : text("no jobs recorded");
  return parts.reduce(joinWithComma);
}

export const describeActivity = (queue: QueueActivity): Text =>
  text("{0}: {1}", formatQueueName(queue), describeJobCounts(queue));

/** Keeps the queues that have a change at a kept address. For a queue without changes, its own address decides. */
export const filterQueues = (queues: readonly QueueActivity[], keeps: (address: Address) => boolean): QueueActivity[] =>
  queues.filter(({ address, changes }) =>
    changes.length ? changes.some((one) => keeps(one.address)) : keeps(address),
  );

/** Maps the changes of job queues to their queues. Run it with `inSlices`. */
export function* indexQueues(queues: readonly QueueActivity[]): Generator<void, ReadonlyMap<Change, QueueActivity>> {
  const index = new Map<Change, QueueActivity>();
  for (const queue of queues)
    for (const change of queue.changes) if (index.set(change, queue).size % 1_000 === 0) yield;
  return index;
}

export function* dropBookkeeping(
  changes: readonly Change[],
  queues: readonly QueueActivity[],
): Generator<void, readonly Change[]> {
  if (!queues.length) return changes;
  const index = yield* indexQueues(queues);
  const rest: Change[] = [];
  for (const [at, change] of changes.entries()) {
    if (at % 5_000 === 0) yield;
    if (!index.has(change)) rest.push(change);
  }
  return rest;
}
