// @needs redis kafka hdfs

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packCopy } from "../support/vsix";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { localSettings } from "./local-profile";

describe("the packaged extension in Chinese", () => {
  let work: string;
  let workbench: OpenedWorkbench;

  before(async () => {
    work = mkdtempSync(join(tmpdir(), "cluster-observer-vsix-"));
    workbench = await openWorkbench({ settings: localSettings(), locale: "zh-cn", extension: await packCopy(work) });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    rmSync(work, { recursive: true, force: true });
  });

  it("lists the contents of HDFS, Redis and Kafka", async () => {
    const view = await workbench.view("Cluster Observer");
    for (const path of [
      ["HDFS", "user"],
      ["Redis", "db0"],
      ["Kafka", "主题"],
    ]) {
      await view.expand(...path.slice(0, 1));
      await view.find(path);
    }
  });

  it("translates the view's buttons, and the labels and descriptions of rows", async () => {
    const view = await workbench.view("Cluster Observer");
    const [overview] = await view.rows();
    const [button] = await view.buttons();
    const database = await view.find(["Redis", "db0"]);
    for (const text of [button, overview?.label, overview?.description, database.description])
      assert.match(text ?? "", /\p{Script=Han}/u);
    await workbench.picture("sidebar-zh-cn");
  });
});
