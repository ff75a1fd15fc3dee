// @needs nothing @window:standalone

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { freePort } from "../../dev/servers/process";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";

// No server listens on this port: which commands are listed depends only on the profiles.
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

describe("the commands for profiles that are not connected", () => {
  let workbench: SharedWorkbench;

  before(async () => {
    const settings = { "clusterObserver.profiles": buildProfiles(await freePort()) };
    workbench = await useSharedWindow({ settings });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  it("leave Clear Filter and Refresh to a data file that has the focus", async () => {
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

  it("are in the palette, in the words that people type", async () => {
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
    await quickInput.says("Cluster Observer: Go to…");
    assert.ok(!(await quickInput.choices()).some((title) => /^(Redis|Kafka): Go to/.test(title)));
    await quickInput.cancel();
    await workbench.runCommand("Cluster Observer: More Commands…");
    await quickInput.asks("More Commands");
    await quickInput.type("go to");
    const offered = await eventually(
      "the commands",
      () => quickInput.choices(),
      (titles) => titles.some((one) => one.startsWith("Redis: Go to Key")),
    );
    assert.ok(!offered.some((title) => /^(MongoDB|Cassandra|HDFS):/.test(title)), `${offered}`);
    await quickInput.cancel();
  });

  it("offer to copy a workspace's profile to the user settings for editing", async () => {
    const view = await workbench.view("Cluster Observer");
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
