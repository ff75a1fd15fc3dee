import assert from "node:assert/strict";
import { startsWork } from "../../../src/vscode/panels/frame/starts-work";
import { PanelModel, type SavedState } from "../../../src/webview/panel/model";
import { PageModel } from "../../../src/webview/panel/page-model";
import type { Choices, FromPanel, ToPage } from "../../../src/webview/panel/protocol/messages";
import { EVERYTHING } from "../../../src/webview/panel/search/choices";

describe("a page that shows one place after another", () => {
  it("marks what the previous place still sends, and saves none of it", () => {
    const sent: (FromPanel & { visit?: number })[] = [];
    const drawn: PanelModel[] = [];
    let saved: SavedState = { beside: 0.3 };
    const setState = (state: SavedState) => {
      saved = state;
    };
    const page = new PageModel(
      { postMessage: (message) => message.type !== "grid" && sent.push(message), getState: () => saved, setState },
      (model) => drawn.push(model),
    );
    page.receive({ type: "clear", visit: 1 });
    drawn[0]?.choose({ filter: "typed" }, true);
    page.receive({ type: "clear", visit: 2 });
    drawn[1]?.choose({ utc: true });
    drawn[0]?.choose({ open: "late" });
    assert.deepEqual(
      sent.map((message) => message.type === "choices" && [message.visit, message.choices.filter]),
      [
        [1, "typed"],
        [2, ""],
        [1, "typed"],
      ],
    );
    assert.deepEqual([saved.beside, saved.choices?.filter, saved.choices?.open], [0.3, "", undefined]);
  });

  it("keeps a typed text while its place is hidden, until another text is searched", () => {
    let saved: SavedState = {};
    let model: PanelModel;
    const setState = (state: SavedState) => {
      saved = state;
    };
    const page = new PageModel({ postMessage: () => {}, getState: () => saved, setState }, (drawn) => {
      model = drawn;
    });
    const show = (panel: string) => {
      page.receive({ type: "clear", visit: 1 });
      page.receive({
        type: "frame",
        frame: { filtering: "search" },
        choices: { panel, filter: "", facets: {} },
      } as ToPage);
      return model;
    };
    show("orders").typed = "O-7";
    assert.deepEqual([show("payments").typed, show("orders").typed], ["", "O-7"]);
    show("orders").search({ ...EVERYTHING, text: "O-8" });
    assert.equal(show("orders").typed, "");
  });

  it("keeps the text of a cell while its page is hidden, unless it was sent or its row is gone", () => {
    let saved: SavedState = {};
    const show = (panel: string, id = "a") => {
      const model = new PanelModel({
        post: () => {},
        keep: () => {},
        readUnsaved: () => saved.unsaved,
        keepUnsaved: (unsaved) => {
          saved = { unsaved };
        },
      });
      model.choose({ panel });
      model.receive({
        type: "rows",
        whole: true,
        rows: [{ id, cells: {} }],
        gone: [],
        facets: [],
        summary: "",
        missing: [],
      });
      return model;
    };
    show("cart").edit({ row: "a", column: "value", before: "1", text: "2" });
    assert.deepEqual(
      [show("users"), show("cart", "b"), show("cart")].map(({ state }) => state.editing?.text),
      [undefined, undefined, "2"],
    );
    show("cart").saveEdit();
    assert.equal(show("cart").state.editing, undefined);
  });
});

describe("the work that keeps a preview", () => {
  const choose = (change: Partial<Choices>) =>
    startsWork({
      type: "choices",
      choices: { filter: "", facets: {}, intervalMs: 1_000, paused: false, utc: false, ...change },
    });

  it("is a filter, a query, Live or an action", () => {
    assert.ok(choose({ filter: "a" }));
    assert.ok(choose({ facets: { state: ["idle"] } }));
    assert.ok(choose({ search: { ...EVERYTHING, conditions: ["key = 7"] } }));
    assert.ok(choose({ search: { ...EVERYTHING, live: true } }));
    assert.ok(startsWork({ type: "action", action: "delete", row: "a" }));
  });

  it("is not what a panel does by itself, nor looking at its rows", () => {
    assert.ok(!choose({ search: { ...EVERYTHING }, open: "a", utc: true, sort: { column: "key", descending: true } }));
    assert.ok(!startsWork({ type: "inSight", rows: ["a"] }));
  });
});
