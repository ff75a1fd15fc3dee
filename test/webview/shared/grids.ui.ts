// @needs nothing

import assert from "node:assert/strict";
import { buildFieldCells, FieldColumns, listFields } from "../../../src/vscode/panels/frame/field-columns";
import type { ToData } from "../../../src/webview/data/protocol";
import { DATA_WORDS } from "../../../src/webview/data/words";
import type { Frame } from "../../../src/webview/panel/protocol/messages";
import { eventually } from "../../support/eventually";
import { type OpenedPanel, type PanelOptions, Panels } from "../opened-panel";
import { choices, frame, groupRows, partitionSection, rowsMessage } from "../panel/example";

const NAMES = ["rider", "url", "total"];
const ROWS = [
  ["Rider 1", `https://shop.example/${"orders/".repeat(10)}`, "7"],
  ["Rider 2", "https://shop.example/", "345"],
];
type Rows = typeof ROWS;

/** How a test plays the host of a grid. */
interface Grid {
  readonly bundle: "panel" | "data";
  start(panel: OpenedPanel): Promise<(rows: Rows) => Promise<unknown>>;
  /** The message for an action on the URL in the second row. */
  expect(action: string): object;
}

const PANEL: Grid = {
  bundle: "panel",
  async start(panel) {
    const columns = [{ id: "value", label: "Value", holdsFields: true }];
    await panel.receive({ type: "frame", frame: { ...frame, columns }, choices });
    const chooser = new FieldColumns();
    return (texts) => {
      const values = texts.map((row) => listFields(new Map(NAMES.map((name, at) => [name, row[at] ?? ""]))));
      const fields = chooser.select(values, undefined);
      const rows = values.map((value, at) => ({ id: `${at}`, cells: buildFieldCells(value, fields) }));
      return panel.receive(rowsMessage(rows, { fields }));
    };
  },
  expect: (action) => ({ type: "cell", action, row: "1", column: "field:url" }),
};

const DATA: Grid = {
  bundle: "data",
  async start(panel) {
    const send = (message: ToData) => panel.page.evaluate(`receive(${JSON.stringify(message)})`);
    const columns = NAMES.map((name) => ({ name, type: "", numeric: name === "total", facts: [] }));
    await send({
      type: "frame",
      frame: { title: "rides.csv", columns, facts: [], hasSchema: false, words: DATA_WORDS, locale: "en" },
    });
    return (rows) => send({ type: "rows", first: 0, from: 0, rows, total: rows.length });
  },
  expect: (action) =>
    action === "copy" ? { type: "copy", index: 1, column: 1 } : { type: "cell", action, row: 1, column: 1 },
};

