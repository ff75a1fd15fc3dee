import { l10n } from "vscode";
import type { Edit } from "../../core/contract/edit";
import { findSystem } from "../../systems/index";
import type { Command } from "../command-kit/command";
import type { EditRunner } from "../edits/edit-runner";
import { findKeyEdit, selectKeyRows, selectTargets } from "../edits/targets";
import { confirmDone, copy } from "../notifications";
import { connectionOf, isRow, nameOfRow, type Row } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import { copyName } from "./view-commands";

/**
 * The argument of the tree's keybindings (scripts/manifest/keybindings.ts): the focused row. The arrow keys move the focus
 * but not the selection, and `TreeView` reports only the selection. A VS Code that does not resolve the row passes an
 * object without a `type`.
 */
type KeyArgument = readonly [focused: { readonly type?: string } | null | undefined];

/** The commands behind Delete, F2 and Ctrl+C in the trees. */
export function keyCommands(sidebar: Sidebar, editor: EditRunner): Record<string, Command> {
  const runEdit = (key: NonNullable<Edit["key"]>, unavailable: string) => async (argument?: KeyArgument) => {
    const rows = findRows(sidebar, argument);
    const [first] = rows;
    const edit = first && findKeyEdit(findSystem(connectionOf(first).system)?.edits ?? [], key, rows);
    if (!edit) return confirmDone(unavailable);
    const run = () => editor.run(edit, selectTargets(edit, undefined, rows));
    await (key === "delete" ? sidebar.keepFocusNear(first, run) : run());
  };
  return {
    deleteRow: runEdit("delete", l10n.t("This row cannot be deleted.")),
    renameRow: runEdit("rename", l10n.t("This row cannot be renamed.")),
    copyRowName: async (argument?: KeyArgument) => {
      const names = findRows(sidebar, argument).flatMap((row) => nameOfRow(row) ?? []);
      if (names.length > 1) await copy(names.join("\n"), l10n.t("Copied {0} names.", names.length));
      else if (names[0] !== undefined) await copyName(names[0]);
    },
  };
}

function findRows({ selected, previousSelection }: Sidebar, [focused]: KeyArgument = [{}]): readonly Row[] {
  if (focused && !hasType(focused)) return selected;
  return selectKeyRows(focused && isRow(focused) ? focused : undefined, selected, previousSelection);
}

const hasType = (row: { readonly type?: string }): row is { readonly type: string } => row.type !== undefined;
