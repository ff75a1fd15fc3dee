import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { Icon } from "../shared/icons";
import { ColumnMenuButton, isMenuKey, type MenuItem, useMenu } from "../shared/menu";
import { fill, visibleText } from "../shared/text";
import type { FittedColumn } from "./column-widths";
import { usePanel } from "./hooks";
import type { Column, Sort } from "./protocol/table";

interface HeadProps {
  readonly columns: readonly FittedColumn[];
  readonly sort?: Sort;
  readonly onSort: (column: Column) => void;
  readonly getItems?: (column: Column) => readonly MenuItem[];
  /** moves the focus into the rows */
  readonly onLeave: () => void;
  readonly hasActions: boolean;
  /** The box that checks all rows. */
  readonly check?: ComponentChildren;
}

/** The column headers: one tab stop, with arrow keys to move between them. */
export function TableHead({ columns, sort, onSort, getItems, onLeave, hasActions, check }: HeadProps) {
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
    } else if (event.key === "ArrowDown") onLeave();
    else return;
    event.preventDefault();
  };

  return (
    <thead>
      <tr ref={row} aria-rowindex={1} onKeyDown={onKeyDown}>
        {check ? <td class="check-cell">{check}</td> : null}
        {columns.map((column) => (
          <Head
            key={column.id}
            column={column}
            sort={sort?.column === column.id ? sort : undefined}
            tabIndex={column === sortable[current] ? 0 : -1}
            hint={column.help ?? (column.sortable ? fill(words.sortBy, column.label) : undefined)}
            items={getItems?.(column) ?? []}
            onPress={() => {
              setStop(sortable.indexOf(column));
              onSort(column);
            }}
          />
        ))}
        {hasActions ? (
          <th scope="col" class="hidden">
            {words.more}
          </th>
        ) : null}
      </tr>
    </thead>
  );
}

interface OneHeadProps {
  readonly column: FittedColumn;
  readonly sort?: Sort;
  readonly tabIndex: number;
  readonly hint?: string;
  /** the entries of its menu; empty: it has none */
  readonly items: readonly MenuItem[];
  readonly onPress: () => void;
}

function Head({ column, sort, tabIndex, hint, items, onPress }: OneHeadProps) {
  const { id, label, align = "start", sortable } = column;
  const shownLabel = visibleText((column.isNarrow && column.narrow?.label) || label);
  const order = sort && (sort.descending ? "descending" : "ascending");
  const { words } = usePanel();
  const head = useRef<HTMLTableCellElement>(null);
  const menu = useMenu();
  const menuLabel = fill(words.columnMenu, label);
  const openMenu = (event: Event) => {
    if (!head.current || !items.length) return;
    event.preventDefault();
    event.stopPropagation();
    const { left, bottom } = head.current.getBoundingClientRect();
    menu({ label: menuLabel, items, x: left, y: bottom, from: head.current.querySelector("button") });
  };
  return (
    <th
      scope="col"
      class={`align-${align}`}
      ref={head}
      aria-sort={sortable ? (order ?? "none") : undefined}
      title={hint}
      onContextMenu={openMenu}
      onKeyDown={(event) => isMenuKey(event) && openMenu(event)}
    >
      {sortable ? (
        <button
          type="button"
          class="sort"
          aria-label={shownLabel === label ? undefined : label}
          tabIndex={tabIndex}
          onClick={onPress}
          data-column={id}
        >
          <span class="text">{shownLabel}</span>
          {sort ? <Icon name={sort.descending ? "arrow-down" : "arrow-up"} /> : null}
        </button>
      ) : (
        <span class="text">{shownLabel}</span>
      )}
      {items.length ? <ColumnMenuButton label={menuLabel} onPress={openMenu} /> : null}
    </th>
  );
}
