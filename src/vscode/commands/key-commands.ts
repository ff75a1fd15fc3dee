import { l10n } from "vscode";
import type { Edit } from "../../core/contract/edit";
import type { Command } from "../command-kit/command";
import type { EditRunner } from "../edits/edit-runner";
import { findKeyEdit, selectKeyRows, selectTargets } from "../edits/targets";
import { confirmDone, copy } from "../notifications";
import { settings } from "../settings";
import type { ClusterView } from "../tree/cluster-view";
import { connectionOf, isRow, nameOfRow, type Row } from "../tree/rows";
import { copyName } from "./view-commands";

/**
 * The argument of a tree's keybinding (scripts/manifest/keybindings.ts): the id of the view's system, and the focused
 * row. The arrow keys move the focus but not the selection, and `TreeView` reports only the selection. A VS Code that
 * does not resolve the row passes an object without a `type`.
 */
type KeyArgument = readonly [system: string, focused: { readonly type?: string } | null | undefined];

/** The commands behind Delete, F2 and Ctrl+C in the trees. */
export function keyCommands(views: readonly ClusterView[], editor: EditRunner): Record<string, Command> {
  const runEdit = (key: NonNullable<Edit["key"]>, unavailable: string) => async (argument?: KeyArgument) => {
    const rows = findRows(views, argument);
    const [first] = rows;
    const view = first && views.find(({ system }) => system.id === connectionOf(first).system);
    const edit = view && findKeyEdit(view.system.edits ?? [], key, rows);
    if (!edit) return confirmDone(unavailable);
    const run = () => editor.run(edit, selectTargets(edit, undefined, rows));
    await (key === "delete" ? view.keepFocusNear(first, run) : run());
  };
  return {
    deleteRow: runEdit("delete", l10n.t("This row cannot be deleted.")),
    renameRow: runEdit("rename", l10n.t("This row cannot be renamed.")),
    copyRowName: async (argument?: KeyArgument) => {
      const names = findRows(views, argument).flatMap((row) => nameOfRow(row) ?? []);
      if (names.length > 1) await copy(names.join("\n"), l10n.t("Copied {0} names.", names.length));
      else if (names[0] !== undefined) await copyName(names[0]);
    },
  };
}

function findRows(views: readonly ClusterView[], [system, focused]: KeyArgument = ["", {}]): readonly Row[] {
  // Without a system, the key was pressed in the single tree.
  const shown = views.filter((view) => (system ? view.system.id === system : settings.singleTree()));
  const selected = shown.flatMap((view) => view.selected);
  if (focused && !hasType(focused)) return selected;
  const previous = shown.flatMap((view) => view.previousSelection);
  return selectKeyRows(focused && isRow(focused) ? focused : undefined, selected, previous);
}

const hasType = (row: { readonly type?: string }): row is { readonly type: string } => row.type !== undefined;
