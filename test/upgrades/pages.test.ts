import assert from "node:assert/strict";
import { keptChoices } from "../../src/vscode/panels/frame/messages";
import type { DataFrame } from "../../src/webview/data/protocol";
import type { PanelModel, SavedState } from "../../src/webview/panel/model";
import { type PageHost, PageModel } from "../../src/webview/panel/page-model";
import { frame, rowsMessage } from "../webview/panel/example";
import stored from "./releases/31376746/stored.json";

const { pages } = stored;

/** A page whose host has read its stored choices, and sent them back. */
function restorePage(state: object) {
  const sent: Parameters<PageHost["postMessage"]>[0][] = [];
  const models: PanelModel[] = [];
  let saved: SavedState = state;
  const setState = (next: SavedState) => {
    saved = next;
  };
  const page = new PageModel({ postMessage: (message) => sent.push(message), getState: () => saved, setState }, (one) =>
    models.push(one),
  );
  page.start("UTC");
  page.receive({ type: "frame", frame, choices: keptChoices(state) ?? assert.fail("The choices were refused.") });
  return { page, sent, model: models[0] ?? assert.fail() };
}

describe("the pages of 31376746", () => {
  it("keep their choices, such as the period of Consumer Lag and the condition on a table of keys", () => {
    for (const state of Object.values(pages)) assert.deepEqual(keptChoices(state), state.choices);
  });

  it("keep the text of a cell that was not saved", () => {
    const { page, model } = restorePage(pages.cell);
    page.receive(rowsMessage([{ id: pages.cell.unsaved.editing.row, cells: {} }]));
    const { column, before, text } = model.state.editing ?? assert.fail();
    assert.deepEqual([column, before, text], ["value", "red", "crimson"]);
  });

  it("keep a new row that was not saved", () => {
    const { page, model, sent } = restorePage(pages.newRow);
    page.receive(rowsMessage([]));
    model.saveAdded();
    assert.deepEqual(sent.at(-1), { type: "add", values: { field: "weekly", value: "" } });
  });

  it("keep the filter and the order of a directory's rows", () => {
    const { page } = restorePage(pages.directory);
    const columns = ["id", "city", "day"].map((name) => ({ name, type: "text", numeric: false, facts: [] }));
    const table: Partial<DataFrame> = { columns };
    page.receive({ type: "grid", message: { type: "frame", frame: table as DataFrame } });
    const { text, sort } = page.grid.model.state.search ?? assert.fail();
    assert.deepEqual([text, sort], ["day = 2", { column: 1, descending: false }]);
  });
});
