import { render } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { answerCommands } from "../shared/answer-commands";
import { KeptContext } from "../shared/column-sizes";
import { Skeleton } from "../shared/controls";
import { type CountChoices, openGroup } from "../shared/count";
import { GroupTable } from "../shared/group-table";
import { useDetailsSide, useModelState } from "../shared/hooks";
import { Icon } from "../shared/icons";
import type { KeptWidths } from "../shared/kept-widths";
import { ignoreLateFocus } from "../shared/late-focus";
import { Menu, MenuContext, type MenuRequest } from "../shared/menu";
import { Sash, type SashPositions } from "../shared/sash";
import { limitSelectAll } from "../shared/select-all";
import { focusTable, useTableFocus } from "../shared/table-focus";
import { CountNotes } from "./count-status";
import { type DataFilter, hasFilter } from "./filter";
import { Grid } from "./grid";
import { Header } from "./header";
import { DataModel, showsGroups, type TableProps } from "./model";
import type { DataSort, FromData, Problem, ToData } from "./protocol";
import { Schema } from "./schema";
import { SearchNotes } from "./search-status";
import { Side } from "./side";
import "../shared/page.css";
import "../shared/frame.css";
import "../shared/table.css";
import "../shared/details.css";
import "../shared/popups.css";
import "../shared/count.css";
import "./data.css";

/** The state that survives a reload of the window. */
interface Kept extends SashPositions, KeptWidths, Omit<DataFilter, "text"> {
  readonly row?: number;
  readonly column?: number;
  readonly chosen?: string;
  readonly filter?: string;
  readonly sort?: DataSort;
  readonly counting?: CountChoices;
}

const vscode = acquireVsCodeApi<FromData, Kept>();

function App({ model }: { readonly model: DataModel }) {
  const state = useModelState(model);
  const { frame, failed } = state;
  if (frame) return <Table model={model} state={state} frame={frame} />;
  return failed ? <Failed problem={failed} onRetry={() => model.retry()} /> : <Skeleton rows={16} />;
}

function Table({ model, state, frame }: TableProps) {
  const [menu, setMenu] = useState<MenuRequest>();
  const closeMenu = useMemo(() => () => setMenu(undefined), []);
  const top = useRef<HTMLElement>(null);
  const position = useDetailsSide();
  const { side, failed, problem, counting, counted } = state;
  const hasSchema = side?.kind === "schema";
  const hasGroups = showsGroups(state) && !hasSchema;
  const openedGroup = useRef<string>(undefined);

  useTableFocus();
  const closeSide = () => {
    model.show(undefined);
    focusTable();
  };
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key === "Escape" && model.state.side) closeSide();
      else if (event.key === "f" && (event.ctrlKey || event.metaKey))
        top.current?.querySelector<HTMLInputElement>(".filter input")?.select();
      else return;
      event.preventDefault();
    };
    window.addEventListener("keydown", onKeyDown);
    return () => window.removeEventListener("keydown", onKeyDown);
  }, [model]);

  return (
    <MenuContext.Provider value={setMenu}>
      <main class={`panel ${position}`} aria-label={frame.title} ref={top}>
        <Header model={model} state={state} frame={frame} />
        {failed ? <Failed problem={failed} onRetry={() => model.retry()} /> : null}
        {problem ? (
          <div class="strip strip-warning data-warning" role="status">
            <Icon name="warning" />
            <p>{problem}</p>
          </div>
        ) : null}
        {hasGroups && counted ? <CountNotes counted={counted} /> : null}
        {state.search && !hasGroups && !hasSchema ? (
          <SearchNotes model={model} search={state.search} frame={frame} />
        ) : null}
        <div class="panes">
          <div class="list data-list">
            {hasGroups && counted?.view ? (
              <GroupTable
                view={counted.view}
                words={frame.words}
                locale={frame.locale}
                opened={openedGroup}
                onOpen={(group) => counting && model.count(openGroup(counting, group))}
                onCopy={(group) => model.send({ type: "copyGroups", groups: [group] })}
              />
            ) : null}
            {hasSchema ? <Schema frame={frame} /> : null}
            {/* The rows stay, out of sight, and so keep their position and the widths of their columns. */}
            <div class="list" inert={hasGroups || hasSchema}>
              <Grid
                // Other options give other columns, to which the old widths and selection do not apply.
                key={frame.chosen}
                model={model}
                state={state}
                frame={frame}
                onMove={(row, column) => vscode.setState({ ...vscode.getState(), row, column })}
              />
              <Empty state={state} frame={frame} />
            </div>
          </div>
          {side?.kind === "row" ? (
            <Side
              model={model}
              side={side}
              frame={frame}
              sash={<Sash side={position} label={frame.words.resize} kept={vscode} />}
              onClose={closeSide}
            />
          ) : null}
        </div>
        {menu ? <Menu menu={menu} onClose={closeMenu} /> : null}
      </main>
    </MenuContext.Provider>
  );
}

function Empty({ state: { search, known, isComplete }, frame: { words } }: Omit<TableProps, "model">) {
  if (search?.invalid) return null;
  if (search) return search.rows.length || search.state !== "done" ? null : <p class="empty">{words.noMatch}</p>;
  return isComplete && known === 0 ? <p class="empty">{words.empty}</p> : null;
}

interface FailedProps {
  readonly problem: Problem;
  readonly onRetry: () => void;
}

const Failed = ({ problem: { what, why, fix, retry, map }, onRetry }: FailedProps) => (
  <div class="strip strip-error" role="alert">
    <Icon name="error" />
    <p>
      <strong>{what}</strong> {why} {fix}
    </p>
    {map ? (
      <button type="button" class="button" onClick={() => vscode.postMessage({ type: "map" })}>
        {map}
      </button>
    ) : null}
    <button type="button" class="button" onClick={onRetry}>
      {retry}
    </button>
  </div>
);

const model = new DataModel((message) => vscode.postMessage(message));
window.addEventListener("message", ({ data }: MessageEvent<ToData>) => {
  const isFirstFrame = data.type === "frame" && !model.state.frame;
  if (data.type === "frame") vscode.setState({ ...vscode.getState(), chosen: data.frame.chosen });
  model.receive(data);
  if (!isFirstFrame) return;
  const { filter: text = "", meaning, conditions, sort, counting } = kept ?? {};
  const filter = { text, meaning, conditions };
  if (hasFilter(filter) || sort || counting)
    model.query(filter, sort && sort.column < data.frame.columns.length ? sort : undefined, { counting });
  model.listen(() =>
    vscode.setState({
      ...vscode.getState(),
      filter: model.state.search?.text,
      meaning: model.state.search?.meaning,
      conditions: model.state.search?.conditions,
      sort: model.state.search?.sort,
      counting: model.state.counting,
    }),
  );
});
const kept = vscode.getState();
if (kept?.row) model.goTo(kept.row, kept.column);
limitSelectAll();
ignoreLateFocus();
answerCommands(vscode, {
  refresh() {
    model.send({ type: "retry" });
    return true;
  },
  clearFilter() {
    if (!model.state.search?.text) return false;
    model.filter({ text: "", conditions: [] });
    return true;
  },
});
const container = document.getElementById("panel");
if (container)
  render(
    <KeptContext.Provider value={vscode}>
      <App model={model} />
    </KeptContext.Provider>,
    container,
  );
vscode.postMessage({ type: "ready", ...(kept?.chosen && { chosen: kept.chosen }) });
