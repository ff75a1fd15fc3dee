// @needs own:redis own:kafka @gate

import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../../dev/servers/folders";
import { type KafkaStart, startKafka, stopKafka } from "../../dev/servers/kafka";
import { freePort } from "../../dev/servers/process";
import { type RedisStart, redisCli, startRedis, stopRedis } from "../../dev/servers/redis";
import { eventually } from "../support/eventually";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { SINGLE_TREE } from "../workbench/system-tree";
import { TreeView } from "../workbench/tree-view";
import { SearchPanel } from "./search-panel";

const OFFER = "Show what your next runs change";
const RECORDS = `{ "topic": "parcels", "records": [
  { "key": "P-1", "value": { "city": "Oslo" } },
  { "key": "P-2", "value": { "city": "Lima" } },
  { "key": "P-3", "value": { "city": "Pune" } }
] }`;

const writeCompose = (redis: number, kafka: number) => `services:
  redis: { image: "redis:7", ports: ["${redis}:6379"] }
  kafka:
    image: apache/kafka
    ports: ["${kafka}:${kafka}"]
    environment:
      KAFKA_LISTENERS: PLAINTEXT://:${kafka}
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:${kafka}
`;

/** A consumer with the defaults of kafkajs, so it starts at the end. It notes its first fetch, and each record. */
const writeConsumer = (port: number, log: string) => `
const { Kafka } = require(${JSON.stringify(require.resolve("kafkajs"))});
const note = (line) => require("node:fs").appendFileSync(${JSON.stringify(log)}, line + "\\n");
const consumer = new Kafka({ brokers: ["localhost:${port}"], retry: { retries: 20 } }).consumer({ groupId: "labels" });
consumer.on(consumer.events.FETCH, () => note("fetched"));
consumer.subscribe({ topic: "parcels" }).then(() => consumer.run({ eachMessage: async ({ message }) => note(message.key) }));
`;

