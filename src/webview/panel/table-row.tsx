import { useRef, useState } from "preact/hooks";
import { ColumnMenuButton, hasIcon, Icon, isMenuKey, type MenuItem, useMenu } from "../shared/controls";
import { fill } from "../shared/text";
import { CellContent, cellTitle, type Shapes } from "./cell";
import { type FittedColumn, INDENT } from "./column-widths";
import { usePanel } from "./hooks";
import type { Line } from "./lines";
import type { Column, Row, Sort } from "./protocol/table";

interface RowProps {
  readonly id: string;
  readonly index: number;
  readonly line: Line;
  readonly columns: readonly FittedColumn[];
  readonly shapes: Shapes;
  readonly active: boolean;
  readonly selected: boolean;
  readonly tree: boolean;
  readonly hasActions: boolean;
}

/** One row. The table handles its clicks, by the `data-…` attributes. */
export function TableRow({ id, index, line, columns, shapes, active, selected, tree, hasActions }: RowProps) {
  const { row, level, position, size, open } = line;
  const { highlight } = usePanel();
  const treeAttributes = tree
    ? { "aria-level": level, "aria-posinset": position, "aria-setsize": size, "aria-expanded": open }
    : undefined;
  return (
    <tr
      id={id}
      class={`${active ? "active" : ""} row-${row.link ? "link" : (row.tone ?? "none")}`}
      aria-rowindex={index + 2}
      aria-selected={selected}
      data-index={index}
      {...treeAttributes}
    >
      {columns.map((column, at) => (
        <td key={column.id} class={`align-${column.align ?? "start"}`} title={cellTitle(row.cells[column.id])}>
          {at === 0 && tree ? <Twistie level={level} open={open} /> : null}
          {at === 0 && row.check ? <Check {...row.check} /> : null}
          <CellContent
            cell={row.cells[column.id]}
            shapes={shapes}
            isNarrow={column.isNarrow}
            highlight={column.showsMatches ? highlight : undefined}
          />
        </td>
      ))}
      {hasActions ? (
        <td class="row-actions">
          <RowActions ids={row.actions ?? []} />
        </td>
      ) : null}
    </tr>
  );
}

/** The host keeps its state, so a click does not change it. */
const Check = ({ action, isChecked, label }: NonNullable<Row["check"]>) => (
  <input
    type="checkbox"
    class="row-check"
    tabIndex={-1}
    checked={isChecked}
    aria-label={label}
    data-action={action}
    onClick={(event) => event.preventDefault()}
  />
);

const Twistie = ({ level, open }: { readonly level: number; readonly open?: boolean }) => (
  <span class="twistie" data-twistie style={{ marginLeft: `${(level - 1) * INDENT}px` }}>
    {open === undefined ? null : <Icon name={open ? "chevron-down" : "chevron-right"} />}
  </span>
);

/** Buttons cover the last cell, so a row with more actions has two of them and a button for its menu. */
const MAX_BUTTONS = 3;

function RowActions({ ids }: { readonly ids: readonly string[] }) {
  const { actions, words } = usePanel();
  const offered = ids.flatMap((id) => actions.get(id) ?? []);
  const withIcons = offered.filter(({ icon }) => hasIcon(icon));
  const hasMenu = offered.length > Math.min(MAX_BUTTONS, withIcons.length);
  const button = { type: "button", class: "icon-button", tabIndex: -1 } as const;
  return (
    <>
      {withIcons.slice(0, hasMenu ? MAX_BUTTONS - 1 : MAX_BUTTONS).map(({ id, label, icon = "" }) => (
        <button key={id} {...button} aria-label={label} title={label} data-action={id}>
          <Icon name={icon} />
        </button>
      ))}
      {hasMenu ? (
        <button {...button} aria-label={words.rowMenu} title={words.rowMenu} aria-haspopup="menu" data-menu>
          <Icon name="ellipsis" />
        </button>
      ) : null}
    </>
  );
}

interface HeadProps {
  readonly columns: readonly FittedColumn[];
  readonly sort?: Sort;
  readonly onSort: (column: Column) => void;
  readonly getItems?: (column: Column) => readonly MenuItem[];
  /** moves the focus into the rows */
  readonly onLeave: () => void;
  readonly hasActions: boolean;
}

/** The column headers: one tab stop, with arrow keys to move between them. */
export function TableHead({ columns, sort, onSort, getItems, onLeave, hasActions }: HeadProps) {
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
  const shownLabel = (column.isNarrow && column.narrow?.label) || label;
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
