// @needs hdfs @window:mixed

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { Files } from "../systems/hdfs/files";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const TOP = "disk-usage";

describe("the Disk Usage panel", () => {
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
    const connections = [{ system: "hdfs", url: hdfs.url, user: "stranger" }];
    const settings = { "clusterObserver.profiles": [{ name: "mine", connections }] };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await files.remove(TOP);
  });

  const shows = (...names: string[]) => panel.has(`${names}`, (rows) => `${rows.map(([name]) => name)}` === `${names}`);
  const row = (name: string) => panel.frame.locator("main .list tbody tr").filter({ hasText: name });
  const press = async (name: string, action: string) => {
    await row(name).hover();
    await row(name).getByRole("button", { name: action }).click();
  };

  it("lists the biggest first, and names the closed directory", async () => {
    const view = await workbench.view("HDFS", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", TOP], "Disk Usage…");
    await shows("shop/", "logs/", "readme.txt");
    await row("≥ 879 KB").getByText(`Permission denied to read /${TOP}/shop/payroll.`).waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("disk-usage");
  });

  it("goes into a directory and up in the same tab, without measuring again until Refresh", async () => {
    await panel.frame.getByRole("textbox", { name: "Filter", exact: true }).fill("shop");
    await shows("shop/");
    await press("shop/", "Open Directory");
    await shows("orders/", "payroll/");
    assert.equal(await workbench.page.getByRole("tab", { name: /^Disk Usage/ }).count(), 1);
    await files.mkdir(TOP, "new");
    await panel.button("Go Up").click();
    await shows("shop/", "logs/", "readme.txt");
    await panel.button("Refresh Now").click();
    await shows("shop/", "logs/", "readme.txt", "new/");
  });

  it("stays in its directory over a reload, and shows a row in the tree", async () => {
    await press("shop/", "Open Directory");
    await shows("orders/", "payroll/");
    await workbench.reload();
    await shows("orders/", "payroll/");
    await workbench.page.getByRole("tab", { name: /^Disk Usage: shop/ }).waitFor();
    await press("orders/", "Show in Tree");
    await workbench.page.locator(".monaco-list-row.selected", { hasText: "orders" }).waitFor();
  });

  it("opens at the root from the palette", async () => {
    await workbench.runCommand("View: Close Editor");
    await workbench.runCommand("HDFS: Disk Usage…");
    await row(`${TOP}/`).locator("td").first().click();
    await panel.frame.locator("section.details").getByText("≥ 1.1 MB (1,202,000 bytes)").waitFor();
    assert.equal(await panel.button("Go Up").count(), 0);
  });
});
