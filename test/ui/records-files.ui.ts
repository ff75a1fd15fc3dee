// @needs kafka python @window:kafka

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Librdkafka } from "../systems/kafka/librdkafka";
import { type FixedRegistry, fixedRegistry } from "../systems/kafka/registry/fixed-registry";
import { deleteTopic, Tools } from "../systems/kafka/tools";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const TOPIC = "files-ui";
const ORDERS = `// Test orders
{
  "topic": "${TOPIC}",
  "records": [
    { "key": "O-0", "headers": { "source": "web" }, "value": { "note": "{{{{name}}", "total": 12.50 } },
    { "key": "O-{{$counter}}", "value": { "n": "{{$counter}}" }, "repeat": 2 }
  ]
}
`;
const WRONG = `{
  "topic": "${TOPIC}",
  "records": [
    { "value": "{{$guid}}" },
    { "value": {}, "format": { "value": { "subject": "missing" } } }
  ]
}
`;
const NEW_TOPIC = "files-ui-new";
const LOOP = `{ "topic": "${NEW_TOPIC}", "records": [
  { "key": "a", "value": { "n": 1 } },
  { "key": "b", "value": { "n": 2 } },
  { "key": "c", "value": { "n": 3 }, "repeat": 1001 }
] }`;
const ALWAYS = "Always Produce in This Workspace";
const FIRST = '{"note":"{{name}}","total":12.50}';

