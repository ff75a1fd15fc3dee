import { render } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Menu, MenuContext, type MenuRequest, Skeleton } from "../shared/controls";
import { openGroup } from "../shared/count";
import { buildCountItems } from "../shared/count-controls";
import { GroupTable } from "../shared/group-table";
import { useModelState, useWidth } from "../shared/hooks";
import { Sash } from "../shared/sash";
import { limitSelectAll } from "../shared/select-all";
import { figure, fill } from "../shared/text";
import { Legend, Shapes } from "./cell";
import { withoutEmptyColumns } from "./column-widths";
import { Details } from "./details";
import { Header, type HeaderProps, MissingStrip, ProblemStrip } from "./header";
import { PanelContext, type PanelInfo, usePanel, useTheme } from "./hooks";
import { buildLines, filterRows, type Line } from "./lines";
import { inTrouble, type PanelModel, type PanelState, type SavedState } from "./model";
import { PageModel } from "./page-model";
import type { Choices, Frame, FromPanel, ToPage } from "./protocol/messages";
import { type Column, FIELD } from "./protocol/table";
import { compileHighlight } from "./search/highlight";
import { SearchNotes } from "./search/search-progress";
import { Table } from "./table";
import { VisibleRowsReporter } from "./visible-rows-reporter";
import "uplot/dist/uPlot.min.css";
import "../../../media/panel.css";
import "../../../media/count.css";
import "../../../media/diagram.css";
import "../../../media/overview.css";
import "../../../media/search.css";

const vscode = acquireVsCodeApi<FromPanel, SavedState>();

/** from this width in pixels, the details are beside the table instead of below it */
const WIDE = 960;

function App({ model }: { readonly model: PanelModel }) {
  const state = useModelState(model);
  const { frame, choices, skew } = state;
  const { utc, search } = choices;
  const highlight = useMemo(() => compileHighlight(search), [search?.text, search?.matchCase]);
  const info = useMemo<PanelInfo | undefined>(
    () =>
      frame && {
        words: frame.words,
        locale: frame.locale,
        actions: new Map(frame.actions.map((action) => [action.id, action])),
        utc,
        skew,
        highlight,
      },
    [frame, utc, skew, highlight],
  );
  if (!frame || !info) return <Skeleton rows={16} />;
  return (
    <PanelContext.Provider value={info}>
      <Panel model={model} state={state} />
    </PanelContext.Provider>
  );
}

function Panel({ model, state }: { readonly model: PanelModel; readonly state: PanelState }) {
  const [menu, setMenu] = useState<MenuRequest>();
  const closeMenu = useMemo(() => () => setMenu(undefined), []);
  const list = useRef<HTMLDivElement>(null);
  const top = useRef<HTMLElement>(null);
  const width = useWidth(top);
  const theme = useTheme();
  const { frame, choices, taken } = state;
  const { open } = choices;
  const hasWideDetails = open !== undefined && (frame?.hasFewRows || state.store.byId.get(open)?.hasWideDetails);
  const side = width >= WIDE && !frame?.hasFewRows && !hasWideDetails ? "beside" : "below";

  const close = useMemo(
    () => () => {
      model.choose({ open: undefined });
      list.current?.querySelector("table")?.focus();
    },
    [model],
  );

  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key === "Escape" && model.state.choices.open !== undefined) close();
      else if (event.key === "f" && (event.ctrlKey || event.metaKey)) {
        top.current?.querySelector<HTMLInputElement>("header input")?.select();
      } else return;
      event.preventDefault();
    };
    window.addEventListener("keydown", onKeyDown);
    return () => window.removeEventListener("keydown", onKeyDown);
  }, [model, close]);

  const [folded, setFolded] = useState<ReadonlyMap<string, boolean>>(new Map());
  const lines = useLines(state, folded);
  const openedGroup = useRef<string>(undefined);
  if (!frame) return null;
  const groups = taken?.search?.groups;
  const count = choices.search?.count;
  const onAction = (action: string, row: string) => model.post({ type: "action", action, row });
  const warnings = <MissingStrip missing={taken?.missing ?? []} onAction={onAction} />;
  return (
    <MenuContext.Provider value={setMenu}>
      <main class={`panel ${side} ${hasWideDetails ? "few-rows" : ""}`} ref={top} aria-label={frame.title}>
        <Header model={model} state={state} frame={frame} lines={lines} />
        <ProblemStrip status={state.status} takenAt={taken?.at} onAction={onAction} onRetry={() => model.retry()} />
        {frame.searches ? null : warnings}
        <div class="panes">
          <div class="list" ref={list}>
            {groups ? (
              <GroupTable
                view={groups}
                words={frame.words}
                locale={frame.locale}
                opened={openedGroup}
                onOpen={(group) => count && model.count(openGroup(count, group))}
                onCopy={(format, group) => model.post({ type: "copy", format, rows: [group] })}
              />
            ) : taken?.overview?.button ? null : (
              <MainTable
                model={model}
                state={state}
                frame={frame}
                lines={lines}
                onFold={(row, isOpen) => setFolded(new Map(folded).set(row, !isOpen))}
              />
            )}
          </div>
          {open === undefined ? null : (
            <Details
              sash={hasWideDetails ? null : <Sash side={side} label={frame.words.resize} kept={vscode} />}
              key={open}
              row={state.store.byId.get(open)}
              message={state.details}
              theme={theme}
              onClose={close}
              onAction={(action, row) => model.post({ type: "action", action, row })}
            />
          )}
        </div>
        {frame.searches ? (
          <div class="search-notes">
            {warnings}
            <SearchNotes model={model} search={taken?.search} />
          </div>
        ) : null}
        <Announcer state={state} />
        {menu ? <Menu menu={menu} onClose={closeMenu} /> : null}
      </main>
    </MenuContext.Provider>
  );
}

