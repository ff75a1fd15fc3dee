// @needs nothing

import assert from "node:assert/strict";
import type { Frame } from "../../../src/webview/panel/protocol/messages";
import { type OpenedPanel, Panels } from "../opened-panel";
import { choices, frame as lagFrame, rowsMessage } from "./example";

const frame: Frame = {
  ...lagFrame,
  heading: { name: "user:42", icon: "table", facts: [], primary: { id: "add", label: "Add Field…" } },
  columns: [
    { id: "name", label: "Field", grow: 2 },
    { id: "value", label: "Value", grow: 6 },
  ],
  selection: [{ id: "delete", label: "Delete {0} Fields…" }],
  newRow: {
    action: "add",
    inputs: [
      { id: "field", label: "Field", grow: 1 },
      { id: "value", label: "Value", grow: 3 },
    ],
    words: { save: "Add", cancel: "Cancel" },
  },
  lastEdit: { text: "Changed the field plan of user:42.", undo: { id: "undo", label: "Undo" } },
};

describe("the new row and Undo of a table", () => {
  const panels = new Panels();
  let panel: OpenedPanel;

  beforeEach(async () => {
    panel = await panels.open();
    await panel.receive({ type: "frame", frame, choices });
    await panel.receive(rowsMessage([{ id: "a", cells: { name: "plan", value: "pro" } }], { facets: [] }));
    await panel.page.getByRole("button", { name: "Add Field…" }).click();
    await panel.page.locator("textarea:focus").waitFor();
  });

  afterEach(async () => {
    assert.deepEqual(await panel.complaints(), []);
    await panel.close();
  });

  after(() => panels.close());

  const listSent = async () => (await panel.sent()).filter(({ type }) => type === "add" || type === "action");
  const press = async (...keys: string[]) => {
    for (const key of keys) await panel.page.keyboard.press(key);
  };

  it("keeps the typed text after a refusal and without the key, and sends it once for each attempt", async () => {
    await press("f", "Enter", "a", "Shift+Enter", "b");
    await panel.picture("new-row");
    assert.deepEqual(await panel.accessibility(), []);
    await press("Enter", "Enter", "Escape");
    await panel.receive(rowsMessage([], { facets: [], frame: { ...frame, newRow: undefined, selection: undefined } }));
    await panel.receive({ type: "edited", isSaved: false });
    await press("c", "Enter");
    assert.deepEqual(
      await listSent(),
      ["a\nb", "a\nbc"].map((value) => ({ type: "add", values: { field: "f", value } })),
    );
    await panel.receive({ type: "edited", isSaved: true });
    await panel.page.locator(".new-row").waitFor({ state: "detached" });
  });

  it("undoes with Ctrl+Z in the table, but not in a text", async () => {
    await press("f", "ControlOrMeta+z", "Escape");
    await panel.page.locator("table:focus").waitFor();
    await press("ControlOrMeta+z");
    assert.deepEqual(await listSent(), [{ type: "action", action: "undo", row: "" }]);
  });
});
