// @needs kafka hdfs @window:mixed

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { dfsOf } from "../../dev/servers/toolbox/toolbox";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const NAME = "edit-forms";
const MINUTE = 60_000;

describe("the forms of edits, and their ways on after a refusal", () => {
  const { kafka, hdfs } = servers();
  const dfs = (...args: string[]) => dfsOf(hdfs, args);
  const tools = new Tools(kafka);
  const admin = tools.client.admin();
  let workbench: SharedWorkbench;

  async function answer(title: string, typed: string): Promise<void> {
    await workbench.quickInput.says(title);
    await workbench.quickInput.answer(typed);
  }

  before(async () => {
    await admin.connect();
    await dfs("-mkdir", "-p", `/${NAME}`);
    await dfs("-chown", "ada", `/${NAME}`);
    const connections = [
      { system: "kafka", brokers: kafka.brokers },
      { system: "hdfs", url: hdfs.url, user: "bo" },
    ];
    workbench = await useSharedWindow({
      settings: { "clusterObserver.profiles": [{ name: "dev", access: "edit", connections }] },
    });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await dfs("-rm", "-r", "-f", "-skipTrash", `/${NAME}`);
    await admin.deleteGroups([NAME]).catch(() => {});
    await admin.deleteTopics({ topics: [NAME] }).catch(() => {});
    await admin.disconnect();
  });

  it("creates a topic from one list", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Kafka: New Topic…");
    await answer("New Topic: Name", NAME);
    await quickInput.pick("Partitions");
    await answer("New Topic: Partitions", "3");
    await quickInput.pick("Retention");
    await answer("New Topic: Retention", "1");
    await quickInput.message("Add a unit");
    await quickInput.answer("1 day");
    await quickInput.asks("New Topic: dev › kafka");
    await workbench.picture("edit-forms-new-topic");
    await quickInput.pick("Create");
    await workbench.dismiss("was created");
    assert.match(
      await tools.tool("TopicCommand", ["--describe", "--topic", NAME]),
      /PartitionCount: 3.*retention\.ms=86400000/,
    );
  });

  it("waits for a group to stop, and resets its only topic to a duration ago", async () => {
    const records = [300, 200, 5].map((age) => ({ value: "x", timestamp: `${Date.now() - age * MINUTE}` }));
    await tools.produce(NAME, records, 0);
    await tools.commit(NAME, NAME, [3]);
    const consumer = tools.client.consumer({ groupId: NAME, maxWaitTimeInMs: 100, sessionTimeout: 10 * MINUTE });
    const startWaiting = async () => {
      await workbench.runCommand("Kafka: Reset Offsets…");
      await answer("Reset Offsets: dev › kafka", NAME);
      await workbench.page.locator(".monaco-dialog-box").waitFor();
      await workbench.picture("edit-forms-wait");
      assert.match(await workbench.dialog("Wait and Continue"), /consumers of edit-forms to stop\?.*1 member/s);
      await workbench.notification("Waiting for the group");
    };
    try {
      await consumer.subscribe({ topic: NAME });
      await consumer.run({ autoCommit: false, eachBatch: async () => {} });
      await startWaiting();
      await workbench.dismiss("Waiting for the group", "Cancel");
      await eventually(async () => assert.deepEqual(await workbench.notifications(), []));
      await startWaiting();
    } finally {
      await consumer.disconnect();
    }
    await workbench.quickInput.pick("Time");
    await workbench.quickInput.message("yesterday 17:25");
    await workbench.picture("edit-forms-time");
    await workbench.quickInput.answer("100 min ago");
    assert.match(await workbench.dialog("Reset Offsets"), /2 partitions get their first commit/);
    await workbench.dismiss("were reset");
    const [committed] = await admin.fetchOffsets({ groupId: NAME, topics: [NAME] });
    assert.equal(committed?.partitions.find(({ partition }) => partition === 0)?.offset, "2");
  });

  it("takes the same time in the range of the topic's page", async () => {
    const panel = new SearchPanel(workbench);
    await workbench.runCommand("Kafka: Browse Records…");
    await answer("Browse Records: dev › kafka", NAME);
    await panel.has("all records", (rows) => rows.length === 3);
    await panel.frame.getByRole("button", { name: /^Range/ }).click();
    await panel.frame
      .getByRole("group", { name: "Range" })
      .getByRole("combobox")
      .first()
      .selectOption({ label: "Time…" });
    await workbench.picture("edit-forms-range");
    const time = panel.frame.getByRole("textbox", { name: "From: Time" });
    await time.fill("100 min ago");
    await time.press("Tab");
    await panel.has("the newest record", (rows) => rows.length === 1);
    await workbench.runCommand("View: Close All Editors");
  });

  it("finishes a denied upload as another user, with the same file", async () => {
    const { quickInput } = workbench;
    const file = join(WORKSPACE, "breeds.csv");
    writeFileSync(file, "collie");
    await workbench.runCommand("HDFS: Upload Files…");
    await answer("Upload Files: dev › hdfs", `/${NAME}`);
    await quickInput.says("breeds.csv");
    await quickInput.pick("breeds.csv");
    assert.doesNotMatch(await workbench.dialog("Upload"), /Nothing is deleted/);
    const denied = `bo may not write to /${NAME}, which ada owns.`;
    await workbench.notification(denied);
    await workbench.picture("edit-forms-denied");
    await workbench.dismiss(denied, "Change User…");
    await answer("HDFS › User", "ada");
    await workbench.dialog("Upload");
    await workbench.notification("uploaded");
    assert.equal((await dfs("-cat", `/${NAME}/breeds.csv`)).trim(), "collie");
  });
});
