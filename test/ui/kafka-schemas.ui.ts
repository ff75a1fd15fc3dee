// @needs kafka python @window:kafka

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../../dev/servers/folders";
import { freePort } from "../../dev/servers/process";
import { startRegistry, stopRegistry } from "../../dev/servers/registry";
import { servers } from "../../dev/servers/shared";
import { avsc } from "../decoders/schemas/local-files";
import { runScript } from "../systems/kafka/registry/confluent";
import { Tools } from "../systems/kafka/tools";
import { TOOLTIPS } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const [PARCELS, STOPS, TICKETS] = ["schemas.ui-parcels", "schemas.ui-stops", "schemas.ui-tickets"];

describe("schema files in the workbench", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const dir = mkdtempSync(join(tmpdir(), "observer-schemas-"));
  let workbench: SharedWorkbench;
  let view: TreeView;
  let url: string;

  before(async () => {
    writeFileSync(join(WORKSPACE, "parcel.avsc"), avsc("shop.Parcel", { id: "long", to: "Address" }));
    writeFileSync(join(WORKSPACE, "address.avsc"), avsc("shop.Address", { city: "string" }));
    const records = [{ value: { city: "Ulm" }, format: { value: { subject: "depots" } } }];
    writeFileSync(join(WORKSPACE, "stops.kafka.json"), JSON.stringify({ topic: STOPS, records }, undefined, 2));
    const tickets = `{\n  "topic": "${TICKETS}",\n  "records": [\n${[1, 2, 3].map((id) => `    { "value": { "id": ${id} } }`).join(",\n")}\n  ]\n}\n`;
    writeFileSync(join(WORKSPACE, "tickets.kafka.json"), tickets);
    ({ url } = await startRegistry({ libs: LIBS, dir, port: await freePort() }));
    await tools.createTopics(...[PARCELS, STOPS, TICKETS].map((topic) => ({ topic, numPartitions: 1 })));
    const connections = [{ system: "kafka", brokers: kafka.brokers, registry: { url } }];
    const profiles = [
      { name: "looks", connections },
      { name: "shop", access: "edit", connections },
    ];
    const settings = { "clusterObserver.profiles": profiles, ...TOOLTIPS };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("Kafka", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await Promise.all([stopRegistry(dir), tools.cleanUp()]);
    rmSync(dir, { recursive: true, force: true });
  });

  const consume = (topic: string) =>
    runScript(join(__dirname, "../systems/kafka/schemas/consume.py"), kafka.brokers.join(), url, topic);
  const findLine = (text: string) => workbench.page.locator(".editor-instance .view-line", { hasText: text }).first();
  const findLens = (text: string) => workbench.page.locator(".codelens-decoration:visible a", { hasText: text });

  async function replaceText(containing: string, content: string): Promise<void> {
    const { page } = workbench;
    await workbench.clickEditor(findLine(containing));
    await page.evaluate(`navigator.clipboard.writeText(${JSON.stringify(content)})`);
    await page.keyboard.press("ControlOrMeta+A");
    await page.keyboard.press("ControlOrMeta+V");
    await page.locator(".tab.active.dirty").waitFor();
  }

  it("leads from an empty registry to a record that Confluent's consumer reads", async () => {
    const { quickInput, page } = workbench;
    await workbench.runCommand("Kafka: Check Schema Against Registry…");
    await quickInput.pick("parcel.avsc");
    await quickInput.pick("shop");
    await quickInput.says("new subject");
    assert.equal((await quickInput.choices())[0], `${PARCELS}-value`);
    await workbench.picture("schemas-subject");
    await quickInput.pick(`${PARCELS}-value`);
    await workbench.dismiss("parcel.avsc is not registered", "Register…");
    await page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("schemas-plan");
    assert.match(await workbench.dialog("Register"), /Register parcel\.avsc as the new subject/);
    await workbench.notification("parcel.avsc is registered as v1");
    await view.expand("shop", "Topics");
    await view.menu(["shop", "Topics", PARCELS], "Produce Record…");
    const draft = await workbench.editorText('"city"');
    await replaceText('"city"', draft.slice(draft.indexOf("{")).replace('"id": 0', '"id": 21').replace('""', '"Köln"'));
    await workbench.picture("schemas-draft");
    await findLens("Produce to").click();
    await workbench.dialog("Produce");
    assert.deepEqual(await consume(PARCELS), { id: 21, to: { city: "Köln" } });
  });

  it("offers to register the subject that a draft lacks", async () => {
    await workbench.runCommand("Notifications: Clear All Notifications");
    await view.menu(["shop", "Topics", STOPS], "Produce Record…");
    await workbench.editorText('"value": {}');
    const record = { value: { city: "Bonn" }, format: { value: { subject: `${STOPS}-value` } } };
    await replaceText('"value": {}', JSON.stringify(record, undefined, 2));
    await findLens("Produce to").click();
    await workbench.dismiss("The registry has no subject", "Register…");
    await workbench.quickInput.pick("address.avsc");
    await workbench.dialog("Register");
    await workbench.notification(`address.avsc is registered as v1 of ${STOPS}-value`);
    await workbench.page.locator(".editor-instance .squiggly-error").waitFor({ state: "detached" });
  });

  it("offers that in a records file too, which can then be produced", async () => {
    await workbench.runCommand("Notifications: Clear All Notifications");
    await workbench.openFile(WORKSPACE, "stops.kafka.json");
    await findLens("Select Connection…").click();
    await findLens("Register a Schema for depots…").waitFor();
    await workbench.picture("schemas-offer");
    await findLens("Register a Schema for depots…").click();
    await workbench.quickInput.pick("address.avsc");
    await workbench.dialog("Register");
    await workbench.notification("registered as v1 of depots");
    await findLens("Produce 1 Record…").click();
    await workbench.dialog("Produce");
    assert.deepEqual(await consume(STOPS), { city: "Ulm" });
  });

  it("asks for the type of values that fit several, and writes the answers into the file or draft", async () => {
    const { quickInput } = workbench;
    for (const name of ["Opened", "Closed"]) {
      const body = JSON.stringify({ schema: avsc(name, { id: "int" }) });
      const headers = { "content-type": "application/json" };
      await fetch(`${url}/subjects/${TICKETS}-${name}/versions`, { method: "POST", headers, body });
    }
    await workbench.runCommand("Notifications: Clear All Notifications");
    await workbench.openFile(WORKSPACE, "tickets.kafka.json");
    await findLens("Produce All 3 Records…").click();
    await quickInput.asks("Line 4 fits several types. Your choice is written into its “format”.");
    await workbench.picture("schemas-type");
    await quickInput.pick("Opened");
    await quickInput.asks("Line 5 fits several types. Your choice is written into its “format”.");
    await quickInput.pick("Closed, also for the later ones", "later");
    assert.doesNotMatch(await workbench.dialog("Produce"), /several types/);
    assert.match(
      await workbench.editorText('"format"'),
      /"id": 1.*-Opened"[\s\S]*"id": 2.*-Closed"[\s\S]*"id": 3.*-Closed"/,
    );
    await workbench.dismiss("Sent 3 records.");

    await view.menu(["shop", "Topics", TICKETS], "Produce Record…");
    await workbench.editorText('"partition"');
    await replaceText('"partition"', '{ "value": { "id": 4 } }');
    await findLens("Produce to").click();
    await quickInput.pick("Opened");
    assert.match(await workbench.dialog("Cancel"), /encoded with schema \d+/);
    await workbench.editorText("-Opened");
  });

  it("shows the difference and the verdict for unsaved text, in a read-only profile", async () => {
    const { quickInput, page } = workbench;
    const headers = { "content-type": "application/json" };
    await fetch(`${url}/config`, { method: "PUT", headers, body: '{"compatibility":"BACKWARD"}' });
    await workbench.runCommand("Notifications: Clear All Notifications");
    await workbench.openFile(WORKSPACE, "address.avsc");
    await replaceText("shop.Address", avsc("shop.Address", { city: "string", zip: "int" }));
    await findLine("zip").click({ button: "right" });
    await page.getByRole("menuitem", { name: "Check Against Registry…" }).hover();
    await page.keyboard.press("Enter");
    await quickInput.pick("looks");
    await quickInput.pick("depots");
    await workbench.notification("incompatible, at the level BACKWARD (inherited)");
    await page.locator(".monaco-diff-editor .view-line", { hasText: "zip" }).waitFor();
    await workbench.picture("schemas-check");
  });

  it("takes a typed subject that is not in the list", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Kafka: Register Schema…");
    await quickInput.pick("parcel.avsc");
    await quickInput.pick("shop");
    await quickInput.says("previous choice");
    await quickInput.answer("typed-value");
    assert.match(await workbench.dialog("Cancel"), /as the new subject typed-value\?/);
  });

  it("shows a subject's level in its tooltip", async () => {
    await view.collapse("shop", "Topics");
    await view.expand("shop", "Schemas");
    assert.match(await view.hover("shop", "Schemas", `${PARCELS}-value`), /BACKWARD \(inherited\)/);
    await workbench.picture("schemas-level");
  });
});
