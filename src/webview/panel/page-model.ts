import { KeptView } from "../data/kept-view";
import type { FromData } from "../data/protocol";
import type { PageCommands } from "../shared/page-commands";
import { hasGrid, PanelModel, type SavedState } from "./model";
import { clearPanelFilter, refreshPanel, runItemAction, runRowsAction } from "./panel-commands";
import type { Choices, FromPanel, ToPage } from "./protocol/messages";

export interface FromGrid {
  readonly type: "grid";
  readonly message: FromData;
}

/** The part of VS Code's webview API that the page uses. */
export interface PageHost {
  postMessage(message: (FromPanel | FromGrid) & { readonly visit?: number }): void;
  getState(): SavedState | undefined;
  setState(state: SavedState): void;
}

/** The state of a page whose tab may show one place after another. Each gets a new `PanelModel`. */
export class PageModel {
  private model: PanelModel;
  /** The grid of the place. It outlasts a hidden tab, since its rows are not sent again. */
  grid: KeptView;
  private visit: number | undefined;
  readonly commands: PageCommands = {
    itemAction: (command) => runItemAction(this.model, command),
    rowsAction: (ids) =>
      hasGrid(this.model.state.frame) ? this.grid.runRowsAction(ids) : runRowsAction(this.model, ids),
    refresh: () => refreshPanel(this.model),
    clearFilter: () => (hasGrid(this.model.state.frame) ? this.grid.clearFilter() : clearPanelFilter(this.model)),
  };

  /** @param draw replaces all that the page shows */
  constructor(
    private readonly host: PageHost,
    private readonly draw: (model: PanelModel) => void,
  ) {
    this.model = this.createModel();
    this.grid = this.createGrid();
  }

  start(timeZone: string): void {
    const choices = this.host.getState()?.choices;
    this.model.post({ type: "ready", timeZone, ...(choices ? { choices } : {}) });
    this.draw(this.model);
  }

  receive(message: ToPage): void {
    if (message.type === "clear") {
      this.model.sendChoices();
      this.model = this.createModel(message.visit);
      if (message.visit !== this.visit) this.grid = this.createGrid(message.visit);
      this.visit = message.visit;
      this.draw(this.model);
    } else if (message.type === "grid") this.grid.receive(message.message);
    else if (message.type === "tab") this.save({ tab: message.tab });
    else this.model.receive(message);
  }

  /** A text that is being typed is no choice yet, but the next click in a tree must not discard it. */
  noteTyping(): void {
    if (this.host.getState()?.tab?.isPreview) this.model.post({ type: "typing" });
  }

  private createModel(visit?: number): PanelModel {
    const model: PanelModel = new PanelModel({
      post: (message) => this.host.postMessage(visit === undefined ? message : { ...message, visit }),
      keep: (choices) => model === this.model && this.keep(choices),
      readDraft: () => this.host.getState()?.draft,
      keepDraft: (draft) => this.save({ draft }),
      readUnsaved: () => this.host.getState()?.unsaved,
      keepUnsaved: (unsaved) => this.save({ unsaved }),
    });
    return model;
  }

  private createGrid(visit?: number): KeptView {
    const read = () => this.host.getState()?.grid;
    return new KeptView({
      send: (message) => this.host.postMessage({ type: "grid", message, visit }),
      read,
      keep: (change) => visit === this.visit && this.save({ grid: { ...read(), ...change } }),
    });
  }

  /** The widths of columns and the choices of the grid stay for as long as the tab shows the same place. */
  private keep(choices: Choices): void {
    const isOther = choices.panel !== this.host.getState()?.choices?.panel;
    this.save({ choices, ...(isOther && { widths: undefined, grid: undefined }) });
  }

  private save(change: SavedState): void {
    this.host.setState({ ...this.host.getState(), ...change });
  }
}
