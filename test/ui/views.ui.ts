// @needs nothing @window:standalone

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { freePort } from "../../dev/servers/process";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";

// No server listens on this port: which views are shown depends only on the profiles.
const buildProfiles = (port: number) => [
  {
    name: "local",
    color: "blue",
    connections: [
      { system: "redis", url: `redis://localhost:${port}` },
      { system: "kafka", brokers: [`localhost:${port}`] },
      { system: "memcached", server: `localhost:${port}` },
      { system: "zookeeper", servers: [`localhost:${port}`] },
    ],
  },
];

describe("the views of the sidebar", () => {
  let workbench: SharedWorkbench;

  before(async () => {
    workbench = await useSharedWindow({ settings: { "clusterObserver.profiles": buildProfiles(await freePort()) } });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  const shows = async (...titles: string[]) => {
    const found = await eventually(
      `the views ${titles.join(", ")}`,
      () => workbench.page.locator(".sidebar .pane-header h3.title").allTextContents(),
      (now) => now.length === titles.length,
    );
    assert.deepEqual(found, titles);
  };

  it("are those of the systems that the profiles have connections to", async () => {
    await workbench.showContainer();
    await shows("Profiles", "Redis", "Kafka", "Memcached", "ZooKeeper");
    await (await workbench.view("Kafka")).find(["local"]);
    assert.equal(await workbench.page.locator(".sidebar .welcome-view-content .monaco-button").count(), 0);
    await workbench.picture("four-systems");
  });

  it("start expanded, and then stay as the user leaves them", async () => {
    const expanded = () =>
      workbench.page.locator('.sidebar .pane-header[aria-expanded="true"] h3.title').allTextContents();
    const are = (...titles: string[]) => eventually(`${titles}`, expanded, (now) => `${now}` === `${titles}`);
    await are("Profiles", "Redis", "Kafka", "Memcached", "ZooKeeper");
    await workbench.view("Kafka", { alone: true });
    await workbench.view("Profiles");
    await workbench.restartExtension();
    await (await workbench.view("Profiles")).find(["local", "ZooKeeper"]);
    await are("Profiles", "Kafka");
  });

  it("decide what the palette offers, in the words that people type", async () => {
    const { page, quickInput } = workbench;
    await page.keyboard.press("F1");
    for (const [typed, title] of Object.entries({
      lag: "Cluster Observer: Consumer Lag",
      "redis search": "Redis: Search Keys",
      "redis console": "Cluster Observer: Open Redis Console",
      subscribe: "Redis: Listen to Channel",
      "failed jobs": "Cluster Observer: Retry Failed Jobs",
      tail: "Kafka: Tail Topic",
      messages: "Kafka: Browse Records",
      produce: "Kafka: Produce Record",
      analyze: "Redis: Analyze Keys",
    })) {
      await quickInput.type(`>${typed}`);
      await eventually(
        title,
        () => quickInput.choices(),
        (titles) => titles.some((one) => one.startsWith(title)),
      );
    }
    await quickInput.type(">kafka");
    await quickInput.says("Kafka: Browse Records");
    await workbench.picture("palette");
    await quickInput.type(">go to");
    const offered = await eventually(
      "the commands",
      () => quickInput.choices(),
      (titles) => titles.some((one) => one.startsWith("Redis: Go to Key")),
    );
    assert.ok(!offered.some((title) => /^(MongoDB|Cassandra|HDFS):/.test(title)), `${offered}`);
    await quickInput.cancel();
  });

  it("can be shown by hand", async () => {
    await (await workbench.view("Profiles")).titleMenu("Show View…");
    await workbench.quickInput.pick("HDFS");
    await shows("Profiles", "HDFS", "Redis", "Kafka", "Memcached", "ZooKeeper");
    const add = workbench.page.locator(".sidebar .welcome-view-content .monaco-button");
    await eventually(
      "the button that adds a connection",
      () => add.allInnerTexts(),
      (texts) => texts.join() === "Add Connection",
    );
    await workbench.picture("shown-by-hand");
  });

  it("offer to copy a workspace's profile to the user settings for editing", async () => {
    const view = await workbench.view("Profiles", { alone: true });
    const file = join(WORKSPACE, ".vscode", "settings.json");
    const connections = [{ system: "redis", url: `redis://localhost:${await freePort()}` }];
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify({ "clusterObserver.profiles": [{ name: "shared", connections }] }));
    await view.menu("shared", "Allow Editing…");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("profile-copy");
    assert.match(
      await workbench.dialog("Copy and Allow Editing"),
      /someone else may have written.*redis:\/\/localhost/s,
    );
    await eventually(
      "the copy",
      () => view.find(["shared"]),
      ({ description }) => /edit/i.test(description),
    );
    assert.doesNotMatch(readFileSync(file, "utf8"), /access/);
  });
});
