import { utf8 } from "../../../../core/bytes";
import { TimeSlice } from "../../../../core/deadline";
import { isStatusKey, parseConnectStatus } from "../../../../core/frameworks/kafka-connect";
import type { Change } from "../../change";
import type { PlaceMark } from "../../marks/place-mark";
import { findFailedTasks, isStillFailed, type StatusRecord } from "../../rules/failed-work/failed-task";
import type { Check, Recheck } from "../check";

export const failedTask: Check = {
  start:
    (_, mark) =>
    async ({ changes, signal }) => {
      const statuses = await readStatuses(mark, changes, signal);
      return { findings: findFailedTasks(statuses), applied: statuses.length ? undefined : [] };
    },
};

export const recheckTasks: Recheck = async (finding, { mark, items, signal }) =>
  isStillFailed(finding, await readStatuses(mark, items, signal));

async function readStatuses(mark: PlaceMark, changes: readonly Change[], signal: AbortSignal) {
  const statuses: StatusRecord[] = [];
  const foreignTopics = new Set<string>();
  const slice = new TimeSlice();
  for (const [at, change] of changes.entries()) {
    if (at % 100 === 0 && slice.isOver) await slice.next(signal);
    const key = change.record?.key;
    if (!key || !isStatusKey(key) || foreignTopics.has(change.name.path)) continue;
    const part = await mark.readDocument(change, "after", signal);
    if (!part?.source?.recordKey) continue;
    const status = parseConnectStatus(utf8(part.source.recordKey) ?? "", part.isNull ? null : part.bytes);
    if (status) statuses.push({ ...status, change });
    else foreignTopics.add(change.name.path);
  }
  return statuses;
}
