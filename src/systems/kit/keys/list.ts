import type { Edit } from "../../../core/contract/edit";
import { text } from "../../../core/text";

/**
 * The edits that systems with keys have in common, by their ids.
 * @param spaces the kinds of rows that contain keys
 */
export function keyEdits(system: string, spaces: readonly string[]) {
  /**
   * Shared by the edits of a selected key. The palette sorts alphabetically, so this subject puts them after “Go to
   * Key…” and “Lock Status”.
   */
  const onKey = { on: [`${system}.key`], goTo: "goToKey" };
  const on = [...spaces, "connection"];
  return {
    onKey,
    setKey: { id: "setKey", title: text("New Key…"), on, group: "create" },
    editKey: { ...onKey, id: "editKey", title: text("Edit…"), opens: "document", group: "change" },
    replaceValue: { ...onKey, id: "replaceValue", title: text("Replace Value…"), group: "change" },
    setTtl: { ...onKey, id: "setTtl", title: text("Set Time to Live…"), many: true, group: "change" },
    delete: { ...onKey, id: "delete", title: text("Delete…"), many: true, group: "remove", key: "delete" },
    deletePattern: {
      id: "deletePattern",
      title: text("Delete Keys by Pattern…"),
      on,
      group: "remove",
      key: "delete",
    },
  } satisfies Record<string, Edit | typeof onKey>;
}
