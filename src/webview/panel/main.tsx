import { render } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { answerCommands } from "../shared/answer-commands";
import { KeptContext } from "../shared/column-sizes";
import { Skeleton } from "../shared/controls";
import { openGroup } from "../shared/count";
import { GroupTable } from "../shared/group-table";
import { useDetailsSide, useModelState } from "../shared/hooks";
import { ignoreLateFocus } from "../shared/late-focus";
import { Menu, MenuContext, type MenuRequest } from "../shared/menu";
import { reportErrors } from "../shared/report-errors";
import { Sash } from "../shared/sash";
import { limitSelectAll } from "../shared/select-all";
import { focusTable, useTableFocus } from "../shared/table-focus";
import { Details } from "./details";
import { FieldsTab } from "./fields-tab";
import { GridTab, useGridItems } from "./grid-tab";
import { Header } from "./header";
import { PanelContext, type PanelInfo } from "./hooks";
import { bindActions } from "./item-actions";
import type { Line } from "./lines";
import { MainTable } from "./main-table";
import {
  hasGrid,
  inTrouble,
  listLines,
  type PanelModel,
  type PanelProps,
  type PanelState,
  type SavedState,
} from "./model";
import { OverviewSection } from "./overview";
import { type FromGrid, PageModel } from "./page-model";
import { type FromPanel, GRID_TAB, type ToPage } from "./protocol/messages";
import { compileHighlight } from "./search/highlight";
import { SearchNotes } from "./search/search-progress";
import { SearchTools } from "./search/search-tools";
import { Sections } from "./sections";
import { SelectionBar } from "./selection-bar";
import { MissingStrip, NoteStrip, ProblemStrip } from "./strips";
import { useSuggestedRow } from "./suggested-row";
import { Toolbar } from "./toolbar";
import "uplot/dist/uPlot.min.css";
import "../shared/page.css";
import "../shared/frame.css";
import "../shared/table.css";
import "../shared/details.css";
import "../shared/popups.css";
import "../shared/count.css";
import "../shared/fields.css";
import "../data/data.css";
import "./diagram.css";
import "./overview.css";
import "./flow.css";
import "./tiles.css";
import "./search/search.css";

const vscode = acquireVsCodeApi<FromPanel | FromGrid, SavedState>();
reportErrors(vscode);

/** A table with at most so many rows leaves most of the page to long details. */
const MAX_SHORT_TABLE_ROWS = 6;

function App({ model }: { readonly model: PanelModel }) {
  const state = useModelState(model);
  const { frame, choices, skew } = state;
  const { utc, search } = choices;
  const highlight = useMemo(() => compileHighlight(search), [search]);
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
      <KeptContext.Provider value={vscode}>
        <Panel model={model} state={state} frame={frame} />
      </KeptContext.Provider>
    </PanelContext.Provider>
  );
}

