import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type MenuItem, useMenu } from "../shared/menu";
import { keyTarget, ROW_HEIGHT } from "../shared/scroll-geometry";
import { useScroller } from "../shared/scroller";
import { Shapes } from "./cell";
import { type Editor, listEdits } from "./cell-editor";
import {
  fitAroundName,
  gridTemplate,
  isField,
  listRowColumns,
  measureNames,
  narrowToFit,
  sumWidths,
  widenNumberColumns,
} from "./column-widths";
import { usePanel } from "./hooks";
import { foldEffect, type Line, nextSort } from "./lines";
import type { Column, Sort } from "./protocol/table";
import { CheckAll, type RowSelection, useToggle } from "./row-selection";
import { TableHead } from "./table-head";
import { TableRow } from "./table-row";
import { measureText } from "./text-width";

interface TableProps {
  /** unique on the page */
  readonly id: string;
  readonly label: string;
  readonly columns: readonly Column[];
  readonly lines: readonly Line[];
  /** what scrolls; the table need not be alone in it */
  readonly scroller: RefObject<HTMLElement | null>;
  readonly sort?: Sort;
  readonly onSort: (sort: Sort | undefined, pressed: Column) => void;
  /** the entries of the menu in a column's header */
  readonly getColumnItems?: (column: Column) => readonly MenuItem[];
  /** id of the row whose details are shown */
  readonly open?: string;
  readonly onOpen?: (row: string) => void;
  readonly onFold?: (row: string, open: boolean) => void;
  readonly onAction?: (action: string, row: string) => void;
  readonly onCopy?: (format: "csv" | "json", row: string) => void;
  /** called after drawing and scrolling with the ids of the visible rows */
  readonly onSight?: (rows: readonly string[]) => void;
  readonly shapes?: Shapes;
  /** The column that the fields have replaced. */
  readonly valueColumn?: Column;
  readonly selection?: RowSelection;
  readonly editor?: Editor;
}

/** pixels, left and right together: as in the style sheet */
const ROW_PADDING = 16;
/** Pixels of the column of check boxes, and of a step sideways with an arrow key. */
const CHECK_WIDTH = 30;
const SCROLL_STEP = 120;

/**
 * A table that renders only its visible rows. It is one tab stop: the arrow keys move the active row, which
 * `aria-activedescendant` announces, since a focused row would disappear when it is scrolled away.
 */