/** It needs a window with a debugger, and a Kafka that it can wipe. No step refreshes anything. */
describe("a working day with the default settings", () => {
  let dir: string;
  let folder: string;
  let redis: RedisStart;
  let kafka: KafkaStart;
  let workbench: OpenedWorkbench;
  let tree: TreeView;
  let panel: SearchPanel;

  const getLog = () => join(dir, "consumer.log");
  const consumerNotes = (line: string) =>
    eventually(
      `${line} in the consumer's log`,
      () => existsSync(getLog()) && readFileSync(getLog(), "utf8").includes(line),
    );
  const rowSays = (label: string, pattern: RegExp) =>
    eventually(async () => assert.match((await tree.find([label])).description, pattern));
  const pageSays = (words: string | RegExp) => panel.frame.getByText(words).first().waitFor();
  const pageLists = (...keys: string[]) =>
    eventually(async () =>
      assert.deepEqual(
        (await panel.rows()).flat().filter((cell) => /^P-\d$/.test(cell)),
        keys,
      ),
    );
  const selectEditor = (hasText: string) => workbench.page.locator(".tab", { hasText }).click();
  const stopServers = () => Promise.all([stopRedis(redis.dir), stopKafka(kafka.dir)]);

  async function startServers(key: string): Promise<void> {
    await Promise.all([startRedis(redis).then((server) => redisCli(server, ["SET", key, "1"])), startKafka(kafka)]);
  }

  async function send(key: string): Promise<void> {
    await selectEditor("test.kafka.json");
    await workbench.clickEditor(workbench.page.locator(".editor-instance .view-line", { hasText: key }));
    await workbench.page.locator(".codelens-decoration a:visible").first().waitFor();
    await workbench.page.keyboard.press("ControlOrMeta+Enter");
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "co-day-"));
    redis = { libs: LIBS, dir: join(dir, "redis"), port: await freePort() };
    kafka = { libs: LIBS, dir: join(dir, "kafka"), port: await freePort(), controllerPort: await freePort() };
    folder = join(dir, "depot");
    const launch = {
      name: "labels",
      type: "node",
      request: "launch",
      program: join(folder, "labels.js"),
      sourceMaps: false,
    };
    mkdirSync(join(folder, ".vscode"), { recursive: true });
    writeFileSync(join(folder, ".vscode", "launch.json"), JSON.stringify({ configurations: [launch] }));
    writeFileSync(join(folder, "compose.yaml"), writeCompose(redis.port, kafka.port));
    writeFileSync(join(folder, "test.kafka.json"), RECORDS);
    writeFileSync(launch.program, writeConsumer(kafka.port, getLog()));
    workbench = await openWorkbench({
      folder,
      builtIn: ["ms-vscode.js-debug"],
      // A floating toolbar would cover the tabs.
      settings: { "debug.toolBarLocation": "docked" },
      viewport: { width: 1440, height: 900 },
    });
    tree = new TreeView(workbench.page, SINGLE_TREE);
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await stopServers();
    rmSync(dir, { recursive: true, force: true });
  });

  async function openBeforeServers(): Promise<void> {
    await workbench.showContainer();
    await (await new TreeView(workbench.page, "This Project").row("Connect to This Project")).click();
    await pageSays(/Redis and Kafka are not running\. They are defined in compose\.yaml\./);
    assert.doesNotMatch((await panel.frame.locator("body").allInnerTexts()).join(), /refused|Needs attention/i);
    await tree.expand("Redis");
    await tree.find(["Redis", "Defined in compose.yaml"]);
    await rowSays("Kafka", /^not running/);
    await workbench.picture("day-not-running");
    // The Overview polls by itself, so the tree must do without it.
    await workbench.openFile(folder, "test.kafka.json");
    await workbench.editorText("parcels");
  }

  async function noticeServers(): Promise<void> {
    await startServers("morning");
    await rowSays("Kafka", /^localhost/);
    await tree.expand("Redis", "db0");
    await tree.find(["Redis", "db0", "morning"]);
  }

  async function sendFirstRecord(): Promise<void> {
    await tree.menu("Overview", "Allow Editing…");
    await workbench.dialog("Allow Editing");
    await rowSays("Overview", /editable/);
    await send("P-1");
    await workbench.dialog("Create");
    await workbench.page.getByRole("button", { name: "Always Produce in This Workspace" }).waitFor();
    await workbench.waitForToastInterval();
    await workbench.dialog("Always Produce in This Workspace");
    await workbench.dismiss("Sent 1 record.", "Show in Topic");
    await pageLists("P-1");
    await panel.frame.locator(".details").getByText("Oslo").first().waitFor();
    await workbench.picture("day-sent");
  }

  async function runConsumer(): Promise<void> {
    await selectEditor("test.kafka.json");
    await workbench.page.keyboard.press("F5");
    await consumerNotes("fetched");
    assert.ok(!(await workbench.notifications()).join().includes(OFFER));
    await selectEditor("parcels");
    await panel.frame.getByRole("tab", { name: /^Consumers/ }).click();
    await panel.has("the group without a commit", (rows) => rows.flat().includes("labels"));
    await panel.frame.getByRole("tab", { name: /^Records/ }).click();
    await pageLists("P-1");
    await send("P-2");
    await workbench.dismiss("Sent 1 record.");
    await consumerNotes("P-2");
    await selectEditor("parcels");
    await pageLists("P-2", "P-1");
    await panel.frame.getByRole("gridcell", { name: "P-2", exact: true }).first().click();
    await panel.frame
      .locator(".details")
      .getByText(/^committed (at|by)/)
      .waitFor();
    await workbench.picture("day-record-groups");
    await panel.frame.getByRole("tab", { name: /^Consumers/ }).click();
    await panel.frame.getByRole("gridcell", { name: "labels", exact: true }).dblclick();
    await panel.frame.getByText(/Gets nothing\? 1 record is older .*fromBeginning/).waitFor();
    await panel.frame.getByText(/joined, and got parcels\/0/).waitFor();
    await workbench.picture("day-group");
    await panel.button("Reset to Earliest…").click();
    assert.match(await workbench.dialog("Cancel"), /Wait for the consumers of labels to stop/);
    await workbench.runCommand("View: Close Editor");
    await selectEditor("parcels");
    await panel.frame.getByRole("tab", { name: /^Records/ }).click();
    await workbench.runCommand("Debug: Stop");
    await workbench.dismiss(OFFER);
    await workbench.showContainer();
  }

  async function wipeServers(): Promise<void> {
    await panel.button("Live").click();
    await panel.frame.locator(".icon-live").waitFor();
    await panel.button("Pause").waitFor();
    await stopServers();
    await pageSays("Kafka is not running. It is defined in compose.yaml.");
    await pageLists("P-2", "P-1");
    assert.equal(await panel.frame.locator(".icon-live").count(), 0);
    await workbench.picture("day-stopped");
    for (const server of [redis, kafka]) rmSync(server.dir, { recursive: true });
    await Promise.all([startServers("evening"), workbench.dismiss("depot › Kafka is a new cluster.")]);
    await pageSays("This page continues once the new cluster has it.");
    await pageLists();
    await tree.find(["Redis", "db0", "evening"]);
    await workbench.picture("day-wiped");
  }

  async function sendAgain(): Promise<void> {
    await send("P-3");
    await workbench.dialog("Create");
    await workbench.dismiss("Sent 1 record.");
    await selectEditor("parcels");
    await pageLists("P-3");
    await panel.frame.locator(".icon-live").waitFor();
    assert.doesNotMatch((await workbench.notifications()).join(), /new cluster/);
  }

  it("follows servers that start late, a consumer, its records, and a wipe", async () => {
    await openBeforeServers();
    await noticeServers();
    await sendFirstRecord();
    await runConsumer();
    await wipeServers();
    await sendAgain();
  });
});
