// @needs redis @gate

import assert from "node:assert/strict";
import { mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { packCopy } from "../support/vsix";
import { writer } from "../systems/redis/own-server";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";

const KEY = "vsix-greeting";

describe("the vsix, installed outside the checkout", () => {
  const { redis } = servers();
  const client = writer(redis, 0);
  let work: string;
  let workbench: OpenedWorkbench;

  before(async () => {
    await client.set(KEY, "hello");
    work = mkdtempSync(join(tmpdir(), "cluster-observer-vsix-"));
    const extension = join(work, "cluster-observer.vsix");
    renameSync(await packCopy(join(work, "source")), extension);
    rmSync(join(work, "source"), { recursive: true });
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${redis.port}` }];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", connections }],
      "workbench.hover.delay": 600_000,
    };
    workbench = await openWorkbench({ settings, extension });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.del(KEY);
    client.disconnect();
    rmSync(work, { recursive: true, force: true });
  });

  it("browses a server and opens a value", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("shop", "db0");
    await workbench.openDocument(view, ["shop", "db0", KEY]);
    assert.equal(await workbench.editorText("hello"), "hello");
  });
});
