// Sends the script of each planned job, and reports what the server has confirmed.
import { clip, shown } from "../../../core/bytes";
import type { EditOutcome, EditStep } from "../../../core/contract/edit";
import type { JobAction } from "../../../core/contract/job-queues";
import { Failure, formatReason, isFailure } from "../../../core/failure";
import { REFUSALS, type Refusal } from "../../../core/frameworks/job-queues/changes/change";
import { SCRIPT_RESULTS, type ScriptCall, type ScriptResult } from "../../../core/frameworks/job-queues/changes/script";
import { count, inEnglish, plural, type Text, text } from "../../../core/text";
import { listFirstNames } from "../../../core/wording/abbreviate-names";
import { Meter, unsure } from "../../kit/edits";
import type { Outcome } from "../client/client";
import type { Opened } from "../client/connect";
import type { KeyCommand } from "../client/deployment";
import { isCommandDenied, unexpected } from "../client/replies";

/** Limits of one request. If its response is lost, that many jobs are unconfirmed. */
const [MAX_BATCH_JOBS, MAX_BATCH_BYTES] = [100, 1024 * 1024];
const [MAX_NAMED_JOBS, MAX_ID_LENGTH] = [5, 40];

export interface PlannedJob {
  readonly id: string;
  readonly task?: string;
  readonly call: ScriptCall;
}

export interface SkippedJob extends Refusal {
  readonly id: string;
}

interface ApplyContext {
  readonly opened: Opened;
  readonly db: number;
  readonly action: JobAction;
  readonly signal: AbortSignal;
  progress(step: EditStep): void;
}

interface JobResult {
  readonly id: string;
  readonly result: ScriptResult | Failure;
}

const DONE: Readonly<Record<JobAction, (jobs: number) => Text>> = {
  retry: (jobs) => plural(jobs, "1 job was queued again.", "{0} jobs were queued again."),
  runNow: (jobs) => plural(jobs, "1 job was queued.", "{0} jobs were queued."),
  remove: (jobs) => plural(jobs, "1 job was removed.", "{0} jobs were removed."),
};

/** Stops after a request with an error, which the next jobs would meet as well. */
export async function applyChange(
  context: ApplyContext,
  jobs: readonly PlannedJob[],
): Promise<Omit<EditOutcome, "changed">> {
  const results: JobResult[] = [];
  const meter = new Meter(context.progress, jobs.length);
  while (results.length < jobs.length && !context.signal.aborted) {
    const batch = await sendBatch(context, jobs.slice(results.length, results.length + MAX_BATCH_JOBS));
    results.push(...batch);
    meter.add(batch.length, () => text("{0} of {1}", count(results.length), count(jobs.length)));
    if (batch.some(({ result }) => isFailure(result) || result === "partial")) break;
  }
  const done = results.filter(({ result }) => result === "done").length;
  const left = jobs.length - results.length;
  return {
    done: done ? [DONE[context.action](done)] : [],
    failed: listFailures(results),
    left: left ? [plural(left, "1 more job was left as it was.", "{0} more jobs were left as they were.")] : [],
  };
}

/** Sends as many of the jobs as fit into a request. */
async function sendBatch({ opened, db, signal }: ApplyContext, jobs: readonly PlannedJob[]): Promise<JobResult[]> {
  const commands: KeyCommand[] = [];
  let bytes = 0;
  for (const { call } of jobs) {
    const [keys, args] = [call.keys.map((key) => Buffer.from(key)), call.listArguments(Date.now())];
    commands.push({ key: keys[0] ?? Buffer.of(), command: ["EVAL", call.script, `${keys.length}`, ...keys, ...args] });
    bytes += args.reduce((sum, { length }) => sum + length, 0);
    if (bytes > MAX_BATCH_BYTES) break;
  }
  const outcomes = await opened.deployment.batch(db, commands, signal).catch((error: unknown) => {
    if (!isFailure(error)) throw error;
    return commands.map(() => error);
  });
  return jobs.slice(0, commands.length).map(({ id }, at) => ({ id, result: toResult(outcomes[at]) }));
}

const toResult = (outcome: Outcome | undefined): JobResult["result"] =>
  isFailure(outcome) ? outcome : (SCRIPT_RESULTS.find((one) => one === String(outcome)) ?? unexpected("a result"));

/** One failure for all jobs with the same result. */
function listFailures(results: readonly JobResult[]): Failure[] {
  const groups = Map.groupBy(results, ({ result }) => (isFailure(result) ? inEnglish(formatReason(result)) : result));
  return [...groups.values()].flatMap((jobs) => {
    const result = jobs[0]?.result ?? "done";
    if (result === "done") return [];
    if (result === "left" || result === "due")
      return new Failure({ code: "changed", what: describeUnchanged(jobs), why: REFUSALS[result].refused });
    if (result === "partial")
      return new Failure({
        code: "denied",
        what: text("The server refused a part of the change of these jobs: {0}.", nameJobs(jobs)),
        fix: text("Check their keys, and the permissions of your user."),
      });
    const failure = unsure(result, "", text("Check these jobs before you try again: {0}.", nameJobs(jobs)));
    const { code, unconfirmed } = failure;
    return new Failure({
      code,
      what: unconfirmed
        ? plural(jobs.length, "1 job may have been changed.", "{0} jobs may have been changed.")
        : describeUnchanged(jobs),
      why: formatReason(failure),
      fix: isCommandDenied(failure) ? text("A job is changed by a script, so your user needs EVAL.") : failure.fix,
      unconfirmed,
    });
  });
}

const describeUnchanged = (jobs: readonly { readonly id: string }[]): Text =>
  plural(jobs.length, "1 job was not changed: {1}.", "{0} jobs were not changed: {1}.", nameJobs(jobs));

/** A line for each reason to leave jobs out of a plan. */
export const describeSkipped = (jobs: readonly SkippedJob[]): Text[] =>
  [...Map.groupBy(jobs, ({ refused }) => refused)].map(([reason, own]) =>
    plural(own.length, "1 job is left out: {1}. {2}", "{0} jobs are left out: {1}. {2}", nameJobs(own), reason),
  );

function nameJobs(jobs: readonly { readonly id: string }[]): Text {
  const names = jobs.slice(0, MAX_NAMED_JOBS).map(({ id }) => shown(clip(id, MAX_ID_LENGTH)));
  return listFirstNames(names, jobs.length);
}
