import { translate } from "./text";

/** The words of every table's headers and cells. */
export const GRID_WORDS = {
  columnMenu: translate("Actions for {0}"),
  resizeHint: translate("Drag or double-click to resize, or press Shift+← or Shift+→ in the column."),
  fitColumn: translate("Fit Column to Content"),
  resetWidths: translate("Reset Column Widths"),
  copyCell: translate("Copy Cell"),
  copies: translate("Copy"),
  copyRowAs: translate("Copy Row…"),
  filterByCell: translate("Filter by This Value"),
  findCell: translate("Find Everywhere"),
  more: translate("More Actions"),
};
export type GridWords = Readonly<Record<keyof typeof GRID_WORDS, string>>;
