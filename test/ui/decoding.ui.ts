// @needs kafka @window:kafka

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { TOOLTIPS } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const TOPIC = "decoding.ui-orders";
const REGISTERED = "registered.ui-orders";
/** id 21 and state "new" */
const ORDER = Buffer.from("2a066e6577", "hex");

const schemaOf = (state: string) => ({
  type: "record",
  name: "Order",
  fields: [
    { name: "id", type: "long" },
    { name: state, type: "string" },
  ],
});

// Values that a rule of the profile decodes, with a schema file of the opened folder.
describe("decoded values in the workbench", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const file = join(WORKSPACE, "schemas", "order.avsc");
  const write = (state: string) => writeFileSync(file, JSON.stringify(schemaOf(state), undefined, 2));
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    mkdirSync(join(WORKSPACE, "schemas"));
    write("state");
    await tools.createTopics({ topic: TOPIC, numPartitions: 1 });
    await tools.produce(TOPIC, [{ key: "k-1", value: ORDER }]);
    await tools.createTopics({ topic: REGISTERED, numPartitions: 1 });
    await tools.produce(REGISTERED, [{ key: "k-2", value: Buffer.concat([Buffer.of(0, 0, 0, 0, 7), ORDER]) }]);
    const decode = { "decoding.*": "schemas/order.avsc" };
    const profiles = [{ name: "shop", decode, connections: [{ system: "kafka", brokers: kafka.brokers }] }];
    const settings = { "clusterObserver.profiles": profiles, ...TOOLTIPS };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("Kafka", { alone: true });
    await view.expand("shop", "Topics", TOPIC, "0");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await tools.cleanUp();
  });

  /** above the text of the document */
  const link = (title: string) => workbench.page.locator(".codelens-decoration a", { hasText: title });
  const record = ["shop", "Topics", TOPIC, "0", "k-1"];

  it("stand in the row and in the document, with a link to the schema", async () => {
    const { description } = await view.find(record);
    assert.match(description, /\{"id":21,"state":"new"\}/);
    await workbench.openDocument(view, record, "0");
    await workbench.page.locator(".tab.active").getByText(`${TOPIC}/0@0`).waitFor();
    assert.match(await workbench.editorText('"state"'), /"value": \{ "id": 21, "state": "new" \}/);
    await workbench.picture("kafka-decoded");
    await workbench.followLens("Schema schemas/order.avsc", '"fields"');
    assert.match(await workbench.editorText('"record"'), /"name": "Order"/);
    await workbench.picture("kafka-decoded-schema");
  });

  it("are a click away from their bytes, and from other formats", async () => {
    await workbench.openDocument(view, record, "0");
    await link("Decode As…").waitFor();
    await workbench.followLens("Show Bytes", "2a 06 6e 65 77");
    assert.match(await workbench.editorText("00000000"), /2a 06 6e 65 77/);
  });

  it("are in the tooltip, with what they were decoded from", async () => {
    assert.match(await view.hover(...record), /"id": 21[\s\S]*Format: Avro schemas\/order\.avsc, from the rule/);
    await workbench.picture("kafka-decoded-tooltip");
  });

  it("are copied as what they mean", async () => {
    await view.menu(record, "Copy Value");
    await workbench.clipboard('{\n  "id": 21,\n  "state": "new"\n}');
  });

  it("need a registry where they name its schemas, which can be added from the document", async () => {
    await view.expand("shop", "Topics", REGISTERED, "0");
    await workbench.openDocument(view, ["shop", "Topics", REGISTERED, "0", "k-2"], "0");
    await workbench.editorText("Add “registry” to the connection");
    await workbench.picture("kafka-needs-registry");
    await workbench.followLens("Schema registry is not set. Add it…", "Edit Profile");
    await workbench.quickInput.asks("Edit Profile “shop”: Kafka › Schema registry");
    await workbench.page.keyboard.press("Escape");
  });

  it("follow the schema file when it changes", async () => {
    write("status");
    const read = async () => (await view.find(record)).description;
    await eventually("the row decoded anew", read, (said) => said.includes('{"id":21,"status":"new"}'));
  });
});
