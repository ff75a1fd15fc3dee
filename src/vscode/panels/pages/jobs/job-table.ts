import { clip } from "../../../../core/bytes";
import { getOrCreate } from "../../../../core/collections/group-by";
import type { Job, JobState } from "../../../../core/contract/job-queues";
import { count, duration, plural, type Text, text, timestamp } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { decodedLine } from "../../../../core/values/decoded-json";
import { inSense } from "../../../../core/wording/in-sense";
import { countCauses, getCauseId } from "../../../../features/jobs/job-causes";
import { jobFigures } from "../../../../features/lag/job-rows";
import type { RowList } from "../../../../features/lag/list-feed";
import type { Cell, Column, Facet, Row } from "../../../../webview/panel/protocol/table";
import { buildFieldCells, FieldColumns, formatCell, listFields } from "../../frame/field-columns";
import type { CellValue, RowView, Table } from "../../frame/kind";
import { TableWriter, writeRows } from "../../frame/table-writer";
import { type JobsSnapshot, offerActions } from "./job-actions";
import {
  buildAgeCell,
  describeList,
  LIST_ACTIONS,
  MAX_SEARCH_LENGTH,
  readFieldCell,
  toCellValue,
  UNREAD,
} from "./list-page";

type JobTime = "enqueuedAt" | "dueAt" | "startedAt" | "endedAt";

/** The time that matters most in each state, which is its first column. */
const MAIN_TIMES: Readonly<Record<JobState, JobTime>> = {
  waiting: "enqueuedAt",
  active: "startedAt",
  delayed: "dueAt",
  blocked: "enqueuedAt",
  retrying: "dueAt",
  failed: "endedAt",
  finished: "endedAt",
};

export function labelTime(time: JobTime, state: JobState): Text {
  if (time !== "endedAt")
    return { enqueuedAt: inSense("time", text("Added")), dueAt: text("Due"), startedAt: text("Started") }[time];
  return state === "finished"
    ? inSense("time", text("Finished"))
    : state === "failed"
      ? inSense("time", text("Failed"))
      : text("Last Attempt");
}

/** A column is left out if the library has stored it for none of the jobs. */
export function listJobColumns(snapshot: JobsSnapshot | undefined, write: TableWriter): readonly Column[] {
  const { tab = "failed", list } = snapshot ?? {};
  const jobs = [...(list?.items.values() ?? [])];
  const ifAny = (get: (job: Job) => unknown, column: Column) =>
    jobs.some((job) => get(job) !== undefined) ? [column] : [];
  const main = MAIN_TIMES[tab];
  const time = (id: JobTime, priority: number) =>
    ifAny((job) => job[id], write.column(id, labelTime(id, tab), { minWidth: 104, priority }));
  return [
    ...time(main, 4),
    ...ifAny(({ task }) => task, write.column("task", text("Job"), { fitsUpTo: 240, priority: 3, isName: true })),
    ...ifAny(getError, write.column("error", text("Error"), { grow: 8, fitsUpTo: 400, priority: 5 })),
    ...ifAny(
      (job) => listWarnings(job)[0],
      write.column("note", text("Note"), { grow: 3, minWidth: 300, priority: 3 }),
    ),
    ...ifAny((job) => job.attempts || undefined, { ...write.figures("attempts", text("Attempts"), 84), priority: 1 }),
    ...(tab === "active" ? ifAny(({ progress }) => progress, write.figures("progress", text("Progress"), 84)) : []),
    write.column("arguments", text("Arguments"), { grow: 4, minWidth: 140, priority: 2, holdsFields: true }),
    ...ifAny(({ result }) => result, write.column("result", text("Result"), { grow: 3, minWidth: 140 })),
    ...ifAny(measureRun, write.figures("duration", text("Duration"), 84, text("How long the last attempt ran."))),
    ...(main === "enqueuedAt" ? [] : time("enqueuedAt", 0)),
    write.column("id", text("ID"), { minWidth: jobs.some(({ id }) => id.length > 6) ? 130 : 64, priority: 1 }),
  ];
}

export async function buildJobTable(snapshot: JobsSnapshot, view: RowView): Promise<Table> {
  const write = new TableWriter(view.reader);
  const { lag, group, list, tab } = snapshot;
  const queue = group && jobFigures(group.sample);
  const jobs = [...(list?.items ?? [])].map(([id, job]) => ({
    id,
    job,
    own: listFields(nameArguments(job.arguments)),
  }));
  const fields = getFieldColumns(view, tab).select(
    jobs.map(({ own }) => own),
    view.choices.fields,
  );
  const actions = [...offerActions(snapshot).actions, LIST_ACTIONS.open];
  const { missing, ...parts } = describeList(snapshot, queue?.[tab], write);
  const uncounted = queue?.problem ? [{ what: text("The counts of the queue"), why: queue.problem.why }] : [];
  const hasCauses = tab === "failed" || tab === "retrying";
  return {
    ...parts,
    fields,
    rows: await writeRows(jobs, ({ id, job, own }) => ({
      id,
      cells: { ...buildCells(job, write), ...buildFieldCells(own, fields) },
      search: clip(`${job.error ?? ""}\n${decodedLine(job.arguments ?? "", MAX_SEARCH_LENGTH)}`, MAX_SEARCH_LENGTH),
      actions,
      ...(hasCauses && { facets: { cause: [getCauseId(job)] } }),
      ...(list?.added.has(id) && { changedAt: list.takenAt }),
    })),
    facets: hasCauses && list ? [buildCauseFacet(list, write)] : [],
    summary: list ? write.say(plural(jobs.length, "1 job", "{0} jobs")) : "",
    // The switcher lacks the queues that were not checked.
    missing: [...missing, ...write.missing([...uncounted, ...(lag.unchecked ?? [])])],
  };
}

