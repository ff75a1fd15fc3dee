// @needs nothing

import assert from "node:assert/strict";
import { coverageOf } from "../../src/core/coverage";
import { english, text } from "../../src/core/text";
import type { Table } from "../../src/decoders/table";
import { DataConversation } from "../../src/vscode/data/conversation";
import { type OpenedPanel, Panels } from "../webview/opened-panel";
import fourth from "./releases/74dac142/stored.json";
import third from "./releases/e4db4f64/stored.json";

const ROWS = Array.from({ length: 1_000 }, (_, id) => [id, `order ${id}`]);

const table: Table = {
  format: ["csv"],
  columns: [
    { name: "id", type: "number", numeric: true },
    { name: "name", type: "text", numeric: false },
  ],
  total: ROWS.length,
  facts: [],
  rows: async (first, limit) => ({
    rows: ROWS.slice(first, first + limit),
    end: first + limit >= ROWS.length,
    coverage: coverageOf(0),
  }),
};

// The built webview in a browser, without a window of VS Code.
describe("the data editor after an upgrade", () => {
  const panels = new Panels();
  let panel: OpenedPanel;
  let conversation: DataConversation;
  let openedAs: string | undefined;

  afterEach(async () => {
    conversation.dispose();
    await panel.close();
  });

  after(() => panels.close());

  async function restore(kept: unknown): Promise<void> {
    panel = await panels.open({ bundle: "data", kept });
    conversation = new DataConversation({
      title: "orders.csv",
      otherwise: text("Open it as text."),
      reader: () => english(),
      post: (message) => void panel.page.evaluate(`receive(${JSON.stringify(message)})`).catch(() => {}),
      open: async (_signal, chosen) => {
        openedAs = chosen;
        return table;
      },
      copy: async () => {},
      exportRows: async () => {},
      chooseOption: async () => undefined,
      remember: async () => false,
      showSchema: async () => {},
      report: (error) => assert.fail(String(error)),
    });
    await panel.page.exposeFunction("toHost", (message: unknown) => conversation.receive(message));
    conversation.receive(await panel.said("ready"));
  }

  const waitForActiveCell = (hasText: string) => panel.page.locator("td.active", { hasText }).waitFor();

  for (const [release, { dataEditor }] of [
    ["e4db4f64", third],
    ["74dac142", fourth],
  ] as const) {
    it(`restores the format, the active cell and the size of the details of ${release}`, async () => {
      await restore(dataEditor.scrolled);
      await waitForActiveCell("order 700");
      assert.equal(openedAs, "csv(delimiter=semicolon)");
      await panel.page.locator(".data-grid").press("Enter");
      const size = await panel.page.locator(".sash").getAttribute("aria-valuenow");
      assert.equal(Number(size), Math.round(dataEditor.scrolled.beside * 100));
    });

    it(`restores the filter and the sort order of ${release}`, async () => {
      await restore(dataEditor.filtered);
      await panel.page.getByText("order 899").waitFor();
      assert.deepEqual((await panel.page.locator("td.data-cell").allInnerTexts()).slice(0, 4), [
        "899",
        "order 899",
        "898",
        "order 898",
      ]);
    });
  }

  it("restores the count of 74dac142", async () => {
    await restore(fourth.dataEditor.counted);
    await panel.page.getByText(/^900 items in 900 groups$/).waitFor();
  });
});
