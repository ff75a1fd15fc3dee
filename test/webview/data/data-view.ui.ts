// @needs nothing

import assert from "node:assert/strict";
import { coverageOf } from "../../../src/core/coverage";
import { english, text } from "../../../src/core/text";
import type { Column, Table } from "../../../src/decoders/table";
import { csv } from "../../../src/observer/exports/csv";
import { DataConversation } from "../../../src/vscode/data/conversation";
import { eventually } from "../../support/eventually";
import { type OpenedPanel, type PanelOptions, Panels } from "../opened-panel";

/** A table of any size, each of whose values tells its place. */
function tableOf(total: number, columns: readonly Column[]): Table & { readonly asked: string[] } {
  const asked: string[] = [];
  return {
    ...{ format: ["parquet"], columns, total, asked, facts: [] },
    rows: async (first, limit, _signal, only = columns.map((_, at) => at)) => {
      asked.push(`${first} ${only[0]}`);
      const rows = Array.from({ length: Math.min(limit, total - first) }, (_, n) =>
        only.map((column) => valueAt(first + n, column)),
      );
      return { rows, end: first + limit >= total, coverage: coverageOf(0) };
    },
  };
}

const valueAt = (row: number, column: number) => {
  if (column % 7 === 3) return row % 3 === 0 ? null : new Map([["row", row]]);
  return column % 2 === 0 ? row * 10 + column : `r${row} c${column}`;
};
const columnsOf = (count: number): Column[] =>
  Array.from({ length: count }, (_, at) => ({
    name: `c${at}`,
    type: at % 2 ? "string" : "int",
    numeric: at % 2 === 0,
  }));

