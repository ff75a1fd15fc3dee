import type { Edit } from "../../../core/contract/edit";
import type { CollectionType, EntryPage } from "../../../core/contract/entries";
import { type Text, text } from "../../../core/text";

const editsOf = (add: Text, change: Text | undefined, remove: Text): EntryPage["edits"] => ({
  add: editOf("addEntry", add, "create"),
  change: change && editOf("changeEntry", change, "change"),
  delete: editOf("deleteEntry", remove, "remove"),
});

const editOf = (id: string, title: Text, group: Edit["group"]): Edit => ({ id, title, group, on: [] });

/** The edits in the table of a collection. They have no command, since no row of the tree is an entry. */
export const ENTRY_EDITS: Readonly<Record<CollectionType, EntryPage["edits"]>> = {
  hash: editsOf(text("Add Field…"), text("Change Value…"), text("Delete Field…")),
  list: editsOf(text("Add Element…"), text("Change Value…"), text("Delete Element…")),
  set: editsOf(text("Add Member…"), text("Change Member…"), text("Delete Member…")),
  zset: editsOf(text("Add Member…"), text("Change Score…"), text("Delete Member…")),
  stream: editsOf(text("Add Entry…"), undefined, text("Delete Entry…")),
};