/** Announces the summary to screen readers only when the number of rows in trouble changes, or work ends. */
function Announcer({ state: { store, taken } }: { readonly state: PanelState }) {
  const [announcement, say] = useState("");
  const before = useRef<number>(undefined);
  const now = taken ? inTrouble(store.rows) : undefined;
  const summary = taken?.summary ?? "";
  const [groups, overview] = [taken?.search?.groups, taken?.overview];
  const counted = (groups ?? overview) && (groups?.isReading || overview?.isBusy ? "" : summary);
  useEffect(() => {
    if (counted !== undefined) say(counted);
    else if (before.current !== undefined && now !== before.current) say(summary);
    before.current = now;
  }, [now, summary, counted]);
  return (
    <output class="hidden" aria-live="polite" data-announcer>
      {announcement}
    </output>
  );
}

function useLines(
  { store, choices: { filter, facets, sort: chosen }, frame }: PanelState,
  folded: ReadonlyMap<string, boolean>,
): readonly Line[] {
  const sort = chosen ?? frame?.sort;
  const locale = frame?.locale ?? "en";
  const local = frame?.finds ? "" : filter;
  const narrowed = useMemo(
    () => (frame?.isGrouped ? store.rows : filterRows(store.rows, { filter: local, facets })),
    [store, local, facets, frame?.isGrouped],
  );
  return useMemo(
    () => buildLines(narrowed, { sort, locale, isOpen: (row) => !folded.get(row) }),
    [narrowed, sort, locale, folded],
  );
}

function MainTable({
  model,
  state,
  frame,
  lines,
  onFold,
}: HeaderProps & { onFold(row: string, isOpen: boolean): void }) {
  const { words, locale } = usePanel();
  const scroller = useRef<HTMLDivElement>(null);
  const { store, choices, taken } = state;
  const { open } = choices;
  const columns = useMemo(
    () => withoutEmptyColumns(selectColumns(frame, choices), store.rows),
    [frame, choices.search?.fields, choices.view, store],
  );
  const shapes = useRef(new Shapes()).current.learn(store.rows, columns);
  const reporter = useMemo(() => new VisibleRowsReporter((rows) => model.post({ type: "inSight", rows })), [model]);
  useEffect(() => () => reporter.dispose(), [reporter]);

  const [all, shown] = [store.rows.length, lines.length];
  const hasRows = all > 0 || Boolean(taken?.overview?.totals.length);
  const count =
    all === shown
      ? fill(all === 1 ? words.oneRow : words.rows, figure(all, locale))
      : fill(all === 1 ? words.rowsOfOne : words.rowsOf, ...[shown, all].map((n) => figure(n, locale)));
  return (
    <>
      <div class="scroller" ref={scroller}>
        <div>
          <Table
            id="row"
            label={frame.title}
            columns={columns}
            lines={lines}
            scroller={scroller}
            shapes={shapes}
            sort={choices.sort ?? frame.sort}
            onSort={(sort) => model.choose({ sort })}
            getColumnItems={({ field }) =>
              field === undefined || frame.withoutCount
                ? []
                : buildCountItems(field, { count: choices.search?.count, words, onChange: (next) => model.count(next) })
            }
            open={open}
            onOpen={(row) => model.choose({ open: row })}
            onFold={onFold}
            onAction={(action, row) => model.post({ type: "action", action, row })}
            onCopy={(format, row) => model.post({ type: "copy", format, rows: [row] })}
            onSight={(rows) =>
              taken && reporter.update(open === undefined || rows.includes(open) ? rows : [...rows, open])
            }
          />
          {taken ? null : <Skeleton rows={12}>{words.waiting}</Skeleton>}
          {taken && !hasRows ? <p class="empty">{words.noRows}</p> : null}
          {hasRows && shown === 0 ? <NoMatch model={model} /> : null}
        </div>
      </div>
      {/* The status line of a search has the number of all rows. */}
      {(frame.searches && all === shown) || taken?.overview?.footer === "" ? null : (
        <footer>
          <span>{taken ? (taken.overview?.footer ?? count) : ""}</span>
          <Legend shapes={shapes} />
        </footer>
      )}
    </>
  );
}

/** The chosen fields of records stand before the whole value, which is the last column. */
function selectColumns(
  { columns: all, views }: Frame,
  { search, view = views?.[0]?.id ?? "" }: Choices,
): readonly Column[] {
  const columns = all.filter((column) => column.views?.includes(view) ?? true);
  const { fields = [] } = search ?? {};
  const own = fields.map((field) => ({
    id: FIELD + field,
    label: field,
    field,
    sortable: true,
    grow: 2,
    minWidth: 90,
    priority: 4,
    showsMatches: true,
  }));
  return fields.length ? [...columns.slice(0, -1), ...own, ...columns.slice(-1)] : columns;
}

function NoMatch({ model }: { readonly model: PanelModel }) {
  const { words } = usePanel();
  return (
    <p class="empty">
      {words.noMatch}{" "}
      <button type="button" class="link" onClick={() => model.choose({ filter: "", facets: {} })}>
        {words.clearFilter}
      </button>
    </p>
  );
}

const top = document.getElementById("panel");
const pageModel = new PageModel(vscode, (model) => {
  if (!top) return;
  // No component may keep what it knows of the previous place, such as the widths of columns.
  render(null, top);
  render(<App model={model} />, top);
});

window.addEventListener("message", ({ data }: MessageEvent<ToPage>) => pageModel.receive(data));
document.addEventListener("input", ({ target }) => target instanceof HTMLInputElement && pageModel.noteTyping());

limitSelectAll();

pageModel.start(Intl.DateTimeFormat().resolvedOptions().timeZone);
