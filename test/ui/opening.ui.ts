// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const DB = 7;

// Rows open like files in VS Code's Explorer: previewed with the keyboard, kept open with Enter or a double click.
describe("opening rows", () => {
  const { redis } = servers();
  const client: Redis = writer(redis, DB);
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    await client.flushdb();
    for (const name of ["a", "b", "c", "d", "e"]) await client.set(name, `value of ${name}`);
    await client.set("z binary", Buffer.from([0, 1, 2, 0xff]));
    const connection = { system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` };
    const settings = {
      "clusterObserver.profiles": [{ name: "mine", connections: [connection] }],
    };
    workbench = await useSharedWindow({ settings });
    view = await workbench.view("Redis", { alone: true });
    await view.expand("mine", `db${DB}`);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
  });

  const row = (name: string) => view.row("mine", `db${DB}`, name);

  /** The visible tabs (previews are in italics) and where the keyboard focus is. */
  const now = () =>
    workbench.page.evaluate<{ tabs: string[]; focus: string }>(`(() => {
      const active = document.activeElement;
      return {
        tabs: [...document.querySelectorAll(".tabs-container .tab")].map((tab) =>
          (tab.querySelector(".italic") ? "preview " : "") + tab.getAttribute("data-resource-name")),
        focus: active.closest(".editor-group-container") ? "editor" : active.closest(".sidebar .monaco-list") ? "list" : "elsewhere",
      };
    })()`);
  const shows = (focus: string, ...tabs: string[]) =>
    eventually(`the tabs ${tabs.join(", ")} and the focus in the ${focus}`, now, (seen) => {
      return seen.focus === focus && seen.tabs.join() === tabs.join();
    });

  const press = async (...keys: string[]) => {
    for (const key of keys) await workbench.page.keyboard.press(key);
  };

  it("previews a row on a click and on Space, and leaves the focus in the list", async () => {
    await (await row("a")).click();
    await shows("list", "preview a");
    assert.equal(await workbench.editorText("value"), "value of a");
    await press("ArrowDown", "Space");
    await shows("list", "preview b");
    assert.equal(await workbench.editorText("of b"), "value of b");
  });

  it("shows the last of several rows that were opened quickly, while the server is slow", async () => {
    await client.client("PAUSE", 2_000, "ALL");
    await press("ArrowDown", "Space", "ArrowDown", "Space", "ArrowDown", "Space");
    await shows("list", "preview e");
    assert.equal(await workbench.editorText("value"), "value of e");
    await press("ArrowUp", "Space");
    await shows("list", "preview d");
  });

  it("keeps the tab on Enter and on a double click", async () => {
    await press("Enter");
    await shows("editor", "d");
    await (await row("a")).dblclick();
    await shows("editor", "d", "a");
    await (await row("b")).click();
    await shows("list", "d", "a", "preview b");
  });

  it("shows binary content as a hex dump, in the same way", async () => {
    await (await row("z binary")).click();
    assert.match(await workbench.editorText("00000000"), /00 01 02 ff/);
    await shows("list", "d", "a", "preview z binary");
    await press("ArrowUp", "ArrowDown", "Enter");
    await shows("editor", "d", "a", "z binary");
    assert.match(await workbench.editorText("00000000"), /00 01 02 ff/);
  });

  it("says why a row cannot be opened, and leaves no empty tab behind", async () => {
    // A live tree could remove the row before the click.
    await workbench.setUserSetting("clusterObserver.liveTrees", "never");
    await client.del("e");
    await (await row("e")).click();
    // VS Code requests size and content together, and the first failure is shown.
    await workbench.notification(/The key e does not exist\.|Nothing was found at \S+\/e\./);
    await shows("list", "d", "a", "z binary");
    await workbench.picture("opening-gone");
  });
});
