import type { ConnectorEditId } from "../../../../core/contract/lag";
import { type Text, text } from "../../../../core/text";
import { listHeldUp } from "../../../../features/lag/held-up";
import { type GroupLag, isExcused } from "../../../../features/lag/snapshot";
import { hasEditableOffsets, PARTITION_ACTIONS } from "./partition-table";

/** The actions of a row that only some kinds have. */
export const GROUP_ACTIONS = {
  unread: { id: "unread", label: text("Search Unread Records"), icon: "search" },
  jobs: { id: "jobs", label: text("Show Jobs"), icon: "checklist", isDefault: true },
  queue: { id: "queue", label: text("Show Queue"), icon: "inbox", isDefault: true },
  pending: { id: "pending", label: text("Show Pending Entries"), icon: "checklist" },
  reset: { id: "resetOffsets", label: text("Reset Offsets…"), icon: "history" },
  setPosition: { id: "setPosition", label: text("Set Position…"), icon: "history" },
} as const;

/** The actions on the sink connector of a group. Their ids are those of their edits. */
export const CONNECTOR_ACTIONS: readonly {
  readonly id: ConnectorEditId;
  readonly label: Text;
  readonly icon: string;
}[] = [
  { id: "restartConnector", label: text("Restart Failed Tasks…"), icon: "refresh" },
  { id: "pauseConnector", label: text("Pause Connector…"), icon: "debug-pause" },
  { id: "resumeConnector", label: text("Resume Connector…"), icon: "play" },
];

/** A consumer that is slow, paused or waiting for a lock would only lose the record that is skipped. */
const mayBeHeldByRecord = (group: GroupLag): boolean =>
  !group.checked?.mayBeSlow && !isExcused(group) && !group.containers?.note?.wait;

/**
 * Kafka resets only a group without members, and those of a crash loop come back. The menu of any other group has the
 * edit, which says what to stop.
 */
export const canBeReset = ({ sample, verdict }: GroupLag): boolean =>
  sample.kind === "group" && hasEditableOffsets(sample) && sample.phase === "empty" && verdict.rejoins === undefined;

/** The edits that fit the state of a Kafka group, for the buttons of its details. */
export const listFixes = (group: GroupLag): readonly string[] => [
  ...(group.sample.connector?.edits ?? []),
  ...(hasEditableOffsets(group.sample) && mayBeHeldByRecord(group) && listHeldUp(group).length
    ? [PARTITION_ACTIONS.skip.id]
    : []),
];
