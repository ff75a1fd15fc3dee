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

describe("the separate views of the sidebar", () => {
  let workbench: SharedWorkbench;

  before(async () => {
    // This file is about the layout that users can choose instead of the single tree.
    const settings = {
      "clusterObserver.singleTree": false,
      "clusterObserver.profiles": buildProfiles(await freePort()),
    };
    workbench = await useSharedWindow({ settings });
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
    await (await workbench.separateView("Kafka")).find(["local"]);
    assert.equal(await workbench.page.locator(".sidebar .welcome-view-content .monaco-button").count(), 0);
    await workbench.picture("four-systems");
  });

  it("give their room to a maximized one, and get their heights back", async () => {
    const measure = () =>
      workbench.page.locator(".sidebar .pane").evaluateAll((panes) => panes.map((pane) => pane.clientHeight));
    // VS Code stores the heights when the window's size changes.
    await workbench.page.setViewportSize({ width: 1280, height: 1000 });
    const before = await eventually("taller views", measure, (all) => all.reduce((sum, one) => sum + one) > 850);
    const hasRoom = async (title: string) => {
      await workbench.page.locator(".sidebar .pane-header", { hasText: new RegExp(`${title}.*maximized`) }).waitFor();
      await shows("Profiles", title);
      await eventually(async () => assert.ok(Math.min(...(await measure())) > 400));
    };
    await (await workbench.separateView("Redis")).press("Maximize View");
    await hasRoom("Redis");
    await workbench.picture("maximized");
    await (await (await workbench.separateView("Profiles")).row("local", "Kafka")).locator(".label-name").click();
    await hasRoom("Kafka");
    await (await workbench.separateView("Kafka")).press("Restore Views");
    await eventually(async () => assert.deepEqual(await measure(), before));
    await (await workbench.separateView("Redis")).find(["local"]);
  });

  it("leave the palette's Clear Filter and Refresh to a data file that has the focus", async () => {
    writeFileSync(join(WORKSPACE, "teas.csv"), "name,price\nsencha,4\nassam,3\n");
    await workbench.openFile(WORKSPACE, "teas.csv");
    await workbench.editorText("sencha");
    await workbench.runCommand("Cluster Observer: Open as Table");
    const frame = workbench.panelFrame();
    await frame.getByText("assam").waitFor();
    await frame.locator(".toolbar input").first().click();
    await workbench.page.keyboard.insertText("sencha");
    await frame.getByText("assam").waitFor({ state: "hidden" });
    await workbench.runCommand("Cluster Observer: Clear Filter");
    await frame.getByText("assam").waitFor();
    await workbench.runCommand("Cluster Observer: Refresh");
    await workbench.page.locator(".statusbar-item", { hasText: "Refreshing: teas.csv" }).waitFor();
  });

  it("start expanded, and then stay as the user leaves them", async () => {
    const expanded = () =>
      workbench.page.locator('.sidebar .pane-header[aria-expanded="true"] h3.title').allTextContents();
    const are = (...titles: string[]) => eventually(`${titles}`, expanded, (now) => `${now}` === `${titles}`);
    await are("Profiles", "Redis", "Kafka", "Memcached", "ZooKeeper");
    await workbench.separateView("Kafka", { alone: true });
    await workbench.separateView("Profiles");
    await workbench.restartExtension();
    await (await workbench.separateView("Profiles")).find(["local", "ZooKeeper"]);
    await are("Profiles", "Kafka");
  });

  it("decide what the palette offers, in the words that people type", async () => {
    const { quickInput } = workbench;
    await workbench.openPalette();
    for (const [typed, title] of Object.entries({
      lag: "Kafka: Consumer Lag",
      "redis search": "Redis: Search Keys",
      "redis console": "Cluster Observer: Open Redis Console",
      subscribe: "Redis: Listen to Channel",
      "redis lock": "Redis: Lock Status",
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
    for (const [typed, first] of Object.entries({
      "kafka consume": "Kafka: Consumer Lag",
      "kafka send": "Kafka: Produce Record (Send)…",
    })) {
      await quickInput.type(`>${typed}`);
      await eventually(async () => assert.equal((await quickInput.choices())[0], first));
    }
    await quickInput.type(">kafka re");
    await quickInput.says("Kafka: Reset Offsets");
    assert.ok(!(await quickInput.choices()).includes("Kafka: Register Schema…"), "no connection has a registry");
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
    await (await workbench.separateView("Profiles")).titleMenu("Show View…");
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
    const view = await workbench.separateView("Profiles", { alone: true });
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
