// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const DB = 8;
const LABEL = `db${DB}`;

describe("lists", () => {
  const { redis } = servers();
  const client: Redis = writer(redis, DB);
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    await client.flushdb();
    await client.mset({ "app:user:1": "Ada", "app:user:2": "Bo", "app:cart:1": "tea", "app:cart:3": "jam" });
    await client.set("binary", Buffer.from([0, 1, 2, 255]));
    await client.hset("hash", { name: 'Ada "A"\nLovelace' });
    const connection = { system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` };
    const settings = {
      "clusterObserver.profiles": [{ name: "mine", connections: [connection] }],
    };
    workbench = await useSharedWindow({ settings });
    view = await workbench.view("Redis", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
  });

  const labels = async () => (await view.rows()).map(({ label }) => label);
  const goToKey = async () => {
    await workbench.runCommand("Redis: Go to Key…");
    await workbench.quickInput.asks("Redis: Go to Key…");
  };

  it("keep what was typed where no key has this name, and show no row for it", async () => {
    await view.expand("mine", LABEL);
    await view.find(["mine", LABEL, "hash"]);
    const before = await labels();
    await goToKey();
    await workbench.quickInput.answer(`${DB}/ap:usr:1`);
    await workbench.quickInput.says("Nothing with this name was found.");
    assert.equal(await workbench.quickInput.text(), `${DB}/ap:usr:1`);
    assert.deepEqual(await labels(), before);
  });

  it("suggest keys that begin with what was typed", async () => {
    await workbench.quickInput.type(`${DB}/app:us`);
    const user = `${DB}/app:user:`;
    await eventually(
      "the keys",
      () => workbench.quickInput.choices(),
      (choices) => choices.join() === [`${user}1`, `${user}2`, `${DB}/app:us`].join(),
    );
    await workbench.picture("lists-suggestions");
    await workbench.quickInput.pick(`${user}2`);
    assert.equal(await workbench.editorText("Bo"), "Bo");
    await view.find(["mine", LABEL, "app:", "user:", "2"]);
  });

  it("count the same in a row and above it after a refresh", async () => {
    await client.mset({ "app:user:3": "Cy", "app:user:4": "Di" });
    await view.action(["mine", LABEL, "app:", "user:"], "Refresh");
    const counts = async () =>
      Promise.all([["user:"], ["app:"], [LABEL]].map(async (path) => (await view.find(path)).description));
    await eventually("the new numbers", counts, (said) => said.join() === "4 keys,6 keys,8 keys · default");
  });

  it("count the same above a prefix that finds a new key when it is expanded", async () => {
    await client.set("app:cart:2", "milk");
    const counts = async () =>
      Promise.all([["cart:"], ["app:"], [LABEL]].map(async (path) => (await view.find(path)).description));
    // Names are scanned again only after some seconds.
    const reopen = async () => {
      await view.collapse("cart:");
      await view.expand("cart:");
      return (await view.find(["cart:"])).description;
    };
    await eventually("the new key", reopen, (said) => said === "3 keys");
    await eventually("the new numbers", counts, (said) => said.join() === "3 keys,7 keys,9 keys · default");
    await view.collapse("cart:");
  });

  it("copy the value of a row: as text, or as Base64 where it is none", async () => {
    await view.menu(["mine", LABEL, "app:", "user:", "1"], "Copy Value");
    await workbench.clipboard("Ada");
    await view.menu(["mine", LABEL, "binary"], "Copy Value");
    await workbench.clipboard("AAEC/w==");
  });

  it("copy the value of a field in a document", async () => {
    await view.menu(["mine", LABEL, "hash"], "Open as JSON");
    await workbench.editorText("Lovelace");
    await workbench.page.getByText("Lovelace").first().click();
    await workbench.runCommand("Cluster Observer: Copy Value");
    await workbench.clipboard('Ada "A"\nLovelace');
  });

  it("ask which profile is meant by an address of somebody else", async () => {
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.asks("Go to");
    await workbench.quickInput.answer(`cluster://theirs/redis/${DB}/app:cart:1`);
    await workbench.quickInput.pick("mine");
    assert.equal(await workbench.editorText("tea"), "tea");
  });

  /** Selects `app:user:1`, and moves only the focus to `app:user:2`. */
  async function focusSecondUser(): Promise<void> {
    await (await view.row("user:", "1")).locator(".monaco-icon-label").click();
    await workbench.editorText("Ada");
    await workbench.page.keyboard.press("ArrowDown");
  }

  it("copy the name of the focused row with Ctrl+C, but leave the keys to the find box", async () => {
    const { keyboard } = workbench.page;
    await focusSecondUser();
    await keyboard.press("ControlOrMeta+C");
    await workbench.clipboard("app:user:2");
    await keyboard.press("F3");
    const find = view.pane.locator(".monaco-tree-type-filter input");
    await find.fill("xuser");
    for (const key of ["Home", "Delete", "ControlOrMeta+A", "ControlOrMeta+C"]) await find.press(key);
    await workbench.clipboard("user");
    await find.press("Escape");
  });

  it("ignore the keys after Escape has unmarked the row", async () => {
    const { keyboard } = workbench.page;
    await focusSecondUser();
    await workbench.page.evaluate('navigator.clipboard.writeText("untouched")');
    await keyboard.press("Escape");
    await view.pane.locator(".monaco-list-row.focused").waitFor({ state: "hidden" });
    await keyboard.press("ControlOrMeta+C");
    // Opening a document takes longer than a copy would.
    await view.menu(["mine", LABEL, "hash"], "Open as JSON");
    await workbench.editorText("Lovelace");
    await workbench.clipboard("untouched");
  });

  it("offer to allow editing on F2, and then rename the focused row", async () => {
    await focusSecondUser();
    await workbench.page.keyboard.press("F2");
    await workbench.notification("The profile “mine” is read-only.");
    await workbench.picture("lists-read-only");
    await workbench.dismiss("The profile “mine” is read-only.", "Allow Editing…");
    await workbench.dialog("Allow Editing");
    await workbench.quickInput.asks();
    // The changed profile reloads the tree, and a renamed row is selected only if its folder is shown by then.
    await view.pane.getByText("mine · editable").waitFor();
    await view.idle();
    await workbench.quickInput.answer("app:user:2b");
    await workbench.dialog("Rename");
    await eventually(
      "the new name",
      () => client.get("app:user:2b"),
      (value) => value === "Bo",
    );
    await view.pane.locator(".monaco-list-row.selected .label-name").getByText("2b", { exact: true }).waitFor();
    await view.idle();
  });

  it("delete the focused row with Delete after a confirmation", async () => {
    await focusSecondUser();
    await workbench.page.keyboard.press(process.platform === "darwin" ? "Meta+Backspace" : "Delete");
    assert.match(await workbench.dialog("Delete"), /app:user:2b/);
    await eventually(
      "the deletion",
      () => client.exists("app:user:2b"),
      (count) => count === 0,
    );
    assert.equal(await client.get("app:user:1"), "Ada");
    const focused = () => view.pane.locator(".monaco-list-row.focused .label-name").allTextContents();
    await eventually("the focus on the next row", focused, (labels) => labels.join() === "3");
  });

  it("open Find Everywhere with its shortcut", async () => {
    await workbench.page.keyboard.press("ControlOrMeta+Shift+Alt+F");
    await workbench.quickInput.asks("Find Everywhere");
    await workbench.quickInput.cancel();
  });
});
