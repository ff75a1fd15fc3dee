// Pages of an exact size over the jobs of several states. A source's own pages may be larger, smaller or empty.
import type { Job, JobPage, JobRequest, JobState } from "../../core/contract/job-queues";
import { expiredCursor } from "../../core/failure";

export interface JobListing extends Pick<JobRequest, "queue" | "limit" | "cursor"> {
  readonly states: readonly JobState[];
}

/** Max requests for one page. Queues can share a key, in which millions of jobs belong to others. */
const MAX_REQUESTS = 50;
const MAX_REQUESTED_JOBS = 500;

/** A cursor is `state:jobs to skip:the source's cursor`. */
export async function readJobPage(
  { queue, states, limit, cursor }: JobListing,
  read: (request: JobRequest) => Promise<JobPage>,
): Promise<JobPage> {
  const [, first, skipped, rest] = /^(\w+):(\d{1,6}):(.*)$/s.exec(cursor ?? `${states[0]}:0:`) ?? [];
  let state = states.find((one) => one === first);
  if (!state) throw expiredCursor();
  let [skip, inner] = [Number(skipped), rest || undefined];
  const jobs: Job[] = [];
  for (let requests = 0; state && requests < MAX_REQUESTS; requests++) {
    const room = limit - jobs.length;
    // A full page reads on, so that the last one has no cursor.
    const page = await read({ queue, state, cursor: inner, limit: Math.min(limit, MAX_REQUESTED_JOBS) });
    jobs.push(...page.jobs.slice(skip, skip + room));
    if (page.jobs.length > skip + room) return { jobs, cursor: `${state}:${skip + room}:${inner ?? ""}` };
    inner = page.cursor;
    skip = inner === undefined ? 0 : Math.max(0, skip - page.jobs.length);
    if (inner === undefined) state = states[states.indexOf(state) + 1];
  }
  return state ? { jobs, cursor: `${state}:${skip}:${inner ?? ""}` } : { jobs };
}
