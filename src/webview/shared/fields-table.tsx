import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Note } from "./controls";
import type { FieldRow, FieldsView, FieldWords, Figure } from "./fields";
import { Icon } from "./icons";
import { useMenu } from "./menu";
import { visibleText } from "./text";

/** What a page can do with a field. An action that it lacks has no button. */
export interface FieldActions {
  showRows(condition: string): void;
  copyType(id: string): void;
  /** Stops reading, or reads the rest. */
  setReading(reads: boolean): void;
  addColumn?(name: string): void;
  countBy?(path: string): void;
}

interface FieldsProps {
  readonly view: FieldsView;
  readonly words: FieldWords;
  readonly actions: FieldActions;
  /** What follows the table. */
  readonly children?: ComponentChildren;
}

type RowProps = Omit<FieldsProps, "view" | "children"> & { readonly row: FieldRow };

/** Further ones stand out only in their rows. */
const MAX_ODDITIES = 4;
/** The rows that are drawn at first, and added whenever the user scrolls near their end. */
const ROWS_AT_ONCE = 200;

/** The fields of a set. The table is one tab stop, in which the arrow keys go from figure to figure. */
export function FieldsTable({ view, words, actions, children }: FieldsProps) {
  const [drawn, setDrawn] = useState(ROWS_AT_ONCE);
  return (
    <>
      <FieldsTitle view={view} words={words} actions={actions} />
      <div
        class="scroller fields"
        onScroll={({ currentTarget: { scrollTop, clientHeight, scrollHeight } }) => {
          if (scrollTop + 3 * clientHeight > scrollHeight && drawn < view.rows.length) setDrawn(drawn * 2);
        }}
      >
        {view.oddities.slice(0, MAX_ODDITIES).map(({ text, condition }) => (
          <Note key={text} icon="warning" content={visibleText(text)}>
            {condition ? (
              <button type="button" class="link" onClick={() => actions.showRows(condition)}>
                {words.showRows}
              </button>
            ) : null}
          </Note>
        ))}
        {view.rows.length ? (
          <table aria-label={words.fieldsTab} aria-busy={view.state === "reading"} onKeyDown={moveFocus}>
            <thead>
              <tr>
                {[words.field, words.present, words.type, words.values].map((title) => (
                  <th key={title} scope="col">
                    {title}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {view.rows.slice(0, drawn).map((row, at) => (
                <Row key={row.path} row={row} words={words} actions={actions} isFirst={at === 0} />
              ))}
            </tbody>
          </table>
        ) : (
          <p class="empty">{view.empty}</p>
        )}
        {children}
      </div>
    </>
  );
}

function FieldsTitle({ view: { title, state, types }, words, actions }: FieldsProps) {
  const openMenu = useMenu();
  const items = types.map(({ id, label }) => ({ id, label, onPick: () => actions.copyType(id) }));
  return (
    <div class="tools fields-title">
      <strong role="status">{title}</strong>
      {/* It is one button in both states, so that it keeps the focus. */}
      {state === "done" ? null : (
        <button
          type="button"
          class={state === "paused" ? "button" : "link"}
          onClick={() => actions.setReading(state === "paused")}
        >
          {state === "paused" ? words.readRest : words.stop}
        </button>
      )}
      {items.length ? (
        <button
          type="button"
          class="text-button tools-end"
          aria-haspopup="menu"
          onClick={({ currentTarget: from }) => {
            const { left, bottom } = from.getBoundingClientRect();
            openMenu({ label: words.copyAsType, items, x: left, y: bottom, from });
          }}
        >
          {words.copyAsType}
          <Icon name="chevron-down" />
        </button>
      ) : null}
    </div>
  );
}

function Row({ row, words, actions, isFirst }: RowProps & { readonly isFirst: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const { path, share, present, types, declared, range, values } = row;
  return (
    <>
      <tr class={isOpen ? "open" : undefined}>
        <th scope="row">
          <button type="button" tabIndex={isFirst ? 0 : -1} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            <Icon name={isOpen ? "chevron-down" : "chevron-right"} />
            {visibleText(path)}
          </button>
        </th>
        <td class="present">
          <span class="meter" style={{ "--part": share }} />
          <FigureLink figure={present} actions={actions} />
        </td>
        <td>
          <Figures figures={types} actions={actions} />
          {declared ? <span class="muted declared">{visibleText(declared)}</span> : null}
        </td>
        <td>
          {range ? (
            <span class="range">
              <FigureLink figure={range.min} actions={actions} />
              {range.bars.length ? <Bars bars={range.bars} actions={actions} /> : " – "}
              <FigureLink figure={range.max} actions={actions} />
              {values.length ? " · " : null}
            </span>
          ) : null}
          <Figures figures={values} actions={actions} />
        </td>
      </tr>
      {isOpen ? <RowDetails row={row} words={words} actions={actions} /> : null}
    </>
  );
}

function RowDetails({ row: { path, details, column, isCountable }, words, actions }: RowProps) {
  const { addColumn, countBy } = actions;
  const buttons = [
    ...(addColumn && column ? [{ label: words.showAsColumn, run: () => addColumn(column) }] : []),
    ...(countBy && isCountable ? [{ label: words.countByField, run: () => countBy(path) }] : []),
    { label: words.copyPath, run: () => void navigator.clipboard.writeText(path) },
  ];
  return (
    <tr class="field-details">
      <td colSpan={4}>
        <dl class="facts">
          {details.map(({ label, figures }) => (
            <div key={label}>
              <dt>{label}</dt>
              <dd>
                <Figures figures={figures} actions={actions} />
              </dd>
            </div>
          ))}
        </dl>
        <div class="tools">
          {buttons.map(({ label, run }) => (
            <button key={label} type="button" class="button secondary" tabIndex={-1} onClick={run}>
              {label}
            </button>
          ))}
        </div>
      </td>
    </tr>
  );
}

interface FigureProps {
  readonly figure: Figure;
  readonly actions: FieldActions;
}

function FigureLink({ figure: { text, amount, title, condition, isOdd }, actions }: FigureProps) {
  const content = [visibleText(text), amount && <span key="amount" class="muted">{` ${amount}`}</span>];
  const own = { class: isOdd ? "figure odd" : "figure", title };
  return condition ? (
    <button type="button" tabIndex={-1} {...own} onClick={() => actions.showRows(condition)}>
      {content}
    </button>
  ) : (
    <span {...own}>{content}</span>
  );
}

const Figures = ({ figures, actions }: Omit<FigureProps, "figure"> & { readonly figures: readonly Figure[] }) => (
  <>{figures.flatMap((figure, at) => [at ? " · " : "", <FigureLink key={at} figure={figure} actions={actions} />])}</>
);

const Bars = ({ bars, actions }: Omit<FigureProps, "figure"> & Pick<NonNullable<FieldRow["range"]>, "bars">) => (
  <span class="bars">
    {bars.map(({ text, condition, height }, at) => (
      <button
        key={at}
        type="button"
        tabIndex={-1}
        title={text}
        aria-label={text}
        disabled={!condition}
        // A rare value must not vanish beside the usual ones.
        style={{ "--part": height && Math.max(0.12, height) }}
        onClick={() => condition && actions.showRows(condition)}
      />
    ))}
  </span>
);

const BUTTONS = "button:enabled";

/** Left and right go from button to button, up and down from row to row. */
function moveFocus(event: KeyboardEvent): void {
  const { target, currentTarget: table, key } = event;
  if (!(target instanceof HTMLElement && table instanceof HTMLElement)) return;
  const buttons = [...table.querySelectorAll<HTMLElement>(BUTTONS)];
  const row = target.closest("tr");
  const enter = (other: Element | null | undefined) =>
    other?.children[target.closest("td")?.cellIndex ?? 0]?.querySelector<HTMLElement>(BUTTONS) ??
    other?.querySelector<HTMLElement>(BUTTONS);
  const next = {
    ArrowLeft: buttons[buttons.indexOf(target) - 1],
    ArrowRight: buttons[buttons.indexOf(target) + 1],
    ArrowUp: enter(row?.previousElementSibling),
    ArrowDown: enter(row?.nextElementSibling),
    Home: buttons[0],
    End: enter(row?.parentElement?.lastElementChild),
  }[key];
  if (!next) return;
  event.preventDefault();
  next.focus();
}
