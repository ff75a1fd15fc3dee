import type { Address } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import { JOB_STATES, type JobFigures, type JobQueue, type JobState } from "../../../../core/contract/job-queues";
import { getLibrary, parseQueueId } from "../../../../core/frameworks/job-queues/queue-ids";
import { type LocaleContext, plural, type Text, text, verbatim } from "../../../../core/text";
import { jobFigures } from "../../../../features/lag/job-rows";
import { nameConsumer } from "../../../../features/lag/member-name";
import type { Fact, Tabs } from "../../../../webview/shared/heading";
import type { FrameParts } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import { formatJobCount, STATE_LABELS } from "../monitors/job-states";
import { timeLag } from "../monitors/lag-figures";
import { COPY_JOB, JOB_ACTION_WORDS, type JobsSnapshot, offerActions, toActionOnAll } from "./job-actions";
import { listJobColumns } from "./job-table";
import {
  buildLagAction,
  buildOpenAction,
  describeAge,
  describeMatching,
  describeVerdict,
  describeWholeTab,
  getSubjectId,
  LIST_ACTIONS,
} from "./list-page";

/** Max workers in a tooltip. */
const MAX_NAMES = 20;

const NO_JOBS: Readonly<Record<JobState, Text>> = {
  waiting: text("No job is waiting."),
  active: text("No job is running."),
  delayed: text("No job is scheduled for later."),
  blocked: text("No job waits for other jobs."),
  retrying: text("No job waits for another attempt."),
  failed: text("The queue holds no failed jobs."),
  finished: text("The queue holds no finished jobs. They may be removed when they end."),
};

export function buildJobFrame(reader: LocaleContext, page: Address, snapshot?: JobsSnapshot): FrameParts {
  const write = new TableWriter(reader);
  const queue = parseQueueId(snapshot?.id ?? getSubjectId(page) ?? "");
  const figures: JobFigures = (snapshot?.group && jobFigures(snapshot.group.sample)) ?? {};
  const changes = (snapshot ? offerActions(snapshot).actions : []).map((id) => ({ id, ...JOB_ACTION_WORDS[id] }));
  // The main action is the last button.
  const buttons = snapshot?.list?.items.size || snapshot?.list?.hasMore ? changes.toReversed() : [];
  return {
    heading: {
      name: queue ? shown(queue.name) : write.say(text("Jobs")),
      icon: "checklist",
      badge: queue && (queue.db ? `${queue.library} · db${queue.db}` : queue.library),
      facts: snapshot ? listFacts(snapshot, figures, write) : [],
      switcher: { id: LIST_ACTIONS.switch, label: write.say(text("Switch Queue…")) },
      buttons: [buildLagAction(write)],
    },
    tabs: queue && snapshot && buildTabs(snapshot.tab, figures, write),
    columns: listJobColumns(snapshot, write),
    actions: [
      ...changes.map(({ id, icon, open }) => ({ id, icon, label: write.say(open), hasLabel: id !== "remove" })),
      { id: COPY_JOB, label: write.say(text("Copy Job as JSON")), icon: "copy" },
      buildOpenAction(write),
    ],
    ...(snapshot &&
      buttons.length > 0 && {
        selection: buttons.map(({ id, one, several, matching }) => ({
          id,
          label: write.say(several),
          labelForOne: write.say(one),
          matching: describeMatching(matching, snapshot, write),
          isPrimary: id !== "remove",
        })),
        toolbar: buttons.map(({ id, all }) => ({
          id: toActionOnAll(id),
          ...describeWholeTab(
            all,
            figures[snapshot.tab] ? formatJobCount(figures, snapshot.tab) : undefined,
            snapshot,
            write,
          ),
        })),
      }),
    filterLabel: write.say(text("Filter jobs")),
    noRows: write.say(queue && snapshot ? explainNoJobs(snapshot, queue, figures) : text("No job queue was found.")),
  };
}

function buildTabs(selected: JobState, queue: JobFigures, write: TableWriter): Tabs {
  // Few queues have jobs that wait for others. The remaining tabs are always there, so that they do not move.
  const states = JOB_STATES.filter((state) => state !== "blocked" || state === selected || queue.blocked);
  const troubles: Partial<Record<JobState, Text>> = {
    ...(queue.failed && { failed: plural(queue.failed, "1 job has failed.", "{0} jobs have failed.") }),
    ...(queue.hasFailedDependency && { blocked: text("A job waits for one that has failed.") }),
  };
  return {
    selected,
    all: states.map((id) => ({
      id,
      label: write.say(STATE_LABELS[id]),
      count: queue[id] === undefined ? undefined : write.say(formatJobCount(queue, id)),
      trouble: troubles[id] && { tone: "warning", label: write.say(troubles[id]) },
    })),
  };
}

function listFacts(snapshot: JobsSnapshot, { workers, isPaused, waiting }: JobFigures, write: TableWriter): Fact[] {
  const { group } = snapshot;
  const verdict = describeVerdict(group, write);
  const facts = [...verdict];
  if (isPaused) facts.push(write.fact(text("The queue is paused"), { tone: "warning" }));
  else if (workers && (workers.length || !verdict.length)) {
    const names = workers.slice(0, MAX_NAMES).map(({ name }) => nameConsumer({ id: name }, group?.names));
    const title = names.length ? verbatim(names.join(", ")) : undefined;
    facts.push(write.fact(plural(workers.length, "1 worker", "{0} workers"), { title }));
  }
  if (waiting && group?.timeLag) facts.push(write.fact(text("Oldest has waited {0}", timeLag(group.timeLag))));
  const since = findLastFailure(snapshot);
  if (since) facts.push(write.fact(text("Last failure {0} ago"), { value: { since } }));
  return [...facts, ...describeAge(snapshot, write)];
}

/** Undefined if a later failure may exist: the list is out of date, or it is partial and not in the order of failure. */
function findLastFailure({ tab, list, heldBy }: JobsSnapshot): number | undefined {
  if (tab !== "failed" || !list || heldBy) return undefined;
  const times = [...list.items.values()].map(({ endedAt = 0 }) => endedAt);
  const last = Math.max(0, ...times);
  return list.hasMore && last !== times[0] ? undefined : last;
}

function explainNoJobs({ list, tab }: JobsSnapshot, queue: JobQueue, figures: JobFigures): Text {
  if (!list) return text("The jobs were not read.");
  if (list.hasMore) return text("No jobs were found so far.");
  if (getLibrary(queue).results && (tab === "failed" || tab === "finished"))
    return text("{0} keeps no list of a queue's ended jobs. “Show Changes” finds those of a run.", queue.library);
  if (figures[tab] === undefined) return text("No jobs were found. The library may not record them by queue.");
  return figures[tab] ? text("No jobs were found when the rows were read.") : NO_JOBS[tab];
}
