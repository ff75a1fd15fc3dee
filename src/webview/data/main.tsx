import { render } from "preact";
import { useMemo, useState } from "preact/hooks";
import { answerCommands } from "../shared/answer-commands";
import { KeptContext } from "../shared/column-sizes";
import { useDetailsSide, useModelState } from "../shared/hooks";
import type { KeptWidths } from "../shared/kept-widths";
import { ignoreLateFocus } from "../shared/late-focus";
import { Menu, MenuContext, type MenuRequest } from "../shared/menu";
import { reportErrors } from "../shared/report-errors";
import type { SashPositions } from "../shared/sash";
import { limitSelectAll } from "../shared/select-all";
import { Body } from "./body";
import { Header } from "./header";
import { type KeptChoices, KeptView } from "./kept-view";
import type { FromData, ToData } from "./protocol";
import "../shared/page.css";
import "../shared/frame.css";
import "../shared/table.css";
import "../shared/details.css";
import "../shared/popups.css";
import "../shared/count.css";
import "../shared/fields.css";
import "./data.css";

const vscode = acquireVsCodeApi<FromData, KeptChoices & SashPositions & KeptWidths>();
reportErrors(vscode);
const view = new KeptView({
  send: (message) => vscode.postMessage(message),
  read: () => vscode.getState(),
  keep: (change) => vscode.setState({ ...vscode.getState(), ...change }),
});

function App() {
  const state = useModelState(view.model);
  const [menu, setMenu] = useState<MenuRequest>();
  const closeMenu = useMemo(() => () => setMenu(undefined), []);
  const position = useDetailsSide();
  const { frame } = state;
  const body = <Body view={view} kept={vscode} />;
  if (!frame) return body;
  return (
    <MenuContext.Provider value={setMenu}>
      <main class={`panel ${position}`} aria-label={frame.title}>
        <Header model={view.model} state={state} frame={frame} />
        {body}
        {menu ? <Menu menu={menu} onClose={closeMenu} /> : null}
      </main>
    </MenuContext.Provider>
  );
}

window.addEventListener("message", ({ data }: MessageEvent<ToData>) => view.receive(data));
limitSelectAll();
ignoreLateFocus();
answerCommands(vscode, {
  refresh() {
    view.model.send({ type: "retry" });
    return true;
  },
  clearFilter: () => view.clearFilter(),
  itemAction: () => false,
  rowsAction: (ids) => view.runRowsAction(ids),
});
const container = document.getElementById("panel");
if (container)
  render(
    <KeptContext.Provider value={vscode}>
      <App />
    </KeptContext.Provider>,
    container,
  );
view.show();
