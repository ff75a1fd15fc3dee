import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { ColumnHead } from "../shared/column-head";
import type { GridActions } from "../shared/grid-actions";
import { fill } from "../shared/text";
import type { FittedColumn } from "./column-widths";
import { usePanel } from "./hooks";
import type { Column, Sort } from "./protocol/table";

interface HeadProps {
  readonly columns: readonly FittedColumn[];
  readonly sort?: Sort;
  readonly onSort: (column: Column) => void;
  readonly actions: GridActions;
  readonly hasMenuButton: (column: Column) => boolean;
  /** The cells of a row that stays below the headers. */
  readonly firstRow?: ComponentChildren;
  readonly hasActions: boolean;
  /** The box that checks all rows. */
  readonly check?: ComponentChildren;
}

/** The column headers: one tab stop, with arrow keys to move between them. */
export function TableHead({ columns, sort, onSort, actions, hasMenuButton, firstRow, hasActions, check }: HeadProps) {
  const { words } = usePanel();
  const [stop, setStop] = useState(0);
  const row = useRef<HTMLTableRowElement>(null);
  const sortable = columns.filter((column) => column.sortable);
  const current = Math.min(stop, sortable.length - 1);

  const onKeyDown = (event: KeyboardEvent) => {
    const last = sortable.length - 1;
    const next = { ArrowRight: current + 1, ArrowLeft: current - 1, Home: 0, End: last }[event.key];
    if (next !== undefined) {
      const to = Math.min(last, Math.max(0, next));
      setStop(to);
      row.current?.querySelectorAll<HTMLElement>(".sort")[to]?.focus();
    } else if (event.key === "ArrowDown") actions.grid.current?.focus({ preventScroll: true });
    else return;
    event.preventDefault();
  };

  const sortBy = (column: Column) => {
    setStop(sortable.indexOf(column));
    onSort(column);
  };

  return (
    <thead>
      <tr ref={row} aria-rowindex={1} onKeyDown={onKeyDown}>
        {check ? <td class="check-cell">{check}</td> : null}
        {columns.map((column) => (
          <ColumnHead
            key={column.id}
            actions={actions}
            id={column.id}
            label={column.label}
            short={column.isNarrow ? column.narrow?.label : undefined}
            title={column.help ?? (column.sortable ? fill(words.sortBy, column.label) : undefined)}
            class={`align-${column.align ?? "start"}`}
            sort={sort?.column === column.id ? sort : undefined}
            onSort={column.sortable ? () => sortBy(column) : undefined}
            isTabStop={column === sortable[current]}
            hasMenuButton={hasMenuButton(column)}
          />
        ))}
        {hasActions ? (
          <th scope="col" class="hidden">
            {words.more}
          </th>
        ) : null}
      </tr>
      {firstRow ? (
        <tr class="first-row">
          {check ? <td /> : null}
          {firstRow}
        </tr>
      ) : null}
    </thead>
  );
}
