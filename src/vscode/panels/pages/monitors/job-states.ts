// The words for the states of jobs, on the Jobs page and in Consumer Lag.
import type { JobFigures, JobState } from "../../../../core/contract/job-queues";
import { count, type Text, text } from "../../../../core/text";

export const STATE_LABELS: Readonly<Record<JobState, Text>> = {
  waiting: text("Waiting"),
  active: text("Active"),
  delayed: text("Delayed"),
  blocked: text("Blocked"),
  retrying: text("Retrying"),
  failed: text("Failed"),
  finished: text("Finished"),
};

export function formatJobCount(queue: JobFigures, state: JobState): Text {
  const jobs = queue[state];
  if (jobs === undefined) return text("unknown");
  const mayIncludeRetrying = state === "delayed" && jobs > 0 && queue.retrying === undefined;
  if (mayIncludeRetrying || (state === "waiting" && queue.mayIncludeDelayed)) return text("≤ {0}", count(jobs));
  return state === "waiting" && queue.mayLackOverdue ? text("≥ {0}", count(jobs)) : count(jobs);
}
