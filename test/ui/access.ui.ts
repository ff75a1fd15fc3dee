// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { type OutsideClient, startOutsideClient } from "../agents/bridge/outside-client";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const DB = 12;
const PASSWORD = "only-in-secret-storage";

// The user types into a value of a read-only profile, then allows editing, with auto-save switched on.
// A coding agent reads another profile meanwhile, before and after the reload.
describe("from observing to editing in the workbench", () => {
  const { redis } = servers();
  const client: Redis = writer(redis, DB);
  let workbench: SharedWorkbench;
  let view: TreeView;
  let vault: OwnServer;
  let agent: OutsideClient;

  before(async () => {
    vault = await ownServer();
    const owner = writer(vault);
    await owner.set("order", JSON.stringify({ status: "paid", card: "4111-1111" }));
    await owner.config("SET", "requirepass", PASSWORD);
    owner.disconnect();
    await client.flushdb();
    await client.set("greeting", "hello");
    await client.hset("user", { name: "Ada" });
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` }];
    const settings = {
      "clusterObserver.profiles": [
        { name: "shop", connections },
        { name: "vault", connections: [{ system: "redis", url: vault.url }] },
      ],
      "editor.autoClosingBrackets": "never",
      "files.autoSave": "afterDelay",
      "files.autoSaveDelay": 200,
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1280, height: 800 } });
    view = await workbench.view("Redis", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await agent?.close();
    await workbench?.close();
    await vault?.stop();
    await client.flushdb();
    client.disconnect();
  });

  const rewrite = async (content: string) => {
    await workbench.clickEditor();
    await workbench.page.keyboard.press("Control+A");
    await workbench.page.keyboard.press("Delete");
    await workbench.page.keyboard.insertText(content);
  };
  const dirty = () => workbench.page.locator(".tabs-container .tab.active.dirty").count();

  const readOrder = () => agent.call("read", { address: "cluster://vault/redis/0/order" });

  it("lets an agent in another process read with a stored password, once the user allows it", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Cluster Observer: Set Password…");
    await quickInput.pick("vault");
    await quickInput.asks("vault › redis: Password");
    await quickInput.answer(PASSWORD);
    await quickInput.closed();
    await workbench.runCommand("Cluster Observer: Copy MCP Configuration…");
    await quickInput.pick("JSON");
    const readClipboard = () => workbench.page.evaluate<string>("navigator.clipboard.readText()");
    const copied = await eventually("the entry", readClipboard, (text) => text.includes("mcpServers"));
    agent = await startOutsideClient(JSON.parse(copied).mcpServers["cluster-observer"], WORKSPACE);
    assert.match((await readOrder()).text, /No editor window.*Allow Agents…/);

    await workbench.runCommand("Cluster Observer: Allow Agents…");
    await quickInput.pick("vault");
    await quickInput.asks("Coding agents in “vault”");
    await quickInput.answer("card");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("agents-allow");
    assert.match(await workbench.dialog("Allow Agents"), /read the profile “vault”\?.*tokens, and card\./s);
    await workbench.dismiss("Agents can now read “vault”");
    const { text } = await eventually("the order", readOrder, ({ isError }) => !isError);
    assert.match(text, /paid/);
    assert.doesNotMatch(text, /4111/);
    assert.equal((await agent.call("read", { address: `cluster://shop/redis/${DB}/greeting` })).isError, true);
  });

  it("says that the profile is read-only, and lets it edit what is open", async () => {
    await view.expand("shop", `db${DB}`);
    await workbench.openDocument(view, ["shop", `db${DB}`, "greeting"]);
    await workbench.editorText("hello");
    await workbench.clickEditor();
    await workbench.page.keyboard.press("x");
    const message = workbench.page.locator(".monaco-editor-overlaymessage");
    await message.waitFor();
    assert.match((await message.allInnerTexts()).join(), /This profile is read-only/);
    assert.match((await workbench.statusBar()).join(), /Read-Only Profile/);
    await workbench.picture("access-observes");
    await message.getByText("Allow Editing…").click();
    assert.match(await workbench.dialog("Allow Editing"), /Allow editing in the profile “shop”\?/);
    const status = async () => (await workbench.statusBar()).join();
    await eventually("the status bar to follow", status, (text) => !text.includes("Read-Only Profile"));
    // The editor becomes writable a moment later, which it does not show.
    const isDirty = async () => (await dirty()) === 1;
    await repeatUntil("typing into the value", () => rewrite("hello world"), isDirty);
    assert.doesNotMatch((await workbench.statusBar()).join(), /Read-Only/);
  });

  it("leaves saving to the person where auto-save is on, and says so once", async () => {
    await workbench.dismiss("Save this value manually");
    // With `onFocusChange`, VS Code also saves when an editor loses the focus.
    await view.find(["shop", `db${DB}`, "greeting"]);
    await rewrite("hello, world");
    await new Promise((resolve) => setTimeout(resolve, 3_000));
    assert.equal(await client.get("greeting"), "hello");
    assert.equal(await dirty(), 1);
    assert.deepEqual(await workbench.notifications(), []);
    assert.equal(await workbench.page.locator(".monaco-dialog-box").count(), 0);
    await workbench.picture("access-waits");
    // VS Code restores unsaved text with the window, and auto-saves it before the extension can prevent that.
    await workbench.reload();
    await view.expand("shop", `db${DB}`);
    await workbench.editorText("hello, world");
    await workbench.dismiss("Save this value manually");
    await new Promise((resolve) => setTimeout(resolve, 3_000));
    await workbench.picture("access-restored");
    assert.equal(await client.get("greeting"), "hello");
    assert.equal(await dirty(), 1);
    assert.deepEqual(await workbench.notifications(), []);
    assert.equal(await workbench.page.locator(".monaco-dialog-box").count(), 0);
    await workbench.clickEditor();
    await workbench.page.keyboard.press("Control+S");
    await workbench.dialog("Save");
    await eventually(
      "the value to be written",
      () => client.get("greeting"),
      (value) => value === "hello, world",
    );
    await eventually("the editor to be clean", dirty, (count) => count === 0);
    await workbench.dismiss("greeting was saved");
  });

  it("opens a key to be edited as a document", async () => {
    await view.menu(["shop", `db${DB}`, "user"], "Edit…");
    await workbench.editorText('"name"');
    await rewrite('{ "name": "Grace" }');
    // The message appears once per window, and this window was reloaded.
    await workbench.dismiss("Save this value manually");
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    assert.deepEqual(await workbench.notifications(), []);
    await workbench.picture("access-edit");
    await workbench.page.keyboard.press("Control+S");
    await workbench.dialog("Save");
    await eventually(
      "the field to be written",
      () => client.hget("user", "name"),
      (value) => value === "Grace",
    );
  });

  it("says of a part, also while one searches it, that it is one", async () => {
    await client.set("log", "a line of the log\n".repeat(100_000));
    await workbench.openDocument(view, ["shop", `db${DB}`, "log"]);
    const part = /Bytes 1 to 1,048,572 of 1,800,000/;
    const status = async () => (await workbench.statusBar()).join();
    await eventually("the part in the status bar", status, (said) => part.test(said));
    await workbench.picture("access-part");
    await workbench.page.locator(".statusbar-item").filter({ hasText: "Bytes 1 to" }).click();
    await eventually("the next part", status, (said) => /Bytes 1,048,573 to 1,800,000/.test(said));
    assert.match(await workbench.editorText("a line"), /^a line of the log\n/);
  });

  it("serves the same agent after the reload, until the user stops it", async () => {
    await eventually("the order", readOrder, ({ text }) => text.includes("paid"));
    const profiles = await workbench.view("Cluster Observer");
    assert.match((await profiles.find(["vault"])).description, /agents allowed/);
    await profiles.menu(["vault"], "Allow Agents…");
    await workbench.quickInput.says("Change Masked Fields…");
    await workbench.picture("agents-allowed");
    await workbench.quickInput.pick("Stop Allowing Agents");
    await eventually("the refusal", readOrder, ({ text }) => text.includes("No editor window"));
  });
});
