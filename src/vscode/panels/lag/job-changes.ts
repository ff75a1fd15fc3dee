// The buttons that retry, run and remove the listed jobs.
import type { ChosenJob, Job, JobAction, JobChange, JobPage } from "../../../core/contract/job-queues";
import {
  ACTIONS_BY_STATE,
  describeUnchangeable,
  JOB_CHANGERS,
} from "../../../core/frameworks/job-queues/changes/changers";
import { parseQueueId } from "../../../core/frameworks/job-queues/queue-ids";
import { count, type Text, text } from "../../../core/text";
import type { Button } from "../../../webview/panel/protocol/sections";
import type { TableWriter } from "../table-writer";

/** What the buttons need of a list of jobs. */
interface ListedJobs extends Pick<JobChange, "queue" | "state"> {
  readonly page?: JobPage;
  readonly selected?: number;
  readonly checked?: readonly Job[];
}

interface ActionWords {
  readonly icon: string;
  readonly one: Text;
  readonly all: Text;
  checked(jobs: number): Text;
}

export const JOB_ACTION_WORDS: Readonly<Record<JobAction, ActionWords>> = {
  retry: {
    icon: "refresh",
    one: text("Retry…"),
    all: text("Retry All…"),
    checked: (jobs) => text("Retry {0} Selected…", count(jobs)),
  },
  runNow: {
    icon: "play",
    one: text("Run Now…"),
    all: text("Run All Now…"),
    checked: (jobs) => text("Run {0} Selected Now…", count(jobs)),
  },
  remove: {
    icon: "trash",
    one: text("Remove…"),
    all: text("Remove All…"),
    checked: (jobs) => text("Remove {0} Selected…", count(jobs)),
  },
};

/** The row of a button. "chosen": the checked jobs, or else the one that is shown in full. */
type Scope = "chosen" | "all";

/** The actions for the jobs of a list, or why its library has none. */
export function offerActions({ queue, state }: ListedJobs): { actions: readonly JobAction[]; note?: Text } {
  const [parsed, actions] = [parseQueueId(queue), ACTIONS_BY_STATE[state]];
  if (!parsed || !actions) return { actions: [] };
  return JOB_CHANGERS.has(parsed.library) ? { actions } : { actions: [], note: describeUnchangeable(parsed) };
}

export function listButtons(list: ListedJobs, write: TableWriter): readonly Button[] {
  const { actions } = offerActions(list);
  const checked = list.checked?.length;
  const toButtons = (row: Scope) =>
    actions.map((action) => {
      const words = JOB_ACTION_WORDS[action];
      const label = row === "all" ? words.all : checked ? words.checked(checked) : words.one;
      return { label: write.say(label), icon: words.icon, action, row };
    });
  const hasAny = list.page?.jobs.length || list.page?.cursor !== undefined;
  return [...(listChosen(list).length ? toButtons("chosen") : []), ...(hasAny ? toButtons("all") : [])];
}

/** The change that a button asks for; undefined for the actions of others. */
export function toChange(list: ListedJobs, pressed: string, row: string): JobChange | undefined {
  const action = offerActions(list).actions.find((one) => one === pressed);
  const { queue, state } = list;
  return action && { queue, state, action, ...(row !== "all" && { jobs: listChosen(list) }) };
}

function listChosen({ checked, page, selected = 0 }: ListedJobs): readonly ChosenJob[] {
  const jobs: readonly Job[] = checked?.length ? checked : (page?.jobs.slice(selected, selected + 1) ?? []);
  return jobs.flatMap(({ id, task, entry }) => (entry ? { id, task, entry } : []));
}
