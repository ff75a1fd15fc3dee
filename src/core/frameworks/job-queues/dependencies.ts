// Jobs that wait for other jobs: the parents of a flow in BullMQ, and jobs with `depends_on` in RQ.
import type { JobFigures } from "../../contract/job-queues";
import type { Collection, JobStore } from "./store";
import { gather } from "./values";

/** Max blocked jobs of a queue that a refresh examines, and max jobs that are read for one blocked job. */
const MAX_BLOCKED = 20;
export const MAX_DEPENDENCIES = 100;

/** A job that another one waits for. */
export interface Dependency {
  /** What `ReadDependencies` takes for this job. */
  readonly job: string;
  /** True: it has ended in a way that keeps the other job from running. */
  readonly hasFailed: boolean;
  /** False: it is known not to wait for further jobs. */
  readonly mayBeBlocked: boolean;
}

/** Up to `MAX_DEPENDENCIES` of the jobs that a job still waits for. */
export type ReadDependencies = (job: string) => Promise<readonly Dependency[]>;

/** Whether a job waits for a failed one, directly or through others; undefined if they are too many to read. */
export async function hasFailedDependency(
  store: JobStore,
  job: string,
  read: ReadDependencies,
): Promise<boolean | undefined> {
  const seen = new Set([job]);
  for (let level = [job]; level.length;) {
    if (seen.size >= MAX_DEPENDENCIES || !store.mayInspect(level.length)) return undefined;
    const dependencies = await gather(level, read);
    if (dependencies.some(({ hasFailed }) => hasFailed)) return true;
    if (dependencies.length >= MAX_DEPENDENCIES) return undefined;
    store.spendInspected(dependencies.length);
    level = dependencies.flatMap(({ job: next, mayBeBlocked }) => (mayBeBlocked && !seen.has(next) ? next : []));
    for (const next of level) seen.add(next);
  }
  return false;
}

/** @param blocked the IDs of a queue's blocked jobs, with the oldest first */
export async function readBlocked(
  store: JobStore,
  blocked: Collection,
  isHeldByFailure: (id: string) => Promise<boolean | undefined>,
): Promise<JobFigures> {
  const size = await store.count(blocked);
  if (!size) return {};
  const entries = store.mayInspect(Math.min(size, MAX_BLOCKED)) ? await store.first(blocked, MAX_BLOCKED) : [];
  const found = await Promise.all(entries.map(({ value }) => isHeldByFailure(String(value))));
  const isKnown = found.includes(true) || (found.length >= size && !found.includes(undefined));
  return { blocked: size, hasFailedDependency: isKnown ? found.includes(true) : undefined };
}
