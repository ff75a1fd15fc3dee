// @needs own:redis kafka hdfs @window:mixed

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Files } from "../systems/hdfs/files";
import { ownServer, writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";
import { SearchPanel } from "./search-panel";

const TOP = "a-sidebar";
const ROWS = ["Overview", "Consumer Lag", "Jobs", "Locks", "HDFS", "Redis", "Kafka"];

describe("the sidebar", () => {
  const { hdfs, kafka } = servers();
  const files = new Files(hdfs);
  let server: Awaited<ReturnType<typeof ownServer>>;
  let redis: Redis;
  let workbench: SharedWorkbench;
  let view: TreeView;
  let panel: SearchPanel;

  const buildProfile = (name: string) => ({
    name,
    color: "blue",
    access: "edit",
    connections: [
      { system: "kafka", brokers: kafka.brokers },
      { system: "redis", url: server.url, allowTrace: true },
      { system: "hdfs", url: hdfs.url, user: "hadoop" },
    ],
  });

  before(async () => {
    server = await ownServer([], "sidebar");
    redis = writer(server);
    await redis.mset("cart:ada", "tea", "cart:bob", "milk", "motto", "first", "lock:report", randomUUID());
    await files.write([TOP, "logs", "app.log"], Buffer.alloc(300_000));
    await files.set("SETPERMISSION", [TOP], { permission: "777" });
    writeFileSync(join(WORKSPACE, "dropped.txt"), "dropped");
    const settings = { "clusterObserver.profiles": [buildProfile("shop")] };
    workbench = await useSharedWindow({ settings, viewport: { width: 1280, height: 720 } });
    view = await workbench.view("Cluster Observer");
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    redis?.disconnect();
    await server?.stop();
    await files.remove(TOP);
  });

  const listLabels = async () => (await view.rows()).map(({ label }) => label);
  const shows = (...labels: string[]) => eventually(async () => assert.deepEqual(await listLabels(), labels));
  const says = (path: string[], words: RegExp) =>
    eventually(async () => assert.match((await view.find(path)).description, words));
  const click = async (...path: string[]) => (await view.row(...path)).locator(".label-name").click();
  const showsTab = (title: RegExp) => workbench.page.locator(".tab.active", { hasText: title }).waitFor();
  const selects = (label: string) =>
    view.pane.locator(".monaco-list-row.selected", { hasText: label }).first().waitFor();

  it("has six rows and three buttons, names the only profile once, and shows trouble without a click", async () => {
    await says(["Locks"], /1 leaked/);
    await shows(...ROWS);
    assert.equal((await workbench.page.locator(".part.sidebar").allInnerTexts()).join().match(/shop/g)?.length, 1);
    assert.deepEqual(await view.buttons(), ["Add Connection…", "Refresh All", "Collapse All"]);
    await workbench.page.locator(".activitybar .badge-content").getByText(/\d/).waitFor();
    assert.ok((await view.entries("Overview")).includes("Edit Profile…"));
  });

  it("has no rows for the server's tabs, nor for ACLs without an authorizer", async () => {
    await view.expand("Kafka");
    await view.expand("Redis");
    await shows(...ROWS.slice(0, 6), "db0", "Channels", "Kafka", "Topics", "Consumer Groups", "Brokers");
    await view.action("Redis", "Show Server Metrics (Stats)");
    await panel.frame.getByRole("tab", { name: "Slow Log" }).waitFor();
    await workbench.picture("sidebar");
  });

  it("opens the page of a clicked folder, and expands it", async () => {
    for (const [system, folder, title] of [
      ["Kafka", "Consumer Groups", /^Consumer Lag/],
      ["Kafka", "Topics", /^Topics/],
      ["Redis", "db0", /db0/],
    ] as const) {
      await click(system, folder);
      await showsTab(title);
      await eventually(`${folder} to expand`, async () => (await view.find([system, folder])).expanded === true);
    }
    await panel.frame.getByText("cart:ada").waitFor();
    await view.pane.locator(".monaco-list:focus .monaco-list-row.focused", { hasText: "db0" }).waitFor();
    await view.press("Collapse All");
  });

  it("lists a clicked directory in the preview tab, and measures it only on request", async () => {
    await view.expand("HDFS");
    await click("HDFS", TOP);
    await showsTab(/^Directory.*Preview/);
    await panel.has("the listing", (rows) => rows[0]?.[0] === "logs");
    await panel.button("Measure Sizes").waitFor();
    await view.find(["HDFS", TOP, "logs"]);
    await workbench.picture("sidebar-directory");
    await view.menu(["HDFS", TOP], "Disk Usage…");
    await panel.has("the size", (rows) => rows[0]?.includes("293 KB") === true);
  });

  it("uploads a dropped file", async () => {
    await workbench.openFile(WORKSPACE, "dropped.txt");
    await workbench.page.locator(".tab", { hasText: "dropped.txt" }).dragTo(await view.row("HDFS", TOP));
    await workbench.dialog("Upload");
    await view.find(["HDFS", TOP, "dropped.txt"]);
    await view.press("Collapse All");
  });

  it("filters by a part of a key, and goes to a whole one, in the same box", async () => {
    await view.action("Redis", "Go to Key…");
    await workbench.quickInput.type("cart");
    await workbench.quickInput.says("Nothing with this name");
    await workbench.picture("sidebar-key-box");
    assert.equal((await workbench.quickInput.choices())[0], "cart:ada");
    await workbench.quickInput.pick("Filter the tree by “cart”");
    await says(["Redis"], /^filter: cart/);
    await shows(...ROWS.slice(0, 6), "db0", "cart:", "ada", "bob", "Channels", "Kafka");
    await view.action("Redis", "Clear Filter");
    await view.find(["Redis", "db0", "motto"]);
    await view.action("Redis", "Go to Key…");
    await workbench.quickInput.answer("cart:bob");
    await workbench.editorText("milk");
    await selects("bob");
  });

  it("follows the server, and marks a new key", async () => {
    await redis.set("cart:eve", "salt");
    await view.pane.locator(".monaco-decoration-badge", { hasText: "eve" }).waitFor();
    await workbench.picture("sidebar-live");
    await view.press("Collapse All");
  });

  it("has the filter and the toggle of a system on its connection", async () => {
    await view.action("Kafka", "Filter Topics and Groups…");
    await workbench.quickInput.answer("__consumer");
    await view.find(["Kafka", "Topics", "Nothing here matches “__consumer”"]);
    await view.menu("Kafka", "Toggle Internal Topics");
    await view.find(["Kafka", "Topics", "__consumer_offsets"]);
    await view.action("Kafka", "Clear Filter");
    await view.press("Collapse All");
  });

  it("keeps commands out of the palette that have nothing to act on", async () => {
    for (const [typed, listed, absent] of [
      ["Kafka: Con", "Kafka: Consumer Lag", /Schemas|Connectors/],
      ["Cluster Observer: Clear", "Cluster Observer: Clear Filter", /Clear Mark/],
    ] as const) {
      await workbench.openPalette();
      await workbench.quickInput.type(`>${typed}`);
      await workbench.quickInput.says(listed);
      assert.doesNotMatch(`${await workbench.quickInput.choices()}`, absent);
      await workbench.quickInput.cancel();
    }
  });

  it("has favorites as its first rows, which open their documents and pages", async () => {
    await view.expand("Redis", "db0");
    await view.menu(["Redis", "db0", "motto"], "Add to Favorites");
    await view.menu(["Redis", "db0", "cart:"], "Add to Favorites");
    await eventually(async () => assert.deepEqual((await listLabels()).slice(0, 3), ["motto", "cart:", "Overview"]));
    await click("motto");
    await workbench.editorText("first");
    await click("cart:");
    await showsTab(/Prefix: cart:/);
    await view.find(["Redis", "db0", "cart:"]);
    await workbench.picture("sidebar-favorites");
    await view.action("motto", "Remove from Favorites");
    await eventually(async () => assert.equal((await listLabels())[0], "cart:"));
    await view.action("cart:", "Remove from Favorites");
    await view.press("Collapse All");
    await shows(...ROWS);
  });

  it("keeps its place among 100,000 keys when a key is changed or deleted", async () => {
    await redis.eval("for i = 1, 100000 do redis.call('SET', 'bulk:' .. i, i) end", 0);
    await view.expand("Redis", "db0");
    await view.press("Refresh All");
    await says(["Redis", "db0", "bulk:"], /^100,000 keys/);
    await view.expand("Redis", "db0", "cart:");
    const listCart = async () => (await listLabels()).filter((label) => ["ada", "bob", "eve"].includes(label));
    await click("Redis", "db0", "cart:", "ada");
    await workbench.editorText("tea");
    await view.menu(["Redis", "db0", "cart:", "ada"], "Set Time to Live…");
    await workbench.quickInput.answer("2h");
    await workbench.dialog("Set Time to Live");
    await says(["Redis", "db0", "cart:", "ada"], /TTL/);
    assert.deepEqual(await listCart(), ["ada", "bob", "eve"]);
    await view.menu(["Redis", "db0", "cart:", "bob"], "Delete…");
    await workbench.dialog("Delete");
    await says(["Redis", "db0", "cart:"], /^2 keys/);
    await says(["Redis", "db0", "bulk:"], /^100,000 keys/);
    await eventually(async () => assert.deepEqual(await listCart(), ["ada", "eve"]));
    await redis.eval("for i = 1, 100000 do redis.call('DEL', 'bulk:' .. i) end", 0);
    await view.press("Collapse All");
  });

  it("shows all systems of two profiles, and connects the second only on a click", async () => {
    const staging = { ...buildProfile("staging"), color: "orange", access: "observe" };
    await workbench.setUserSetting("clusterObserver.profiles", [buildProfile("shop"), staging]);
    await shows("shop", ...ROWS, "staging", ...ROWS);
    await says(["staging", "Locks"], /^not checked$/);
    await workbench.picture("sidebar-profiles");
    await click("staging", "Locks");
    await showsTab(/^Lock Status: staging/);
    await says(["staging", "Locks"], /1 leaked/);
    await says(["staging", "Consumer Lag"], /^kafka not checked$/);
    await click("staging", "Consumer Lag");
    await showsTab(/^Consumer Lag: staging › Kafka/);
  });

  it("goes to an address below a collapsed profile", async () => {
    await view.collapse("staging");
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.asks("Go to");
    await workbench.quickInput.answer("cluster://staging/redis/0/motto");
    await selects("motto");
    await redis.set("news", "1");
    await view.find(["staging", "Redis", "db0", "news"]);
  });

  it("welcomes a user without profiles, and expands the first connection", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.setUserSetting("clusterObserver.profiles", []);
    await view.pane.locator(".welcome-view-content .monaco-button", { hasText: "Add Connection" }).click();
    await workbench.quickInput.asks("Add Connection");
    await workbench.quickInput.type(server.url);
    await workbench.quickInput.says(`${server.port}`);
    await workbench.quickInput.accept();
    await shows("Overview", "Consumer Lag", "Jobs", "Locks", "Redis", "db0", "Channels");
  });
});
