import type { Edit } from "../../../core/contract/edit";
import { text } from "../../../core/text";

const onZnode = { on: ["zookeeper.znode"], goTo: "goToZnode" };

export const EDITS_OF_ZOOKEEPER: readonly Edit[] = [
  { id: "create", title: text("New Znode…"), on: ["zookeeper.znode", "connection"], group: "create" },
  { ...onZnode, id: "setData", title: text("Edit…"), opens: "document", group: "change" },
  { ...onZnode, id: "replaceValue", title: text("Replace Value…"), group: "change" },
  { ...onZnode, id: "delete", title: text("Delete…"), many: true, group: "remove", key: "delete" },
];
