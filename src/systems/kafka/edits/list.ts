import type { Edit } from "../../../core/contract/edit";
import { CREATE_TOPIC } from "../../../core/edits/missing-topic";
import { text } from "../../../core/text";

const ON_CONNECTOR = { on: ["kafka.connector"], asksNode: true, group: "change" } as const;

export const EDITS_OF_KAFKA: readonly Edit[] = [
  { id: CREATE_TOPIC, title: text("New Topic…"), on: ["kafka.topics", "connection"], group: "create" },
  {
    id: "produceInEditor",
    title: text("Produce Record…"),
    on: ["kafka.topic", "kafka.partition"],
    opens: "draft",
    group: "create",
    goTo: "goToTopic",
  },
  {
    id: "editAndResend",
    title: text("Edit and Send Again…"),
    on: ["kafka.record"],
    opens: "draft",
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