describe("tables", () => {
  const panels = new Panels();
  let panel: OpenedPanel;

  after(() => panels.close());
  afterEach(async () => {
    assert.deepEqual(await panel.complaints(), []);
    await panel.close();
  });

  const find = (selector: string) => panel.page.locator(selector);
  const press = async (...keys: string[]) => {
    for (const key of keys) await panel.page.keyboard.press(key);
  };
  const head = (hasText: string) => panel.page.locator("thead th", { hasText });
  const readWidth = (name: string) => head(name).evaluate(({ clientWidth }) => clientWidth);
  const listCut = (selector = "td .text") =>
    find(selector).evaluateAll((all) =>
      all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent),
    );
  const listActions = async () => (await panel.sent()).filter(({ type }) => ["cell", "copy", "action"].includes(type));
  const readActive = () =>
    panel.page.evaluate(
      'document.getElementById(document.activeElement.getAttribute("aria-activedescendant"))?.textContent',
    );

  /** Drags the edge of a column, and returns how far it has moved. */
  async function drag(name: string, pixels: number): Promise<number> {
    const locate = async () => (await head(name).locator(".column-edge").boundingBox()) ?? assert.fail();
    const { x, y } = await locate();
    await panel.page.mouse.move(x + 3, y + 9);
    await panel.page.mouse.down();
    await panel.page.mouse.move(x + 3 + pixels, y + 9, { steps: 2 });
    await panel.page.mouse.up();
    return (await locate()).x - x;
  }

  for (const grid of [PANEL, DATA]) {
    describe(`of the ${grid.bundle} page`, () => {
      async function open(options?: PanelOptions) {
        panel = await panels.open({ bundle: grid.bundle, width: 700, height: 400, ...options });
        const show = await grid.start(panel);
        await show(ROWS);
        await panel.page.getByText("Rider 2").waitFor();
        return show;
      }

      it("resizes a column by drag, double click and keys, and keeps its width", async () => {
        const show = await open();
        const automatic = await readWidth("url");
        assert.ok(Math.abs((await drag("url", -60)) + 60) <= 1);
        assert.deepEqual(await listCut(), [ROWS[0]?.[1]]);
        await head("url").locator(".column-edge").dblclick();
        assert.deepEqual(await listCut(), []);
        assert.equal(await find("[aria-sort]").count(), 0);
        const fitted = await readWidth("url");
        await press("ArrowRight", "Shift+ArrowLeft");
        const chosen = await readWidth("url");
        assert.ok(chosen < fitted);
        await show(ROWS.toReversed());
        assert.equal(await readWidth("url"), chosen);
        const kept = JSON.parse(JSON.stringify(await panel.kept()));
        await panel.close();
        await open({ kept });
        assert.equal(await readWidth("url"), chosen);
        await press("Alt+ArrowDown", "End", "Enter");
        assert.equal(await readWidth("url"), automatic);
      });

      it("has the focus at once, and copies, filters by and finds the active cell", async () => {
        await open();
        await press("ArrowDown", "ArrowRight", "Control+c", "Shift+F10");
        assert.deepEqual((await find(".menu button").allInnerTexts()).slice(-3), [
          "Copy Cell",
          "Filter by This Value",
          "Find Everywhere",
        ]);
        assert.deepEqual(await panel.accessibility(), []);
        await panel.picture(`cell-menu-${grid.bundle}`);
        await press("End", "ArrowUp", "Enter", "ArrowUp", "ArrowLeft");
        assert.equal(await readActive(), "Rider 1");
        await panel.page.getByText("https://shop.example/", { exact: true }).click({ button: "right" });
        await panel.page.getByRole("menuitem", { name: "Find Everywhere" }).click();
        assert.deepEqual(await listActions(), ["copy", "filter", "find"].map(grid.expect));
        await press("Control+f", "ArrowDown");
        assert.equal(await readActive(), "https://shop.example/");
        await head("total").click();
        assert.equal(await find("table:focus [aria-sort]").count(), 1);
      });

      it("widens for new rows, and cuts no number even in a column that was narrowed", async () => {
        const show = await open();
        await drag("total", -200);
        await show([["Rider 1100 of Wuppertal", "", "-18446744073709551615.25"]]);
        assert.deepEqual(await listCut(), []);
      });
    });
  }

  async function openPanel(parts: Partial<Frame> = {}, options?: PanelOptions): Promise<void> {
    panel = await panels.open(options);
    await panel.receive({ type: "frame", frame: { ...frame, ...parts }, choices });
    await panel.receive(rowsMessage(groupRows(3)));
  }

  const editable = rowsMessage(["a", "b"].map((id) => ({ id, cells: { group: { text: id, edit: id } } })));

  it("moves on while a cell is being saved, so that the next edit is of another cell", async () => {
    await openPanel();
    await panel.receive(editable);
    await press("F2", "x", "Enter", "ArrowDown");
    await panel.receive({ type: "edited", isSaved: true });
    await find("table:focus").waitFor();
    await press("F2");
    assert.equal(await find("input.cell-editor").inputValue(), "b");
  });

  it("says that a plain filter takes no conditions", async () => {
    await openPanel();
    await find(".filter input").fill("Lag > 100");
    await panel.page.getByText("takes no conditions").waitFor();
  });

  it("runs what replaces the edit of a cell, or says why there is none", async () => {
    await openPanel({
      columns: [
        { id: "group", label: "Group", instead: { action: "reveal" } },
        { id: "verdict", label: "Verdict", instead: { whyNot: "An ID cannot be changed." } },
      ],
    });
    const cells = { group: "long" };
    await panel.receive(rowsMessage([{ id: "a", cells }]));
    await press("F2", "ArrowRight", "F2");
    assert.equal(await panel.page.getByRole("alert").textContent(), "An ID cannot be changed.");
    await find('[data-cell="group"]').dblclick();
    assert.equal(await panel.page.getByRole("alert").count(), 0);
    await press("Shift+F10", "End", "ArrowUp", "ArrowUp", "ArrowUp", "Enter");
    const action = { type: "action", action: "reveal", row: "a" };
    assert.deepEqual(await listActions(), [action, action, { type: "copy", rows: ["a"] }]);
  });

  it("keeps the focus in the rows of a search when its row is deleted, and after a dialog", async () => {
    await openPanel({ filtering: "search" });
    await find(".filter input:focus").waitFor();
    await press("ArrowDown", "ArrowDown");
    await panel.receive(rowsMessage([], { whole: false, gone: ["group-1"] }));
    await panel.page.evaluate('document.activeElement.blur(); dispatchEvent(new Event("focus"))');
    assert.equal(await readActive(), "search-indexer-2");
  });

  it("leaves the focus outside a page that opens without it", async () => {
    panel = await panels.open();
    // Playwright makes every page believe that it has the focus.
    await panel.page.evaluate("void (document.hasFocus = () => false)");
    await (await PANEL.start(panel))(ROWS);
    assert.equal(await panel.page.evaluate("document.activeElement.tagName"), "BODY");
  });

  it("resizes and copies in the details and in the groups of a count", async () => {
    await openPanel();
    await panel.page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    const copies = async (text: string) => {
      await press("Control+c");
      await eventually(
        `${text} in the clipboard`,
        async () => (await panel.page.evaluate("navigator.clipboard.readText()")) === text,
      );
    };
    await press("Enter");
    await panel.receive({
      type: "details",
      row: "group-0",
      title: "a",
      actions: [],
      sections: [partitionSection(1, 2)],
    });
    assert.ok((await drag("Partition", 50)) > 48);
    await press("End", "ArrowRight", "ArrowRight");
    await copies("17");
    await press("Escape");
    const groups = {
      by: ["city"],
      groups: [{ id: "a", values: ["Oslo"], count: 1234567890 }],
      total: 2e9,
      summary: "",
      empty: "",
    };
    await panel.receive(rowsMessage([], { search: { places: [], fields: [], groups } }));
    await copies("Oslo");
    assert.ok((await drag("city", 50)) > 48);
    await press("ArrowRight", "Shift+ArrowLeft");
    await copies("1234567890");
    assert.deepEqual(await listCut(), []);
  });

  it("moves the buttons of a narrow header before it cuts the name", async () => {
    const heading = {
      ...frame.heading,
      name: "repairs:today:workshop:north:2026",
      primary: { id: "add", label: "Add Element…" },
    };
    await openPanel({ heading });
    for (const width of [480, 600]) {
      await panel.page.setViewportSize({ width, height: 600 });
      assert.deepEqual(await listCut(".heading .text"), [], `${width}`);
    }
    await panel.picture("narrow-header");
  });
});