function Panel({ model, state, frame }: PanelProps) {
  const [menu, setMenu] = useState<MenuRequest>();
  const closeMenu = useMemo(() => () => setMenu(undefined), []);
  const top = useRef<HTMLElement>(null);
  const { choices, taken, store } = state;
  const { open } = choices;
  const openRow = open === undefined ? undefined : store.byId.get(open);
  const usualSide = useDetailsSide();
  const side = frame.layout === "fewRows" ? "below" : usualSide;
  // Decided when the details open, so that they do not move as rows come and go.
  const hasFewRows = useMemo(
    () => store.rows.length <= MAX_SHORT_TABLE_ROWS,
    [open === undefined, taken === undefined],
  );
  const fitsRows = open !== undefined && side === "below" && (frame.layout === "fewRows" || hasFewRows);
  const share = frame.layout === "longDetails" ? (hasFewRows || side === "below" ? 0.6 : 0.5) : undefined;

  const close = useMemo(
    () => () => {
      model.choose({ open: undefined });
      focusTable();
    },
    [model],
  );

  useTableFocus(frame.filtering === "search");
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      const isInBox = event.target instanceof Element && event.target.matches(".toolbar .filter input");
      if (event.key === "Escape" && model.state.choices.open !== undefined) close();
      else if (event.key === "ArrowDown" && isInBox && !event.isComposing) focusTable();
      else if (event.key === "f" && (event.ctrlKey || event.metaKey)) {
        top.current?.querySelector<HTMLInputElement>(".toolbar input")?.select();
      } else return;
      event.preventDefault();
    };
    window.addEventListener("keydown", onKeyDown);
    return () => window.removeEventListener("keydown", onKeyDown);
  }, [model, close]);

  const lines = useLines(state);
  useSuggestedRow({ model, state, frame, lines });
  const openedGroup = useRef<string>(undefined);
  const { overview, sections } = taken ?? {};
  const groups = taken?.search?.groups;
  const count = choices.search?.count;
  const props = { model, state, frame, lines };
  const gridItems = useGridItems(pageModel.grid);
  // The same elements as below, so that the list of tabs keeps the focus.
  if (hasGrid(frame))
    return (
      <MenuContext.Provider value={setMenu}>
        <main class={`panel ${side}`} ref={top} aria-label={frame.title}>
          <Header {...props} rowItems={gridItems} />
          <GridTab
            view={pageModel.grid}
            kept={vscode}
            showsFields={frame.body === "gridFields"}
            selectRowsTab={() => model.selectTab(GRID_TAB)}
          />
          {menu ? <Menu menu={menu} onClose={closeMenu} /> : null}
        </main>
      </MenuContext.Provider>
    );
  const warnings = <MissingStrip missing={taken?.missing ?? []} onAction={model.act} />;
  return (
    <MenuContext.Provider value={setMenu}>
      <main class={`panel ${side} ${fitsRows ? "few-rows" : ""}`} ref={top} aria-label={frame.title}>
        <Header {...props} />
        {overview || sections ? null : (
          <div class="toolbar">
            {frame.filtering === "search" ? <SearchTools {...props} /> : <Toolbar {...props} />}
          </div>
        )}
        <ProblemStrip status={state.status} takenAt={taken?.at} onAction={model.act} onRetry={() => model.retry()} />
        {frame.filtering === "search" ? null : warnings}
        <NoteStrip note={taken?.note} />
        <div class="panes">
          <div class={frame.filtering === "group" ? "list grouped" : "list"} key={frame.tabs?.selected}>
            {overview ? (
              <div class="scroller">
                <OverviewSection model={model} overview={overview} />
              </div>
            ) : sections ? (
              <Sections sections={sections} onAction={model.act} />
            ) : frame.body === "fields" ? (
              <FieldsTab model={model} state={state} frame={frame} />
            ) : groups ? (
              <GroupTable
                view={groups}
                words={frame.words}
                locale={frame.locale}
                opened={openedGroup}
                onOpen={(group) => count && model.count(openGroup(count, group))}
                onCopy={(group) => model.post({ type: "copy", rows: [group] })}
              />
            ) : (
              <MainTable {...props} onFold={(row, isOpen) => model.fold(row, !isOpen)} />
            )}
          </div>
          {open === undefined || overview || sections ? null : (
            <Details
              sash={fitsRows ? null : <Sash side={side} initial={share} label={frame.words.resize} kept={vscode} />}
              key={open}
              row={openRow}
              itemActions={openRow ? bindActions(model, [openRow]) : []}
              message={state.details}
              onClose={close}
              onAction={model.act}
            />
          )}
        </div>
        {frame.filtering === "search" ? (
          <div class="search-notes">
            {warnings}
            <SearchNotes model={model} search={taken?.search} />
          </div>
        ) : null}
        <SelectionBar {...props} />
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

function useLines(state: PanelState): readonly Line[] {
  const { store, frame, taken, folded } = state;
  const { filter, facets, sort } = state.choices;
  return useMemo(() => listLines(state), [store, frame, filter, facets, sort, taken?.isSorted, folded]);
}

const top = document.getElementById("panel");
const pageModel: PageModel = new PageModel(vscode, (model) => {
  if (!top) return;
  // No component may keep what it knows of the previous place, such as the widths of columns.
  render(null, top);
  render(<App model={model} />, top);
});

window.addEventListener("message", ({ data }: MessageEvent<ToPage>) => pageModel.receive(data));
document.addEventListener("input", ({ target }) => target instanceof HTMLInputElement && pageModel.noteTyping());

limitSelectAll();
ignoreLateFocus();
answerCommands(vscode, pageModel.commands);

pageModel.start(Intl.DateTimeFormat().resolvedOptions().timeZone);
