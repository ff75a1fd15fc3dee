// @needs redis kafka hdfs @gate @window:core

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { TOOLTIPS } from "../workbench/browser";
import { tooltipOf } from "../workbench/pointer";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { localSettings } from "./local-profile";

// Opens each system and expands it down to the tutorial's data.
describe("the trees in the workbench", () => {
  let workbench: SharedWorkbench;

  before(async () => {
    workbench = await useSharedWindow({ settings: { ...localSettings(), ...TOOLTIPS } });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  const shows = (tab: string) =>
    eventually(
      `the editor ${tab}`,
      () => workbench.activeTab(),
      (now) => now === tab,
    );

  it("HDFS: down to the tutorial's file, and its facts", async () => {
    const view = await workbench.view("HDFS", { alone: true });
    await view.expand("local", "user", "hadoop", "test");
    const { description } = await view.find(["local", "user", "hadoop", "test", "test.txt"]);
    assert.match(description, /^12 B · [^·]+$/);
    // Contains ordinary spaces, at which a long line can wrap.
    assert.match(await view.hover("local", "user", "hadoop", "test", "test.txt"), /Size: 12 B/);
    assert.match(await workbench.unfoldTooltip(), /Block\ssize:\s128\sMB/);
    await workbench.openDocument(view, ["local", "user", "hadoop", "test", "test.txt"]);
    assert.match(await workbench.editorText("hello"), /^hello world/);
    await workbench.picture("hdfs");
  });

  it("Redis: a namespace, a key, a hash as JSON", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("local", "db0");
    assert.match(await view.hover("local"), /Server: Redis .*Running for: .*Memory: /s);
    assert.equal((await view.find(["local", "db0", "key"])).description, "");
    await workbench.openDocument(view, ["local", "db0", "key"]);
    assert.equal(await workbench.editorText("value"), "value");
    await view.expand("local", "db0", "shop:", "session:");
    const { level } = await view.find(["local", "db0", "shop:", "session:"]);
    const session = (await view.rows()).find((row) => row.level > level && /^TTL [^·]+$/.test(row.description));
    assert.ok(session, "a session with a time to live");
    await (await view.row("local", "db0", "shop:", "session:", session.label)).locator(".monaco-icon-label").click();
    await workbench
      .panelFrame()
      .getByRole("heading", { name: `shop:session:${session.label}` })
      .waitFor();
    await workbench.panelFrame().getByRole("button", { name: "Open as JSON" }).click();
    assert.match(await workbench.editorText('"agent"'), /"city": /);
    await workbench.picture("redis");
    await view.collapse("local", "db0", "shop:");
  });

  it("Kafka: topic, partition, record; groups and brokers", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("local", "Topics", "test_topic");
    const rows = await view.rows();
    const partition = rows.find((row) => row.level === 4);
    assert.ok(partition);
    await view.expand("local", "Topics", "test_topic", partition.label);
    const record = await eventually(
      "the record",
      async () => (await view.rows()).find((row) => row.level === 5),
      (row) => /hello world/.test(row?.description ?? ""),
    );
    await workbench.openDocument(view, ["local", "Topics", "test_topic", partition.label, record?.label ?? ""], "0");
    assert.match(await workbench.editorText('"value"'), /"value": "hello world"/);
    await view.expand("local", "Consumer Groups");
    await view.expand("local", "Brokers");
    await workbench.picture("kafka");
  });

  it("moves the age of a record, and keeps the selection and the tooltip of another", async () => {
    const tools = new Tools(servers().kafka);
    const topic = "ages.trees-ui";
    const view = await workbench.view("Kafka", { alone: true });
    try {
      await view.expand("local", "Topics");
      await tools.createTopics({ topic, numPartitions: 1 });
      const old = { key: "old", value: "a", timestamp: `${Date.now() - 7_200_000}` };
      await tools.produce(topic, [old, { key: "new", value: "b" }]);
      const partition = ["local", "Topics", topic, "0"];
      await view.expand(...partition);
      await workbench.openDocument(view, [...partition, "new"], "1");
      await view.hover(...partition, "old");
      const read = async () => (await view.find([...partition, "new"])).description;
      const first = await read();
      await eventually("the age to move", read, (description) => description !== first);
      assert.ok(await tooltipOf(workbench.page).isVisible());
      assert.equal(await (await view.row(...partition, "new")).getAttribute("aria-selected"), "true");
      assert.match((await view.find(partition)).description, /^≤ 2 records$/);
      await workbench.picture("kafka-ages");
    } finally {
      await tools.cleanUp();
    }
  });

  it("filters a system, and shows everything again", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.action("local", "Filter Topics and Groups…");
    await workbench.quickInput.answer("order");
    await eventually(
      "only what matches to be shown",
      async () => (await view.rows()).map((row) => row.label),
      (labels) => labels.includes("orders") && !labels.includes("test_topic"),
    );
    await workbench.picture("kafka-filtered");
    await view.action("local", "Clear Filter");
    await view.find(["local", "Topics", "test_topic"]);
  });

  it("goes to a key by its name, and reveals the row of a document", async () => {
    await workbench.runCommand("Redis: Go to Key…");
    await workbench.quickInput.asks("Redis: Go to Key…");
    await workbench.quickInput.answer("key");
    await shows("key");
    assert.equal(await workbench.editorText("value"), "value");
    await workbench.runCommand("HDFS: Go to Path…");
    await workbench.quickInput.asks("HDFS: Go to Path…");
    await workbench.quickInput.answer("/user/hadoop/test/test.txt");
    await shows("test.txt");
    assert.match(await workbench.editorText("hello"), /hello world/);
  });

  it("shows the rows below a connection from the palette", async () => {
    await workbench.runCommand("Redis: Show Slow Log");
    await workbench.panelFrame().getByRole("tab", { name: "Slow Log", selected: true }).waitFor();
    const view = await workbench.view("Kafka", { alone: true });
    for (const title of ["ACLs", "Brokers"]) {
      await workbench.runCommand(`Kafka: Show ${title}`);
      await view.pane.locator(".monaco-list-row.selected .label-name").getByText(title).waitFor();
    }
  });

  it("says that a path is not there, and keeps it to be corrected", async () => {
    await workbench.runCommand("HDFS: Go to Path…");
    await workbench.quickInput.asks("HDFS: Go to Path…");
    await workbench.quickInput.answer("/no/such/path");
    await workbench.quickInput.says("Nothing with this name was found.");
    assert.equal(await workbench.quickInput.text(), "/no/such/path");
    await workbench.quickInput.cancel();
  });

  it("copies an address that leads back", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.press("Collapse All");
    await view.expand("local", "db0");
    await view.collapse("local", "db0", "shop:");
    // Expanding redraws the database, and a command in that moment asks to be repeated.
    const copy = () => view.menu(["local", "db0", "key"], "Copy Address");
    const isCopied = () => workbench.page.evaluate<boolean>("navigator.clipboard.readText().then(Boolean)");
    await repeatUntil("Copy Address", copy, isCopied);
    await workbench.clipboard("cluster://local/redis/0/key");
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.asks("Go to");
    await workbench.quickInput.paste();
    await eventually(
      "the address to be pasted",
      () => workbench.quickInput.text(),
      (typed) => typed === "cluster://local/redis/0/key",
    );
    await workbench.quickInput.accept();
    await shows("key");
    assert.equal(await workbench.editorText("value"), "value");
  });

  it("compares two documents", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.press("Collapse All");
    await view.expand("local", "db0");
    await view.collapse("local", "db0", "shop:");
    await view.menu(["local", "db0", "key"], "Select for Compare");
    const files = await workbench.view("HDFS", { alone: true });
    await files.expand("local", "user", "hadoop", "test");
    await files.menu(["local", "user", "hadoop", "test", "test.txt"], "Compare with Selected");
    await workbench.page.locator(".diffEditor, .monaco-diff-editor").first().waitFor();
    await workbench.picture("diff");
  });
});
