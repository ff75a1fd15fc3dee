// @needs nothing

import assert from "node:assert/strict";
import type { Decoded } from "../../../src/core/values/decoded";
import { buildFieldCell, FieldColumns, listFields } from "../../../src/vscode/panels/frame/field-columns";
import type { Frame } from "../../../src/webview/panel/protocol/messages";
import { FIELD, type Row } from "../../../src/webview/panel/protocol/table";
import { eventually } from "../../support/eventually";
import { type OpenedPanel, type PanelOptions, Panels } from "../opened-panel";
import { choices, frame as lagFrame, rowsMessage } from "./example";

const values = ["teapot", "grinder", "kettle", "cups"].map((product, at) =>
  listFields(
    new Map<string, Decoded>(Object.entries({ product, quantity: at + 1, note: "Leave it at the door. ".repeat(at) })),
  ),
);
const fields = new FieldColumns().select(values, undefined);
const rows: Row[] = [
  ...values.map((value, at) => {
    const cells = [...value].map(([name, field]) => [
      FIELD + name,
      { ...buildFieldCell(field.value), edit: `${field.value}` },
    ]);
    return { id: `${at}`, cells: { index: `${at}`, value: "{…}", ...Object.fromEntries(cells) } };
  }),
  { id: "4", cells: { index: "4", value: "{broken" } },
];
const tabs = [
  { id: "failed", label: "Failed", count: "5", trouble: { tone: "error", label: "5 have failed" } as const },
  { id: "waiting", label: "Waiting", count: "0" },
];
const frame: Frame = {
  ...lagFrame,
  layout: undefined,
  heading: {
    name: "cart:2043:items",
    icon: "list-ordered",
    badge: "List",
    profiles: [{ name: "staging", access: "editable", color: "yellow", switchLabel: "Open in Another Profile…" }],
    primary: { id: "add", label: "Add Element…" },
    facts: [
      { text: "{0} elements", value: "5" },
      { text: "Expires in {0}", value: "2 h", action: { id: "ttl", icon: "edit", label: "Set TTL…" } },
      { text: "{0} unread", value: "2", tone: "warning" },
    ],
  },
  tabs: { all: tabs, selected: "failed" },
  columns: [
    { id: "index", label: "Index", align: "end", grow: 0 },
    { id: "value", label: "Value", holdsFields: true },
  ],
  selection: [
    {
      id: "retry",
      label: "Retry {0} Jobs…",
      labelForOne: "Retry Job…",
      isPrimary: true,
      matching: { label: "Retry {0} Matching…" },
    },
  ],
  toolbar: [{ id: "retryAll", label: "Retry All…" }],
};

