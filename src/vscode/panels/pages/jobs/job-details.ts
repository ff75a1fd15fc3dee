import { clip } from "../../../../core/bytes";
import type { Job } from "../../../../core/contract/job-queues";
import { duration, type LocaleContext, plural, type Text, text, timestamp, verbatim } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { decodedJson } from "../../../../core/values/decoded-json";
import { findLibraryFrames } from "../../../../features/jobs/code-frames";
import { findItem } from "../../../../features/lag/list-feed";
import type { Section } from "../../../../webview/panel/protocol/sections";
import { formatCell } from "../../frame/field-columns";
import type { Details } from "../../frame/kind";
import { MAX_CODE_LENGTH, TableWriter } from "../../frame/table-writer";
import { COPY_JOB, type JobsSnapshot, offerActions } from "./job-actions";
import { formatAttempts, labelTime, listWarnings, measureRun } from "./job-table";
import { describeLoading, LIST_ACTIONS, listNotes } from "./list-page";

/** Begins the action of a link in a stack trace. The link's index follows. */
export const OPEN_CODE = "openCode:";

/** The ranges of a stack trace that are known to name a file of the workspace. */
type GetLinks = (trace: string) => readonly { readonly from: number; readonly to: number }[];

export function buildJobDetails(
  snapshot: JobsSnapshot,
  row: string,
  reader: LocaleContext,
  getLinks: GetLinks,
): Details | undefined {
  const write = new TableWriter(reader);
  const job = findItem(snapshot, row);
  if (!job) return describeLoading(snapshot, write);
  const hasLeft = !snapshot.list?.items.has(row);
  const { actions, note } = offerActions(snapshot);
  const json = (id: string, title: Text, value: Decoded | undefined) =>
    value === undefined ? [] : [write.code(id, title, decodedJson(value, { maxLength: MAX_CODE_LENGTH }))];
  return {
    title: formatCell(job.task === undefined ? job.id : `${job.task} · ${job.id}`),
    sections: [
      listNotes(hasLeft ? [text("This job has left the list. It is shown as it was.")] : listWarnings(job), write),
      ...describeError(job, row, getLinks, write),
      ...json("arguments", text("Arguments"), job.arguments),
      ...json("result", text("Result"), job.result),
      listFacts(job, write),
      { kind: "sentences", id: "library", lines: note ? [{ text: write.say(note), tone: "muted" }] : [] },
    ],
    actions: [...(hasLeft ? [] : actions), COPY_JOB, LIST_ACTIONS.open],
  };
}

/** A job's error with its stack trace, which in Ruby does not repeat it. */
export function formatTrace({ error = "", traceback = "" }: Job): string {
  return clip((traceback.includes(error) ? traceback : `${error}\n${traceback}`).trimEnd(), MAX_CODE_LENGTH);
}

function describeError(job: Job, row: string, getLinks: GetLinks, write: TableWriter): readonly Section[] {
  const code = formatTrace(job);
  if (!code) return [];
  const isCurrent = job.state === "failed" || job.state === "retrying";
  const folds = findLibraryFrames(code).map(({ from, to, frames }) => {
    return { from, to, label: write.say(plural(frames, "1 library frame", "{0} library frames")) };
  });
  const links = getLinks(code).map(({ from, to }, at) => ({ from, to, action: OPEN_CODE + at, row }));
  const title = write.say(isCurrent ? text("Error") : text("Error of an Earlier Attempt"));
  return [{ kind: "code", id: "error", title, code, folds, links }];
}

/** A time that the job must have had says so if the library has not stored it. */
function listFacts(job: Job, write: TableWriter): Section {
  const { state, progress } = job;
  const hasEnded = state === "failed" || state === "finished";
  const time = (id: Parameters<typeof labelTime>[0], isExpected: boolean) =>
    [labelTime(id, state), job[id] ? timestamp(job[id]) : isExpected ? text("not recorded") : undefined] as const;
  const ran = measureRun(job);
  return write.facts("facts", [
    time("enqueuedAt", true),
    time("startedAt", hasEnded || state === "active"),
    time("endedAt", hasEnded),
    time("dueAt", false),
    [text("Duration"), ran === undefined ? undefined : duration(ran)],
    [text("Attempts"), job.attempts === 0 ? undefined : formatAttempts(job)],
    [text("Progress"), progress === undefined ? undefined : verbatim(formatCell(progress))],
  ]);
}
