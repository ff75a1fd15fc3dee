import { shownPath } from "../../../core/address";
import type { Edit } from "../../../core/contract/edit";
import { text } from "../../../core/text";
import { isDocument, parseTarget } from "../tree/target";

const IN_DRAFT: Omit<Edit, "id" | "title" | "on"> = {
  opens: "draft",
  extendsJson: true,
  labelDraft: (connection, { path }) =>
    text(
      "Insert into {0} › {1}…",
      connection,
      path
        .slice(0, 2)
        .map((name) => shownPath([name]))
        .join("."),
    ),
  group: "create",
  goTo: "goToDocument",
};

export const EDITS_OF_MONGODB: readonly Edit[] = [
  { ...IN_DRAFT, id: "insertDocument", title: text("New Document…"), on: ["mongodb.collection"] },
  { ...IN_DRAFT, id: "cloneDocument", title: text("Clone Document…"), on: ["mongodb.document"] },
  {
    id: "deleteDocument",
    title: text("Delete…"),
    on: ["mongodb.document"],
    many: true,
    // Only checked rows, since there is no Undo.
    onMatches: {
      accepts: (match) => isDocument(parseTarget(match)),
      one: text("Delete 1 Document…"),
      several: text("Delete {0} Documents…"),
    },
    group: "remove",
    key: "delete",
    goTo: "goToDocument",
  },
];
