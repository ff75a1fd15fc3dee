import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { classifyInput } from "../../core/expression/classify-input";
import { ActionButton, Note, Skeleton } from "../shared/controls";
import { buildCountItems } from "../shared/count-controls";
import { Icon } from "../shared/icons";
import { figure, fill } from "../shared/text";
import { usePanel } from "./hooks";
import { bindActions, hasSelection } from "./item-actions";
import { LastEdit } from "./last-edit";
import { isNarrowed } from "./lines";
import type { LinesProps, PanelModel, PanelProps } from "./model";
import { NewRowEditor } from "./new-row";
import type { Column, Row, Sort } from "./protocol/table";
import { listShownColumns } from "./shown-columns";
import { Table } from "./table";
import { VisibleRowsReporter } from "./visible-rows-reporter";

/** The table of a panel, or what it shows while it has no rows. */
export function MainTable({
  model,
  state,
  frame,
  lines,
  onFold,
}: LinesProps & { onFold(row: string, isOpen: boolean): void }) {
  const { words, emptyAction } = frame;
  const scroller = useRef<HTMLDivElement>(null);
  const [whyNot, setWhyNot] = useState<string>();
  const { store, choices, taken, editing, checked = new Set<string>() } = state;
  const { open, view = frame.views?.[0]?.id ?? "" } = choices;
  const { columns, valueColumn } = useMemo(
    () => listShownColumns(frame, { view }, taken?.fields, store.rows),
    [frame, taken?.fields, view, store],
  );
  const reporter = useMemo(() => new VisibleRowsReporter((rows) => model.post({ type: "inSight", rows })), [model]);
  useEffect(() => () => reporter.dispose(), [reporter]);
  // The rows stand still during an edit, since a row that moves away would take the typed text with it.
  const shown = useRef({ columns, lines });
  if (!editing || !shown.current.lines.some(({ row }) => row.id === editing.row)) shown.current = { columns, lines };

  const canCheck = ({ menu }: Row) => menu !== undefined || Boolean(frame.selection?.length);
  const isSelected = frame.filtering === "select" || frame.filtering === "group";
  const isFiltered = store.rows.length > 0 || (isSelected && isNarrowed(choices));
  const isLoading = !taken || taken.isLoading;
  return (
    <>
      <div class="scroller" ref={scroller}>
        <div>
          <Table
            id="row"
            label={frame.title}
            widthsKey={`tab ${frame.tabs?.selected ?? ""}`}
            {...shown.current}
            valueColumn={valueColumn}
            scroller={scroller}
            sort={choices.sort ?? frame.sort ?? findServerOrder(columns, view)}
            onSort={(sort, { orders }) =>
              model.choose(
                orders
                  ? { sort: undefined, view: view === orders.ascending ? orders.descending : orders.ascending }
                  : { sort },
              )
            }
            getColumnItems={({ field }) =>
              field === undefined || frame.search?.withoutCount
                ? []
                : buildCountItems(field, { count: choices.search?.count, words, onChange: (next) => model.count(next) })
            }
            open={open}
            selection={
              hasSelection(state) ? { checked, canCheck, onCheck: (rows, isOn) => model.check(rows, isOn) } : undefined
            }
            editor={{ editing, onChange: (next) => model.edit(next), onSave: () => model.saveEdit() }}
            onOpen={(row) => model.choose({ open: row })}
            renderFirstRow={state.adding && (() => <NewRowEditor model={model} adding={state.adding} />)}
            onFold={onFold}
            onAction={model.act}
            listItemActions={(rows) => bindActions(model, rows)}
            onCopy={(row) => model.post({ type: "copy", rows: [row] })}
            onCell={(action, row, column) => model.post({ type: "cell", action, row, column })}
            onWhyNot={setWhyNot}
            onSight={(rows) =>
              taken && reporter.update(open === undefined || rows.includes(open) ? rows : [...rows, open])
            }
          />
          {lines.length > 0 ? null : isLoading ? (
            !state.status.problem && <Skeleton rows={12}>{words.waiting}</Skeleton>
          ) : isFiltered ? (
            <NoMatch model={model} />
          ) : (
            <p class="empty">
              {words.noRows}
              {emptyAction ? (
                <span class="empty-action">
                  <ActionButton action={emptyAction} onPress={() => model.act(emptyAction.id, "")} />
                </span>
              ) : null}
            </p>
          )}
        </div>
      </div>
      {whyNot ? (
        <div class="strip" role="alert">
          <Icon name="info" />
          <p>{whyNot}</p>
        </div>
      ) : null}
      <LastEdit model={model} state={state} frame={frame} />
      <Note icon="info" content={editing ? words.editing : describePartial({ state, frame })} />
    </>
  );
}

function findServerOrder(columns: readonly Column[], view: string): Sort | undefined {
  const column = columns.find(({ orders }) => orders);
  return column && { column: column.id, descending: column.orders?.descending === view };
}

/** The caveat of a filter or sort that has not seen all rows. */
function describePartial({ state: { taken, choices, store }, frame }: Omit<PanelProps, "model">): string | undefined {
  if (!taken?.isPartial) return undefined;
  const { words, locale, filtering } = frame;
  const caveats = [
    filtering !== "find" && isNarrowed(choices) && words.filtersLoaded,
    choices.sort && !taken.isSorted && store.rows.length > 0 && words.sortsLoaded,
  ];
  return fill(caveats.filter(Boolean).join(" "), figure(store.rows.length, locale));
}

function NoMatch({ model }: { readonly model: PanelModel }) {
  const { words } = usePanel();
  return (
    <p class="empty">
      {classifyInput(model.state.choices.filter).isCondition ? words.onlyText : words.noMatch}{" "}
      <button type="button" class="link" onClick={() => model.choose({ filter: "", facets: {} })}>
        {words.clearFilter}
      </button>
    </p>
  );
}
