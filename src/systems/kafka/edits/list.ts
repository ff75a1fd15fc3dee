import type { Edit } from "../../../core/contract/edit";
import type { Access } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { notAllowed } from "../../kit/allowed";
import type { ApiName } from "../client/protocol/schema";

const ON_CONNECTOR = { on: ["kafka.connector"], asksNode: true, group: "change" } as const;

export const EDITS_OF_KAFKA: readonly Edit[] = [
  { id: "createTopic", title: text("New Topic…"), on: ["kafka.topics", "connection"], group: "create" },
  {
    id: "produceInEditor",
    title: text("Produce Record…"),
    on: ["kafka.topic", "kafka.partition"],
    inEditor: true,
    group: "create",
    goTo: "goToTopic",
  },
  {
    id: "editAndResend",
    title: text("Edit and Resend…"),
    on: ["kafka.record"],
    inEditor: true,
    group: "create",
    goTo: "goToOffset",
  },
  {
    id: "produce",
    title: text("Produce from File…"),
    isMenuOnly: true,
    on: ["kafka.topic", "kafka.partition"],
    group: "create",
    goTo: "goToTopic",
  },
  {
    id: "resetOffsets",
    title: text("Reset Offsets…"),
    on: ["kafka.group"],
    group: "change",
    goTo: "goToGroup",
  },
  {
    id: "skipRecord",
    title: text("Skip Next Record…"),
    on: ["kafka.group"],
    group: "change",
    goTo: "goToGroup",
  },
  {
    id: "changeConfig",
    title: text("Change Configuration…"),
    on: ["kafka.topic", "kafka.configuration"],
    group: "change",
    goTo: "goToTopic",
  },
  {
    id: "addPartitions",
    title: text("Add Partitions…"),
    on: ["kafka.topic"],
    group: "change",
    goTo: "goToTopic",
  },
  { id: "restartConnector", title: text("Restart Failed Tasks…"), ...ON_CONNECTOR },
  { id: "pauseConnector", title: text("Pause…"), ...ON_CONNECTOR },
  { id: "resumeConnector", title: text("Resume…"), ...ON_CONNECTOR },
  {
    id: "deleteRecords",
    title: text("Delete Records…"),
    on: ["kafka.topic", "kafka.partition"],
    group: "remove",
    goTo: "goToTopic",
  },
  {
    id: "deleteGroup",
    title: text("Delete…"),
    on: ["kafka.group"],
    many: true,
    group: "remove",
    key: "delete",
    goTo: "goToGroup",
  },
  {
    id: "deleteTopic",
    title: text("Delete…"),
    on: ["kafka.topic"],
    many: true,
    group: "remove",
    key: "delete",
    goTo: "goToTopic",
  },
];

/**
 * All requests that edits may send. Group coordinators are found by ListGroups, so FindCoordinator is not among them.
 */
export const EDITS = [
  "CreatePartitions",
  "CreateTopics",
  "DeleteGroups",
  "DeleteRecords",
  "DeleteTopics",
  "IncrementalAlterConfigs",
  "OffsetCommit",
  "Produce",
] as const satisfies readonly ApiName[];

export type EditApi = (typeof EDITS)[number];

/** The requests that one connection may send in addition to those that only read. */
export type Permit = ReadonlySet<ApiName>;

export const NOTHING: Permit = new Set<ApiName>();

/** Permits one kind of request for one edit. Throws a failure "forbidden" if the profile is read-only. */
export function permitFor(access: Access, api: EditApi): Permit {
  if (access === "edit") return new Set<ApiName>([api]);
  throw notAllowed("Kafka", api);
}

/** Whether a request changes something, so that it must not be sent twice. */
export const mayEdit = (api: ApiName, permit: Permit = NOTHING): boolean => permit.has(api);
