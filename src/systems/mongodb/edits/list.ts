import type { Edit } from "../../../core/contract/edit";
import { text } from "../../../core/text";

export const EDITS_OF_MONGODB: readonly Edit[] = [
  {
    id: "insertDocument",
    title: text("New Document…"),
    on: ["mongodb.collection"],
    group: "create",
    goTo: "goToDocument",
  },
  {
    id: "deleteDocument",
    title: text("Delete…"),
    on: ["mongodb.document"],
    many: true,
    group: "remove",
    key: "delete",
    goTo: "goToDocument",
  },
];