describe("the frame of a page", () => {
  const panels = new Panels();
  let panel: OpenedPanel;

  after(() => panels.close());
  afterEach(async () => {
    assert.deepEqual(await panel.complaints(), []);
    await panel.close();
  });

  const send = (all: readonly Row[], more = {}) => panel.receive(rowsMessage(all, { fields, facets: [], ...more }));
  async function open(options?: PanelOptions): Promise<void> {
    panel = await panels.open(options);
    await panel.receive({ type: "frame", frame, choices });
    await panel.page.getByRole("heading", { name: "cart:2043:items" }).waitFor();
    await send(rows);
    await panel.receive({ type: "status", status: { state: "live" } });
  }
  const find = (selector: string) => panel.page.locator(selector);
  const button = (name: string) => panel.page.getByRole("button", { name, exact: true });
  const press = async (...keys: string[]) => {
    for (const key of keys) await panel.page.keyboard.press(key);
  };

  it("has fields as columns, shows a value without them whole, and says what a sort covers", async () => {
    await open();
    assert.deepEqual(await find("th").allInnerTexts(), ["Index", "product", "quantity", "note"]);
    assert.deepEqual(await find("tbody tr:last-child [data-cell]").allInnerTexts(), ["4", "{broken"]);
    await send(rows, { isPartial: true });
    await button("quantity").click();
    await panel.page.getByText("Only the 5 loaded rows are sorted.").waitFor();
    await panel.page.getByRole("button", { name: /^Columns/ }).click();
    for (const name of ["note", "product"]) await panel.page.getByRole("checkbox", { name }).uncheck();
    assert.deepEqual((await panel.said("choices")).choices.fields, ["quantity"]);
  });

  it("edits a cell by keyboard, and keeps the text while the row is gone or the save fails", async () => {
    await open();
    await find("table").focus();
    await press("ArrowDown", "F2", "Tab", "7");
    await send(rows.slice(2));
    await press("5", "Enter");
    const edit = { type: "edit", row: "1", column: "field:quantity", before: "2", text: "75" };
    assert.deepEqual(await panel.said("edit"), edit);
    await panel.receive({ type: "edited", isSaved: false });
    assert.equal(await find(".cell-editor:focus").inputValue(), "75");
    await press("Enter");
    await panel.receive({ type: "edited", isSaved: true });
    assert.equal(await find("table:focus tbody tr").count(), 3);
  });

  it("edits the cell of a double click, although its first click opens the details", async () => {
    await open();
    await find('[data-index="2"] [data-cell="field:quantity"]').dblclick();
    assert.equal(await find(".cell-editor:focus").inputValue(), "3");
    await press("9", "Escape");
    assert.equal(await find(".cell-editor").count(), 0);
    assert.ok(!(await panel.sent()).some(({ type }) => type === "edit"));
  });

  it("acts only on checked rows that are shown, and forgets them in another tab", async () => {
    await open();
    await find("table").focus();
    await press(" ");
    await find('[data-index="3"] input').click({ modifiers: ["Shift"] });
    await send(rows.slice(1));
    await send(rows);
    await button("Retry 3 Jobs…").waitFor();
    await find(".filter input").fill("kettle");
    await button("Retry Job…").click();
    assert.deepEqual((await panel.said("actionOnAll")).rows, ["2"]);
    await panel.page.getByRole("tab", { name: "Failed 5" }).press("ArrowRight");
    await panel.said("choices", (said) => said.choices.tab === "waiting" && said.choices.filter === "");
    await send(rows, { frame: { ...frame, tabs: { all: tabs, selected: "waiting" } } });
    assert.equal(await find("input:checked").count(), 0);
  });

  it("offers only the matching rows while a filter is set, and says if others are not loaded", async () => {
    await open();
    await send(rows, { isPartial: true });
    await find('[data-index="0"] input').click();
    await find(".filter input").fill("door");
    await button("Retry 3 Matching…").click();
    assert.deepEqual(await panel.said("actionOnAll"), { type: "actionOnAll", action: "retry", rows: ["1", "2", "3"] });
    await panel.page.getByText("Only the 5 loaded rows are filtered.").waitFor();
    await find(".filter input").fill("absent");
    await panel.page.getByText("Nothing matches the filter.").waitFor();
    assert.equal(await find(".tools-end button").count(), 0);
  });

  it("opens the suggested row once, and unfolds a range of its code", async () => {
    await open();
    await send(rows, { suggested: "2" });
    const folds = [{ from: 5, to: 12, label: "1 more frame" }];
    const sections = [{ kind: "code", id: "stack", title: "Error", code: "mine\nlibrary", folds } as const];
    await panel.receive({ type: "details", row: "2", title: "Element 2", actions: [], sections });
    assert.doesNotMatch(`${await find(".code").textContent()}`, /library/);
    await button("1 more frame").press("Enter");
    assert.equal(await find(".code").textContent(), "mine\nlibrary");
    await press("Escape");
    await send(rows, { suggested: "3" });
    assert.equal(await find(".details").count(), 0);
  });

  it("is accessible, and keeps trouble and its button in sight, when wide, narrow or short", async () => {
    await open();
    await panel.page.getByRole("checkbox", { name: "Select All Listed Rows" }).check();
    for (const [theme, width, height] of [
      ["light", 1100, 500],
      ["dark", 420, 600],
      ["hc-dark", 700, 250],
    ] as const) {
      await panel.theme(theme);
      await panel.page.setViewportSize({ width, height });
      for (const part of [
        find(".heading-facts .toned"),
        find(".profile-chip"),
        button("Add Element…"),
        button("Retry 5 Jobs…"),
      ])
        await eventually(
          `${part} in ${theme}`,
          () => part.boundingBox(),
          (box) => box !== null && box.x + box.width <= width,
        );
      await panel.picture(`frame-${theme}`);
      assert.deepEqual(await panel.accessibility(), [], theme);
    }
  });
});