export function Table(props: TableProps) {
  const { id, label, lines, scroller, sort, onSort, open, onOpen, onFold, selection, editor } = props;
  const grid = useRef<HTMLTableElement>(null);
  const body = useRef<HTMLTableSectionElement>(null);
  const ownShapes = useRef(new Shapes());
  const shapes = props.shapes ?? ownShapes.current;
  const [active, setActive] = useState<string>();
  const lastIndex = useRef(-1);
  const widths = useRef(new Map<string, number>());
  const { actions } = usePanel();
  const toggle = useToggle(selection, lines);
  const showDetails = useDetails(props);

  const { drawn, view, page, reveal } = useScroller({
    scroller,
    body,
    count: lines.length,
    header: ROW_HEIGHT,
    onVisible: ({ from, to }) => props.onSight?.(lines.slice(from, to).map(({ row }) => row.id)),
  });
  const widened = useMemo(
    () => widenNumberColumns(props.columns, lines, widths.current, measureText),
    [props.columns, lines],
  );
  // It only grows, so that columns do not jitter as rows come and go.
  const nameWidth = useRef(0);
  nameWidth.current = useMemo(() => Math.max(nameWidth.current, measureNames(props.columns, lines)), [widened]);
  const margin = ROW_PADDING + (selection ? CHECK_WIDTH : 0);
  const editing = editor?.editing;
  const scrolls = widened.some(isField);
  const fitColumns = () =>
    scrolls
      ? narrowToFit(widened, (scroller.current?.clientWidth ?? 0) - margin)
      : fitAroundName(
          widened.map((column) => (column.id === editing?.column ? { ...column, essential: true } : column)),
          view.width - margin,
          nameWidth.current,
        );
  const columns = view.width ? fitColumns() : widened;

  /** Returns what starts the edit of a cell, by default the row's first. Nothing replaces a text that was typed. */
  const findEdit = (row: Line["row"], column?: string | null) => {
    const edits = listEdits(row, listRowColumns(widened, row, props.valueColumn));
    const edit = edits.find((one) => column === undefined || one.column === column);
    return edit && editing?.text === editing?.before ? () => editor?.onChange(edit) : undefined;
  };
  const openMenu = useRowMenu(props, grid, findEdit);
  const wasEditing = useRef(false);
  useLayoutEffect(() => {
    // The input has taken the focus with it.
    const isLost = wasEditing.current && !editing && document.activeElement === document.body;
    if (isLost && document.hasFocus()) grid.current?.focus({ preventScroll: true });
    wasEditing.current = editing !== undefined;
  });
  const tree = lines.some((line) => line.open !== undefined);
  const hasActions = lines.some(({ row }) => row.actions?.length);

  // The active row is found by its id. If it no longer exists, the row at its index becomes active.
  const found = active === undefined ? -1 : lines.findIndex(({ row }) => row.id === active);
  if (found >= 0) lastIndex.current = found;
  else if (active !== undefined) lastIndex.current = Math.min(lastIndex.current, lines.length - 1);
  const activeIndex = lastIndex.current;

  const goTo = (index: number) => {
    const line = lines[index];
    if (!line) return;
    lastIndex.current = index;
    setActive(line.row.id);
    reveal(index);
  };

  const press = (line: Line) => {
    if (line.row.link) props.onAction?.(line.row.link, line.row.id);
    else if (onOpen) showDetails(line.row.id);
    else if (line.open !== undefined) onFold?.(line.row.id, !line.open);
  };

  const findDefault = (row: Line["row"]) => row.actions?.find((id) => actions.get(id)?.isDefault);

  const findKeyAction = (key: string, row: Line["row"]) => {
    // With checked rows, it would be unclear which ones the key means.
    if (key === "Delete" && !selection?.checked.size) return row.actions?.find((id) => actions.get(id)?.isDelete);
    // Enter opens the details, and then does what a double click does.
    return key === "Enter" && row.id === open ? findDefault(row) : undefined;
  };

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.target !== grid.current || event.altKey || event.ctrlKey || event.metaKey) return;
    const line = lines[activeIndex];
    const target = keyTarget(event.key, { count: lines.length, active: activeIndex, page });
    const fold = foldEffect(event.key, lines, activeIndex);
    const action = line && findKeyAction(event.key, line.row);
    const next = target ?? (fold && "to" in fold ? fold.to : undefined);
    if (next !== undefined) {
      goTo(next);
      if (open !== undefined && lines[next]) showDetails(lines[next].row.id, event.repeat);
    } else if (fold && "open" in fold && line) onFold?.(line.row.id, fold.open);
    // Browsers on macOS have no key for the context menu.
    else if (event.key === "F10" && event.shiftKey) openMenu(activeIndex);
    else if (event.key === "F2" && line) findEdit(line.row)?.();
    else if (event.key === "ArrowLeft" || event.key === "ArrowRight")
      scroller.current?.scrollBy(event.key === "ArrowLeft" ? -SCROLL_STEP : SCROLL_STEP, 0);
    else if (event.key === " " && selection) toggle(activeIndex, event.shiftKey);
    else if (line && action) props.onAction?.(action, line.row.id);
    else if (line && (event.key === "Enter" || event.key === " ")) press(line);
    else return;
    event.preventDefault();
  };

  const onClick = (event: MouseEvent) => {
    if (!(event.target instanceof Element) || isInEditor(event)) return;
    const index = Number(event.target.closest("[data-index]")?.getAttribute("data-index") ?? -1);
    const line = lines[index];
    if (!line) return;
    lastIndex.current = index;
    setActive(line.row.id);
    grid.current?.focus({ preventScroll: true });
    const action = event.target.closest("[data-action]")?.getAttribute("data-action");
    const menuButton = event.target.closest("[data-menu]")?.getBoundingClientRect();
    if (action) props.onAction?.(action, line.row.id);
    else if (event.target.closest("[data-check]")) toggle(index, event.shiftKey);
    else if (menuButton) openMenu(index, { x: menuButton.left, y: menuButton.bottom });
    else if (line.open !== undefined && event.target.closest("[data-twistie]")) onFold?.(line.row.id, !line.open);
    else {
      press(line);
      const link = event.target.closest("[data-link]")?.getAttribute("data-link");
      if (link) props.onAction?.(link, line.row.id);
      else awaitDoubleClick(line, event.target.closest("[data-cell]")?.getAttribute("data-cell") ?? null);
    }
  };

  // The first click opens the details and moves everything, so the second may land on a button or outside the table.
  const awaitDoubleClick = ({ row }: Line, column: string | null) => {
    const action = findDefault(row);
    const run = findEdit(row, column) ?? (action && (() => props.onAction?.(action, row.id)));
    if (!run) return;
    const onNextClick = (event: MouseEvent) => {
      if (event.detail !== 2) return;
      event.preventDefault();
      event.stopPropagation();
      run();
    };
    window.addEventListener("click", onNextClick, { capture: true, once: true });
  };

  const onContextMenu = (event: MouseEvent) => {
    const pressed = event.target instanceof Element ? event.target.closest("[data-index]") : null;
    const index = pressed ? Number(pressed.getAttribute("data-index")) : activeIndex;
    if (!lines[index] || isInEditor(event)) return;
    event.preventDefault();
    openMenu(index, pressed ? { x: event.clientX, y: event.clientY } : undefined);
  };

  const onFocus = () => {
    if (activeIndex >= 0 || lines.length === 0) return;
    goTo(
      Math.max(
        0,
        lines.findIndex(({ row }) => row.id === open),
      ),
    );
  };

  const activeIsDrawn = activeIndex >= drawn.from && activeIndex < drawn.to;
  const aria = {
    role: tree ? ("treegrid" as const) : ("grid" as const),
    tabIndex: 0,
    "aria-label": label,
    "aria-rowcount": lines.length + 1,
    "aria-colcount": columns.length + (hasActions ? 1 : 0) + (selection ? 1 : 0),
    "aria-activedescendant": activeIsDrawn ? `${id}-${activeIndex}` : undefined,
  };
  return (
    <table
      class={`grid ${tree ? "tree" : ""}`}
      ref={grid}
      {...aria}
      style={{
        "--columns": `${selection ? `${CHECK_WIDTH}px ` : ""}${gridTemplate(columns)}`,
        minWidth: scrolls ? `${sumWidths(columns) + margin}px` : undefined,
      }}
      onKeyDown={onKeyDown}
      onClick={onClick}
      onFocus={onFocus}
      onContextMenu={onContextMenu}
    >
      <TableHead
        columns={columns}
        sort={sort}
        hasActions={hasActions}
        check={selection && <CheckAll {...selection} lines={lines} />}
        onSort={(column) => onSort(nextSort(sort, column.id, largestFirst(column, lines)), column)}
        getItems={props.getColumnItems}
        onLeave={() => grid.current?.focus()}
      />
      <tbody
        ref={body}
        style={{ height: `${lines.length * ROW_HEIGHT}px`, paddingTop: `${drawn.from * ROW_HEIGHT}px` }}
      >
        {lines.slice(drawn.from, drawn.to).map((line, offset) => {
          const index = drawn.from + offset;
          return (
            <TableRow
              key={line.row.id}
              id={`${id}-${index}`}
              index={index}
              line={line}
              columns={listRowColumns(columns, line.row, props.valueColumn)}
              isChecked={selection?.checked.has(line.row.id)}
              editor={editor}
              shapes={shapes}
              active={index === activeIndex}
              selected={line.row.id === open}
              tree={tree}
              hasActions={hasActions}
            />
          );
        })}
      </tbody>
    </table>
  );
}

