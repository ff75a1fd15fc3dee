import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ColumnHead } from "../shared/column-head";
import { useColumnSizes } from "../shared/column-sizes";
import { buildCountItems } from "../shared/count-controls";
import { type CellActions, useGridActions } from "../shared/grid-actions";
import type { MenuItem } from "../shared/menu";
import { ROW_HEIGHT, tableHeight } from "../shared/scroll-geometry";
import { useScroller } from "../shared/scroller";
import { visibleText } from "../shared/text";
import { measureText } from "../shared/text-width";
import { useColumns } from "./column-widths";
import { listColumnNames, toCountProps } from "./count-status";
import { type Cell, cellTarget, visibleColumns } from "./layout";
import type { DataState, TableProps } from "./model";
import type { DataColumn } from "./protocol";
import { Value } from "./value";

/** The least width of the column with the row numbers, in pixels. */
const MIN_NUMBERS_WIDTH = 44;

const describeColumn = ({ name, type, facts }: DataColumn): string =>
  [`${name}: ${type}`, ...facts.map(({ label, value }) => `${label}: ${value}`)].map(visibleText).join("\n");

interface GridProps extends TableProps {
  readonly onMove: (row: number, column: number) => void;
}

/**
 * A table that draws only its visible rows and columns. The header and the row numbers stay in place. It is one tab
 * stop: the arrow keys move the active cell, which `aria-activedescendant` announces.
 */
