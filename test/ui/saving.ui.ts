// @needs redis own:redis @gate @window:core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { freezeRedis } from "../../dev/servers/redis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { chooseFromMenu } from "../workbench/pointer";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const DB = 13;

// Opens, changes and saves values, and creates and deletes keys with the tree's menus.
describe("saving and deleting in the workbench", () => {
  const { redis } = servers();
  const client: Redis = writer(redis, DB);
  const connections = [{ system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` }];
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    await client.flushdb();
    await client.set("note:1", "hello");
    await client.hset("user", { name: "Ada", city: "London" });
    await client.mset("tmp:a", "1", "tmp:b", "2");
    await client.hset("plans", Object.fromEntries(Array.from({ length: 2_000 }, (_, index) => [`u${index}`, "free"])));
    const profiles = [
      { name: "looks", connections },
      { name: "shop", access: "edit", connections },
    ];
    const settings = {
      "clusterObserver.profiles": profiles,
      "editor.autoClosingBrackets": "never",
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("Redis", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
  });

  const rewrite = async (content: string) => {
    await workbench.clickEditor();
    await workbench.page.keyboard.press("Control+A");
    await workbench.page.keyboard.press("Delete");
    await workbench.page.keyboard.insertText(content);
  };
  const save = () => workbench.page.keyboard.press("Control+S");
  const dirty = () => workbench.page.locator(".tabs-container .tab.active.dirty").count();

  it("opens a value read-only in a profile that observes", async () => {
    await view.expand("looks", `db${DB}`);
    await workbench.openDocument(view, ["looks", `db${DB}`, "note:1"]);
    assert.equal(await workbench.editorText("hello"), "hello");
    await rewrite("mine");
    assert.equal(await workbench.editorText("hello"), "hello");
    assert.equal(await dirty(), 0);
    assert.match((await workbench.statusBar()).join(), /Read-Only Profile/);
    await workbench.picture("saving-read-only");
    // The document of the other profile has the same title. Close this one, so that the text does not go into it.
    await workbench.runCommand("View: Close All Editors");
    await eventually(
      "the editor to be closed",
      () => workbench.activeTab(),
      (tab) => tab === "",
    );
    await view.collapse("looks");
  });

  it("saves what was changed, once it is confirmed", async () => {
    await view.expand("shop", `db${DB}`);
    await workbench.openDocument(view, ["shop", `db${DB}`, "note:1"]);
    await rewrite("hello world");
    await save();
    const said = await workbench.dialog("Save");
    assert.match(said, /Save note:1\?/);
    assert.match(said, /shop › Redis/);
    await eventually(
      "the value to be written",
      () => client.get("note:1"),
      (value) => value === "hello world",
    );
    await eventually("the editor to be clean", dirty, (count) => count === 0);
    await workbench.dismiss("note:1 was saved");
  });

  it("keeps the text, and writes nothing, where it is not confirmed", async () => {
    await rewrite("never");
    await save();
    await workbench.dialog("Cancel");
    assert.doesNotMatch(await (await workbench.notification("Nothing was saved")).innerText(), /Error/);
    await workbench.picture("saving-canceled");
    await workbench.dismiss("Nothing was saved");
    assert.equal(await client.get("note:1"), "hello world");
    assert.equal(await dirty(), 1);
  });

  it("shows both where somebody else changed it meanwhile, and overwrites nothing", async () => {
    await client.set("note:1", "theirs");
    await save();
    await workbench.notification("newer");
    await workbench.picture("saving-conflict");
    await workbench.dismiss("newer", "Compare");
    await workbench.page.locator(".monaco-diff-editor").first().waitFor();
    await workbench.picture("saving-compare");
    assert.equal(await client.get("note:1"), "theirs");
    await workbench.runCommand("File: Revert File");
    await eventually("the editor to be clean", dirty, (count) => count === 0);
  });

  it("does so, too, where what they wrote is as long as what was there", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.openDocument(view, ["shop", `db${DB}`, "note:1"]);
    await rewrite("mine");
    await client.set("note:1", "others");
    await save();
    await workbench.dismiss("newer", "Compare");
    await workbench.page.locator(".monaco-diff-editor").first().waitFor();
    assert.equal(await client.get("note:1"), "others");
    await workbench.runCommand("File: Revert File");
    await eventually("the editor to be clean", dirty, (count) => count === 0);
  });

  it("saves a hash as JSON, and says what is wrong with one that is none", async () => {
    await view.menu(["shop", `db${DB}`, "user"], "Open as JSON");
    await workbench.editorText("London");
    await rewrite('{ "name": "Ada", "city": 7 }');
    await save();
    await workbench.dismiss("put it in quotes");
    await rewrite('{ "name": "Ada", "city": "Paris" }');
    await save();
    const said = await workbench.dialog("Save");
    assert.match(said, /Overwrites 1 of 2 fields\.\nField city: London → Paris/);
    await eventually(
      "the field to be written",
      () => client.hget("user", "city"),
      (value) => value === "Paris",
    );
    await eventually(
      "the document as the server has it",
      () => workbench.editorText('"city"'),
      (text) => text.split("\n").length > 2,
    );
    await workbench.picture("saving-hash");
  });

  it("states what replacing a large hash deletes, and keeps the input until it is written", async () => {
    const { quickInput } = workbench;
    const path = ["shop", `db${DB}`, "plans"];
    const enter = async (initial: string, value: string) => {
      await quickInput.asks("Replace Value: Type (1/2)");
      await quickInput.accept();
      await quickInput.says("From a File…");
      // The editor shows only a part of the hash.
      assert.deepEqual(await quickInput.choices(), ["Enter Text…", "From a File…"]);
      await quickInput.pick("Enter Text…");
      await quickInput.message("Replaces the whole value");
      assert.equal(await quickInput.text(), initial);
      await quickInput.answer(value);
    };
    await view.menu(path, "Open as JSON");
    await workbench.editorText('"u0"');
    await view.menu(path, "Edit…");
    await workbench.dismiss("cannot be edited as a document", "Replace Value…");
    await enter("", '{ u7: "pro" }');
    await workbench.dismiss("is not JSON", "Correct Input…");
    await enter('{ u7: "pro" }', '{ "u7": "pro" }');
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("saving-replace");
    assert.match(await workbench.dialog("Cancel"), /plans\?\s+Deletes 1,999 of 2,000 fields\./);
    assert.equal(await client.hlen("plans"), 2_000);
    await view.menu(path, "Replace Value…");
    await enter('{ "u7": "pro" }', '{ "u7": "max" }');
    await workbench.dialog("Replace");
    await workbench.dismiss("Saved plans");
    assert.deepEqual(await client.hgetall("plans"), { u7: "max" });
    await view.pane.locator(".monaco-list-row.selected", { hasText: "plans" }).waitFor();
  });

  it("sets a key, and deletes by a pattern after its matches were read", async () => {
    await view.menu(["shop", `db${DB}`], "New Key…");
    await workbench.quickInput.answer("tmp:c");
    await workbench.quickInput.pick("string");
    await workbench.quickInput.pickAndAnswer("Enter Text…", "3");
    await workbench.quickInput.asks("New Key: Time to live (4/4)");
    await workbench.quickInput.answer("1h");
    assert.match(await workbench.dialog("Create Key"), /Create the key tmp:c\?[\s\S]*It will expire in 1 h/);
    const findPrefix = () => view.find(["shop", `db${DB}`, "tmp:"]);
    await eventually("the new count", findPrefix, ({ description }) => description.startsWith("3 keys"));
    assert.equal(await client.get("tmp:c"), "3");

    await view.menu(["shop", `db${DB}`, "tmp:"], "Delete Keys by Pattern…");
    await workbench.quickInput.asks();
    assert.equal((await findPrefix()).expanded, false);
    await workbench.quickInput.answer("tmp:[ab]");
    assert.match(await workbench.dialog("Show Details"), /Delete the 2 keys that match.*Keys to delete: tmp:a, tmp:b/s);
    assert.match(
      await workbench.editorText("created later"),
      /^Delete the 2 keys that match tmp:\[ab\] from db\d+\?\n+shop › Redis at .*\n.*\ntmp:a\ntmp:b\n?$/s,
    );
    await workbench.picture("saving-review");
    await workbench.quickInput.asks(`Delete the 2 keys that match tmp:[ab] from db${DB}?`);
    await workbench.quickInput.pick("Delete");
    await eventually(
      "the keys to be gone",
      () => client.exists("tmp:a", "tmp:b"),
      (count) => count === 0,
    );
    assert.equal(await client.get("tmp:c"), "3");
  });

  it("does not act on the selected row instead of a clicked one that is reloading", async () => {
    await client.mset({ clicked: "1", selected: "2" });
    await view.expand("shop", `db${DB}`);
    await workbench.openDocument(view, ["shop", `db${DB}`, "selected"]);
    await workbench.editorText("2");
    const row = await view.row("shop", `db${DB}`, "clicked");
    const resume = freezeRedis(redis);
    try {
      await view.press("Refresh All");
      await view.pane.locator(".codicon-tree-item-loading").first().waitFor();
      await row.click({ button: "right" });
      await chooseFromMenu(workbench.page, "Select for Compare");
      await workbench.notification("The view was reloading");
      await workbench.picture("saving-reloading");
    } finally {
      resume();
    }
    assert.doesNotMatch(`${await workbench.statusBar()}`, /Selected for comparison/);
  });
});
