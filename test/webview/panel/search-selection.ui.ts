// @needs nothing

import assert from "node:assert/strict";
import type { Frame } from "../../../src/webview/panel/protocol/messages";
import { Panels } from "../opened-panel";
import { choices, frame, groupRow, rowsMessage } from "./example";

describe("the check boxes of a search", () => {
  const panels = new Panels();
  after(() => panels.close());

  it("turn the button for all matches into one for the checked rows", async () => {
    const panel = await panels.open({});
    const searching: Frame = {
      ...frame,
      filtering: "search",
      selection: [
        { id: "setTtl", label: "Set Time to Live of {0} Keys…" },
        { id: "delete", label: "Delete {0} Keys…" },
      ],
      toolbar: [{ id: "deleteAll", label: "Delete All Matches…" }],
    };
    const rows = [0, 1, 2, 3].map((at) => groupRow(at));
    await panel.receive({ type: "frame", frame: searching, choices });
    await panel.receive(rowsMessage(rows, { search: { places: [], fields: [] } }));
    const button = (name: string) => panel.page.getByRole("button", { name });
    await button("Delete All Matches…").click();
    assert.deepEqual(await panel.said("action"), { type: "action", action: "deleteAll", row: "" });
    const boxes = panel.page.locator("tbody").getByRole("checkbox");
    await boxes.first().click();
    await boxes.nth(2).click({ modifiers: ["Shift"] });
    await button("Delete 3 Keys…").click();
    assert.equal((await panel.said("actionOnAll")).rows.length, 3);
    assert.equal(await button("Delete All Matches…").count(), 0);
    await panel.picture("search-selection");
    assert.deepEqual([...(await panel.accessibility()), ...(await panel.complaints())], []);
    await panel.close();
  });
});
