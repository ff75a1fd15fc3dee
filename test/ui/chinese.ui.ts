// @needs redis kafka hdfs

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../support/eventually";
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
    for (const name of ["HDFS", "Redis", "Kafka"]) {
      const view = await workbench.view(name);
      await view.expand("local");
      await eventually(
        `a row below the connection to ${name}`,
        () => view.rows(),
        (rows) => rows.some(({ level }) => level === 2),
      );
    }
  });

  it("translates the titles of views and the descriptions of rows", async () => {
    const profiles = await workbench.view("配置");
    assert.match((await profiles.find(["local"])).description, /\p{Script=Han}/u);
    const redis = await workbench.view("Redis");
    await redis.expand("local", "db0");
    assert.match((await redis.find(["local", "db0"])).description, /\p{Script=Han}/u);
    await workbench.picture("sidebar-zh-cn");
  });
});