function buildCauseFacet({ items, hasMore, hasShifted }: RowList<Job>, write: TableWriter): Facet {
  return {
    id: "cause",
    label: write.say(
      hasMore || hasShifted ? text("Causes among the {0} loaded jobs", count(items.size)) : text("Causes"),
    ),
    hasButtons: true,
    options: countCauses([...items.values()]).map((cause) => ({
      value: cause.id,
      label: formatCell(cause.label) || write.say(text("not recorded")),
      count: cause.count,
    })),
  };
}

/** The columns that show a property of the job, which may be longer than a cell. */
const VALUE_COLUMNS = ["id", "task", "error", "arguments", "progress", "result"] as const;

export function readJobCell(job: Job, column: string): CellValue | undefined {
  if (column === "arguments" && job.arguments === undefined) return UNREAD;
  const property = VALUE_COLUMNS.find((id) => id === column);
  return property ? toCellValue(job[property]) : readFieldCell(nameArguments(job.arguments), column);
}

const columnsByPanel = new WeakMap<FieldColumns, Map<JobState, FieldColumns>>();

/** Each tab of a panel has its own columns, since failed jobs may have arguments that waiting ones lack. */
function getFieldColumns({ fieldColumns = new FieldColumns() }: RowView, tab: JobState): FieldColumns {
  const byTab = getOrCreate(columnsByPanel, fieldColumns, () => new Map<JobState, FieldColumns>());
  return getOrCreate(byTab, tab, () => new FieldColumns());
}

/** Positional arguments get the names `#1`, `#2`. A single object stands for its fields. */
function nameArguments(values: Decoded | undefined): Decoded | undefined {
  if (!Array.isArray(values)) return values;
  if (values.length === 1 && values[0] instanceof Map) return values[0];
  return new Map(values.map((value: Decoded, at) => [`#${at + 1}`, value]));
}

function buildCells(job: Job, write: TableWriter): Row["cells"] {
  const [main, ran, [warning]] = [MAIN_TIMES[job.state], measureRun(job), listWarnings(job)];
  return {
    enqueuedAt: buildAgeCell(job.enqueuedAt, write),
    [main]: main === "dueAt" ? buildDueCell(job.dueAt, write) : buildAgeCell(job[main], write),
    task: job.task === undefined ? write.muted() : formatCell(job.task),
    error: formatCell(getError(job) ?? ""),
    ...(warning && { note: write.cell(warning, { tone: "warning" }) }),
    attempts: write.figure(formatAttempts(job), job.attempts),
    ...(job.progress !== undefined && { progress: formatCell(job.progress) }),
    arguments: job.arguments === undefined ? write.muted(text("unknown")) : formatCell(job.arguments),
    ...(job.result !== undefined && { result: formatCell(job.result) }),
    ...(ran !== undefined && { duration: write.figure(duration(ran), ran) }),
    id: formatCell(job.id),
  };
}

export function buildDueCell(at: number | undefined, write: TableWriter): Cell {
  if (at === undefined || at <= write.reader.now) return buildAgeCell(at, write);
  return write.figure(text("in {0}", duration(at - write.reader.now)), at, timestamp(at));
}

/** A finished job may have kept the error of an earlier attempt, which only its details show. */
const getError = ({ state, error }: Job): string | undefined => (state === "finished" ? undefined : error);

/** The milliseconds of the last attempt of a job that has ended. */
export const measureRun = ({ state, startedAt, endedAt }: Job): number | undefined =>
  MAIN_TIMES[state] === "endedAt" && startedAt && endedAt && endedAt >= startedAt ? endedAt - startedAt : undefined;

/** “2 of 3”. A retry by hand can exceed the limit, which is then left out. */
export function formatAttempts({ attempts, maxAttempts }: Job): Text {
  if (attempts === undefined) return text("unknown");
  return maxAttempts && attempts <= maxAttempts
    ? text("{0} of {1}", count(attempts), count(maxAttempts))
    : count(attempts);
}

export const listWarnings = ({ isAbandoned, overdueAs, hasFailedDependency }: Job): readonly Text[] => [
  ...(isAbandoned ? [text("Its worker is gone.")] : []),
  ...(overdueAs ? [text("It is due, but was not moved to the queue.")] : []),
  ...(hasFailedDependency ? [text("It waits for a job that has failed.")] : []),
];
