// @needs hdfs @window:mixed

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { dfsOf } from "../../dev/servers/toolbox/toolbox";
import { eventually } from "../support/eventually";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const TOP = "exports";

// Changes data from the tree, with questions and confirmation. Rows that cannot be changed offer no edits.
describe("edits in the workbench", () => {
  const { hdfs } = servers();
  const dfs = (...args: string[]) => dfsOf(hdfs, args);
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    await dfs("-mkdir", "-p", `/${TOP}`);
    await dfs("-chmod", "777", `/${TOP}`);
    writeFileSync(join(WORKSPACE, "orders.csv"), "1,2\n");
    await dfs("-put", join(WORKSPACE, "orders.csv"), `/${TOP}/orders.csv`);
    const profile = (name: string, more: object) => ({
      name,
      ...more,
      connections: [{ system: "hdfs", url: hdfs.url, user: "hadoop" }],
    });
    const profiles = [
      profile("looks", { color: "blue" }),
      profile("shop", { color: "red", access: "edit", production: true }),
    ];
    const settings = { "clusterObserver.profiles": profiles };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("HDFS", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await dfs("-rm", "-r", "-f", "-skipTrash", `/${TOP}`);
  });

  it("offers no change in a profile that observes, and a download", async () => {
    await view.expand("looks");
    const entries = await view.entries("looks", TOP);
    assert.ok(entries.includes("Download…"), entries.join());
    assert.deepEqual(
      entries.filter((entry) => /New|Rename|Move|Permission|Upload|Delete/.test(entry)),
      [],
    );
    await view.collapse("looks");
  });

  it("saves a directory, and asks before it replaces what is here", async () => {
    const saved = join(WORKSPACE, TOP, "orders.csv");
    const download = async () => {
      await view.menu(["looks", TOP], "Download…");
      await workbench.quickInput.asks("Download: Destination folder");
      // The dialog completes the typed path, and may insert its own folder while it loads.
      const stays = async () => {
        await workbench.page.waitForTimeout(1_000);
        return (await workbench.quickInput.text()) === `${WORKSPACE}/`;
      };
      await repeatUntil("typing the destination folder", () => workbench.quickInput.type(`${WORKSPACE}/`), stays);
      await workbench.quickInput.widget.getByRole("button", { name: "Destination folder" }).click();
    };
    await view.expand("looks");
    await download();
    await workbench.dismiss("was saved as");
    assert.equal(readFileSync(saved, "utf8"), "1,2\n");
    writeFileSync(saved, "mine");
    await download();
    assert.match(await workbench.dialog("Cancel"), /and replace .*orders\.csv\?/);
    assert.equal(readFileSync(saved, "utf8"), "mine");
    await download();
    await workbench.dialog("Download and Replace");
    await workbench.dismiss("was saved as");
    assert.equal(readFileSync(saved, "utf8"), "1,2\n");
    await view.collapse("looks");
  });

  it("makes a directory after the profile's name was typed, and shows it", async () => {
    await view.expand("shop", TOP);
    const entries = await view.entries("shop", TOP);
    assert.ok(entries.includes("Upload Files…"), entries.join());
    await view.menu(["shop", TOP], "New Directory…");
    await workbench.quickInput.asks("New Directory: Name");
    await workbench.quickInput.answer("报告 100%");
    const said = await workbench.dialog("Create Directory");
    assert.match(said, /Create the directory \/exports\/报告 100%\?/);
    assert.match(said, /shop › HDFS/);
    await workbench.quickInput.answer("shop");
    await view.find(["shop", TOP, "报告 100%"]);
    assert.match(await dfs("-ls", `/${TOP}`), /报告 100%/);
    await workbench.picture("edits-directory");
  });

  it("uploads what is dropped onto a directory", async () => {
    writeFileSync(join(WORKSPACE, "returns.csv"), "3,4\n");
    const { page, quickInput } = workbench;
    await workbench.openFile(WORKSPACE, "returns.csv");
    const tab = page.locator('.tabs-container .tab[data-resource-name="returns.csv"]');
    await tab.dragTo(await view.row("shop", TOP));
    assert.doesNotMatch(await workbench.dialog("Show Details"), /hidden file/);
    assert.match(await workbench.dialog("Upload"), /returns\.csv \(4 B\) to \/exports\?.*hidden file.*shop › HDFS/s);
    await quickInput.answer("shop");
    await view.find(["shop", TOP, "returns.csv"]);
    assert.equal(await dfs("-cat", `/${TOP}/returns.csv`), "3,4\n");
  });

  it("renames, and does nothing when it is not confirmed", async () => {
    await view.menu(["shop", TOP, "orders.csv"], "Rename…");
    await workbench.quickInput.answer("orders-2025.csv");
    await workbench.dialog("Cancel");
    assert.match(await dfs("-ls", `/${TOP}`), /orders\.csv/);
    await view.menu(["shop", TOP, "orders.csv"], "Rename…");
    await workbench.quickInput.answer("orders-2025.csv");
    await workbench.dialog("Rename");
    await workbench.quickInput.answer("shop");
    await view.find(["shop", TOP, "orders-2025.csv"]);
    assert.doesNotMatch(await dfs("-ls", `/${TOP}`), /orders\.csv/);
  });

  it("says why something cannot be done", async () => {
    await view.menu(["shop", TOP], "New Directory…");
    await workbench.quickInput.answer("orders-2025.csv");
    await workbench.dismiss("orders-2025.csv");
  });

  it("deletes to the trash", async () => {
    await view.menu(["shop", TOP, "orders-2025.csv"], "Delete…");
    await workbench.quickInput.asks(`Delete: /${TOP}/orders-2025.csv`);
    await workbench.quickInput.pick("To the trash");
    const box = workbench.page.locator(".monaco-dialog-box");
    await box.waitFor();
    await workbench.picture("edits-question");
    await workbench.dialog("Move to Trash");
    await workbench.quickInput.answer("shop");
    await eventually(
      "the file to be gone",
      async () => (await view.rows()).map(({ label }) => label),
      (labels) => !labels.includes("orders-2025.csv"),
    );
    assert.match(await dfs("-ls", "-R", "/user/hadoop/.Trash"), /exports\/orders-2025\.csv/);
  });
});
