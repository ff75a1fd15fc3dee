// The buttons that retry, run and remove jobs.
import type { Job, JobAction, JobChange, JobState } from "../../../../core/contract/job-queues";
import {
  ACTIONS_BY_STATE,
  describeUnchangeable,
  JOB_CHANGERS,
} from "../../../../core/frameworks/job-queues/changes/changers";
import { parseQueueId } from "../../../../core/frameworks/job-queues/queue-ids";
import { type Text, text } from "../../../../core/text";
import type { ListSnapshot } from "../../../../features/lag/list-feed";

export type JobsSnapshot = ListSnapshot<Job, JobState>;

export const COPY_JOB = "copyJob";

/** The labels for the open job, for one and several checked jobs, for those that match the filter, and for all of a state. */
type ActionWords = Readonly<
  Record<"open" | "one" | "several" | "matching", Text> & { icon: string; all(amount: Text): Text }
>;

export const JOB_ACTION_WORDS: Readonly<Record<JobAction, ActionWords>> = {
  retry: {
    icon: "refresh",
    open: text("Retry…"),
    one: text("Retry 1 Job…"),
    several: text("Retry {0} Jobs…"),
    matching: text("Retry {0} Matching…"),
    all: (amount) => text("Retry All ({0})…", amount),
  },
  runNow: {
    icon: "play",
    open: text("Run Now…"),
    one: text("Run 1 Job Now…"),
    several: text("Run {0} Jobs Now…"),
    matching: text("Run {0} Matching Now…"),
    all: (amount) => text("Run All Now ({0})…", amount),
  },
  remove: {
    icon: "trash",
    open: text("Remove…"),
    one: text("Remove 1 Job…"),
    several: text("Remove {0} Jobs…"),
    matching: text("Remove {0} Matching…"),
    all: (amount) => text("Remove All ({0})…", amount),
  },
};

/** The action for a whole tab has an ID of its own, so that an empty selection can never mean all. */
export const toActionOnAll = (action: string): string => `${action}All`;

/** The actions for the jobs of a tab, or why their library has none. */
export function offerActions({ id = "", tab }: JobsSnapshot): { actions: readonly JobAction[]; note?: Text } {
  const [queue, actions] = [parseQueueId(id), ACTIONS_BY_STATE[tab]];
  if (!queue || !actions) return { actions: [] };
  return JOB_CHANGERS.has(queue.library) ? { actions } : { actions: [], note: describeUnchangeable(queue) };
}

/** The change that a button asks for; undefined if the tab does not offer it, or it has no job. */
export function toChange(snapshot: JobsSnapshot, pressed: string, chosen: readonly Job[]): JobChange | undefined {
  const { id: queue, tab: state } = snapshot;
  const action = offerActions(snapshot).actions.find((one) => pressed === one || pressed === toActionOnAll(one));
  if (!action || queue === undefined) return undefined;
  if (action !== pressed) return { queue, state, action };
  const jobs = chosen.flatMap(({ id, task, entry }) => (entry ? { id, task, entry } : []));
  return jobs.length ? { queue, state, action, jobs } : undefined;
}
