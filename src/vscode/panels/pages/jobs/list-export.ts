// Jobs and pending entries as copy and export write them.
import { utf8 } from "../../../../core/bytes";
import type { Job } from "../../../../core/contract/job-queues";
import { isReleased, type PendingRow } from "../../../../core/contract/pending";
import { type Text, text } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { decodedJson, decodedLine } from "../../../../core/values/decoded-json";
import type { ListSnapshot } from "../../../../features/lag/list-feed";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import { coverList } from "./list-page";

/** The exported columns of an item, by their names for programs. An unknown value is undefined. */
type Columns<T> = Readonly<Record<string, (item: T) => Decoded | undefined>>;

const UNLIMITED = Number.POSITIVE_INFINITY;

const toIsoTime = (at: number | undefined) => (at === undefined ? undefined : new Date(at).toJSON());

const JOB: Columns<Job> = {
  id: (job) => job.id,
  state: (job) => job.state,
  task: (job) => job.task,
  attempts: (job) => job.attempts,
  enqueuedAt: (job) => toIsoTime(job.enqueuedAt),
  dueAt: (job) => toIsoTime(job.dueAt),
  startedAt: (job) => toIsoTime(job.startedAt),
  endedAt: (job) => toIsoTime(job.endedAt),
  arguments: (job) => job.arguments,
  result: (job) => job.result,
  error: (job) => job.error,
  traceback: (job) => job.traceback,
};

const PENDING: Columns<PendingRow> = {
  id: (entry) => entry.id,
  consumer: (entry) => (isReleased(entry) ? undefined : (utf8(entry.consumer) ?? entry.consumer)),
  idleMs: (entry) => (isReleased(entry) ? undefined : entry.idle),
  deliveries: (entry) => entry.deliveries,
  deleted: (entry) => entry.isDeleted,
  fields: (entry) => entry.fields,
};

const toRecord = <T>(columns: Columns<T>, item: T): Decoded =>
  new Map(
    Object.entries(columns).flatMap(([name, get]) => {
      const value = get(item);
      return value === undefined ? [] : [[name, value] as const];
    }),
  );

const createExport =
  <T>(columns: Columns<T>, isUnread: (item: T) => boolean, unread: Text) =>
  (snapshot: ListSnapshot<T, string>, rows: readonly string[]): ExportedRows => {
    const items = rows.map((row) => snapshot.list?.items.get(row)).filter((item) => item !== undefined);
    const toField = (value: Decoded | undefined) => (typeof value === "object" ? decodedLine(value, UNLIMITED) : value);
    return {
      header: Object.keys(columns),
      lines: items.map((item) => Object.values(columns).map((get) => toField(get(item)))),
      jsonLines: () => items.map((item) => `${decodedLine(toRecord(columns, item), UNLIMITED)}\n`).join(""),
      coverage: coverList(snapshot, items.length, items.some(isUnread) ? unread : undefined),
    };
  };

export const formatJobJson = (job: Job): string => decodedJson(toRecord(JOB, job), { maxLength: UNLIMITED });

export const exportJobs = createExport(
  JOB,
  (job) => job.arguments === undefined,
  text("The arguments of some jobs are unknown."),
);

export const exportPending = createExport(
  PENDING,
  ({ fields, isDeleted }) => fields === undefined && !isDeleted,
  text("The fields of some entries were not read."),
);