describe("records files in the workbench", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const readValues = () => new Librdkafka(tools.bootstrap).values(TOPIC);
  let workbench: SharedWorkbench;
  let registry: FixedRegistry;

  before(async () => {
    await tools.createTopics({ topic: TOPIC, numPartitions: 1 });
    registry = await fixedRegistry({});
    writeFileSync(join(WORKSPACE, "orders.kafka.json"), ORDERS);
    for (const name of ["wrong", "quick"]) writeFileSync(join(WORKSPACE, `${name}.kafka.json`), WRONG);
    writeFileSync(join(WORKSPACE, "loop.kafka.json"), LOOP);
    const connections = [{ system: "kafka", brokers: kafka.brokers, registry: { url: registry.url } }];
    const profiles = ["dev", "test", "live"].map((name) => ({
      name,
      access: "edit",
      production: name === "live",
      connections,
    }));
    workbench = await useSharedWindow({
      settings: { "clusterObserver.profiles": profiles },
      viewport: { width: 1440, height: 900 },
    });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    registry?.close();
    await tools.cleanUp(NEW_TOPIC);
  });

  const inEditor = (selector: string) => workbench.page.locator(`.editor-group-container.active ${selector}`);
  const lens = (hasText: string) => inEditor(".codelens-decoration:visible a").filter({ hasText });

  async function open(name: string, content: string): Promise<void> {
    await workbench.openFile(WORKSPACE, name);
    await workbench.editorText(content);
  }

  it("asks for the connection, and produces one entry", async () => {
    await open("orders.kafka.json", "Test orders");
    await lens("Produce 2 Records…").click();
    await workbench.quickInput.pick("test");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("records-plan");
    assert.match(await workbench.dialog("Produce"), /Produce 2 records\?[\s\S]*\{"n":1\}[\s\S]*test › Kafka/);
    await workbench.dismiss("Sent 2 records.");
    assert.equal(await inEditor(".squiggly-error").count(), 0);
  });

  it("remembers the connection after a reload, and produces the file", async () => {
    await workbench.reload();
    await open("orders.kafka.json", "Test orders");
    await lens("test › kafka").waitFor();
    await lens("Produce All 3 Records…").click();
    await workbench.dialog("Produce");
    await workbench.dismiss("Sent 3 records.");
    assert.deepEqual(await readValues(), ['{"n":1}', '{"n":2}', FIRST, '{"n":1}', '{"n":2}']);
  });

  it("asks the server about a file only once the user types in it, and offers to register its subject", async () => {
    const { keyboard } = workbench.page;
    await open("wrong.kafka.json", "guid");
    await inEditor(".squiggly-error").first().waitFor();
    await keyboard.press("ControlOrMeta+S");
    assert.equal(await inEditor(".squiggly-error").count(), 1);
    await workbench.execute("workbench.action.quickOpen", ":4:17");
    await workbench.quickInput.says("17");
    await workbench.quickInput.accept();
    await keyboard.type("{{$");
    await workbench.page.locator(".suggest-widget .monaco-list-row", { hasText: "A random UUID" }).waitFor();
    await lens("Register a Schema for missing…").waitFor();
    await workbench.picture("records-completion");
    await keyboard.press("Escape");
    await lens("Produce…").last().click();
    await (await workbench.notification("Line 5 of wrong.kafka.json"))
      .getByRole("button", { name: "Register" })
      .waitFor();
    await workbench.picture("records-refused");
    await workbench.dismiss("Line 5 of wrong.kafka.json");
    await workbench.execute("workbench.action.revertAndCloseActiveEditor");
  });

  it("asks the server also if the file is saved right after the typing", async () => {
    await open("quick.kafka.json", "guid");
    await inEditor(".squiggly-error").first().waitFor();
    await workbench.execute("runCommands", {
      commands: [{ command: "type", args: { text: " " } }, "workbench.action.files.saveWithoutFormatting"],
    });
    await lens("Register a Schema for missing…").waitFor();
  });

  it("saves checked records and a draft, and produces them again", async () => {
    const [panel, file] = [new SearchPanel(workbench), join(WORKSPACE, "saved.kafka.json")];
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("dev", "Topics");
    await (await view.row("dev", "Topics", TOPIC)).locator(".monaco-icon-label").click();
    for (const row of [1, 2]) await panel.frame.locator("main .list tbody").getByRole("checkbox").nth(row).click();
    await workbench.picture("records-checked");
    await panel.button("Save to File…").first().click();
    await workbench.quickInput.pick("New File…");
    await workbench.quickInput.saveAs(file);
    await workbench.editorText('"total": 12.50');

    await view.menu(["dev", "Topics", TOPIC], "Produce Record…");
    await lens("Save to File…").click();
    await workbench.quickInput.pick("Add to saved.kafka.json");
    await eventually(async () => assert.match(readFileSync(file, "utf8"), /"n": 2/));
    await workbench.picture("records-saved");
    await workbench.runCommand("Cluster Observer: Produce This File…");
    await workbench.dialog("Produce");
    await workbench.dismiss("Sent 3 records.");
    assert.deepEqual((await readValues()).slice(5), [FIRST, '{"n":1}', '{"n":2}']);
  });

  const pressSend = () => workbench.page.keyboard.press("ControlOrMeta+Enter");
  const readNewValues = async () => (await new Librdkafka(tools.bootstrap).values(NEW_TOPIC)).toSorted();

  async function sendLine(line: number): Promise<void> {
    await inEditor(".view-line")
      .filter({ hasText: new RegExp(`"n":\\s${line}`) })
      .click();
    await pressSend();
  }

  async function cancelUnskippable(question: RegExp): Promise<void> {
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    assert.equal(await workbench.page.getByRole("button", { name: ALWAYS }).count(), 0);
    assert.match(await workbench.dialog("Cancel"), question);
  }

  it("offers to create a missing topic, and then sends the entry at the cursor", async () => {
    await open("loop.kafka.json", NEW_TOPIC);
    await sendLine(2);
    assert.match(await workbench.dialog("Cancel"), /Create the topic files-ui-new\?.*does not exist/s);
    await pressSend();
    await workbench.dialog("Options…");
    await workbench.quickInput.pick("Partitions");
    await workbench.quickInput.says("Defaults to the broker setting");
    await workbench.quickInput.answer("3");
    await workbench.quickInput.pick("Create");
    await workbench.dialog("Produce");
    await workbench.dismiss("Sent 1 record.");
    assert.deepEqual(await readNewValues(), ['{"n":2}']);
  });

  it("stops asking in this workspace, except for a plan with a warning and in production", async () => {
    await sendLine(1);
    await workbench.page.getByRole("button", { name: ALWAYS }).waitFor();
    await workbench.picture("records-routine");
    await workbench.dialog(ALWAYS);
    await workbench.dismiss("Sent 1 record.");
    await workbench.restartExtension();
    await open("loop.kafka.json", NEW_TOPIC);
    await sendLine(1);
    await workbench.dismiss("Sent 1 record.");
    await sendLine(3);
    await cancelUnskippable(/Produce 1,001 records/);
    await workbench.runCommand("Cluster Observer: Select Connection for Records Files…", "live");
    await lens("live › kafka").waitFor();
    await sendLine(1);
    await cancelUnskippable(/marked as production/);
    assert.deepEqual(await readNewValues(), ['{"n":1}', '{"n":1}', '{"n":2}']);
  });

  it("goes to a topic in the last profile, which can be changed, and focuses its page", async () => {
    const { quickInput, page } = workbench;
    await workbench.runCommand("Kafka: Go to Topic…", "test");
    await quickInput.asks("Go to Topic: test › kafka");
    await quickInput.cancel();
    await workbench.runCommand("Kafka: Go to Topic…");
    await quickInput.asks("Go to Topic: test › kafka");
    await quickInput.type(NEW_TOPIC);
    await quickInput.press("Select Connection…");
    await quickInput.pick("dev");
    await quickInput.asks("Go to Topic: dev › kafka");
    await quickInput.accept();
    await new SearchPanel(workbench).has("the records", (rows) => rows.length === 3);
    assert.equal(await page.evaluate("document.activeElement.tagName"), "IFRAME");
  });

  it("gives a record a short menu, without Open Schema for plain JSON", async () => {
    const { frame } = new SearchPanel(workbench);
    const entries = frame.getByRole("menuitem");
    await frame.getByRole("gridcell", { name: "b", exact: true }).click({ button: "right" });
    await entries.first().waitFor();
    await workbench.picture("record-menu");
    const top = await entries.allInnerTexts();
    assert.ok(top.length <= 11, `${top}`);
    assert.deepEqual(
      top.filter((label) => label.startsWith("Copy")),
      ["Copy", "Copy Cell"],
    );
    await entries.filter({ hasText: "More Actions" }).click();
    await entries.filter({ hasText: "Decode As…" }).waitFor();
    assert.ok(![...top, ...(await entries.allInnerTexts())].includes("Open Schema"));
    await workbench.page.keyboard.press("Escape");
  });

  it("sends a draft on Ctrl+Enter, asks again on request, and creates the draft's deleted topic", async () => {
    await new SearchPanel(workbench).button("Produce…").click();
    await lens(`Produce to dev › kafka › ${NEW_TOPIC}`).waitFor();
    await pressSend();
    await eventually(async () => assert.equal((await readNewValues()).length, 4));
    await workbench.runCommand("Cluster Observer: Always Ask Before Sending");
    await eventually(async () => assert.match(`${await workbench.statusBar()}`, /are confirmed again/));
    await pressSend();
    assert.match(await workbench.dialog("Cancel"), /Write a record/);
    const admin = tools.client.admin();
    await admin.connect();
    await deleteTopic(admin, NEW_TOPIC).finally(() => admin.disconnect());
    await pressSend();
    await workbench.dialog("Create");
    await workbench.dialog("Produce");
    await eventually(async () => assert.equal((await readNewValues()).length, 1));
  });

  it("offers editing again after an offer that was ignored", async () => {
    const connections = [{ system: "kafka", brokers: kafka.brokers }];
    await workbench.setUserSetting("clusterObserver.profiles", [{ name: "dev", connections }]);
    await open("loop.kafka.json", NEW_TOPIC);
    await lens("Select Connection").waitFor();
    await sendLine(1);
    const offer = await workbench.notification("The profile “dev” is read-only.");
    await workbench.execute("notifications.hideToasts");
    await offer.waitFor({ state: "hidden" });
    await sendLine(1);
    await workbench.dismiss("The profile “dev” is read-only.");
  });
});
