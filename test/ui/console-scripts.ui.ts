// @needs own:redis conda @window:standalone

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fetchFromConda } from "../../dev/servers/conda";
import { LIBS } from "../../dev/servers/folders";
import { redisCli } from "../../dev/servers/redis";
import { type OwnServer, ownServer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { LagPanel } from "./lag-panel";

const FILE = join(WORKSPACE, "append.lua");
const SOURCE = `-- Appends an event.
while ARGV[1] == "forever" do end
redis.call("ARINSERT", KEYS[1], ARGV[1])
return "has " .. redis.call("ARCOUNT", KEYS[1])
`;

describe("a Lua file", () => {
  let server: OwnServer;
  let workbench: SharedWorkbench;

  before(async () => {
    const folder = await fetchFromConda(LIBS, { name: "redis-server", version: "8.8" });
    server = await ownServer([], "redis-8", join(folder, "bin", "redis-server"));
    const profiles = [{ name: "dev", access: "edit", connections: [{ system: "redis", url: server.url }] }];
    const settings = { "clusterObserver.profiles": profiles, "clusterObserver.timeout": 600 };
    writeFileSync(FILE, SOURCE);
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await server?.stop();
  });

  const waitForResponse = (hasText: string) =>
    workbench.page.locator('.monaco-editor[data-uri^="cluster-responses:"] .view-lines', { hasText }).waitFor();
  const start = () =>
    workbench.page.locator(".editor-actions").getByRole("button", { name: "Run Lua Script…" }).click();

  it("runs with keys and arguments in a chosen database, after one confirmation", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("View: Show Explorer");
    await workbench.page.locator(".explorer-item", { hasText: "append.lua" }).click();
    await workbench.editorText("Appends an event");
    await start();
    await quickInput.asks("Run append.lua in dev › redis › db0");
    await quickInput.press("Select Target…");
    await quickInput.says("The number of the database");
    await quickInput.answer("2");
    await quickInput.asks("Run append.lua in dev › redis › db2");
    await quickInput.type('events , "订单 paid"');
    await quickInput.says('ARGV[1] = "订单 paid"');
    await workbench.picture("lua-input");
    await quickInput.accept();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("lua-plan");
    assert.match(await workbench.dialog("Run"), /cannot be undone.*cannot tell/s);
    await waitForResponse('"has 1"');
    assert.equal(await redisCli(server, ["-n", "2", "ARGET", "events", "0"]), "订单 paid\n");
  });

  it("remembers its input, and is stopped by Cancel", async () => {
    await start();
    await workbench.quickInput.says("KEYS[1] = events");
    await workbench.quickInput.answer("events , forever");
    await workbench.dialog("Run");
    const progress = workbench.page.locator(".notification-toast", { hasText: "A script is running" });
    await progress.waitFor();
    await workbench.picture("lua-running");
    await progress.getByRole("button", { name: "Cancel" }).click();
    await waitForResponse("The script was stopped");
    assert.equal(await redisCli(server, ["-n", "2", "ARCOUNT", "events"]), "1\n");
  });

  it("runs with its last input on Ctrl+Enter, and without the question once that is turned off", async () => {
    await start();
    await workbench.quickInput.answer("events , again");
    await workbench.dialog("Always Run in This Workspace");
    await waitForResponse('"has 2"');
    await workbench.page.keyboard.press("ControlOrMeta+Enter");
    await waitForResponse('"has 3"');
    assert.equal(await redisCli(server, ["-n", "2", "ARGET", "events", "2"]), "again\n");
  });

  it("has written an array, which a click opens", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("dev", "db2");
    await workbench.openDocument(view, ["dev", "db2", "events"]);
    await workbench.editorText("ARGETRANGE events 0 99");
    await workbench.picture("lua-array");
  });

  it("has written a key, which Go to Key finds by a part of its name", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.runCommand("Redis: Go to Key…");
    await workbench.quickInput.asks("Redis: Go to Key…");
    await workbench.quickInput.answer("2/vent");
    await workbench.editorText("ARGETRANGE events 0 99");
  });

  it("has written no job, so the palette has no commands for jobs", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Redis: Consumer Lag");
    await new LagPanel(workbench).frame
      .getByText(/^No .* was found/)
      .first()
      .waitFor();
    await workbench.openPalette();
    await quickInput.type(">Redis: Re");
    await quickInput.says("Redis: Rename Key");
    assert.ok(!(await quickInput.choices()).includes("Redis: Retry Failed Jobs…"));
    await quickInput.cancel();
  });
});
