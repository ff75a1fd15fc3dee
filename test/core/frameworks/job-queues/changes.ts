// What the recordings and tests of changes share.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { EditPlan } from "../../../../src/core/contract/edit";
import type { JobAction, JobChange, JobState } from "../../../../src/core/contract/job-queues";
import type { Session } from "../../../../src/core/contract/system";
import { JOB_LIBRARIES } from "../../../../src/core/frameworks/job-queues/libraries";
import { toJobQueue } from "../../../../src/core/frameworks/job-queues/queue-ids";
import { formatReport } from "../../../../src/vscode/edits/outcome";
import { NEVER, say } from "../../../support/session";
import { getRecordingPath, type RecordedKey } from "./replay";

export const CHANGES: readonly (readonly [JobAction, JobState])[] = [
  ["retry", "failed"],
  ["remove", "failed"],
  ["runNow", "delayed"],
  ["remove", "delayed"],
  ["runNow", "retrying"],
  ["remove", "retrying"],
];

/** A queue with jobs in all states, and what the library's own calls have made of it. */
export interface ChangeRecording {
  readonly isPaused: boolean;
  readonly startedAt: number;
  readonly keys: readonly RecordedKey[];
  /** For each of `CHANGES`: the lines of `describeKeys` that differ. */
  readonly differences: readonly Difference[];
}

export interface Difference {
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

function subtractLines(lines: readonly string[], others: readonly string[]): string[] {
  const rest = [...others];
  return lines.filter((line) => !rest.includes(line) || !rest.splice(rest.indexOf(line), 1));
}

export const compareLines = (before: readonly string[], after: readonly string[]): Difference => ({
  removed: subtractLines(before, after),
  added: subtractLines(after, before),
});

export const getChangesPath = (program: string): string => getRecordingPath(`changes-${program}`);

export const loadChanges = (program: string): ChangeRecording[] =>
  readFileSync(getChangesPath(program), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));

/** The ID of the queue `invoices` of a program, under the default prefix. */
export function getQueueId(program: string): string {
  const id = program.replace(/-\d+$/, "");
  const library = JOB_LIBRARIES.find(({ name }) => name.toLowerCase() === id) ?? assert.fail(id);
  return toJobQueue(0, library, { prefix: { bullmq: "bull:", sidekiq: "" }[id] ?? `${id}:`, name: "invoices" }).id;
}

export const planChange = ({ jobQueues }: Session, change: JobChange): Promise<EditPlan> =>
  (jobQueues ?? assert.fail("no job queues")).planChange(change, NEVER);

/** The report of a plan as one line. */
export const applyPlan = async (plan: EditPlan, signal = NEVER): Promise<string> =>
  formatReport(await plan.apply(() => {}, signal), say)
    .replace(/\s+/g, " ")
    .trim();
