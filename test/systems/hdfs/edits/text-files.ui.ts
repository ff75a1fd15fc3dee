// @needs hdfs @window:mixed

import assert from "node:assert/strict";
import { SUPERUSER } from "../../../../dev/servers/hdfs-configuration";
import { servers } from "../../../../dev/servers/shared";
import { dfsOf } from "../../../../dev/servers/toolbox/toolbox";
import { screenshotOnFailure } from "../../../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../../../workbench/shared-window";
import type { TreeView } from "../../../workbench/tree-view";
import { Files } from "../files";

const TOP = "conf";

// VS Code decides on byte order marks, line endings and conflicts, so only a window can show them.
describe("text files of HDFS in the workbench", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  let workbench: SharedWorkbench;
  let view: TreeView;
  const cat = (name: string) => dfsOf(hdfs, ["-cat", `/${TOP}/${name}`]);
  const append = async (typed: string) => {
    await workbench.clickEditor();
    await workbench.page.keyboard.press("Control+End");
    await workbench.page.keyboard.type(typed);
  };
  const save = () => workbench.page.keyboard.press("Control+S");

  before(async () => {
    await files.write([TOP, "older.txt"], Buffer.from("older"));
    await files.write([TOP, "rates.csv"], Buffer.from("\ufeffid,rate\r\n1,0.5\r\n"));
    await files.write([TOP, "latin.txt"], Buffer.from("un café au lait, et deux croissants", "latin1"));
    const connections = [{ system: "hdfs", url: hdfs.url, user: SUPERUSER }];
    const settings = { "clusterObserver.profiles": [{ name: "shop", access: "edit", connections }] };
    workbench = await useSharedWindow({ settings });
    view = await workbench.view("HDFS", { alone: true });
    await view.expand("shop", TOP);
  });
  afterEach(screenshotOnFailure(() => workbench));
  after(async () => {
    await workbench?.close();
    await files.remove(TOP);
  });

  it("keeps the byte order mark and CRLF, and shows the earlier text after Undo", async () => {
    await workbench.openDocument(view, ["shop", TOP, "rates.csv"]);
    await append("2,7\n");
    await save();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("hdfs-save");
    assert.match(await workbench.dialog("Save"), /Line 3: \(absent\) → 2,7\n/);
    await workbench.dismiss("rates.csv was saved");
    assert.equal(await cat("rates.csv"), "\ufeffid,rate\r\n1,0.5\r\n2,7\r\n");
    await workbench.runCommand("Cluster Observer: Undo an Edit…", `/${TOP}/rates.csv was saved.`);
    await workbench.dialog("Undo");
    await workbench.dismiss("Restored the earlier text");
    await workbench.page.locator(".monaco-editor .view-line", { hasText: "2,7" }).waitFor({ state: "detached" });
    assert.equal(await cat("rates.csv"), "\ufeffid,rate\r\n1,0.5\r\n");
  });

  it("opens a new file, and saves it twice", async () => {
    await view.menu(["shop", TOP], "New File…");
    await workbench.quickInput.answer("new.txt");
    await workbench.dialog("Create File");
    await workbench.dismiss("new.txt was created");
    for (const line of ["1\n", "2\n"]) {
      await append(line);
      await save();
      await workbench.dialog("Save");
      await workbench.dismiss("new.txt was saved");
    }
    assert.equal(await cat("new.txt"), "1\n2\n");
  });

  it("reports a conflict with an older file that was moved to the path", async () => {
    await append("3");
    await files.remove(TOP, "new.txt");
    await dfsOf(hdfs, ["-mv", `/${TOP}/older.txt`, `/${TOP}/new.txt`]);
    await save();
    await workbench.dismiss("newer", "Compare");
    await workbench.page.locator(".monaco-diff-editor").first().waitFor();
    assert.equal(await cat("new.txt"), "older");
    await workbench.runCommand("File: Revert File");
  });

  it("says why a file in another encoding is read-only", async () => {
    await view.menu(["shop", TOP, "latin.txt"], "Edit…");
    await workbench.notification("It is not UTF-8 text");
    await workbench.picture("hdfs-read-only");
    await workbench.dismiss("It is not UTF-8 text");
  });
});
