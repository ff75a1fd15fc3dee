// @needs own:redis @gate @window:core

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../../dev/servers/process";
import { redisCli } from "../../dev/servers/redis";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { HealthPanel } from "./health-panel";

const AVAILABLE = "Available, single node";
const FULL = "Unavailable: Redis is out of memory and refuses writes";

describe("Cluster Health", () => {
  let redis: OwnServer;
  let workbench: SharedWorkbench;
  let panel: HealthPanel;

  before(async () => {
    redis = await ownServer();
    const connections = [
      { system: "redis", name: "cache", url: redis.url },
      { system: "redis", name: "away", url: `redis://127.0.0.1:${await freePort()}` },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "mine", connections }],
      "clusterObserver.health.interval": 1,
      "clusterObserver.health.watchInterval": 5,
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new HealthPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await redis?.stop();
  });

  const setMaxMemory = (bytes: string) => redisCli(redis, ["CONFIG", "SET", "maxmemory", bytes]);
  const commands = async () =>
    Number(/total_commands_processed:(\d+)/.exec(await redisCli(redis, ["INFO", "stats"]))?.[1]);

  /** Waits for three polling intervals in which the server gets no command but this test's own. */
  async function fallsSilent() {
    const foreignCommands = async () => {
      const before = await commands();
      await sleep(3_000);
      return (await commands()) - before - 1;
    };
    await eventually("silence", foreignCommands, (count) => count === 0);
  }

  it("shows its health on an expanded connection only if it is bad, and polls only while it is expanded", async () => {
    const view = await workbench.view("Redis");
    await view.expand("mine › cache");
    await eventually(async () =>
      assert.equal((await view.find(["mine › cache"])).description, new URL(redis.url).host),
    );
    await setMaxMemory("1");
    assert.match(await redisCli(redis, ["SET", "a", "b"]), /^OOM/);
    await view.pane.locator(".monaco-list-row", { hasText: FULL }).waitFor();
    await workbench.page.locator(".activitybar .badge-content").getByText("1", { exact: true }).waitFor();
    await workbench.picture("health-sidebar");
    await view.collapse("mine › cache");
    await fallsSilent();
  });

  it("is reached from Test Connection, and shows the profile's connections, worst first", async () => {
    await (await workbench.view("Redis")).menu("mine › cache", "Test Connection");
    await workbench.page.getByPlaceholder(/^Connected/).waitFor();
    await workbench.page.getByRole("option", { name: /Show Cluster Health/ }).click();
    await panel.shows(new RegExp(`^cache \\| ${FULL}`), /^away \| Unknown: unreachable from here/);
    await panel.frame.locator(".heading-facts").getByText("1 unavailable").waitFor();
    await panel.details.locator(".cause").getByTitle("out-of-memory").waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("health-unavailable");
  });

  it("keeps its verdicts and sends nothing while paused", async () => {
    await panel.press("Pause");
    await fallsSilent();
    await setMaxMemory("0");
    await panel.shows(/^cache \| Unavailable/);
    await panel.press("Refresh Now");
    await panel.shows(/^away/, new RegExp(`^cache \\| ${AVAILABLE}`));
    await panel.select(new RegExp(`${redis.port}`), /fails, this stops/);
    await panel.press("Resume");
  });

  it("returns after a reload, and notifies a watcher when the panel is closed", async () => {
    await panel.details.getByRole("button", { name: "Watch Health" }).click();
    await panel.details.getByRole("button", { name: "Stop Watching Health" }).waitFor();
    await workbench.reload();
    await panel.shows(/^away/, /^cache \| Available/);
    await workbench.runCommand("View: Close All Editors");
    await setMaxMemory("1");
    await workbench.dismiss(`mine › cache · ${FULL}`);
    await setMaxMemory("0");
    await workbench.dismiss(`mine › cache · ${AVAILABLE}`, "Stop Watching");
    await fallsSilent();
  });

  it("puts a change on the timeline, and links a further finding to its row of the tree", async () => {
    await workbench.runCommand("Cluster Observer: Cluster Health");
    await panel.shows(/^away/, /^cache \| Available/);
    await panel.open("cache");
    await redisCli(redis, ["CONFIG", "SET", "min-replicas-to-write", "1"]);
    await panel.details.locator(".timeline").getByText("has too few replicas and refuses writes").waitFor();
    // One finding is shown as the cause, and the other in the list.
    await setMaxMemory("1");
    await panel.details.locator(".sentences li").getByRole("button", { name: "Show in Tree" }).click();
    await workbench.page.locator(".monaco-list-row.selected", { hasText: "Info" }).waitFor();
    await workbench.picture("health");
  });
});
