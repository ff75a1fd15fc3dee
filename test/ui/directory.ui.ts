// @needs hdfs @window:mixed

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Files } from "../systems/hdfs/files";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const TOP = "disk-usage";
const LAKE = "directory-lake";
const CLICKS = [LAKE, "clicks"];
const DAYS = ["day=2026-12-29", "day=2026-12-30", "day=2026-12-31"] as const;

describe("the page of a directory", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    await files.write([TOP, "logs", "app.log"], Buffer.alloc(300_000), { replication: "3" });
    await files.write([TOP, "shop", "orders", "part-0"], Buffer.alloc(900_000));
    await files.write([TOP, "shop", "payroll", "2026.csv"], Buffer.alloc(10));
    await files.write([TOP, "readme.txt"], Buffer.alloc(2_000));
    await files.set("SETPERMISSION", [TOP, "shop", "payroll"], { permission: "700" });
    const parquet = readFileSync(join(__dirname, "../../dev/shop/warehouse/customers.parquet"));
    for (const [index, day] of DAYS.entries())
      for (let part = index; part < DAYS.length; part++)
        await files.write([...CLICKS, day, `part-${part}.parquet`], parquet);
    await files.set("SETTIMES", [...CLICKS, DAYS[0]], { modificationtime: `${Date.UTC(2020, 0, 2)}` });
    await files.mkdir(...CLICKS, DAYS[2], "_temporary");
    await files.set("SETQUOTA", CLICKS, { namespacequota: "20" });
    const connections = [{ system: "hdfs", url: hdfs.url, user: "stranger" }];
    const settings = { "clusterObserver.profiles": [{ name: "mine", connections }] };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await files.remove(TOP);
    await files.remove(LAKE);
  });

  const shows = (...names: string[]) => panel.has(`${names}`, (rows) => `${rows.map(([name]) => name)}` === `${names}`);
  const row = (name: string) =>
    panel.frame.locator("main .list tbody tr").filter({ has: panel.frame.getByText(name, { exact: true }) });
  /** Sizes and warnings move the rows until all are measured. */
  const waitForFinalRow = async (name: string) => {
    await row(name).waitFor();
    await panel.frame.locator(".extent", { hasText: /Measured|Listed/ }).waitFor({ state: "detached" });
  };
  const press = async (name: string, action: string) => {
    await waitForFinalRow(name);
    await row(name).hover();
    await row(name).getByRole("button", { name: action }).click();
  };

  it("lists the biggest first, and names the closed directory", async () => {
    const view = await workbench.view("HDFS", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", TOP], "Disk Usage…");
    await shows("shop", "logs", "readme.txt");
    await row("≥ 879 KB").getByText(`Permission denied to read /${TOP}/shop/payroll.`).waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("disk-usage");
  });

  it("goes into a directory and up in the same tab, without measuring again until Refresh", async () => {
    await panel.frame.getByRole("textbox", { name: "Filter by name", exact: true }).fill("shop");
    await shows("shop");
    await press("shop", "Open Directory");
    await shows("orders", "payroll");
    assert.equal(await workbench.page.getByRole("tab", { name: /^Directory/ }).count(), 1);
    await files.mkdir(TOP, "new");
    await panel.button(TOP).click();
    await shows("shop", "logs", "readme.txt");
    await panel.button("Refresh Now").click();
    await shows("shop", "logs", "readme.txt", "new");
  });

  it("shows a row in the tree", async () => {
    await press("shop", "Open Directory");
    await shows("orders", "payroll");
    await press("orders", "Show in Tree");
    await workbench.page.locator(".monaco-list-row.selected", { hasText: "orders" }).waitFor();
  });

  it("opens at the root from the palette", async () => {
    await workbench.runCommand("View: Close Editor");
    await workbench.runCommand("HDFS: Disk Usage…");
    await waitForFinalRow(TOP);
    await row(TOP).locator("td:not(.check-cell)").first().click();
    await panel.frame.locator("section.details").getByText("≥ 1.1 MB (1,202,000 bytes)").waitFor();
    assert.equal(await panel.frame.locator(".heading-path").count(), 0);
  });

  const selectTab = (name: RegExp) => panel.frame.getByRole("tab", { name }).click();
  const showsLastDay = async () => {
    await panel.frame.locator(".tools-end", { hasText: /\b60 / }).waitFor();
    assert.equal(await panel.frame.locator(".filter input").inputValue(), "day = 2026-12-31");
  };

  it("describes a partitioned table, and sorts it by time", async () => {
    await press(LAKE, "Open Directory");
    await press("clicks", "Open Directory");
    await shows(...DAYS);
    const facts = /Parquet.*in 6 files3 partitions by day, 2026-12-29 to 2026-12-31Last written.*Name quota 55% used/;
    await panel.frame.locator("header", { hasText: facts }).waitFor();
    await row(DAYS[2]).getByText("A job has not finished here").waitFor();
    const header = panel.frame.getByRole("columnheader", { name: "Modified" });
    await header.click();
    await shows(...DAYS.toReversed());
    await workbench.picture("directory");
  });

  it("has the rows and the fields of that table in further tabs", async () => {
    await selectTab(/^Rows/);
    await panel.frame.locator(".data-row .data-cell").first().waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("directory-rows");
    await panel.frame.locator(".filter input").fill("day = 2026-12-31");
    await showsLastDay();
    await selectTab(/^Fields/);
    await panel.frame.getByText(/^Fields of the matches: [\d,]+ rows$/).waitFor();
    await panel.frame.getByRole("button", { name: "day", exact: true }).click();
    await panel.frame.locator(".field-details", { hasText: /In all 6 files.*from 2026-12-29 to 2026-12-31/ }).waitFor();
    await workbench.picture("directory-fields");
    await selectTab(/^Rows/);
    await showsLastDay();
  });

  it("keeps its directory, tab and filter behind another editor, and over a reload", async () => {
    await workbench.runCommand("File: New Untitled Text File");
    await workbench.runCommand("View: Close Editor");
    await showsLastDay();
    await workbench.reload();
    await workbench.page.getByRole("tab", { name: /^Directory: clicks/ }).waitFor();
    await showsLastDay();
  });

  it("lists the files that are being written", async () => {
    const body = new PassThrough();
    const writing = files.write([...CLICKS, DAYS[2], "late.log"], body);
    body.write("unfinished");
    try {
      await eventually(async () => assert.ok((await files.names(...CLICKS, DAYS[2])).includes("late.log")));
      await panel.frame.locator(".heading-buttons").getByRole("button").last().click();
      await panel.frame.getByRole("menuitem", { name: "List Open Files" }).click();
      await shows(`${DAYS[2]}/late.log`);
      await workbench.picture("directory-open-files");
    } finally {
      body.end();
      await writing;
    }
  });
});
