// @needs kafka python @window:kafka

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Librdkafka } from "../systems/kafka/librdkafka";
import { ANY_JSON, avroRecord, type FixedRegistry, fixedRegistry } from "../systems/kafka/registry/fixed-registry";
import { Tools } from "../systems/kafka/tools";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const [ORDERS, NEW, GROUP] = ["edits.ui-orders", "edits.ui-new", "edits.ui-group"];
const [AVRO, WAITING_GROUP] = ["edits.ui-avro", "edits.ui-waiting"];
const [HOME, DEAD] = ["edits.ui-pay", "edits.ui-pay.dlq"];
const SUBJECT = `${ORDERS}-value`;
const PAYMENT = avroRecord("Payment", { id: "long", payer: "string" });
const FRAMED = Buffer.concat([Buffer.of(0, 0, 0, 0, 2), Buffer.from('{"id":1}')]);

// Changes topics, records and offsets from the tree and from the palette. Each change is confirmed with the profile's
// name, since it is production.
describe("edits of Kafka in the workbench", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const admin = tools.client.admin();
  let workbench: SharedWorkbench;
  let view: TreeView;
  let registry: FixedRegistry;

  before(async () => {
    await tools.createTopics({ topic: ORDERS, numPartitions: 2 }, { topic: AVRO, numPartitions: 1 });
    await tools.produce(ORDERS, [{ value: FRAMED }, { value: FRAMED }], 1);
    await tools.createTopics({ topic: HOME, numPartitions: 1 }, { topic: DEAD, numPartitions: 1 });
    await tools.produce(DEAD, [{ value: "wrong", headers: { "kafka_dlt-original-topic": HOME } }]);
    await admin.connect();
    await admin.setOffsets({ groupId: GROUP, topic: ORDERS, partitions: [{ partition: 1, offset: "2" }] });
    registry = await fixedRegistry({
      2: ANY_JSON,
      3: PAYMENT,
      4: { schemaType: "JSON", schema: '{"properties":{"id":{"minimum":100}}}' },
      [`/subjects/${AVRO}-value/versions/latest`]: { id: 3, subject: `${AVRO}-value`, version: 1, ...PAYMENT },
      "/subjects": [SUBJECT, "price.proto"],
      [`/subjects/${SUBJECT}/versions`]: [1, 2],
      [`/subjects/${SUBJECT}/versions/1`]: { version: 1, ...avroRecord("Order", { id: "long" }) },
      [`/subjects/${SUBJECT}/versions/2`]: { version: 2, ...avroRecord("Order", { id: "long", coupon: "string" }) },
      "/subjects/price.proto/versions": [1],
      "/subjects/price.proto/versions/1": { version: 1, schemaType: "PROTOBUF", schema: "message Price {}\n" },
    });
    const connections = [{ system: "kafka", brokers: kafka.brokers, registry: { url: registry.url } }];
    const profiles = [
      { name: "looks", connections },
      { name: "shop", access: "edit", production: true, connections },
    ];
    const settings = { "clusterObserver.profiles": profiles };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("Kafka", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    registry?.close();
    await admin.deleteGroups([GROUP, WAITING_GROUP]).catch(() => {});
    const left = await admin.listTopics();
    await admin.deleteTopics({ topics: [ORDERS, NEW, AVRO, HOME, DEAD].filter((topic) => left.includes(topic)) });
    await admin.disconnect();
  });

  it("offers no change in a profile that observes", async () => {
    await view.expand("looks", "Topics");
    const entries = await view.entries("looks", "Topics", ORDERS);
    const looking = ["Consumer Lag", "Copy", "Allow Editing…", "More"];
    assert.deepEqual(entries, looking);
    const more = await view.submenuEntries(["looks", "Topics", ORDERS], "More");
    assert.deepEqual(more, [
      "Open",
      "Open to the Side",
      "Mark Current State",
      "Add to Favorites",
      "Find in Workspace",
      "Compare With…",
      "Select for Compare",
      "Refresh",
      "Export…",
    ]);
    await view.collapse("looks");
  });

  it("creates a topic from the palette, where it asks for no place, and shows it", async () => {
    await view.expand("shop", "Topics");
    await workbench.runCommand("Kafka: New Topic…");
    await workbench.quickInput.asks("New Topic: Name");
    await workbench.quickInput.type("__consumer_offsets");
    await workbench.quickInput.message("which is reserved for internal topics");
    await workbench.quickInput.answer(NEW);
    await workbench.quickInput.pick("Create");
    assert.match(await workbench.dialog("Options…"), /Create the topic edits\.ui-new\?[\s\S]*replication factor of 1/);
    await workbench.quickInput.pick("Other Settings");
    await workbench.quickInput.asks("New Topic: Other Settings");
    await workbench.quickInput.answer("cleanup.policy=compact");
    await workbench.quickInput.pick("Create");
    const said = await workbench.dialog("Create");
    assert.match(said, /Create the topic edits\.ui-new\?[\s\S]*cleanup\.policy=compact[\s\S]*shop › Kafka/);
    await workbench.quickInput.answer("shop");
    await view.find(["shop", "Topics", NEW]);
    await workbench.picture("kafka-edits-created");
  });

  it("writes a record with the schema of the newest ones, and expands nothing", async () => {
    await view.menu(["shop", "Topics", ORDERS], "Produce from File…");
    await workbench.quickInput.pick("With a value");
    await workbench.quickInput.pickAndAnswer("Enter Text…", '{"id":2}');
    await workbench.quickInput.asks("Produce from File: Schema");
    await workbench.quickInput.pick("With schema 2, like the newest records");
    await workbench.quickInput.asks("Produce from File: Key");
    await workbench.quickInput.pick("Skip");
    await workbench.quickInput.asks("Produce from File: Headers");
    await workbench.quickInput.answer("trace: 1");
    await workbench.quickInput.asks("Produce from File: Partition");
    await workbench.quickInput.answer("1");
    const box = workbench.page.locator(".monaco-dialog-box");
    await box.waitFor();
    await workbench.picture("kafka-edits-question");
    const said = await workbench.dialog("Produce");
    assert.match(
      said,
      /Write a record to edits\.ui-orders, partition 1\?[\s\S]*The schema ID 2 is prepended to the value/,
    );
    await workbench.quickInput.type("live");
    await workbench.quickInput.message("profile name does not match");
    assert.equal((await tools.offsets(ORDERS, -1))[`${ORDERS}:1`], "2");
    await workbench.quickInput.answer("shop");
    await eventually(async () => assert.equal((await tools.offsets(ORDERS, -1))[`${ORDERS}:1`], "3"));
    await workbench.picture("kafka-edits-written");
    assert.equal((await view.find(["shop", "Topics", ORDERS])).expanded, false);
    await view.expand("shop", "Topics", ORDERS, "1");
  });

  it("sends no record as the value of another one", async () => {
    await workbench.openDocument(view, ["shop", "Topics", ORDERS, "1", "@2"], "2");
    await view.menu(["shop", "Topics", ORDERS], "Produce from File…");
    await workbench.quickInput.pick("With a value");
    await workbench.quickInput.says("From a File…");
    assert.deepEqual(await workbench.quickInput.choices(), ["Enter Text…", "From a File…"]);
    await workbench.quickInput.cancel();
    assert.equal((await tools.offsets(ORDERS, -1))[`${ORDERS}:1`], "3");
  });

  it("lists the topics to produce to, and nothing else", async () => {
    await workbench.runCommand("Kafka: Produce Record…");
    await workbench.quickInput.asks("Produce Record: shop › kafka");
    await workbench.quickInput.says(ORDERS);
    const topics = await admin.listTopics();
    for (const choice of await workbench.quickInput.choices()) assert.ok(topics.includes(choice), choice);
    await workbench.picture("kafka-edits-topics");
    await workbench.quickInput.cancel();
  });

  it("lists the topics that match a part of a name first, and the typed text last", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Kafka: Add Partitions…");
    await quickInput.asks("Add Partitions: shop › kafka");
    await quickInput.type("edits.ui-pa");
    await eventually(async () => assert.deepEqual(await quickInput.choices(), [HOME, DEAD, "edits.ui-pa"]));
    await quickInput.says("Nothing with this name was found.");
    await workbench.picture("kafka-edits-part-of-name");
    await quickInput.accept();
    await quickInput.asks("Add Partitions: Total Partitions");
    await quickInput.cancel();
  });

  it("asks for the group in the palette, shows the plan until it is read, and resets", async () => {
    await workbench.runCommand("Kafka: Reset Offsets…");
    await workbench.quickInput.asks("Reset Offsets: shop › kafka");
    // Enter comes before the suggestions.
    await workbench.quickInput.answer(GROUP.slice(0, -2));
    await workbench.quickInput.pick("Earliest");
    const question = `Reset the offsets of ${GROUP} in 2 partitions?`;
    assert.match(await workbench.dialog("Show Details"), /Up to 2 records will be read again\.[\s\S]*shop › Kafka/);
    await workbench.quickInput.asks(question);
    const plan = await workbench.editorText("NEW-OFFSET");
    assert.match(plan, /in 2 partitions\?\s+shop › Kafka at .*\n[\s\S]*edits\.ui-orders\s+1\s+2\s+0\s+-2/);
    // Reading the review takes time, so the question must stay open.
    const lines = workbench.page.locator(".monaco-editor .view-lines").first();
    await lines.click({ position: { x: 200, y: 300 } });
    await workbench.picture("kafka-edits-review");
    await workbench.quickInput.asks(question);
    await workbench.quickInput.pickAndAnswer("Reset Offsets", "shop");
    await eventually(
      "the offset to be reset",
      async () => (await admin.fetchOffsets({ groupId: GROUP, topics: [ORDERS] }))[0]?.partitions,
      (partitions) => partitions?.some(({ partition, offset }) => partition === 1 && offset === "0") ?? false,
    );
  });

  it("changes the retention, and adds a partition", async () => {
    await view.menu(["shop", "Topics", ORDERS], "Change Configuration…");
    await workbench.quickInput.says("retention.bytes");
    await workbench.picture("kafka-edits-settings");
    await workbench.quickInput.pick("retention.ms");
    await workbench.quickInput.asks("Change Configuration: retention.ms");
    await workbench.quickInput.answer("1 d");
    assert.match(await workbench.dialog("Change Configuration"), /to 1 d \(86400000\)\?[\s\S]*older than 1 d/);
    await workbench.quickInput.answer("shop");
    await view.menu(["shop", "Topics", ORDERS], "Add Partitions…");
    await workbench.quickInput.asks("Add Partitions: Total Partitions");
    await workbench.quickInput.answer("3");
    assert.match(await workbench.dialog("Add Partitions"), /from 2 to 3\?[\s\S]*67% of the keys/);
    await workbench.quickInput.answer("shop");
    await view.find(["shop", "Topics", ORDERS, "2"]);
    assert.match(await tools.tool("TopicCommand", ["--describe", "--topic", ORDERS]), /retention\.ms=86400000/);
  });

  it("deletes the records of a partition and a group, and takes their rows away", async () => {
    const isGone = (label: string) =>
      eventually(
        `${label} to be gone`,
        () => view.rows(),
        (rows) => rows.every((row) => row.label !== label),
      );
    await view.find(["shop", "Topics", ORDERS, "1", "@2"]);
    await view.menu(["shop", "Topics", ORDERS, "1"], "Delete Records…");
    await workbench.quickInput.pick("All records");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("kafka-edits-delete-records");
    assert.match(await workbench.dialog("Delete Records"), /up to 3 records\.[\s\S]*unread by edits\.ui-group/);
    await workbench.quickInput.answer("shop");
    await isGone("@2");
    await view.collapse("shop", "Topics");
    await view.expand("shop", "Consumer Groups");
    await view.menu(["shop", "Consumer Groups", GROUP], "Delete…");
    assert.match(await workbench.dialog("Show Details"), /Delete the group \S+ with 2 offsets in/);
    assert.match(await workbench.editorText("LOG-END-OFFSET"), /edits\.ui-orders\s+1\s+0\s+3\s+3/);
    await workbench.quickInput.pickAndAnswer("Delete", "shop");
    await isGone(GROUP);
    await view.collapse("shop", "Consumer Groups");
  });

  it("opens a schema, and compares two versions of a topic's subject", async () => {
    await view.expand("shop", "Schemas", "price.proto");
    await workbench.openDocument(view, ["shop", "Schemas", "price.proto", "v1"], "v1");
    await workbench.editorText("Price");
    const subject = ["shop", "Topics", ORDERS, "Schemas", SUBJECT];
    await view.expand(...subject);
    await view.menu([...subject, "v1"], "Select for Compare");
    await view.menu([...subject, "v2"], "Compare with Selected");
    const diff = workbench.page.locator(".monaco-diff-editor");
    await diff.locator(".line-insert").first().waitFor();
    assert.match((await diff.textContent()) ?? "", /"name":\s"coupon"/);
    await workbench.picture("kafka-schema-diff");
  });

  describe("a draft", () => {
    const errors = () => workbench.page.locator(".editor-group-container.active .squiggly-error");
    const values = async () => (await new Librdkafka(tools.bootstrap).values(AVRO)).map((value) => value?.slice(5));

    const produceLens = () => workbench.page.locator(".codelens-decoration:visible a", { hasText: "Produce to shop" });

    /** Types over the first occurrence of a text. */
    async function replace(old: string, typed: string): Promise<void> {
      const { keyboard } = workbench.page;
      // The lens moves the lines, and ends up out of view if it appears during a search.
      await produceLens().waitFor();
      // Not the lines: a retried click scrolls its target, which moves them out of the editor.
      await workbench.page
        .locator(".editor-group-container.active .monaco-editor[data-uri^='cluster-draft:']")
        .click({ position: { x: 400, y: 100 } });
      await keyboard.press("ControlOrMeta+f");
      await workbench.page.locator(".editor-group-container.active .find-widget.visible textarea").first().fill(old);
      await workbench.page.locator(".editor-group-container.active .matchesCount", { hasText: /1 of 1/ }).waitFor();
      // Escape may first close a hover or a notification.
      const find = workbench.page.locator(".editor-group-container.active .find-widget.visible");
      await repeatUntil(
        "closing Find",
        () => keyboard.press("Escape"),
        async () => (await find.count()) === 0,
      );
      await keyboard.insertText(typed);
      await workbench.editorText(typed);
    }

    async function produce(): Promise<string> {
      await produceLens().click();
      const said = await workbench.dialog("Produce");
      await workbench.quickInput.answer("shop");
      await workbench.dismiss("The record was written");
      return said;
    }

    it("is prefilled from the schema, marks a wrong field, and is sent twice", async () => {
      await workbench.runCommand("Notifications: Clear All Notifications");
      await view.menu(["shop", "Topics", AVRO], "Produce Record…");
      assert.match(await workbench.editorText('"payer"'), /"id": 0, \/\/ long[\s\S]*"subject": "edits\.ui-avro-value"/);
      await replace("0,", "1.5,");
      await errors().waitFor();
      await workbench.runCommand("Cluster Observer: Produce This Record…");
      await workbench.notification("Line 6: Expected an integer");
      await workbench.picture("kafka-draft-problem");
      await workbench.dismiss("Line 6: Expected an integer");
      await replace("1.5", "21");
      await errors().waitFor({ state: "hidden" });
      assert.match(await produce(), /Value \(7 B, avro\): \{"id":21,"payer":""\}/);
      await replace("21", "22");
      await produce();
      assert.deepEqual(await values(), ["*\0", ",\0"]);
    });

    /** Reloads the window while a skip waits for a consumer, which then leaves. One reload serves both checks. */
    async function reloadDuringSkip(): Promise<void> {
      await tools.commit(WAITING_GROUP, AVRO, [0]);
      const consumer = tools.client.consumer({ groupId: WAITING_GROUP, maxWaitTimeInMs: 100, sessionTimeout: 600_000 });
      try {
        await consumer.subscribe({ topic: AVRO });
        await consumer.run({ autoCommit: false, eachBatch: async () => {} });
        await workbench.runCommand("Kafka: Skip Next Record…");
        await workbench.quickInput.asks("Skip Next Record: shop › kafka");
        await workbench.quickInput.answer(WAITING_GROUP);
        await workbench.page.locator(".monaco-dialog-box").waitFor();
        await workbench.picture("kafka-skip-plan");
        await workbench.dialog("Wait and Skip");
        await workbench.quickInput.answer("shop");
        await workbench.notification("Waiting for you to stop");
        await workbench.reload();
        await workbench.notification(
          `The result of “Skip Next Record” in shop › kafka/groups/${WAITING_GROUP} is unknown.`,
        );
        await workbench.picture("kafka-skip-reloaded");
        assert.equal((await workbench.notifications()).filter((one) => one.includes("The result of")).length, 1);
        await workbench.dismiss("The result of");
      } finally {
        await consumer.disconnect();
      }
    }

    it("is kept when it is closed, and validated again after a reload, which reports the skip that it ends", async () => {
      await workbench.runCommand("View: Close All Editors");
      await view.menu(["shop", "Topics", AVRO], "Produce Record…");
      await workbench.editorText('"id": 22');
      await replace("22", "true");
      // VS Code backs up unsaved text only after a delay, which a test cannot observe.
      await workbench.page.locator(".tab.active.dirty").waitFor();
      await workbench.page.keyboard.press("ControlOrMeta+S");
      await workbench.page.locator(".tab.active:not(.dirty)").waitFor();
      await reloadDuringSkip();
      await workbench.editorText('"id": true');
      await errors().waitFor();
      await replace("true", "23");
      await produce();
      assert.deepEqual((await values()).slice(2), [".\0"]);
      // The dialog has taken the focus. VS Code then drops its request for the links, until the editor has it again.
      await workbench.clickEditor(
        workbench.page.locator(".editor-instance .view-line", { hasText: "partition" }).last(),
      );
      await workbench.page.locator(".codelens-decoration:visible a", { hasText: "Reset Draft" }).click();
      await workbench.editorText('"id": 0');
      const [unmoved] = await admin.fetchOffsets({ groupId: WAITING_GROUP, topics: [AVRO] });
      assert.equal(unmoved?.partitions[0]?.offset, "0");
    });

    it("starts from a record, and says when an earlier draft of it opens", async () => {
      view = await workbench.view("Kafka", { alone: true });
      const record = ["shop", "Topics", AVRO, "0", "@0"];
      await view.expand(...record.slice(0, -1));
      await view.menu(record, "Edit and Send Again…");
      await workbench.editorText('"id": 21');
      await replace("21", "24");
      await produce();
      assert.deepEqual((await values()).slice(3), ["0\0"]);
      await view.menu(record, "Edit and Send Again…");
      await workbench.notification("your earlier draft");
      await workbench.picture("kafka-draft-resend");
      await workbench.dismiss("your earlier draft", "Reset Draft");
      await workbench.editorText('"id": 21');
    });

    it("is validated against a JSON Schema by the bundled thread", async () => {
      await replace("3 }", "4 }");
      await errors().waitFor();
      await workbench.runCommand("Cluster Observer: Produce This Record…");
      await workbench.dismiss("Line 6: 21 is less than 100");
    });

    it("is sent to the topic that a dead letter comes from", async () => {
      await workbench.runCommand("View: Close All Editors");
      await view.expand("shop", "Topics", DEAD, "0");
      await view.menu(["shop", "Topics", DEAD, "0", "@0"], "Edit and Send Again…");
      await workbench.editorText("wrong");
      await replace("wrong", "right");
      await produceLens()
        .filter({ hasText: `${HOME}…` })
        .waitFor();
      await workbench.picture("kafka-draft-topic");
      await produce();
      assert.deepEqual(await new Librdkafka(tools.bootstrap).values(HOME), ["right"]);
    });
  });

  it("deletes a topic, and takes its row away", async () => {
    await view.menu(["shop", "Topics", NEW], "Delete…");
    assert.match(await workbench.dialog("Delete"), /Delete the topic edits\.ui-new\?[\s\S]*This cannot be undone/);
    await workbench.quickInput.answer("shop");
    await eventually(
      "the topic to be gone",
      async () => (await view.rows()).map(({ label }) => label),
      (labels) => !labels.includes(NEW),
    );
    await eventually(async () => assert.ok(!(await admin.listTopics()).includes(NEW)));
  });
});
