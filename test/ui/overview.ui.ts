// @needs own:redis @window:standalone

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { Redis } from "ioredis";
import { fillBullQueue } from "../support/bull-queue";
import { evictByUse } from "../systems/redis/evict-by-use";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";

const GROUP = "<b>audit</b>";

describe("the Overview", () => {
  let server: OwnServer;
  let client: Redis;
  let workbench: SharedWorkbench;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    await client.client("SETNAME", "player-api");
    await fillBullQueue(server.port, { failed: [{}], charge: () => assert.fail("card declined") });
    // BullMQ leaves a key that would expire while a test waits for the number of keys.
    for (const key of await client.keys("*")) await client.persist(key);
    await client.set("lock:payout", randomUUID());
    await client.xadd("events", "1-1", "episode", "pilot");
    await client.xgroup("CREATE", "events", GROUP, "0");
    await evictByUse(client);
    // Checks then need consent in every version. One that lacks the command refuses this rule.
    await client.acl("SETUSER", "default", "-client|no-touch").catch(() => {});
    const profiles = [
      {
        name: "live",
        production: true,
        connections: [
          { system: "redis", url: server.url },
          { system: "kafka", brokers: 7 },
        ],
      },
    ];
    workbench = await useSharedWindow({ settings: { "clusterObserver.profiles": profiles } });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    client?.disconnect();
    await server?.stop();
  });

  const find = (selector: string, hasText: string | RegExp) => workbench.panelFrame().locator(selector, { hasText });
  const button = (name: string) => workbench.panelFrame().getByRole("button", { name, exact: true });
  const showOverview = () => workbench.page.locator(".tab", { hasText: "Overview: dev" }).click();

  it("opens for a new profile beside an older one, and asks before it checks", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Cluster Observer: Add Connection…");
    await quickInput.asks("Add Connection");
    await quickInput.type(`${server.url}/0`);
    await quickInput.says("Connect to Redis");
    await quickInput.accept();
    await quickInput.widget.locator(".monaco-list-row", { hasText: "New Profile…" }).click();
    await quickInput.widget.locator(".monaco-list-row", { hasText: "New Profile…" }).waitFor({ state: "hidden" });
    await quickInput.answer("dev");
    await find(".tile", `Keys ${await client.dbsize()}`).waitFor();
    await button("Check").click();
    for (const finding of ["card declined", "lock:payout", GROUP]) await find(".block-card", finding).waitFor();
    await assertAccessible(workbench.panelFrame());
    await workbench.picture("overview");
  });

  it("opens the culprit of a finding, and the data of a box", async () => {
    for (const [link, result] of [
      [button("Show Lock"), find(".details", "lock:payout")],
      [button("Show Jobs"), find("tbody tr", "card declined")],
      [find(".flow-node", GROUP), find(".details", GROUP)],
      [find(".flow-node", "events"), find("tbody tr", "pilot")],
    ] as const) {
      await link.press("Enter");
      await result.waitFor();
      await showOverview();
    }
  });

  it("moves a finding that has ended below the current ones, and opens its page", async () => {
    await client.del("lock:payout");
    const ended = find(".block-recent .block-card", "lock:payout");
    await ended.waitFor();
    await workbench.picture("overview-ended");
    await ended.getByRole("button", { name: "Show Lock" }).press("Enter");
    await workbench.page.locator(".tab.active", { hasText: "Lock Status" }).waitFor();
    await showOverview();
  });

  it("opens the page of a server, whose tables are also JSON documents", async () => {
    await find(".tile", "Redis").press("Enter");
    await find(".chart", "Commands").waitFor();
    await assertAccessible(workbench.panelFrame());
    await workbench.picture("server");
    await find("[role=tab]", "Clients").click();
    await find("tbody tr", "player-api").waitFor();
    await button("Open as JSON").click();
    await workbench.editorText('"name": "player-api"');
  });

  it("connects production on a click, and reads it once", async () => {
    const view = await workbench.view("Cluster Observer");
    await view.expand("live", "Redis");
    await view.menu("live", "Open Overview");
    await find(".tile", "not measured").waitFor();
    await button("Resume").click();
    await find(".tile-main", /\d\/s/).waitFor();
    await find(".tile-figure", /Hit rate.*includes Cluster Observer's reads/).waitFor();
    await find(".block-card", "connections[1].brokers").waitFor();
    await workbench.picture("overview-invalid-setting");
  });
});
