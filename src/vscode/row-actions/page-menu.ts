// Arranges the actions of a row for a page, which has one submenu and a few buttons.
import type { System } from "../../core/contract/system";
import type { ItemAction } from "../../webview/panel/protocol/table";
import { buildRowPattern } from "../tree/context-value";
import { ROW_ACTIONS, type RowAction } from "./row-actions";
import { COPIES, CROWDED, RARE, toVerb } from "./submenus";

/** The daily verbs. They are buttons in the details of a row, or above the checked rows. */
const ICONS: Readonly<Record<string, string>> = {
  copyValue: "copy",
  download: "arrow-down",
  move: "arrow-right",
  purge: "circle-slash",
  editAndResend: "edit",
  saveToFile: "save",
  cloneDocument: "add",
};

/** The actions of the row with this `contextValue`, in the order of the tree's menu. */
export function listPageActions(
  system: System,
  contextValue: string,
  getTitle: (command: string) => string,
): ItemAction[] {
  const matches = (pattern: string) => new RegExp(pattern).test(contextValue);
  const crowded = Object.entries(CROWDED).flatMap(([row, verbs]) => (matches(`^${row}`) ? verbs : []));
  // A click on the row already shows more than its document does.
  const rare = new Set(["open", ...RARE, ...COPIES, ...crowded]);
  return ROW_ACTIONS.filter((action) => action.group && (action.system ?? system.id) === system.id)
    .filter((action) => matches(buildRowPattern(action)))
    .sort(compareGroups)
    .map(({ command, many }) => {
      const id = toVerb(command);
      const edit = system.edits?.find((one) => `${system.id}.${one.id}` === command);
      const icon = edit?.key === "delete" ? "trash" : ICONS[id];
      return {
        id,
        command,
        label: getTitle(command),
        isEdit: edit !== undefined,
        isRare: rare.has(id) && !icon,
        ...(icon && { icon }),
        ...(many && { many }),
        ...(edit?.key && { key: edit.key }),
      };
    });
}

const compareGroups = ({ group: one = "" }: RowAction, { group: other = "" }: RowAction): number =>
  one.localeCompare(other, "en", { numeric: true });
