import { clip, shown } from "../../../core/bytes";
import type { Job, JobFigures, JobState } from "../../../core/contract/job-queues";
import { decodedJson, decodedLine } from "../../../core/decoded-json";
import { formatReason } from "../../../core/failure";
import { count, type Text, text, timestamp, verbatim } from "../../../core/text";
import type { Section } from "../../../webview/panel/protocol/sections";
import type { Row } from "../../../webview/panel/protocol/table";
import { MAX_CODE_LENGTH, type TableWriter } from "../table-writer";
import { countSkipped, formatTrace, isChecked, JOB_ACTIONS, type JobList } from "./job-browser";
import { listButtons, offerActions } from "./job-changes";

const MAX_CELL_LENGTH = 300;

const TITLES: Readonly<Record<JobState, Text>> = {
  waiting: text("Waiting Jobs"),
  active: text("Active Jobs"),
  delayed: text("Delayed Jobs"),
  blocked: text("Blocked Jobs"),
  retrying: text("Retrying Jobs"),
  failed: text("Failed Jobs"),
  finished: text("Finished Jobs"),
};

/** A page of jobs, and the selected one in full. */
export function jobSections(list: JobList, queue: JobFigures, write: TableWriter): readonly Section[] {
  const { state, starts, page, failure, selected = 0 } = list;
  const link = (label: Text, action: string) => ({ label: write.say(label), action, row: "" });
  const refresh = link(text("Refresh"), JOB_ACTIONS.refresh);
  if (failure)
    return [
      write.sentences("jobs", TITLES[state], [
        { text: write.say(text("Not read: {0}", formatReason(failure))), tone: "warning", link: refresh },
      ]),
    ];
  if (!page) return [write.sentences("jobs", TITLES[state], [{ text: write.say(text("Loading…")), tone: "muted" }])];
  const { jobs, cursor, takenAt } = page;
  const skipped = countSkipped(list);
  const none =
    queue[state] === undefined
      ? text("No jobs were found. The library may not record them by queue.")
      : text("No jobs were found.");
  const job = jobs[selected];
  const { actions, note } = offerActions(list);
  const toCheck = (one: Job): Row["check"] => ({
    action: JOB_ACTIONS.check,
    isChecked: isChecked(list, one),
    label: write.say(text("Select job {0}", shown(clip(one.id, MAX_CELL_LENGTH)))),
  });
  const columns = [
    write.column("task", text("Task"), { grow: 2, minWidth: actions.length ? 110 : 80, isName: true }),
    write.column("arguments", text("Arguments"), { grow: 4, minWidth: 100 }),
    ...(jobs.some(({ error }) => error)
      ? [write.column("error", text("Error"), { grow: 4, minWidth: 100, priority: 1 })]
      : []),
    ...(jobs.some(({ dueAt }) => dueAt) ? [write.column("due", text("Due at"), { minWidth: 170 })] : []),
    write.figures("attempts", text("Attempts"), 76),
    write.column("id", text("ID"), { minWidth: 60 }),
  ];
  const table: Section = {
    kind: "table",
    id: "jobs",
    title: write.say(TITLES[state]),
    // Sorting one page would pass for sorting all.
    columns: columns.map((column) => ({ ...column, sortable: false })),
    rows: jobs.map((one, index) => ({ ...jobRow(one, index, write), ...(actions.length && { check: toCheck(one) }) })),
    buttons: listButtons(list, write),
    selected: `${selected}`,
    empty: write.say(cursor === undefined ? none : text("No jobs were found so far.")),
    pager: {
      range: jobs.length
        ? [skipped + 1, skipped + jobs.length].map((number) => write.say(count(number))).join("–")
        : "",
      links: [
        refresh,
        ...(starts.length ? [link(text("Previous Page"), JOB_ACTIONS.previous)] : []),
        ...(cursor === undefined ? [] : [link(text("Next Page"), JOB_ACTIONS.next)]),
      ],
    },
  };
  const notes: readonly Section[] =
    note && job ? [{ kind: "sentences", id: "job note", lines: [{ text: write.say(note), tone: "muted" }] }] : [];
  return [table, ...notes, ...(job ? describeJob(job, list, takenAt, write) : [])];
}

const jobRow = (job: Job, index: number, write: TableWriter): Row => ({
  id: `${index}`,
  link: JOB_ACTIONS.select,
  cells: {
    task: job.task === undefined ? write.muted() : clip(job.task, MAX_CELL_LENGTH),
    arguments:
      job.arguments === undefined
        ? write.muted(text("unknown"))
        : clip(decodedLine(job.arguments, MAX_CODE_LENGTH), MAX_CELL_LENGTH),
    error: clip(job.error ?? "", MAX_CELL_LENGTH),
    ...(job.dueAt !== undefined && { due: write.figure(timestamp(job.dueAt), job.dueAt) }),
    attempts: write.figure(job.attempts === undefined ? text("unknown") : count(job.attempts), job.attempts),
    id: clip(job.id, MAX_CELL_LENGTH),
  },
});

const listWarnings = ({ isAbandoned, overdueAs, hasFailedDependency }: Job): readonly Text[] => [
  ...(isAbandoned ? [text("Its worker is gone.")] : []),
  ...(overdueAs ? [text("It is due, but was not moved to the queue.")] : []),
  ...(hasFailedDependency ? [text("It waits for a job that has failed.")] : []),
];

function describeJob(
  job: Job,
  { selected, links = [] }: JobList,
  takenAt: number,
  write: TableWriter,
): readonly Section[] {
  const time = (at: number | undefined) => (at === undefined ? undefined : timestamp(at));
  const error: Section = {
    kind: "code",
    id: "job error",
    title: write.say(text("Error")),
    code: formatTrace(job),
    links: links.map(({ from, to }, index) => ({ from, to, action: JOB_ACTIONS.openCode, row: `${index}` })),
  };
  return [
    ...(error.code ? [error] : []),
    ...(job.arguments === undefined
      ? []
      : [write.code("job arguments", text("Arguments"), decodedJson(job.arguments, { maxLength: MAX_CODE_LENGTH }))]),
    write.sentences("job", text("Job {0}", shown(clip(job.id, MAX_CELL_LENGTH))), [
      ...listWarnings(job).map((warning) => ({ text: write.say(warning), tone: "warning" }) as const),
      { text: "", link: { label: write.say(text("Open Document")), action: JOB_ACTIONS.open, row: `${selected}` } },
    ]),
    write.facts("job facts", [
      [text("Task"), job.task === undefined ? undefined : verbatim(clip(job.task, MAX_CELL_LENGTH))],
      [text("Enqueued at"), time(job.enqueuedAt)],
      [text("Due at"), time(job.dueAt)],
      [text("Started at"), time(job.startedAt)],
      [text("Ended at"), time(job.endedAt)],
      [text("Listed at"), time(takenAt)],
    ]),
  ];
}
