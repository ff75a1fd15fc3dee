import type { ConnectStatus } from "../../../../core/frameworks/kafka-connect";
import { findRootCause } from "../../../../core/frameworks/stack-traces";
import { count, joinSentences, text } from "../../../../core/text";
import type { Change } from "../../change";
import type { Finding } from "../../finding";
import { formatName } from "../../names";
import { formatError } from "./dead-letter";

export interface StatusRecord extends ConnectStatus {
  readonly change: Change;
}

/** A worker that stops or restarts a task writes these, which say nothing about whether it works. */
const TRANSITIONS: ReadonlySet<string | undefined> = new Set(["UNASSIGNED", "RESTARTING"]);

/** The last telling status of each task and connector. The records of one key are in one partition, and so in order. */
export function listLastStatuses(records: readonly StatusRecord[]): readonly StatusRecord[] {
  const last = new Map<string, StatusRecord>();
  for (const one of records)
    if (!TRANSITIONS.has(one.state)) last.set(`${one.change.name.path} ${one.task} ${one.connector}`, one);
  return [...last.values()];
}

/** One finding for each connector that has failed, or whose tasks have. */
export function findFailedTasks(records: readonly StatusRecord[]): readonly Finding[] {
  const failed = listLastStatuses(records).filter(({ state }) => state === "FAILED");
  return [...Map.groupBy(failed, ({ connector }) => formatName(connector))].map(([subject, own]) => {
    const { task, trace } = own.find((one) => one.task === undefined) ?? (own[0] as StatusRecord);
    const sentence =
      task === undefined
        ? text("The connector {0} has failed.", subject)
        : own.length === 1
          ? text("Task {0} of the connector {1} has failed.", task, subject)
          : text("{0} tasks of the connector {1} have failed.", count(own.length), subject);
    return {
      rule: "failed-task",
      subject,
      text: trace ? joinSentences(sentence, text("Error: {0}", formatError(findRootCause(trace)))) : sentence,
      items: own.map(({ change }) => change),
      searchText: subject,
      symptom: { tasks: own.map((one) => `${one.task ?? ""}`) },
    };
  });
}

/** Undefined unless each of the failed tasks has a later status. */
export function isStillFailed({ subject, symptom }: Finding, later: readonly StatusRecord[]): boolean | undefined {
  const own = listLastStatuses(later).filter(({ connector }) => formatName(connector) === subject);
  if (own.some(({ state }) => state === "FAILED")) return true;
  const reported = new Set(own.map(({ task }) => `${task ?? ""}`));
  return Array.isArray(symptom?.tasks) && symptom.tasks.every((task) => reported.has(task)) ? false : undefined;
}
