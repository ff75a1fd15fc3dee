// @needs own:redis kafka hdfs @window:mixed

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Files } from "../systems/hdfs/files";
import { Tools } from "../systems/kafka/tools";
import { ownServer, writer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const TOP = "actions-of-rows";
const [TOPIC, OLD_TOPIC, GROUP] = [`${TOP}-orders`, `${TOP}-old`, `${TOP}-reader`];
const PARTS = Array.from({ length: 14 }, (_, n) => `part-${n + 10}`);

describe("the rows of pages", () => {
  const { kafka, hdfs } = servers();
  const [files, tools] = [new Files(hdfs), new Tools(kafka)];
  const admin = tools.client.admin();
  let redis: Awaited<ReturnType<typeof ownServer>>;
  let client: Redis;
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    for (const [n, name] of [...PARTS, "keep.txt"].entries()) await files.write([TOP, name], Buffer.alloc(100 - n));
    await tools.createTopics({ topic: TOPIC, numPartitions: 1 }, { topic: OLD_TOPIC, numPartitions: 1 });
    await tools.commit(GROUP, TOPIC, [0]);
    await admin.connect();
    redis = await ownServer([], TOP);
    client = writer(redis);
    await client.mset("pet:1", "Rex", "pet:2", "Tom", "pet:3", "Kit");
    const connections = [
      { system: "hdfs", url: hdfs.url, user: "hdfs" },
      { system: "redis", url: redis.url },
      { system: "kafka", brokers: kafka.brokers },
    ];
    const settings = { "clusterObserver.profiles": [{ name: "mine", access: "edit", connections }] };
    workbench = await useSharedWindow({ settings });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    client?.disconnect();
    await redis?.stop();
    await admin.disconnect();
    await tools.cleanUp();
    await files.remove(TOP);
  });

  const cell = (name: string) => panel.frame.locator("main .list tbody").getByText(name, { exact: true });
  const entry = (name: string) => panel.frame.getByRole("menuitem", { name, exact: true });
  const shows = (...names: string[]) => panel.has(`${names}`, (rows) => `${rows.map(([name]) => name)}` === `${names}`);
  const confirm = async () => {
    const box = workbench.page.locator(".monaco-dialog-box");
    return workbench.dialog((await box.getByRole("button", { name: /^(Delete|Move|Rename)/ }).textContent()) ?? "");
  };
  const filterBy = (text: string) => panel.frame.locator(".toolbar .filter input").fill(text);

  it("delete fourteen files with one confirmation", async () => {
    const view = await workbench.view("HDFS", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", TOP], "Disk Usage…");
    await shows(...PARTS, "keep.txt");
    await cell("part-10").click({ modifiers: ["Control"] });
    await cell("part-23").click({ modifiers: ["Shift"] });
    await panel.frame.getByText("14 selected").waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("row-actions-selection");
    await panel.button("Delete…").click();
    await workbench.quickInput.pick("Permanently");
    assert.match(await confirm(), /\b14\b/);
    await shows("keep.txt");
    assert.deepEqual(await files.names(TOP), ["keep.txt"]);
  });

  it("rename a file with F2, and offer its download", async () => {
    await cell("keep.txt").click({ button: "right" });
    await entry("Download…").waitFor();
    await workbench.picture("row-actions-file");
    await workbench.page.keyboard.press("Escape");
    await workbench.page.keyboard.press("F2");
    await workbench.quickInput.answer("kept.txt");
    await confirm();
    await shows("kept.txt");
  });

  it("copy the value of a key from its details, and give the palette the open row", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", "db0"], "Search…");
    await cell("pet:2").click();
    await panel.frame.locator("section.details").getByRole("button", { name: "Copy Value" }).click();
    await workbench.clipboard("Tom");
    await cell("pet:2").click({ button: "right" });
    await workbench.picture("row-actions-key");
    await workbench.page.keyboard.press("Escape");
    await workbench.runCommand("Redis: Delete Key…");
    assert.match(await confirm(), /pet:2/);
    await shows("pet:1", "pet:3");
  });

  it("have the value of a key that a search of the server finds by name, and stay in place when checked", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.menu("mine", "Search…");
    await panel.frame.getByRole("heading", { name: "Redis" }).waitFor();
    await filterBy("pet:3");
    await workbench.page.keyboard.press("Enter");
    await panel.button("Delete 1 Key…").waitFor();
    const before = await cell("Kit").boundingBox();
    await panel.frame.locator("tbody .check-cell input").click();
    await panel.frame.getByText("1 selected").waitFor();
    await workbench.picture("row-actions-by-name");
    assert.equal((await cell("Kit").boundingBox())?.y, before?.y);
  });

  it("offer Reset Offsets for a group in Consumer Lag, and delete the group", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.menu("mine", "Consumer Lag");
    await panel.frame.getByRole("heading", { name: "Consumer Lag" }).waitFor();
    await filterBy(GROUP);
    await shows(GROUP);
    await cell(GROUP).click();
    await panel.frame.locator(".details-head").getByRole("button", { name: "Reset Offsets…" }).click();
    await workbench.quickInput.says("Earliest");
    await workbench.quickInput.cancel();
    await cell(GROUP).click({ button: "right" });
    await entry("Reset Offsets…").waitFor();
    await workbench.picture("row-actions-group");
    await entry("Delete…").click();
    assert.match(await confirm(), new RegExp(GROUP));
    await shows();
  });

  it("delete a topic in the table of topics", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", "Topics"], "Show Topics as Table");
    await panel.frame.getByRole("heading", { name: "Topics" }).waitFor();
    await filterBy(TOP);
    await shows(OLD_TOPIC, TOPIC);
    await cell(OLD_TOPIC).click({ button: "right" });
    await entry("Delete…").click();
    assert.match(await confirm(), new RegExp(OLD_TOPIC));
    await shows(TOPIC);
    await eventually("the topic to be gone", async () => !(await admin.listTopics()).includes(OLD_TOPIC));
  });
});
