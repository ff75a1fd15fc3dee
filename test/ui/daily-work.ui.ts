// @needs redis hdfs @window:mixed

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freezeRedis } from "../../dev/servers/redis";
import { servers } from "../../dev/servers/shared";
import { dfsOf } from "../../dev/servers/toolbox/toolbox";
import { eventually } from "../support/eventually";
import { Files } from "../systems/hdfs/files";
import { writer } from "../systems/redis/own-server";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";
import { SearchPanel } from "./search-panel";

const DB = 9;
const TOP = "daily-work.ui";
const ORDER = '{"id":9007199254740993,"total":1.50,"note":"caf\\u00e9","items":[{"sku":"tea","count":2}]}';
const lines = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, index) => `line ${from + index} ${"·".repeat(20)}\n`).join("");

describe("everyday jobs in the workbench", () => {
  const { redis, hdfs } = servers();
  const client = writer(redis, DB);
  const files = new Files(hdfs);
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    await client.flushdb();
    await client.mset({ counter: "1", note: "stored", order: ORDER });
    await files.mkdir(TOP);
    await files.write([TOP, "app.log"], Buffer.from(lines(1, 100)));
    const connections = [
      { system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` },
      { system: "hdfs", url: hdfs.url, user: "hadoop" },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", access: "edit", connections }],
      // These tests are about Refresh and Turn On Live, which a document that updates by itself does not need.
      "clusterObserver.liveTrees": "never",
      "clusterObserver.previewSize": 16,
    };
    workbench = await useSharedWindow({ settings });
    view = await workbench.view("Redis", { alone: true });
    await view.expand("shop", `db${DB}`);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
    await files.remove(TOP);
  });

  const at = (key: string) => ["shop", `db${DB}`, key];
  const lens = (title: string) => workbench.page.locator(".codelens-decoration").getByText(title).first();
  const press = (title: string) =>
    workbench.page
      .locator(`.editor-group-container.active .editor-actions .action-label[aria-label^="${title}"]`)
      .click();
  const statusSays = (text: RegExp) =>
    eventually(
      `${text} in the status bar`,
      () => workbench.statusBar(),
      (items) => items.some((item) => text.test(item)),
    );

  async function append(content: string): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), "append-"));
    writeFileSync(join(folder, "more"), content);
    await dfsOf(hdfs, ["-appendToFile", join(folder, "more"), `/${TOP}/app.log`]);
    rmSync(folder, { recursive: true });
  }

  it("shows a key's age, and reads it again on the view's Refresh", async () => {
    await workbench.openDocument(view, at("counter"));
    await statusSays(/Read \d+ s ago/);
    await client.incrby("counter", 41);
    await view.press("Refresh All");
    await workbench.editorText("42");
  });

  it("follows a key, says when it is gone, and stops reading while it is hidden", async () => {
    await press("Turn On Live");
    await client.incr("counter");
    await workbench.editorText("43");
    await client.del("counter");
    await statusSays(/Live update failed/);
    await workbench.picture("following-failed");
    await client.set("counter", "100");
    await workbench.editorText("100");

    await workbench.openDocument(view, at("note"));
    await eventually(
      "an idle key",
      () => client.object("IDLETIME", "counter"),
      (seconds) => Number(seconds) >= 5,
    );
  });

  it("never replaces unsaved text", async () => {
    await workbench.clickEditor(workbench.page.locator(".editor-instance .view-lines"));
    await workbench.page.keyboard.type(" and typed");
    await press("Turn On Live");
    await client.set("note", "changed elsewhere");
    await view.press("Refresh All");
    await workbench.openDocument(view, at("counter"));
    await workbench.openDocument(view, at("note"));
    assert.equal(await workbench.editorText("typed"), "stored and typed");
    await workbench.runCommand("File: Revert File");
    await workbench.editorText("changed elsewhere");
  });

  it("formats JSON without touching its tokens, reads it again on a click, and saves the exact text", async () => {
    await workbench.openDocument(view, at("order"));
    assert.match(
      await workbench.editorText('"id": 9007199254740993,'),
      /\n {2}"total": 1\.50,\n {2}"note": "caf\\u00e9"/,
    );
    await lens("Show Exact Text").waitFor();
    await workbench.picture("json");
    await workbench.runCommand("View: Keep Editor");
    await workbench.openDocument(view, at("note"));
    await client.set("order", ORDER.replace("tea", "rice"));
    await workbench.openDocument(view, at("order"));
    await workbench.editorText('"sku": "rice"');

    // A link that is being redrawn after the read ignores clicks.
    const isExact = () => lens("Show Formatted").isVisible();
    await repeatUntil("clicking Show Exact Text", () => lens("Show Exact Text").click(), isExact);
    await statusSays(/^JSON$/);
    await workbench.clickEditor(workbench.page.locator(".editor-instance .view-lines"));
    for (const key of ["ControlOrMeta+Home", "ArrowRight", "Space", "ControlOrMeta+S"])
      await workbench.page.keyboard.press(key);
    await workbench.dialog("Save");
    const saved = ORDER.replace("tea", "rice").replace("{", "{ ");
    await eventually(
      "the saved value",
      () => client.get("order"),
      (value) => value === saved,
    );
  });

  it("follows a document that is still loading, and not the one before", async () => {
    await client.set("slow", "first");
    await view.press("Refresh All");
    await view.find(at("slow"));
    const resume = freezeRedis(redis);
    try {
      await workbench.openDocument(view, at("slow"));
      await press("Turn On Live");
    } finally {
      resume();
    }
    await workbench.editorText("first");
    await client.set("slow", "second");
    await workbench.editorText("second");
    await workbench.runCommand("View: Close Editor");
  });

  it("tails a file, also into its next part", async () => {
    const tree = await workbench.view("HDFS", { alone: true });
    await tree.expand("shop", TOP);
    await workbench.openDocument(tree, ["shop", TOP, "app.log"]);
    await press("Turn On Live");
    await workbench.editorText("line 100 ");
    await append(lines(101, 200));
    await workbench.editorText("line 200 ");
    await append(lines(201, 900));
    await workbench.editorText("line 900 ");
    await statusSays(/Live/);
    await workbench.picture("tail");
    await press("Turn Off Live");
    await statusSays(/Read /);
    await tree.menu(["shop", TOP], "Add to Favorites");
  });

  it("opens a hit in the part that has the match, and selects it", async () => {
    await files.write([TOP, "big.log"], Buffer.from(lines(1, 30_000)));
    await (await workbench.view("HDFS", { alone: true })).menu(["shop", TOP], "Search…");
    const panel = new SearchPanel(workbench);
    await panel.search("LINE 22000");
    await panel.says("1 file");
    await panel.has("the hit", (rows) => rows.length === 1 && rows.join().includes("line 22000"));
    assert.doesNotMatch(`${await panel.rows()}`, /\\n|line 21999/);
    await panel.frame
      .locator("main .list tbody td:not(.check-cell)")
      .nth(3)
      .dblclick({ position: { x: 30, y: 8 }, delay: 100 });
    await workbench.editorText("line 22000 ");
    await statusSays(/\(10 selected\)/);
    await workbench.picture("match");
  });

  it("runs a comparison as a condition, and opens the hit at its row", async () => {
    const rows = Array.from({ length: 3_000 }, (_, n) => `{"id":"O-${n}","total":${n}}\n`);
    await files.write([TOP, "orders.jsonl"], Buffer.from(rows.join("")));
    await workbench.page.getByRole("tab", { name: /^Search:/ }).click();
    const panel = new SearchPanel(workbench);
    await panel.search("total = 2345");
    await panel.button("Condition").waitFor();
    await panel.has("the hit", (found) => found.length === 1 && found.join().includes("O-2345"));
    assert.equal(await panel.button("Live").count(), 0);
    await panel.frame.locator("main .list tbody td:not(.check-cell)").first().dblclick();
    await workbench.panelFrame().locator(".details pre, .details .code").getByText('"O-2345"').waitFor();
    await workbench.panelFrame().locator(".data-grid").getByText("O-2345").waitFor();
    await workbench.picture("row");
    const filter = () => workbench.panelFrame().locator(".filter input").first();
    await filter().fill("total > 2997");
    await filter().press("Enter");
    await workbench.panelFrame().locator(".data-grid").getByText("O-2999").waitFor();
    await workbench.runCommand("View: Keep Editor");
    await workbench.reload();
    await workbench.panelFrame().locator(".data-grid").getByText("O-2999").waitFor();
    assert.equal(await filter().inputValue(), "total > 2997");
  });

  it("keeps rows and searches as favorites across a restart", async () => {
    view = await workbench.view("Redis", { alone: true });
    await view.expand("shop", `db${DB}`);
    for (let time = 0; time < 2; time++) await view.menu(at("counter"), "Add to Favorites");
    await view.menu(["shop", `db${DB}`], "Search…");
    const panel = new SearchPanel(workbench);
    await panel.search("order");
    await panel.has("the hit", (rows) => rows.length === 1);
    await press("Add Search to Favorites…");
    await workbench.quickInput.pickAndAnswer("For Me", "Orders");
    await workbench.runCommand("View: Close All Editors");
    await workbench.restartExtension();

    const favorites = await workbench.view("Cluster Observer");
    await favorites.find(["Orders"]);
    assert.deepEqual(
      (await favorites.rows()).slice(0, 3).map(({ label }) => label),
      [TOP, "counter", "Orders"],
    );
    await workbench.openDocument(favorites, "counter");
    await workbench.editorText("100");
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.asks("Go to");
    await workbench.quickInput.answer("Orders");
    await panel.has("the hit again", (rows) => rows.length === 1 && rows.join().includes("order"));
    await workbench.picture("favorites");
    await favorites.action("counter", "Remove from Favorites");
    await eventually(
      "two favorites",
      () => favorites.rows(),
      (rows) => rows[1]?.label === "Orders",
    );
  });
});
