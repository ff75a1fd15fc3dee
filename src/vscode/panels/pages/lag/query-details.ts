// What the details of a Spark query have in place of a group's members and advice.
import type { QueryProgress } from "../../../../core/contract/lag-queries";
import { age, count, duration, type Text, text, verbatim } from "../../../../core/text";
import type { VerdictState } from "../../../../features/lag/snapshot";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import type { NextStep } from "../monitors/cause";

const ADVICE: Partial<Record<VerdictState, Text>> = {
  STALLED: text("Check that the query is running, and look for an error in the log of its driver."),
  SILENT: text("The query may have ended, be waiting for its next run, or be busy with a large batch."),
  FALLING_BEHIND: text("Raise maxOffsetsPerTrigger if it is set, or make the batches faster."),
  REWOUND: text("Records are read a second time. The checkpoint was replaced, or its newest files were deleted."),
};

export const chooseQueryStep = (state: VerdictState): NextStep => (ADVICE[state] ? { advice: ADVICE[state] } : {});

const formatBatch = (one: QueryProgress["open"]) => one && text("{0} · {1}", count(one.batch), age(one.at));

export const checkpointFacts = (
  { location, lastCommit, open, intervalMs }: QueryProgress,
  write: TableWriter,
): Section => ({
  ...write.facts("checkpoint", [
    [text("Location"), verbatim(location)],
    [text("Last committed batch"), formatBatch(lastCommit)],
    [text("Unfinished batch"), formatBatch(open)],
    [text("Usual interval"), intervalMs === undefined ? undefined : duration(intervalMs)],
  ]),
  title: write.say(text("Spark Checkpoint")),
});
