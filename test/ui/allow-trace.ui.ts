// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../support/eventually";
import { evictByUse } from "../systems/redis/evict-by-use";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

describe("“Always for This Connection” in a search", () => {
  let server: OwnServer;
  const settingsWith = (fields: object) => ({
    "clusterObserver.profiles": [
      { name: "team", search: ["redis/0"], connections: [{ system: "redis", url: server.url, ...fields }] },
    ],
  });
  let workbench: SharedWorkbench;

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    await evictByUse(client);
    await client.set("cart:7", "O-700099");
    await client.quit();
    workbench = await useSharedWindow({ workspaceSettings: settingsWith({}) });
  });

  afterEach(screenshotOnFailure(() => workbench));
  after(async () => {
    await workbench?.close();
    await server?.stop();
  });

  async function findOrder(): Promise<void> {
    await workbench.runCommand("Cluster Observer: Find Everywhere…");
    await workbench.quickInput.asks("Find Everywhere");
    await workbench.quickInput.answer("O-700099");
    await workbench.quickInput.says("db0");
    await workbench.quickInput.accept();
  }

  it("continues, writes the field to a workspace's profile, and asks nothing after a restart", async () => {
    const panel = new SearchPanel(workbench);
    const view = await workbench.view("Redis", { alone: true });
    await Promise.all([view.expand("team"), workbench.dialog("Allow")]);
    await findOrder();
    await panel.button("Always for This Connection").waitFor();
    await workbench.picture("search-trace");
    await panel.button("Always for This Connection").click();
    await panel.has("the order", (rows) => rows.length === 1);
    const written = await eventually(
      "the field",
      async () => readFileSync(join(WORKSPACE, ".vscode", "settings.json"), "utf8"),
      (settings) => settings.includes("allowTrace"),
    );
    assert.deepEqual(JSON.parse(written), settingsWith({ allowTrace: true }));
    await workbench.runCommand("View: Close All Editors");
    await workbench.restartExtension();
    await findOrder();
    await panel.has("the order", (rows) => rows.length === 1);
  });
});