// The built Data view in a browser of its own, with the extension's side of the conversation.
describe("the Data view", () => {
  const panels = new Panels();
  let panel: OpenedPanel;
  let conversation: DataConversation;
  let copied: string[];

  after(() => panels.close());
  afterEach(async () => {
    conversation.dispose();
    assert.deepEqual(await panel.complaints(), []);
    await panel.close();
  });

  async function open(table: Table, options: PanelOptions = {}, message?: string): Promise<void> {
    panel = await panels.open({ bundle: "data", width: 1000, height: 600, ...options });
    copied = [];
    conversation = new DataConversation({
      title: "orders.parquet",
      otherwise: text("Open it as text."),
      reader: () => english(),
      post: (message) => void panel.page.evaluate(`receive(${JSON.stringify(message)})`).catch(() => {}),
      open: async () => table,
      copy: async (written) => void copied.push(written),
      chooseForm: async (question) =>
        question.to === "copy" ? { format: "csv" } : void copied.push(JSON.stringify(question)),
      exportRows: async () => {},
      deliver: async (rows) => void copied.push(csv(rows).text),
      chooseOption: async () => undefined,
      remember: async () => false,
      showSchema: async () => {},
      report: (error) => assert.fail(String(error)),
    });
    await panel.page.exposeFunction("toHost", (message: unknown) => conversation.receive(message));
    conversation.receive({ type: "ready" });
    await (message ? panel.page.getByText(message).waitFor() : sees("c0"));
  }

  const sees = (text: string) =>
    eventually(
      `${text} in the table`,
      () => panel.page.locator(".data-cell").allInnerTexts(),
      (texts) => texts.includes(text),
    );
  const press = async (...keys: string[]) => {
    for (const key of keys) await panel.page.keyboard.press(key);
  };
  const active = (text: string) =>
    eventually(
      `${text} to be active`,
      async () => (await panel.page.locator("td.active").allInnerTexts()).join(),
      (now) => now === text,
    );

  it("reaches every row of a hundred million, with the wheel row by row", async () => {
    await open(tableOf(100_000_000, columnsOf(5)));
    await sees("r0 c1");
    await panel.page.mouse.move(300, 300);
    for (let turn = 0; turn < 30; turn++) await panel.page.mouse.wheel(0, 48);
    await eventually(
      "row 61 at the top",
      () => panel.page.locator(".data-row .data-number").first().textContent(),
      (number) => number === "61",
    );
    await press("Control+End");
    await active("999999994");
    await press("Home", "ArrowRight", "ArrowUp");
    await active("r99999998 c1");
    await panel.page.getByPlaceholder("Go to Row").fill("50,000,000");
    await press("Enter");
    await active("r49999999 c1");
  });

  it("reads and draws only what can be seen of 2,000 columns", async () => {
    const table = tableOf(1_000, columnsOf(2_000));
    await open(table);
    await sees("r0 c1");
    assert.deepEqual(table.asked, ["0 0"]);
    await press("End");
    await active("r0 c1999");
    assert.deepEqual(table.asked, ["0 0", "0 1984"]);
    assert.ok((await panel.page.locator(".data-cell").count()) < 800);
  });

  it("cuts no value that has room, and stands in lines", async () => {
    await open(tableOf(1_000, columnsOf(6)));
    await sees("r0 c1");
    const cut =
      "[...document.querySelectorAll('.data-cell .text')].filter((text) => text.scrollWidth > text.clientWidth)";
    assert.equal(await panel.page.evaluate(`${cut}.length`), 0);
    const tops = "[...document.querySelector('.data-row').children].map((cell) => cell.getBoundingClientRect().top)";
    assert.equal(new Set(await panel.page.evaluate<number[]>(tops)).size, 1);
  });

  it("is used with the keyboard alone", async () => {
    await open(tableOf(1_000, columnsOf(6)));
    await sees("r0 c1");
    await press("ArrowRight", "ArrowDown", "Control+c", "Enter");
    await panel.page.locator(".code", { hasText: '"c1": "r1 c1"' }).waitFor();
    assert.deepEqual(copied, ["r1 c1"]);
    await press("ArrowDown");
    await panel.page.locator(".code", { hasText: '"c1": "r2 c1"' }).waitFor();
    await press("Escape", "PageDown");
    assert.equal(await panel.page.locator(".details").count(), 0);
    await press("Control+f");
    await panel.page.keyboard.type("r777 ");
    await press("Enter");
    await active("r777 c1");
    await press("Control+f", "Escape");
    assert.equal(await panel.page.getByPlaceholder("Search All Rows").inputValue(), "");
  });

  it("sorts with the keyboard, copies what it shows, says what it leaves out, and loads the rest", async () => {
    await open(tableOf(12_000, columnsOf(6)));
    await sees("r0 c1");
    await press("s", "s");
    await active("119990");
    await panel.page.getByText("Showing the first 10,000 of 12,000 sorted rows.").waitFor();
    await press("Control+c");
    await eventually(
      "the copy",
      async () => copied.join(),
      (value) => value === "119990",
    );
    await panel.page.getByRole("button", { name: "Load More" }).click();
    await panel.page.locator('.data-grid[aria-rowcount="12001"]').press("Control+End");
    await active("r0 c5");
    await panel.page.getByPlaceholder("Search All Rows").fill("c0 > 100 or c1 > 2026-01-01");
    await panel.page.getByText("cannot be decided for 11 rows, which are not shown.").waitFor();
    await panel.page.getByText("Found 11,989 in rows 1 to 12,000 · Sorted by c0, descending").waitFor();
    for (const theme of ["light", "dark"] as const) {
      await panel.theme(theme);
      assert.deepEqual(await panel.accessibility(), [], theme);
      await panel.picture(`data-sorted-${theme}`);
    }
    await panel.page.getByPlaceholder("Search All Rows").fill("c0 >");
    await panel.page.getByRole("alert").getByText("a value is missing").waitFor();
    await panel.picture("data-invalid-condition");
  });

  it("sorts the matches by two clicks on a header, and no longer after a third", async () => {
    await open(tableOf(100, columnsOf(5)));
    const { page } = panel;
    const hasRows = (...numbers: string[]) =>
      eventually(async () => assert.deepEqual(await page.locator(".data-row .data-number").allInnerTexts(), numbers));
    const header = page.getByRole("columnheader", { name: "c1" });
    await page.getByPlaceholder("Search All Rows").fill("c0 > 70 and c0 <= 100");
    await hasRows("9", "10", "11");
    await header.click();
    await page.getByText("Sorted by c1, ascending").waitFor();
    // As a text, “r10 c1” comes before “r8 c1”.
    await hasRows("11", "9", "10");
    await header.click();
    await page.getByText("Sorted by c1, descending").waitFor();
    await hasRows("10", "9", "11");
    await header.click();
    await hasRows("9", "10", "11");
  });

  it("switches the meaning of its search, adds the value of a cell, and exports the matches", async () => {
    await open(tableOf(100, columnsOf(5)));
    const { page } = panel;
    const click = (name: string) => page.getByRole("button", { name, exact: true }).click();
    await page.getByPlaceholder("Search All Rows").fill("c3");
    await page.getByText("Found 0 in rows 1 to 100").waitFor();
    await click("Text");
    await page.getByText("Found 66 in rows 1 to 100").waitFor();
    conversation.receive({ type: "cell", action: "filter", row: 4, column: 1 });
    await page.getByText("Found 1 in rows 1 to 100").waitFor();
    assert.deepEqual(await panel.accessibility(), []);
    assert.partialDeepStrictEqual(await panel.kept(), {
      filter: "c3",
      meaning: "condition",
      conditions: ['c1 = "r4 c1"'],
    });
    await click("More Actions");
    await panel.picture("data-cell-filter");
    await page.getByRole("menuitem", { name: "Export…" }).click();
    await eventually(
      "the question",
      async () => copied.join(),
      (asked) => asked === '{"to":"export","rows":1,"offersWhole":true}',
    );
    await click('Remove “c1 = "r4 c1"”');
    await page.getByText("Found 66 in rows 1 to 100").waitFor();
    await click("Condition");
    await page.getByText("Found 0 in rows 1 to 100").waitFor();
  });

  it("shows the progress of a sort and cancels it, and does not sort when a column is resized", async () => {
    await open(tableOf(100_000_000, columnsOf(5)));
    await panel.page.locator(".column-edge").first().click();
    await panel.page.getByRole("columnheader", { name: "c0" }).click();
    await panel.page.getByText(/Sorting: [1-9][\d,]+ of 100,000,000 rows read/).waitFor();
    assert.equal(await panel.page.locator("[aria-sort]").getAttribute("aria-sort"), "ascending");
    await panel.page.getByRole("button", { name: "Cancel" }).click();
    await sees("r0 c1");
    assert.equal(await panel.page.locator("[aria-sort]").count(), 0);
  });

  const groups = () => panel.page.getByRole("grid", { name: "Groups" }).locator("tbody tr").allInnerTexts();

  it("counts by a column with the keyboard, shows the rows of a group, and returns without reading", async () => {
    const statuses = ["PAID", "PAID", "BUSY", null, "PAID"];
    const rows = Array.from({ length: 1_000 }, (_, n) => [n, statuses[n % 5] ?? null]);
    let reads = 0;
    await open({
      ...tableOf(rows.length, columnsOf(2)),
      rows: async (first, limit) => {
        reads++;
        return { rows: rows.slice(first, first + limit), end: first + limit >= rows.length, coverage: coverageOf(0) };
      },
    });
    await panel.page.getByPlaceholder("Search All Rows").fill("c0 < 500");
    await press("Enter");
    await panel.page.getByText("Found 200").waitFor();
    await press("ArrowRight", "Alt+ArrowDown");
    await panel.picture("data-count-menu");
    await press("Enter");
    await panel.page.getByText(/^500 items in 3 groups$/).waitFor();
    const expected = ["PAID 300 60.0%", "BUSY 100 20.0%", "null 100 20.0%"];
    assert.deepEqual(
      (await groups()).map((row) => row.replace(/\s+/g, " ")),
      expected,
    );
    for (const theme of ["light", "dark"] as const) {
      await panel.theme(theme);
      assert.deepEqual(await panel.accessibility(), [], theme);
      await panel.picture(`data-count-${theme}`);
    }
    await press("ArrowDown", "Enter");
    await panel.page.getByText("Found 100 in rows 1 to 1,000").waitFor();
    assert.deepEqual((await panel.page.locator("td.data-cell").allInnerTexts()).slice(0, 4), [
      "2",
      "BUSY",
      "7",
      "BUSY",
    ]);
    await panel.picture("data-count-group");
    const before = reads;
    await press("Enter");
    await panel.page.getByRole("grid", { name: "Groups" }).waitFor();
    await press("Shift+F10", "ArrowDown", "Enter");
    await eventually(
      "the copy",
      async () => copied.join(),
      (value) => value === "c1,count,share\r\nBUSY,100,0.2\r\n",
    );
    assert.equal(reads, before);
    await panel.page.getByRole("button", { name: "Remove “Count by c1”" }).click();
    await panel.page.getByText("Found 200").waitFor();
  });

  it("stops a count, which is then partial, and counts again after a reload", async () => {
    await open(tableOf(100_000_000, columnsOf(5)));
    await panel.page.getByRole("columnheader", { name: "c1" }).hover();
    await panel.page.getByRole("button", { name: "Actions for c1" }).click();
    await panel.page.getByRole("menuitem", { name: "Only Duplicates" }).click();
    await panel.page.getByText(/[1-9][\d,]+ items so far\s*· [\d,]+ of 100,000,000 rows read/).waitFor();
    await panel.picture("data-counting");
    await panel.page.getByRole("button", { name: "Stop" }).click();
    await panel.page.getByText("No duplicates in the part that was counted.").waitFor();
    await panel.page.getByText(/^Partial count/).waitFor();
    const kept = await panel.kept();
    conversation.dispose();
    await panel.close();
    await open(tableOf(100, columnsOf(5)), { kept }, "No duplicates: every value of c1 occurs once.");
  });

  it("keeps the active cell in sight when the details open beside it", async () => {
    await open(tableOf(1_000, columnsOf(12)));
    await sees("r0 c1");
    await press("ArrowDown", "End", "Enter");
    await panel.page.locator(".code", { hasText: '"c11": "r1 c11"' }).waitFor();
    const covered = `document.querySelector("td.active").getBoundingClientRect().right - document.querySelector(".details").getBoundingClientRect().left`;
    assert.ok((await panel.page.evaluate<number>(covered)) <= 0);
  });

  it("fits a column to digits that are wider on the page than on a canvas", async () => {
    const id = "1700000000000-11111";
    const rows = async () => ({ rows: [[id, "last"]], end: true, coverage: coverageOf(0) });
    // The spacing stands in for the tabular digits of fonts such as Inter, which a machine may lack.
    await open({ ...tableOf(1, columnsOf(2)), rows }, { style: "body { letter-spacing: 2px }" });
    await sees(id);
    const cell = panel.page.locator("td.data-cell > .text", { hasText: id });
    assert.equal(await cell.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth), 0);
  });

  it("is where it was after a reload of the window", async () => {
    await open(tableOf(1_000, columnsOf(6)), { kept: { row: 700, column: 1 } });
    await active("r700 c1");
  });

  it("can be read in every theme, and by a screen reader", async () => {
    await open(tableOf(1_000, columnsOf(9)));
    await sees("r0 c1");
    await press("ArrowDown", "ArrowDown", "ArrowRight", "Enter");
    await panel.page.locator(".code", { hasText: '"c1": "r2 c1"' }).waitFor();
    for (const theme of ["light", "dark", "hc-light", "hc-dark"] as const) {
      await panel.theme(theme);
      assert.deepEqual(await panel.accessibility(), [], theme);
      await panel.picture(`data-view-${theme}`);
    }
  });
});