const isInEditor = ({ target }: Event): boolean => target instanceof Element && target.matches(".cell-editor");

/** Numbers are sorted from the largest, names from the first. */
function largestFirst(column: Column, lines: readonly Line[]): boolean {
  return column.align === "end" || isDrawing(lines[0]?.row.cells[column.id]);
}

const isDrawing = (cell: Line["row"]["cells"][string] | undefined): boolean =>
  typeof cell === "object" && (cell.kind === "spark" || cell.kind === "bar");

/** Milliseconds after the last repetition of a held key until the details follow. Each row's details may cost a request. */
const FOLLOW_DELAY_MS = 150;

/** Returns a function that opens the details of a row: at once, or after a delay unless they are closed by then. */
function useDetails({ open, onOpen }: Pick<TableProps, "open" | "onOpen">) {
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const isOpen = open !== undefined;
  useEffect(() => () => clearTimeout(timer.current), [isOpen]);
  return (row: string, isDelayed = false) => {
    clearTimeout(timer.current);
    if (isDelayed) timer.current = setTimeout(() => onOpen?.(row), FOLLOW_DELAY_MS);
    else onOpen?.(row);
  };
}

type Needs = Pick<TableProps, "lines" | "onOpen" | "onAction" | "onCopy">;

/** Returns a function that opens the menu of a row: at a point, or else below the row. */
function useRowMenu(
  { lines, onOpen, onAction, onCopy }: Needs,
  grid: RefObject<HTMLElement | null>,
  findEdit: (row: Line["row"]) => (() => void) | undefined,
) {
  const { words, actions } = usePanel();
  const open = useMenu();
  return (index: number, point?: { readonly x: number; readonly y: number }) => {
    const row = lines[index]?.row;
    if (!row) return;
    const items: MenuItem[] = onOpen ? [{ id: "open", label: words.openRow, onPick: () => onOpen(row.id) }] : [];
    const offered = (row.actions ?? []).flatMap((id) => {
      const action = actions.get(id);
      return action ? [{ ...action, onPick: () => onAction?.(id, row.id) }] : [];
    });
    const edit = findEdit(row);
    if (edit) items.push({ id: "editCell", label: words.editCell, icon: "edit", onPick: edit });
    items.push(...offered);
    if (onCopy) {
      items.push(
        { id: "csv", label: words.copyCsv, icon: "copy", onPick: () => onCopy("csv", row.id) },
        { id: "json", label: words.copyJson, icon: "json", onPick: () => onCopy("json", row.id) },
      );
    }
    if (items.length === 0) return;
    const { left = 0, bottom = 0 } =
      grid.current?.querySelector(`[data-index="${index}"]`)?.getBoundingClientRect() ?? {};
    const { x, y } = point ?? { x: left + 24, y: bottom };
    open({ label: words.more, items, x, y, from: grid.current });
  };
}
