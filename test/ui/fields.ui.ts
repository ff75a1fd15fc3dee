// @needs redis kafka @window:mixed

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const TOPIC = "fields-ui";
const DB = 11;

/** The oldest 500 have `legacyZone`. A quarter have a fare, which is text in 10. */
const RIDES = Array.from({ length: 6_000 }, (_, n) => ({
  type: ["requested", "requested", "accepted", "started", "ended"][n % 5],
  rider: { id: (n * 7) % 900 },
  ...(n % 4 === 0 && { fare: { amount: n % 600 === 0 ? `${n / 100}` : 5 + ((n * n) % 7_500) / 100 } }),
  ...(n < 500 && { legacyZone: n % 7 }),
  note: n % 10 ? null : `ride ${n}`,
}));

describe("the Fields tab", () => {
  const { redis, kafka } = servers();
  const tools = new Tools(kafka);
  const client = new Redis({ port: redis.port, db: DB, lazyConnect: true });
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    await tools.createTopics({ topic: TOPIC, numPartitions: 3 });
    const begin = Date.now() - 86_400_000;
    await tools.produce(
      TOPIC,
      RIDES.map((ride, n) => ({ value: JSON.stringify(ride), timestamp: `${begin + n * 10_000}` })),
    );
    const writes = client.pipeline();
    for (const [n, ride] of RIDES.slice(0, 400).entries()) {
      writes.set(`ride:${n}`, JSON.stringify(ride));
      writes.xadd("trips", "*", "type", `${ride.type}`, "seats", n % 3);
    }
    await writes.exec();
    writeFileSync(join(WORKSPACE, "rides.jsonl"), RIDES.map((ride) => `${JSON.stringify(ride)}\n`).join(""));
    const connections = [
      { system: "kafka", brokers: kafka.brokers },
      { system: "redis", url: `redis://127.0.0.1:${redis.port}` },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "rides", connections }],
      "workbench.editorAssociations": { "*.jsonl": "clusterObserver.table" },
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await tools.cleanUp();
    await client.flushdb();
    client.disconnect();
  });

  const select = (name: RegExp) => panel.frame.getByRole("tab", { name }).click();
  const titled = (title: string) => panel.frame.locator(".fields-title").getByText(title, { exact: true }).waitFor();
  const row = (path: string) =>
    panel.frame.getByRole("row").filter({ has: panel.frame.getByRole("rowheader", { name: path, exact: true }) });
  const shows = (path: string, cells: RegExp) =>
    eventually(async () => assert.match((await row(path).locator("td").allInnerTexts()).join(" | "), cells));
  const open = async (address: string) => {
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.answer(`cluster://rides/${address}`);
    await panel.frame.getByRole("heading", { name: address.split("/").findLast(Boolean) }).waitFor();
  };

  it("finds the rare type and the field that has stopped in all records of a topic", async () => {
    await open(`kafka/topics/${TOPIC}`);
    await panel.has("records", (rows) => rows.length > 5);
    await select(/^Fields/);
    await titled("Fields of all 6,000 records");
    await shows("type", /^100% \| string \| requested \(40%\) · \w+ \(20%\) · \w+ \(20%\) · 1 more$/);
    await shows("fare.amount", /^25% \| number · 10 × string \|/);
    await shows("legacyZone", /^8.3% \| number \| last seen /);
    await shows("rider.id", /900 distinct$/);
    await shows("note", /^100% \| string · null 90% \|/);
    await assertAccessible(panel.frame);
    await workbench.picture("fields");
    await workbench.page.setViewportSize({ width: 880, height: 900 });
    await workbench.picture("fields-narrow");
    await workbench.page.setViewportSize({ width: 1440, height: 900 });
  });

  it("opens the rows of a figure, and then takes their condition", async () => {
    await row("fare.amount").getByRole("button", { name: "10 × string" }).click();
    await panel.says("10 records");
    await select(/^Fields/);
    await titled("Fields of the matches: 10 records");
    await panel.frame.getByRole("button", { name: /^Remove/ }).click();
    await titled("Fields of all 6,000 records");
  });

  it("copies the type, and comes back after a reload", async () => {
    await workbench.reload();
    await titled("Fields of all 6,000 records");
    await panel.button("Copy as Type").click();
    await panel.frame.getByRole("menuitem", { name: "TypeScript" }).click();
    await eventually(async () =>
      assert.match(await workbench.page.evaluate("navigator.clipboard.readText()"), /amount: +number \| string;/),
    );
  });

  it("gives a field a column, by keyboard", async () => {
    await row("legacyZone").getByRole("button", { name: "legacyZone" }).press("Enter");
    await workbench.picture("fields-details");
    await workbench.page.keyboard.press("ArrowDown");
    await panel.frame.locator(".field-details :focus").waitFor();
    await panel.button("Show as Column").press("Enter");
    await panel.frame.getByRole("columnheader", { name: /^legacyZone/ }).waitFor();
    await panel.frame.getByRole("columnheader", { name: /^rider\.id/ }).waitFor();
  });

  it("offers a dotted name that no text has as a field", async () => {
    await panel.search("fare.amount");
    await panel.button("Search for the Field").click();
    await panel.has("fares", (rows) => rows.length > 5);
    await panel.frame.getByRole("button", { name: /^Columns: \d of \d/ }).click();
    await workbench.picture("fields-columns");
    await panel.button("Show All Fields").click();
    await titled("Fields of the matches: 1,500 records");
  });

  it("is on the page of a key prefix", async () => {
    await open(`redis/${DB}/ride:/`);
    await select(/^Fields/);
    await titled("Fields of all 400 keys");
    await workbench.picture("fields-prefix");
    await row("fare.amount").getByRole("button", { name: "25%" }).click();
    await panel.says("100 keys");
  });

  it("is on the page of a stream, whose filter it keeps", async () => {
    await open(`redis/${DB}/trips`);
    await select(/^Fields/);
    await titled("Fields of all 400 entries");
    await row("type").getByRole("button", { name: "requested (40%)" }).click();
    await panel.has("the matches", (rows) => rows.length > 5 && rows.every((cells) => cells.includes("requested")));
    await select(/^Fields/);
    await titled("Fields of the matches: 160 entries");
    await workbench.picture("fields-stream");
  });

  it("is in the editor of a data file", async () => {
    await workbench.openFile(WORKSPACE, "rides.jsonl");
    await panel.frame.locator(".data-cell").first().waitFor();
    await select(/^Fields/);
    await titled("Fields of all 6,000 rows");
    await panel.frame.locator(".heading-facts", { hasText: /^6,000 rows/ }).waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("fields-file");
    await row("fare.amount").getByRole("button", { name: "10 × string" }).click();
    await eventually(async () => assert.equal(await panel.frame.locator(".data-row").count(), 10));
    await select(/^Fields/);
    await workbench.reload();
    await titled("Fields of the matches: 10 rows");
  });
});
