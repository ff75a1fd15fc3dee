// @needs nothing @window:standalone

import assert from "node:assert/strict";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { saveLakeTable } from "../decoders/tables/lake-tables";
import { eventually } from "../support/eventually";
import { assertAccessible } from "../workbench/accessibility";
import { chooseFromMenu } from "../workbench/pointer";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";

const ROWS = 150_000;
const vectors = join(__dirname, "../decoders/vectors/tables");

// Files of this machine, opened as VS Code opens any file.
describe("data files as tables", () => {
  let workbench: SharedWorkbench;

  before(async () => {
    copyFileSync(join(vectors, "zlib.orc"), join(WORKSPACE, "orders.orc"));
    const rows = Array.from({ length: ROWS }, (_, n) => `{"id":${n},"sku":"P-${n * 7}","tags":["a",${n}]}`);
    writeFileSync(join(WORKSPACE, "events.jsonl"), `${rows.join("\n")}\n`);
    writeFileSync(join(WORKSPACE, "stock"), "Stock report\n\nitem;price\nGröße 1;2,50\nCafé;4,00\n", "latin1");
    writeFileSync(join(WORKSPACE, "joined.csv"), "city;amount\nBonn;1.200\ncity;amount\nBonn;12,50\n");
    writeFileSync(join(WORKSPACE, "plain.csv"), "city,amount\nBonn,1\nOslo,2\n");
    await saveLakeTable("iceberg-deletes", WORKSPACE);
    const settings = {
      "workbench.editorAssociations": { "*.jsonl": "clusterObserver.table", "*.csv": "clusterObserver.table" },
    };
    workbench = await useSharedWindow({ settings });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  const open = async (name: string) => {
    await workbench.openFile(WORKSPACE, name);
    await eventually(
      `the tab ${name}`,
      () => workbench.activeTab(),
      (tab) => tab === name,
    );
  };
  const frame = () => workbench.panelFrame();
  const numbers = async () =>
    (await frame().locator(".data-row .data-number").allInnerTexts()).map((number) => Number(number));
  const button = (name: string) => frame().getByRole("button", { name });
  const cell = (text: string) => frame().locator(".data-cell").filter({ hasText: text }).first();

  it("shows rows, nested values folded, and a row as a whole", async () => {
    await open("orders.orc");
    await frame()
      .locator(".heading-facts", { hasText: /^60 rows\s*17 columns/ })
      .waitFor();
    await eventually(async () => assert.deepEqual((await numbers()).slice(0, 3), [1, 2, 3]));
    await cell("order 7919").dblclick();
    await frame().locator(".code", { hasText: '"text": "order 7919"' }).waitFor();
    await workbench.picture("data-orc");
    await assertAccessible(frame());
    await frame().getByRole("tab", { name: "Fields" }).click();
    await frame().locator(".fields").getByText("decimal(30,2)").waitFor();
    await assertAccessible(frame());
    await workbench.picture("data-fields");
  });

  it("opens a folder of the Explorer as the current snapshot of its table", async () => {
    await workbench.page.getByRole("treeitem", { name: "iceberg-deletes" }).click({ button: "right" });
    await chooseFromMenu(workbench.page, "Open as Table");
    // Its delete file removes the first of two trips, which is in Oslo.
    await cell("上海").waitFor();
    assert.deepEqual(await numbers(), [1]);
  });

  it("opens a text file from the Explorer, and takes other options than the detected ones", async () => {
    const { page, quickInput } = workbench;
    await page.getByRole("treeitem", { name: "stock" }).click({ button: "right" });
    await chooseFromMenu(page, "Open as Table");
    await cell("Größe 1").waitFor();
    await frame().getByText("above the detected header").waitFor();
    await workbench.picture("data-text-detected");
    await button("Numbers: 1.234,5").click();
    await quickInput.pick("1,234.5");
    await button("Numbers: 1,234.5").waitFor();
    await button("Header Row: Line 3").click();
    await quickInput.pick("None");
    await cell("Stock report").waitFor();
  });

  it("hides the options of a text file that was detected without doubt, until they are asked for", async () => {
    await open("plain.csv");
    await cell("Bonn").waitFor();
    assert.equal(await button("Delimiter: Comma").count(), 0);
    await workbench.picture("data-text-plain");
    await button("More Actions").click();
    await frame().getByRole("menuitem", { name: "Text Options" }).click();
    await button("Delimiter: Comma").waitFor();
    await workbench.runCommand("View: Close Editor");
  });

  it("scrolls through all rows of a large file, and goes to one", async () => {
    await open("events.jsonl");
    await cell("P-7").waitFor();
    await frame().getByPlaceholder("Go to Row").fill(`${ROWS}`);
    await frame().getByPlaceholder("Go to Row").press("Enter");
    await cell(`P-${(ROWS - 1) * 7}`).waitFor();
    await frame()
      .locator(".heading-facts", { hasText: /^150,000 rows/ })
      .waitFor();
  });

  it("is at the same row after a reload of the window", async () => {
    await workbench.reload();
    await cell(`P-${(ROWS - 1) * 7}`).waitFor();
  });

  it("counts all matches of a search that has paused, and keeps its rows", async () => {
    await frame().getByPlaceholder("Search All Rows").fill("id >= 100000");
    await button("Count All").click();
    await frame().getByText("Found 200 in rows 1 to 100,200 · 50,000 in all").waitFor();
    assert.equal((await numbers())[0], 100_001);
    await workbench.picture("data-total");
  });

  it("offers to export the filtered rows or all, counts them by a column, and copies the groups", async () => {
    await frame().getByPlaceholder("Search All Rows").fill("id = 1 or id = 149999");
    await frame().getByText("Found 2 in rows 1 to 150,000").waitFor();
    assert.deepEqual(await numbers(), [2, 150_000]);
    await button("More Actions").click();
    await frame().getByRole("menuitem", { name: "Export…" }).click();
    const forms = workbench.page.locator(".quick-input-list .monaco-list-row");
    await forms.filter({ hasText: "CSV (Unfiltered, Unsorted)" }).waitFor();
    assert.match((await forms.allInnerTexts())[0] ?? "", /CSV\s*2 rows/);
    await workbench.picture("data-export");
    await workbench.page.keyboard.press("Escape");
    await frame().getByRole("columnheader", { name: "sku" }).hover();
    await button("Actions for sku").click();
    await frame().getByRole("menuitem", { name: "Count by This Column" }).click();
    await frame().getByText("2 items in 2 groups", { exact: true }).waitFor();
    await workbench.picture("data-count");
    await button("More Actions").click();
    await frame().getByRole("menuitem", { name: "Copy…" }).click();
    await workbench.page.locator(".quick-input-list .monaco-list-row", { hasText: /CSV\s*2 rows/ }).click();
    await workbench.clipboard("sku,count,share\r\nP-7,1,0.5\r\nP-1049993,1,0.5\r\n");
  });

  it("has kept the options of the text file over the reload, and saves them as a rule", async () => {
    const { page, quickInput } = workbench;
    await page.locator('.tab[data-resource-name="stock"]').click();
    await cell("Stock report").waitFor();
    await workbench.picture("data-text-chosen");
    await button("Remember as Rule…").click();
    await quickInput.asks();
    await quickInput.accept();
    await button("Remember as Rule…").waitFor({ state: "hidden" });
    await button("Header Row: None").waitFor();
    assert.match(
      readFileSync(join(WORKSPACE, ".vscode", "settings.json"), "utf8"),
      /stock": "csv\(header=none, decimal=point\)"/,
    );
  });

  it("names a repeated header above the groups of a count", async () => {
    await workbench.runCommand("View: Close All Editors");
    await open("joined.csv");
    await frame().getByRole("columnheader", { name: "city" }).hover();
    await button("Actions for city").click();
    await frame().getByRole("menuitem", { name: "Count by This Column" }).click();
    await frame().getByText("3 items in 2 groups", { exact: true }).waitFor();
    await frame()
      .getByText(/header.*row 2/i)
      .waitFor();
    await workbench.picture("data-count-hint");
  });
});
