import { l10n } from "vscode";
import type { Edit } from "../../core/contract/edit";
import type { EditRunner } from "../edits/edit-runner";
import { findKeyEdit, selectTargets } from "../edits/targets";
import { confirmDone, copy } from "../notifications";
import { settings } from "../settings";
import type { ClusterView } from "../tree/cluster-view";
import { connectionOf, isRow, type Row } from "../tree/rows";
import type { Command } from "./command";
import { copyName } from "./view-commands";

/**
 * The argument of a tree's keybinding (scripts/manifest-keybindings.ts): the id of the view's system, and the focused
 * row. The arrow keys move the focus but not the selection, and `TreeView` reports only the selection. A VS Code that
 * does not resolve the row passes an object without a `type`.
 */
type KeyArgument = readonly [system: string, focused: { readonly type?: string } | null | undefined];

interface KeyTarget {
  readonly view: ClusterView;
  readonly row: Row;
}

/** The commands behind Delete, F2 and Ctrl+C in the trees. */
export function keyCommands(views: readonly ClusterView[], editor: EditRunner): Record<string, Command> {
  const runEdit = (key: NonNullable<Edit["key"]>, unavailable: string) => async (argument?: KeyArgument) => {
    const target = findTarget(views, argument);
    const edit = target && findKeyEdit(target.view.system.edits ?? [], key, target.row);
    if (edit) await editor.run(edit, selectTargets(edit, target.row, target.view.selected));
    else confirmDone(unavailable);
  };
  return {
    deleteRow: runEdit("delete", l10n.t("This row cannot be deleted.")),
    renameRow: runEdit("rename", l10n.t("This row cannot be renamed.")),
    copyRowName: async (argument?: KeyArgument) => {
      const target = findTarget(views, argument);
      if (!target) return;
      const { selected } = target.view;
      const names = (selected.includes(target.row) ? selected : [target.row]).flatMap(listName);
      if (names.length > 1) await copy(names.join("\n"), l10n.t("Copied {0} names.", names.length));
      else if (names[0] !== undefined) await copyName(names[0]);
    },
  };
}

function findTarget(views: readonly ClusterView[], [system, focused]: KeyArgument = ["", {}]): KeyTarget | undefined {
  const findRow = (): Row | undefined => {
    if (!focused) return undefined;
    if (hasType(focused)) return isRow(focused) ? focused : undefined;
    // Without a system, the key was pressed in the single tree.
    const candidates = views.filter((view) => (system ? view.system.id === system : settings.singleTree()));
    return candidates.flatMap(({ selected }) => selected)[0];
  };
  const row = findRow();
  const view = row && views.find((one) => one.system.id === connectionOf(row).system);
  return view && { view, row };
}

const hasType = (row: { readonly type?: string }): row is { readonly type: string } => row.type !== undefined;

function listName(row: Row): readonly string[] {
  if (row.type === "note") return [];
  return [row.type === "node" ? (row.node.name ?? row.node.label) : row.connection.name];
}
