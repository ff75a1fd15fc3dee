import { useRef } from "preact/hooks";
import type { GridActions } from "./grid-actions";
import { Icon } from "./icons";
import { toHeldKey } from "./kept-widths";
import { fill, visibleText } from "./text";

interface ColumnHeadProps {
  readonly actions: GridActions;
  readonly id: string;
  readonly label: string;
  /** Shown instead of the label in a narrow column. */
  readonly short?: string;
  readonly title?: string;
  readonly class: string;
  /** The position of a column in a table that draws only its visible columns. */
  readonly place?: { readonly "aria-colindex": number; readonly style: Readonly<Record<string, string>> };
  /** Present if the table is sorted by this column. */
  readonly sort?: { readonly descending: boolean };
  readonly onSort?: () => void;
  readonly isTabStop?: boolean;
  /** True: a button shows that it has a menu. */
  readonly hasMenuButton?: boolean;
}

/** The header of a column, which sorts, has a menu, and is resized at its edge. */
export function ColumnHead(props: ColumnHeadProps) {
  const { actions, id, label, short, place, sort, onSort } = props;
  const head = useRef<HTMLTableCellElement>(null);
  const drag = useRef<(x: number) => void>(undefined);
  const menuLabel = fill(actions.words.columnMenu, label);
  const text = <span class="text">{visibleText(short ?? label)}</span>;

  const openMenu = (event: Event) => {
    event.preventDefault();
    event.stopPropagation();
    actions.openColumnMenu(id);
  };

  const startDrag = (from: number) => {
    const heads = [...(head.current?.parentElement?.querySelectorAll<HTMLElement>("[data-column]") ?? [])];
    const at = heads.findIndex(({ dataset }) => dataset.column === id);
    const held = heads.slice(0, at).map((one) => [toHeldKey(one.dataset.column ?? ""), one.offsetWidth] as const);
    const width = head.current?.offsetWidth ?? 0;
    drag.current = (x) => actions.sizes.resize([...held, [id, width + x - from]]);
  };

  return (
    <th
      scope="col"
      ref={head}
      class={props.class}
      title={props.title}
      aria-sort={sort && (sort.descending ? "descending" : "ascending")}
      data-column={id}
      {...place}
      onContextMenu={openMenu}
      onKeyDown={(event) => actions.handleKey(event, id)}
      onClick={({ target, detail }) => {
        if (target instanceof Element && !target.matches(".column-edge")) onSort?.();
        // After a click with the mouse, the arrow keys go on in the rows.
        if (detail > 0) actions.grid.current?.focus({ preventScroll: true });
      }}
    >
      {onSort ? (
        <button type="button" class="sort" aria-label={short && label} tabIndex={props.isTabStop ? 0 : -1}>
          {text}
          {sort ? <Icon name={sort.descending ? "arrow-down" : "arrow-up"} /> : null}
        </button>
      ) : (
        text
      )}
      {props.hasMenuButton ? (
        <button
          type="button"
          class="icon-button column-menu"
          tabIndex={-1}
          aria-label={menuLabel}
          aria-haspopup="menu"
          title={menuLabel}
          onClick={openMenu}
        >
          <Icon name="chevron-down" />
        </button>
      ) : null}
      <span
        class="column-edge"
        aria-hidden="true"
        title={actions.words.resizeHint}
        onDblClick={() => actions.fitColumn(id)}
        onPointerDown={({ currentTarget, pointerId, x }) => {
          startDrag(x);
          currentTarget.setPointerCapture(pointerId);
        }}
        onPointerMove={({ currentTarget, pointerId, x }) =>
          currentTarget.hasPointerCapture(pointerId) && drag.current?.(x)
        }
      />
    </th>
  );
}
