// @needs redis @window:redis

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const DB = 12;

describe("a search of keys that others mention", () => {
  const { redis } = servers();
  const client = writer(redis, DB);
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` }];
    const settings = { "clusterObserver.profiles": [{ name: "shop", access: "edit", connections }] };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  beforeEach(async () => {
    await client.flushdb();
    await client.mset(Array.from({ length: 8 }, (_, at) => [`cache:page:${at}`, "html"]).flat());
    await client.multi().hset("app:settings", "prefix", "cache:*").rpush("queue:mail", "purge cache:page:7").exec();
    await workbench.runCommand("View: Close All Editors");
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("shop");
    await view.menu(["shop", `db${DB}`], "Search…");
    await panel.has("all keys", (rows) => rows.length === 10);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
  });

  const keeps = (keys: readonly string[]) =>
    eventually(async () => assert.deepEqual((await client.keys("*")).sort(), keys));
  async function pictureDialog(name: string, button: string): Promise<void> {
    await workbench.page.locator(".monaco-dialog-box").getByRole("button", { name: button, exact: true }).waitFor();
    await workbench.picture(name);
  }

  it("takes * for a wildcard until it is switched to text, and leads to the prefix", async () => {
    await panel.search("cache:*");
    await panel.button("Delete 8 Keys…").waitFor();
    await workbench.picture("key-pattern");
    await panel.button("Pattern").click();
    await panel.has("the literal text", (rows) => rows.length === 1 && rows[0]?.includes("app:settings") === true);
    await panel.search("*:pages:*");
    await panel.button("Search as Text").click();
    await panel.button("Match Key Names").waitFor();
    await panel.search("cache:page:*");
    await panel.button("Open Prefix “cache:page:”").click();
    await workbench.page.locator(".tab.active", { hasText: "cache:page:" }).waitFor();
    await panel.has("the keys of the prefix", (rows) => rows.length === 8);
  });

  it("opens the page of a hash that a text has found", async () => {
    await workbench.picture("key-table");
    await panel.search("settings");
    await panel.has("the hash", (rows) => rows.length === 1);
    await panel.frame.locator(".list tbody").getByText("hash", { exact: true }).dblclick();
    await workbench.page.locator(".tab.active", { hasText: "Key: app:settings" }).waitFor();
  });

  const waiting = () => workbench.page.locator(".statusbar-item", { hasText: "Waiting for a match" });

  it("follows keys that come and go, and reports a match while it is hidden", async () => {
    await panel.search("cache:page:*");
    await panel.button("Open Prefix “cache:page:”").click();
    // The page of the search has these rows, and this button, too.
    await panel.frame.getByText("Prefix in db12").waitFor();
    await panel.has("the keys of the prefix", (rows) => rows.length === 8);
    await panel.button("Live").click();
    await panel.button("Notify on Match").waitFor();
    await eventually(async () => {
      await client.set("cache:page:new", `${Date.now()}`);
      assert.ok(await panel.frame.getByText("cache:page:new").first().isVisible());
    });
    await client.del("cache:page:0", "cache:page:1");
    await panel.has("the remaining keys", (rows) => rows.length === 7);
    await panel.search("state = failed");
    await panel.has("no keys", (rows) => rows.length === 0);
    await panel.button("Notify on Match").click();
    await workbench.picture("prefix-live");
    await workbench.runCommand("View: Keep Editor");
    await workbench.runCommand("File: New Untitled Text File");
    await waiting().waitFor();
    await client.mset("cache:page:3", '{"state":"done"}', "cache:page:4", '{"state":"failed"}');
    await workbench.dismiss("New match for “state = failed” in shop › cache:page:: cache:page:4", "Show");
    await waiting().waitFor({ state: "hidden" });
  });

  it("reports a field of a hash that comes to match", async () => {
    await client.hset("app:settings", "a", '{"state":"failed"}', "b", '{"state":"new"}');
    await panel.search("settings");
    await panel.has("the hash", (rows) => rows.length === 1);
    await panel.frame.locator(".list tbody").getByText("hash", { exact: true }).dblclick();
    await workbench.page.locator(".tab.active", { hasText: "Key: app:settings" }).waitFor();
    await panel.has("its fields", (rows) => rows.length === 3);
    await panel.frame.getByRole("textbox", { name: "Find a field" }).fill("state = failed");
    await panel.has("the old match", (rows) => rows.length === 1);
    await panel.button("Notify on Match").click();
    await panel.button("Stop Waiting for a Match").waitFor();
    await waiting().waitFor();
    await workbench.picture("key-waiting");
    await eventually(async () => {
      await client.hset("app:settings", "b", JSON.stringify({ state: "failed", at: Date.now() }));
      assert.ok(await waiting().isHidden());
    });
    await workbench.picture("key-matched");
    await workbench.dismiss("New match for “state = failed” in shop › app:settings: b", "Show");
  });

  it("deletes the matches by name, and then asks about those that are left", async () => {
    await panel.search("cache:");
    await panel.button("Delete 8 Keys…").click();
    await pictureDialog("key-matches-by-name", "Include 2 Keys…");
    assert.match(await workbench.dialog("Delete"), /left out: app:settings, queue:mail/);
    await keeps(["app:settings", "queue:mail"]);
    await panel.button("Delete All Matches…").click();
    await pictureDialog("key-matches-by-value", "Include 2 Keys…");
    assert.match(await workbench.dialog("Include 2 Keys…"), /No key has the text in its name/);
    await pictureDialog("key-matches-included", "Delete");
    await workbench.dialog("Delete");
    await keeps([]);
  });

  it("includes the matches by value on request, without asking for the time to live again", async () => {
    await panel.search("cache:");
    await panel.button("Set Time to Live of 8 Keys…").click();
    await workbench.quickInput.answer("1h");
    await workbench.dialog("Include 2 Keys…");
    assert.match(await workbench.dialog("Set Time to Live"), /10 keys[\s\S]*includes 2 keys/);
    await eventually(async () => assert.ok((await client.ttl("queue:mail")) > 0));
  });
});
