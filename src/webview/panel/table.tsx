import type { RefObject } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { type MenuItem, useMenu } from "../shared/controls";
import { ROW_HEIGHT } from "../shared/scroll-geometry";
import { useScroller } from "../shared/scroller";
import { Shapes } from "./cell";
import { columnsThatFit, gridTemplate, widenNumberColumns } from "./column-widths";
import { usePanel } from "./hooks";
import { foldEffect, keyTarget, type Line, nextSort } from "./lines";
import type { Column, Sort } from "./protocol";
import { TableHead, TableRow } from "./table-row";

interface TableProps {
  /** unique on the page */
  readonly id: string;
  readonly label: string;
  readonly columns: readonly Column[];
  readonly lines: readonly Line[];
  /** what scrolls; the table need not be alone in it */
  readonly scroller: RefObject<HTMLElement | null>;
  readonly sort?: Sort;
  readonly onSort: (sort: Sort | undefined) => void;
  /** id of the row whose details are shown */
  readonly open?: string;
  readonly onOpen?: (row: string) => void;
  readonly onFold?: (row: string, open: boolean) => void;
  readonly onAction?: (action: string, row: string) => void;
  readonly onCopy?: (format: "csv" | "json", row: string) => void;
  /** called after drawing and scrolling with the ids of the visible rows */
  readonly onSight?: (rows: readonly string[]) => void;
  readonly shapes?: Shapes;
}

/** pixels, left and right together: as in the style sheet */
const ROW_PADDING = 12;

/**
 * A table that renders only its visible rows. It is one tab stop: the arrow keys move the active row, which
 * `aria-activedescendant` announces, since a focused row would disappear when it is scrolled away.
 */
export function Table(props: TableProps) {
  const { id, label, lines, scroller, sort, onSort, open, onOpen, onFold } = props;
  const grid = useRef<HTMLTableElement>(null);
  const body = useRef<HTMLTableSectionElement>(null);
  const ownShapes = useRef(new Shapes());
  const shapes = props.shapes ?? ownShapes.current;
  const [active, setActive] = useState<string>();
  const lastIndex = useRef(-1);
  const widths = useRef(new Map<string, number>());
  const { actions } = usePanel();
  const menu = useRowMenu(props, grid);

  const { drawn, view, page, reveal } = useScroller({
    scroller,
    body,
    count: lines.length,
    header: ROW_HEIGHT,
    onVisible: ({ from, to }) => props.onSight?.(lines.slice(from, to).map(({ row }) => row.id)),
  });
  const widened = useMemo(() => widenNumberColumns(props.columns, lines, widths.current), [props.columns, lines]);
  const columns = view.width ? columnsThatFit(widened, view.width - ROW_PADDING) : widened;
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
    if (onOpen) onOpen(line.row.id);
    else if (line.open !== undefined) onFold?.(line.row.id, !line.open);
  };

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.target !== grid.current || event.altKey || event.ctrlKey || event.metaKey) return;
    const line = lines[activeIndex];
    const target = keyTarget(event.key, { count: lines.length, active: activeIndex, page });
    const fold = foldEffect(event.key, lines, activeIndex);
    if (target !== undefined) goTo(target);
    else if (fold && "to" in fold) goTo(fold.to);
    else if (fold && line) onFold?.(line.row.id, fold.open);
    else if (line && (event.key === "Enter" || event.key === " ")) press(line);
    else return;
    event.preventDefault();
  };

  const onClick = (event: MouseEvent) => {
    if (!(event.target instanceof Element)) return;
    const index = Number(event.target.closest("[data-index]")?.getAttribute("data-index") ?? -1);
    const line = lines[index];
    if (!line) return;
    lastIndex.current = index;
    setActive(line.row.id);
    grid.current?.focus({ preventScroll: true });
    const action = event.target.closest("[data-action]")?.getAttribute("data-action");
    if (action) props.onAction?.(action, line.row.id);
    else if (line.open !== undefined && event.target.closest("[data-twistie]")) onFold?.(line.row.id, !line.open);
    else {
      press(line);
      awaitDoubleClick(line);
    }
  };

  // The first click opens the details and moves everything, so the second may land on a button or outside the table.
  const awaitDoubleClick = ({ row }: Line) => {
    const action = row.actions?.find((id) => actions.get(id)?.isDefault);
    if (!action) return;
    const onNextClick = (event: MouseEvent) => {
      if (event.detail !== 2) return;
      event.preventDefault();
      event.stopPropagation();
      props.onAction?.(action, row.id);
    };
    window.addEventListener("click", onNextClick, { capture: true, once: true });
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
    "aria-colcount": columns.length + (hasActions ? 1 : 0),
    "aria-activedescendant": activeIsDrawn ? `${id}-${activeIndex}` : undefined,
  };
  return (
    <table
      class={`grid ${tree ? "tree" : ""}`}
      ref={grid}
      {...aria}
      style={{ "--columns": gridTemplate(columns) }}
      onKeyDown={onKeyDown}
      onClick={onClick}
      onFocus={onFocus}
      onContextMenu={(event) => menu(event, activeIndex)}
    >
      <TableHead
        columns={columns}
        sort={sort}
        hasActions={hasActions}
        onSort={(column) => onSort(nextSort(sort, column.id, largestFirst(column, lines)))}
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
              columns={columns}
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

/** Numbers are sorted from the largest, names from the first. */
function largestFirst(column: Column, lines: readonly Line[]): boolean {
  return column.align === "end" || isDrawing(lines[0]?.row.cells[column.id]);
}

const isDrawing = (cell: Line["row"]["cells"][string] | undefined): boolean =>
  typeof cell === "object" && (cell.kind === "spark" || cell.kind === "bar");

type Needs = Pick<TableProps, "lines" | "onOpen" | "onAction" | "onCopy">;

/** The context menu of a row, opened by mouse or by the menu key for the active row. */
function useRowMenu({ lines, onOpen, onAction, onCopy }: Needs, grid: RefObject<HTMLElement | null>) {
  const { words, actions } = usePanel();
  const open = useMenu();
  return (event: MouseEvent, active: number) => {
    if (!(event.target instanceof Element)) return;
    const pressed = event.target.closest("[data-index]");
    const index = pressed ? Number(pressed.getAttribute("data-index")) : active;
    const row = lines[index]?.row;
    if (!row) return;
    const items: MenuItem[] = onOpen ? [{ id: "open", label: words.openRow, onPick: () => onOpen(row.id) }] : [];
    const offered = (row.actions ?? []).flatMap((id) => {
      const action = actions.get(id);
      return action ? [{ ...action, onPick: () => onAction?.(id, row.id) }] : [];
    });
    items.push(...offered);
    if (onCopy) {
      items.push(
        { id: "csv", label: words.copyCsv, icon: "copy", onPick: () => onCopy("csv", row.id) },
        { id: "json", label: words.copyJson, icon: "json", onPick: () => onCopy("json", row.id) },
      );
    }
    event.preventDefault();
    if (items.length === 0) return;
    const below = pressed ? undefined : grid.current?.querySelector(`[data-index="${index}"]`)?.getBoundingClientRect();
    const x = below ? below.left + 24 : event.clientX;
    const y = below ? below.bottom : event.clientY;
    open({ label: words.more, items, x, y, from: grid.current });
  };
}