export function Grid({ model, state, frame, onMove }: GridProps) {
  const scroller = useRef<HTMLDivElement>(null);
  const grid = useRef<HTMLTableElement>(null);
  const [active, setActive] = useState<Cell>({ row: 0, column: 0 });
  const { words, columns } = frame;
  const { search } = state;
  const sort = search?.sort;
  const count = search ? search.rows.length : state.count;
  const { view, drawn: rows, page, reveal, scrollToRow } = useScroller({ scroller, count, header: ROW_HEIGHT });
  const sizes = useColumnSizes(`rows ${frame.chosen ?? ""}`);
  const { starts, measure } = useColumns(model, columns, sort?.column, sizes.widths);
  const actions = useGridActions({ grid, words, sizes, measure, getColumnItems: (id) => listColumnItems(Number(id)) });
  const numbers = Math.max(MIN_NUMBERS_WIDTH, 20 + Math.ceil(measureText(String(Math.max(state.known, count)))));
  const { from, to } = visibleColumns(starts, view.left, view.width - numbers);
  const whole = numbers + (starts.at(-1) ?? 0);

  useEffect(() => {
    // One row more than is visible reveals whether the table ends here.
    if (view.height) model.need({ rows: { ...rows, to: Math.min(count, rows.to + 1) }, columns: { from, to } });
  });

  // When a column on the left becomes wider, the visible columns keep their place.
  const anchor = useRef({ column: 0, start: 0 });
  useLayoutEffect(() => {
    const moved = (starts[anchor.current.column] ?? 0) - anchor.current.start;
    if (moved && view.left > 0 && scroller.current) scroller.current.scrollLeft += moved;
  }, [starts]);
  anchor.current = { column: from, start: starts[from] ?? 0 };

  const revealColumn = (column: number) => {
    const { current: element } = scroller;
    const [start = 0, end = 0] = [starts[column], starts[column + 1]];
    if (!element) return;
    const width = element.clientWidth - numbers;
    if (start < element.scrollLeft) element.scrollLeft = start;
    else if (end > element.scrollLeft + width) element.scrollLeft = Math.min(start, end - width);
  };

  const select = ({ row, column }: Cell) => {
    setActive({ row, column });
    // A position that is restored before the first measurement starts at the top.
    if (view.height) reveal(row);
    else scrollToRow(row);
    revealColumn(column);
    const index = model.indexAt(row);
    if (index === undefined) return;
    if (!search) onMove(row, column);
    if (state.side && state.side.index !== index) model.openRow(index);
  };

  // The details take space from the table.
  const hasSide = state.side !== undefined;
  useLayoutEffect(() => {
    if (hasSide) revealColumn(active.column);
  }, [hasSide]);

  const { goTo } = state;
  useLayoutEffect(() => {
    if (!goTo) return;
    select({ row: Math.min(goTo.index, count - 1), column: goTo.column ?? active.column });
    grid.current?.focus({ preventScroll: true });
    // Scrolls only when `goTo` changes.
  }, [goTo]);

  // Search results start at the top. After the search, the table returns to its old position.
  const before = useRef<{ readonly cell: Cell; readonly goTo: DataState["goTo"] }>(undefined);
  const sought = search && JSON.stringify([search.text, sort, state.counting?.group?.id]);
  useLayoutEffect(() => {
    if (sought !== undefined) {
      before.current ??= { cell: active, goTo };
      setActive({ row: 0, column: active.column });
      scrollToRow(0);
    } else if (before.current) {
      if (goTo === before.current.goTo) select({ ...before.current.cell, column: active.column });
      before.current = undefined;
    }
  }, [sought]);

  const open = ({ row }: Cell) => {
    const index = model.indexAt(row);
    if (index !== undefined) model.openRow(index);
  };

  const onKeyDown = (event: KeyboardEvent) => {
    const target = cellTarget(event, active, { rows: count, columns: columns.length, page });
    const isCommand = event.ctrlKey || event.metaKey;
    const index = model.indexAt(active.row);
    if (actions.handleKey(event, `${active.column}`, getCellActions(active)) || event.altKey) return;
    // Also without rows, as while they are being sorted.
    if (!isCommand && event.key.toLowerCase() === "s") model.cycleSort(active.column);
    else if (index === undefined) return;
    else if (target) select(target);
    else if (!isCommand && (event.key === "Enter" || event.key === " ")) open(active);
    else return;
    event.preventDefault();
  };

  const cellAt = ({ target }: MouseEvent): Cell | undefined => {
    const cell = target instanceof Element ? target.closest("[data-row]") : null;
    if (!cell) return undefined;
    const row = Number(cell.getAttribute("data-row"));
    return { row, column: Number(cell.getAttribute("data-column")) };
  };

  const listColumnItems = (column: number): MenuItem[] => {
    const name = columns[column]?.name ?? "";
    const sortBy = (descending: boolean) => {
      setActive({ row: active.row, column });
      model.sort({ column, descending });
    };
    return [
      ...buildCountItems(listColumnNames(columns)[column] ?? "", toCountProps({ model, state, frame })),
      { id: "name", label: words.copyName, onPick: () => model.send({ type: "copyText", text: name }) },
      { id: "up", label: words.sortAscending, icon: "arrow-up", onPick: () => sortBy(false) },
      { id: "down", label: words.sortDescending, icon: "arrow-down", onPick: () => sortBy(true) },
      ...(sort ? [{ id: "unsort", label: words.clearSort, onPick: () => model.sort(undefined) }] : []),
    ];
  };

  const getCellActions = ({ row, column }: Cell): CellActions | undefined => {
    const index = model.indexAt(row);
    if (index === undefined) return undefined;
    return {
      copy: () => model.send({ type: "copy", index, column }),
      filter: () => model.send({ type: "cell", action: "filter", row: index, column }),
      find: () => model.send({ type: "cell", action: "find", row: index, column }),
      items: [
        ...(search && index >= 0 ? [{ id: "goTo", label: words.showInTable, onPick: () => model.goTo(index) }] : []),
        { id: "open", label: words.openRow, onPick: () => model.openRow(index) },
        { id: "row", label: words.copyRow, icon: "json", onPick: () => model.send({ type: "copy", index }) },
      ],
    };
  };

  const onMenu = (event: MouseEvent) => {
    event.preventDefault();
    const cell = cellAt(event) ?? active;
    const offered = getCellActions(cell);
    setActive(cell);
    if (offered) actions.openCellMenu(offered, event);
  };

  const drawnRows = Array.from({ length: rows.to - rows.from }, (_, index) => rows.from + index);
  const drawn = columns.slice(from, to).map((column, index) => ({ column, index: from + index }));
  const box = (index: number) => {
    const start = starts[index] ?? 0;
    return { left: `${numbers + start}px`, width: `${(starts[index + 1] ?? 0) - start}px` };
  };
  const isDrawn = active.row >= rows.from && active.row < rows.to && active.column >= from && active.column < to;
  const aria = {
    role: "grid" as const,
    tabIndex: 0,
    "aria-label": frame.title,
    "aria-rowcount": state.isComplete || search ? count + 1 : -1,
    "aria-colcount": columns.length + 1,
    "aria-activedescendant": isDrawn ? `cell-${active.row}-${active.column}` : undefined,
  };
  return (
    <div class="data-scroller" ref={scroller}>
      <div style={{ width: `${whole}px`, height: `${tableHeight(count) + ROW_HEIGHT}px` }}>
        <table
          class="data-grid"
          ref={grid}
          {...aria}
          style={{ height: `${view.height + ROW_HEIGHT}px`, width: `${whole}px` }}
          onKeyDown={onKeyDown}
          onClick={(event) => {
            const cell = cellAt(event);
            if (cell) select(cell);
          }}
          onDblClick={(event) => {
            const cell = cellAt(event);
            if (cell) open(cell);
          }}
          onContextMenu={onMenu}
        >
          <thead>
            <tr class="data-head" aria-rowindex={1}>
              <th class="data-number" scope="col" aria-colindex={1} style={{ width: `${numbers}px` }}>
                <span class="hidden">{words.rowNumber}</span>
              </th>
              {drawn.map(({ column, index }) => (
                <ColumnHead
                  key={index}
                  actions={actions}
                  id={`${index}`}
                  label={column.name}
                  title={`${describeColumn(column)}\n${words.sortHint}`}
                  class={`data-cell ${column.numeric ? "align-end" : ""}`}
                  place={{ "aria-colindex": index + 2, style: box(index) }}
                  sort={sort?.column === index ? sort : undefined}
                  onSort={() => {
                    setActive({ row: active.row, column: index });
                    model.cycleSort(index);
                  }}
                  hasMenuButton
                />
              ))}
            </tr>
          </thead>
          <tbody class="data-rows" style={{ height: `${view.height}px` }}>
            {drawnRows.map((row) => {
              const isActive = active.row === row;
              return (
                <tr
                  key={row}
                  class={`data-row ${isActive ? "active" : ""}`}
                  aria-rowindex={row + 2}
                  style={{ transform: `translateY(${(row - view.top) * ROW_HEIGHT}px)` }}
                >
                  <th
                    class="data-number"
                    scope="row"
                    aria-colindex={1}
                    style={{ width: `${numbers}px` }}
                    data-row={row}
                    data-column={active.column}
                  >
                    {search?.isNarrowed || search?.spark ? "–" : (model.indexAt(row) ?? -1) + 1}
                  </th>
                  {drawn.map(({ column, index }) => (
                    <td
                      key={index}
                      id={`cell-${row}-${index}`}
                      class={`data-cell ${column.numeric ? "align-end" : ""} ${isActive && active.column === index ? "active" : ""}`}
                      aria-colindex={index + 2}
                      style={box(index)}
                      data-row={row}
                      data-column={index}
                    >
                      <Value cell={model.cell(row, index)} />
                    </td>
                  ))}
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
    </div>
  );
}
