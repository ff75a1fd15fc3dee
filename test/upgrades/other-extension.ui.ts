// @needs redis

import assert from "node:assert/strict";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { writer } from "../systems/redis/own-server";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { eventually } from "../workbench/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";

const KEY = "written-by-extension";

describe("a value that another extension writes", () => {
  const { redis } = servers();
  const client = writer(redis, 0);
  let workbench: OpenedWorkbench;

  before(async () => {
    await client.set(KEY, "hello");
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${redis.port}` }];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", access: "edit", connections }],
      "workbench.hover.delay": 600_000,
    };
    workbench = await openWorkbench({ settings, companion: join(__dirname, "other-extension") });
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("shop", "db0");
    await workbench.openDocument(view, ["shop", "db0", KEY]);
    await workbench.editorText("hello");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.del(KEY);
    client.disconnect();
  });

  const append = () => workbench.runCommand("Append to the Open Value");

  it("rejects the other extension's write if the user cancels", async () => {
    await append();
    await workbench.dialog("Cancel");
    await workbench.dismiss("Not appended");
    assert.equal(await client.get(KEY), "hello");
  });

  it("saves it if the user confirms, and updates the editor", async () => {
    await append();
    await workbench.dialog("Save");
    await workbench.editorText("hello!");
    assert.equal(await client.get(KEY), "hello!");
  });

  it("rejects it while the editor has unsaved changes, because it could be an auto-save", async () => {
    await workbench.clickEditor();
    await workbench.page.keyboard.insertText("?");
    await eventually(
      "unsaved changes",
      () => workbench.page.locator(".tab.active.dirty").count(),
      (count) => count === 1,
    );
    await append();
    await workbench.dismiss("Not appended");
    assert.equal(await client.get(KEY), "hello!");
  });
});
