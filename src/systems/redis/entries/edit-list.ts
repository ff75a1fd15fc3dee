import type { Edit } from "../../../core/contract/edit";
import type { CollectionType, EntryPage } from "../../../core/contract/entries";
import { type Text, text } from "../../../core/text";

const buildEdits = (add: Text, change: Text | undefined, remove: Text): EntryPage["edits"] => ({
  add: buildEdit("addEntry", add, "create"),
  change: change && buildEdit("changeEntry", change, "change"),
  delete: buildEdit("deleteEntry", remove, "remove"),
});

const buildEdit = (id: string, title: Text, group: Edit["group"]): Edit => ({ id, title, group, on: [] });

/** The edits in the table of a collection. They have no command, since no row of the tree is an entry. */
export const ENTRY_EDITS: Readonly<Record<CollectionType, EntryPage["edits"]>> = {
  hash: buildEdits(text("Add Field…"), text("Change Value…"), text("Delete Field…")),
  list: buildEdits(text("Add Element…"), text("Change Value…"), text("Delete Element…")),
  set: buildEdits(text("Add Member…"), text("Change Member…"), text("Delete Member…")),
  zset: buildEdits(text("Add Member…"), text("Change Score…"), text("Delete Member…")),
  stream: buildEdits(text("Add Entry…"), undefined, text("Delete Entry…")),
};
