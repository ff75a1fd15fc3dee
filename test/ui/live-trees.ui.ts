// @needs own:redis @window:standalone

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { LIBS } from "../../dev/servers/folders";
import { freePort } from "../../dev/servers/process";
import { startRedis, stopRedis } from "../../dev/servers/redis";
import { fillBullQueue } from "../support/bull-queue";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

describe("trees beside a running program, without Refresh", () => {
  let dir: string;
  let port: number;
  let redis: Redis;
  let workbench: SharedWorkbench;

  const listLines = async (view: TreeView) =>
    (await view.rows()).map((row) => `${row.label} ${row.description}`).join("\n");
  const shows = (view: TreeView, lines: RegExp) => eventually(async () => assert.match(await listLines(view), lines));

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "co-live-"));
    const server = await startRedis({ libs: LIBS, dir, port: await freePort() });
    port = server.port;
    redis = writer(server, 0);
    await redis.mset("cart:ada", "1", "cart:bob", "2");
    // Without CLIENT NO-TOUCH, reading a value leaves a trace in every version.
    await redis.acl("SETUSER", "default", "-client");
    await redis.config("SET", "maxmemory", "1gb");
    await redis.config("SET", "maxmemory-policy", "allkeys-lru");
    const cache = { system: "redis", url: `redis://127.0.0.1:${server.port}` };
    const profiles = [
      { name: "dev", connections: [cache] },
      { name: "prod", production: true, connections: [cache] },
    ];
    const settings = { "clusterObserver.profiles": profiles };
    workbench = await useSharedWindow({ settings });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    redis?.disconnect();
    await stopRedis(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  it("shows new, deleted and expired keys, keeps the selection, and leaves production alone", async () => {
    const view = await workbench.view("Redis", { alone: true });
    for (const profile of ["dev", "prod"]) await view.expand(profile, "db0", "cart:");
    await workbench.openDocument(view, ["dev", "db0", "cart:", "ada"], "cart:ada");
    await redis
      .multi()
      .del("cart:bob")
      .hset("cart:eve", "tea", 1)
      .set("cart:abe", "3", "EX", 86_400 + 1_800)
      .exec();
    await view.pane.locator(".monaco-decoration-badge", { hasText: "eve" }).waitFor();
    await shows(view, /^dev.*\n(.*\n){4}Redis.*\ndb0 3 keys\ncart: 3 keys\nabe TTL 1 d.*\nada .*\neve /);
    await workbench.picture("live-redis");
    await redis.pexpire("cart:abe", 1);
    await shows(
      view,
      /\ncart: 2 keys\nada .*\neve [\s\S]*\nprod.*\n(.*\n){4}Redis.*\nRead \d+ (s|min) ago · Refresh \ndb0 2 keys\ncart: 2 keys\nada .*\nbob /,
    );
    await view.pane.locator(".monaco-list-row.selected", { hasText: "ada" }).waitFor();
    await workbench.picture("live-production");
  });

  it("expands the same rows after a restart, except in production", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.restartExtension();
    await shows(
      await workbench.view("Redis"),
      /^dev.*\n(.*\n){4}Redis.*\ndb0 .*\ncart: .*\nada [\s\S]*\nprod.*\n(.*\n){4}Redis.*$/,
    );
    await (await workbench.view("Redis")).expand("prod");
  });

  it("joins a folder to its only key, and opens it when the selected key gets a sibling", async () => {
    const view = await workbench.view("Redis");
    await view.collapse("prod");
    await view.collapse("dev", "db0", "cart:");
    const keys = ["9:profile", "10:profile", "42:profile", "42:trips", "142:profile", "420:profile", "420:trips"];
    await redis.mset(keys.flatMap((key) => [`rider:${key}`, key]));
    await view.expand("dev", "db0", "rider:");
    await shows(view, /\nrider: 7 keys\n9:profile .*\n10:profile .*\n42: 2 keys\n142:profile .*\n420: 2 keys\n/);
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.asks("Go to");
    await workbench.quickInput.answer("cluster://dev/redis/0/rider:10:profile");
    await view.pane.locator(".monaco-list-row.selected", { hasText: "10:profile" }).waitFor();
    await workbench.editorText("10:profile");
    await workbench.picture("joined-keys");
    await redis.set("rider:10:trips", "3");
    await shows(view, /\n9:profile .*\n10: 2 keys\nprofile .*\ntrips .*\n42: /);
    // An expanded folder stays.
    await redis.del("rider:10:trips");
    await shows(view, /\n9:profile .*\n10: 1 key\nprofile .*\n42: /);
  });

  it("expands the matches of a filter, also below a collapsed row", async () => {
    const view = await workbench.view("Redis");
    await redis.set("rider:7:profile", "7");
    await view.find(["dev", "db0", "rider:", "7:profile"]);
    await view.collapse("dev", "db0", "rider:");
    await view.action("dev", "Go to Key…");
    await workbench.quickInput.type("rider:42");
    await workbench.quickInput.says("Nothing with this name");
    await workbench.quickInput.pick("Filter the tree by “rider:42”");
    await shows(view, /\nrider: 4 keys\n42: 2 keys\nprofile .*\ntrips .*\n420: 2 keys\nprofile .*\ntrips /);
    await workbench.picture("filtered-keys");
    await view.action("dev", "Clear Filter");
    await shows(view, /\ncart: 2 keys\nrider: 8 keys\n7:profile /);
  });

  it("reveals a folder that was joined to its key", async () => {
    const view = await workbench.view("Redis");
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.asks("Go to");
    await workbench.quickInput.answer("cluster://dev/redis/0/rider:9:/");
    await shows(view, /\n7:profile .*\n9: 1 key\n10:/);
    await workbench.runCommand("View: Close All Editors");
  });

  it("shows failed jobs and leaked locks below the profile once their trace is allowed, and opens the culprit", async () => {
    await redis.acl("SETUSER", "default", "+client");
    const charge = () => assert.fail("card declined");
    await fillBullQueue(port, { db: 1, failed: [{}, {}, {}, {}, {}], charge });
    await redis.mset("lock:payout-batch:2026-11:eu-central", randomUUID(), "lock:report", randomUUID());
    const view = await workbench.view("Cluster Observer");
    await shows(view, /^dev.*\nOverview.*\nConsumer Lag click to check\nJobs \nLocks click to check\n/);
    await shows(
      view,
      /\nprod.*\nOverview.*\nConsumer Lag not checked in production\nJobs \nLocks not checked in production\n/,
    );
    await (await view.row("dev", "Locks")).click();
    assert.match(await workbench.dialog("Always Allow"), /marks it as recently used/);
    await shows(view, /^dev.*\nOverview.*\nConsumer Lag none found\nJobs 5 jobs failed\nLocks 2 leaked\n/);
    await workbench.page.locator(".activitybar .badge-content").getByText("3", { exact: true }).waitFor();
    await (await view.row("dev", "Locks")).click();
    await workbench
      .panelFrame()
      .getByRole("heading", { name: /^lock:payout-batch/ })
      .waitFor();
    await workbench.picture("trouble-locks");
    await workbench.runCommand("View: Close All Editors");
    await (await view.row("dev", "Jobs")).click();
    await workbench
      .panelFrame()
      .getByRole("grid", { name: /^Jobs: / })
      .getByText("card declined")
      .first()
      .waitFor();
    await workbench.picture("trouble-jobs");
  });

  it("keeps checking with its rows collapsed after a restart, and opens no production connection", async () => {
    await workbench.runCommand("View: Close All Editors");
    const view = await workbench.view("Cluster Observer");
    await view.expand("dev", "Redis");
    await workbench.restartExtension();
    await shows(view, /\nJobs 5 jobs failed\nLocks 2 leaked\n.*\nLocks not checked\n/s);
    const badge = workbench.page.locator(".activitybar .badge-content");
    await badge.getByText("3", { exact: true }).waitFor();
    await view.collapse("dev", "Redis");
    await redis.del("lock:report");
    await badge.getByText("2", { exact: true }).waitFor();
  });

  it("opens the Overview on a click on a profile", async () => {
    const view = await workbench.view("Cluster Observer");
    await (await view.row("prod")).locator(".label-name").click();
    await workbench.panelFrame().getByRole("button", { name: "Resume", exact: true }).waitFor();
    assert.equal((await view.find(["prod"])).expanded, true);
    await workbench.resetViews();
    await workbench.runCommand("View: Close All Editors");
  });

  it("refreshes from the palette, and clears the filter of, the tree, page or document in use", async () => {
    const run = async (title: string, status: string) => {
      await workbench.runCommand(`Cluster Observer: ${title}`);
      await workbench.page.locator(".statusbar-item", { hasText: status }).waitFor();
    };
    await redis.multi().hset("memo", "tea", "green").set("motto", "first").exec();
    const view = await workbench.view("Redis", { alone: true });
    await view.collapse("dev");
    await view.expand("prod", "db0");
    await view.action("prod", "Go to Key…");
    await workbench.quickInput.pick("Filter the tree by “m*”", "m*");
    await shows(view, /\ndb0 .*\nmemo /);
    await (await view.row("prod", "db0", "memo")).locator(".label-name").click();
    const page = workbench.panelFrame();
    await page.getByText("green").first().waitFor();
    await redis.set("mug", "1");
    await run("Refresh", "Refreshing: Redis");
    await view.find(["prod", "db0", "mug"]);

    const box = page.locator(".toolbar input").first();
    await box.click();
    await box.fill("tea");
    await run("Clear Filter", "Filter cleared: ");
    assert.equal(await box.inputValue(), "");
    await redis.hset("memo", "tea", "black");
    await run("Refresh", "Refreshing: ");
    await page.getByText("black").first().waitFor();
    await workbench.runCommand("Cluster Observer: Clear Filter", "Redis");
    await view.find(["prod", "db0", "cart:"]);
    await workbench.runCommand("Cluster Observer: Clear Filter");
    await workbench.dismiss("has no filter");

    await workbench.openDocument(view, ["prod", "db0", "motto"]);
    await workbench.editorText("first");
    await workbench.clickEditor(workbench.page.locator(".editor-instance .view-line").first());
    await redis.set("motto", "second");
    await run("Refresh", "Refreshing: motto");
    await workbench.editorText("second");
  });
});
