import type { RefObject } from "preact";
import type { ColumnSizes } from "./column-sizes";
import type { GridWords } from "./grid-words";
import { type MenuItem, useMenu } from "./menu";
import { isShortcut } from "./select-all";
import { fill } from "./text";

/** What can be done with a cell. Its menu leaves out what is absent. */
export interface CellActions {
  readonly copy?: () => void;
  readonly filter?: () => void;
  readonly find?: () => void;
  /** The entries of its row, which come before those of the cell. */
  readonly items: readonly MenuItem[];
}

interface GridOptions {
  readonly grid: RefObject<HTMLElement | null>;
  readonly words: GridWords;
  readonly sizes: ColumnSizes;
  /** Returns the pixels that a column needs for its content, up to a limit. */
  readonly measure: (column: string, limit: number) => number;
  readonly getColumnItems?: (column: string) => readonly MenuItem[];
}

/** Pixels of the widest column that is fitted to its content, and of a step with the keyboard. */
const MAX_FITTED_WIDTH = 1_200;
const STEP = 24;

/** The direction of the arrow keys that move sideways. */
export const SIDEWAYS: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1 };

export type GridActions = ReturnType<typeof useGridActions>;

/** What all tables do alike: the menus of columns and cells, and the keys that resize and copy. */
export function useGridActions({ grid, words, sizes, measure, getColumnItems }: GridOptions) {
  const menu = useMenu();
  const findHead = (column: string) =>
    grid.current?.querySelector<HTMLElement>(`thead [data-column="${CSS.escape(column)}"]`);
  const fitColumn = (column: string) => sizes.resize([[column, measure(column, MAX_FITTED_WIDTH)]]);

  const openColumnMenu = (column: string) => {
    const head = findHead(column);
    const { left: x = 0, bottom: y = 0 } = head?.getBoundingClientRect() ?? {};
    const items = [
      ...(getColumnItems?.(column) ?? []),
      { id: "fit", label: words.fitColumn, startsGroup: true, onPick: () => fitColumn(column) },
      ...(sizes.widths.size ? [{ id: "reset", label: words.resetWidths, onPick: sizes.reset }] : []),
    ];
    menu({ label: fill(words.columnMenu, head?.textContent ?? ""), items, x, y, from: grid.current });
  };

  /** Opens the menu at the pointer, or for a key below the active cell. */
  const openCellMenu = ({ copy, filter, find, items: ofRow }: CellActions, event?: MouseEvent) => {
    const ofCell = [
      copy && { id: "copyCell", label: words.copyCell, icon: "copy", onPick: copy },
      filter && { id: "filterByCell", label: words.filterByCell, icon: "filter", onPick: filter },
      find && { id: "findCell", label: words.findCell, icon: "search", onPick: find },
    ].filter((item) => item !== undefined);
    const items = [...ofRow, ...ofCell.map((item, at) => ({ ...item, startsGroup: at === 0 }))];
    const active = grid.current?.querySelector("td.active") ?? grid.current?.querySelector("tr.active");
    const { left = 0, bottom = 0 } = active?.getBoundingClientRect() ?? {};
    const { x, y } = event && event.target !== grid.current ? event : { x: left, y: bottom };
    if (items.length) menu({ label: words.more, items, x, y, from: grid.current });
  };

  /** Returns whether it has handled the key. @param cell absent in a header, and in a table without rows */
  const handleKey = (event: KeyboardEvent, column: string, cell?: CellActions): boolean => {
    const { key, shiftKey, altKey, ctrlKey, metaKey } = event;
    const step = shiftKey && !altKey && !ctrlKey && !metaKey && SIDEWAYS[key];
    const head = step && findHead(column);
    // Browsers on macOS have no key for the context menu.
    const isMenuKey = key === "F10" && shiftKey;
    if (step && head) sizes.resize([[column, head.offsetWidth + step * STEP]]);
    else if (isMenuKey && cell) openCellMenu(cell);
    else if (isMenuKey || (key === "ArrowDown" && altKey)) openColumnMenu(column);
    else if (isShortcut(event, "c")) cell?.copy?.();
    else return false;
    event.preventDefault();
    // VS Code listens on the window, and would run its own command for the key.
    event.stopPropagation();
    return true;
  };

  /** Scrolls sideways until a column is visible. */
  const revealColumn = (column: string) => {
    const scroller = grid.current?.closest(".scroller");
    const head = findHead(column)?.getBoundingClientRect();
    if (!scroller || !head) return;
    const left = head.left - scroller.getBoundingClientRect().left;
    const start = grid.current?.querySelector("th") === findHead(column) ? -scroller.scrollLeft : left;
    scroller.scrollLeft += Math.min(start, Math.max(0, left + head.width - scroller.clientWidth));
  };

  return { grid, words, sizes, fitColumn, openColumnMenu, openCellMenu, handleKey, revealColumn };
}
