// @needs own:redis kafka @window:kafka

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { fillBullQueue } from "../support/bull-queue";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";

const TOPIC = "every-table";
/** More of them are in Köln than a page loads. Their fares are all different, and in no order. */
const RIDES = Array.from({ length: 900 }, (_, n) => ({
  city: n % 2 ? "Köln" : "Köln-Süd",
  fare: (n * 7_919) % 10_007,
}));
const FAILED = RIDES.slice(0, 12);
const LOCKS = { "lock:b": "worker-1", "lock:c": "worker-12", "lock:a": "worker-1" };

interface TableCase {
  open(): Promise<void>;
  /** The column that is resized, and the value in it that is copied, filtered by and found. */
  readonly cell: readonly [label: string, value: string];
  /** The column that is sorted, and its values in all matches, in ascending order. */
  readonly sorted: readonly [label: string, values: readonly string[]];
}

const ofRides = (rides: typeof RIDES): Omit<TableCase, "open"> => ({
  cell: ["city", "Köln"],
  sorted: [
    "fare",
    rides
      .flatMap(({ city, fare }) => (city === "Köln" ? fare : []))
      .sort((a, b) => a - b)
      .map(String),
  ],
});

describe("every kind of table", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  let server: OwnServer;
  let client: Redis;
  let workbench: SharedWorkbench;

  before(async () => {
    const lines = RIDES.map((ride) => JSON.stringify(ride));
    await tools.createTopics({ topic: TOPIC, numPartitions: 3 });
    await tools.produce(
      TOPIC,
      lines.map((value, n) => ({ key: `r${n}`, value })),
    );
    server = await ownServer([], "tables");
    client = writer(server);
    const writes = client.pipeline().rpush("rides", ...lines, ...Array(200).fill('{"city":"Bonn","fare":1}'));
    for (const [n, ride] of RIDES.entries()) writes.hset(`ride:${n}`, ride);
    for (const [name, holder] of Object.entries(LOCKS)) writes.set(name, holder, "EX", 3_600);
    await writes.exec();
    await fillBullQueue(server.port, { failed: FAILED, charge: () => assert.fail("declined") });
    writeFileSync(join(WORKSPACE, "rides.jsonl"), lines.join("\n"));
    const connections = [
      { system: "kafka", brokers: kafka.brokers },
      { system: "redis", url: server.url, allowTrace: true },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "city", access: "edit", connections, search: ["redis/0"] }],
      "workbench.editorAssociations": { "*.jsonl": "clusterObserver.table" },
    };
    // Beside open details, a narrower Lock Status has no room for the holder.
    workbench = await useSharedWindow({ settings, viewport: { width: 1800, height: 900 } });
  });

  afterEach(screenshotOnFailure(() => workbench));
  beforeEach(() => workbench.runCommand("View: Close All Editors"));

  after(async () => {
    await workbench?.close();
    client?.disconnect();
    await server?.stop();
    await tools.cleanUp();
  });

  async function browse(): Promise<void> {
    await workbench.runCommand("Kafka: Browse Records…");
    await workbench.quickInput.asks("Browse Records: city › kafka");
    await workbench.quickInput.answer(TOPIC);
  }

  async function clickInTree(name: string): Promise<void> {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("city", "db0");
    await (await view.row("city", "db0", name)).locator(".monaco-icon-label").click();
  }

  const TABLES: Readonly<Record<string, TableCase>> = {
    topic: { ...ofRides(RIDES), open: browse },
    key: { ...ofRides(RIDES), open: () => clickInTree("rides") },
    prefix: { ...ofRides(RIDES), open: () => clickInTree("ride:") },
    file: {
      ...ofRides(RIDES),
      async open() {
        await workbench.openFile(WORKSPACE, "rides.jsonl");
      },
    },
    jobs: {
      ...ofRides(FAILED),
      async open() {
        await workbench.runCommand("Redis: Jobs");
      },
    },
    monitor: {
      cell: ["Holder", "worker-1"],
      sorted: ["Lock", ["lock:a", "lock:b"]],
      open: () => workbench.runCommand("Redis: Lock Status"),
    },
    analysis: {
      cell: ["Type", "list"],
      sorted: ["Name", ["rides"]],
      open: () => workbench.runCommand("Redis: Analyze Keys and Memory…"),
    },
  };

  const frame = () => workbench.panelFrame();
  const table = () => frame().locator("main table").first();
  const withText = (selector: string, text: string) =>
    table()
      .locator(selector)
      .filter({ hasText: new RegExp(`^${text}$`) })
      .first();
  const choose = (name: string) => frame().getByRole("menuitem", { name, exact: true }).click();

  const measure = async (label: string) => (await withText("th", label).boundingBox())?.width ?? assert.fail();

  async function widen(label: string): Promise<number> {
    const before = await measure(label);
    const { x, y, width, height } =
      (await withText("th", label).locator(".column-edge").boundingBox()) ?? assert.fail();
    const { mouse } = workbench.page;
    await mouse.move(x + width / 2, y + height / 2);
    await mouse.down();
    await mouse.move(x + width / 2 + 60, y + height / 2);
    await mouse.up();
    return eventually(
      "a wider column",
      () => measure(label),
      (after) => Math.abs(after - before - 60) <= 2,
    );
  }

  /** Exports with the first choice, and returns one column of the file. No value before it has a comma. */
  async function exportColumn(name: string, label: string): Promise<(string | undefined)[]> {
    const file = join(WORKSPACE, `${name}.csv`);
    await frame().getByRole("button", { name: "More Actions" }).first().click();
    await choose("Export…");
    await workbench.quickInput.says("As shown");
    await workbench.picture(`table-${name}-export`);
    await workbench.quickInput.accept();
    await workbench.quickInput.saveAs(file);
    await eventually("the file", async () => existsSync(file));
    const [header = [], ...rows] = readFileSync(file, "utf8")
      .trim()
      .split("\r\n")
      .map((line) => line.split(","));
    return rows.map((row) => row[header.indexOf(label)]);
  }

  for (const [name, { open, cell, sorted }] of Object.entries(TABLES)) {
    it(`resizes, copies, filters, exports and finds: ${name}`, async () => {
      const [[label, value], [sortedLabel, ascending]] = [cell, sorted];
      await open();
      await withText("td", value).waitFor();
      const width = await widen(label);
      await withText("td", value).click();
      await workbench.page.evaluate("navigator.clipboard.writeText('')");
      await workbench.page.keyboard.press("Control+C");
      await workbench.clipboard(value);

      await workbench.page.keyboard.press("Shift+F10");
      await workbench.picture(`table-${name}-menu`);
      await choose("Filter by This Value");
      const readRows = () =>
        table()
          .locator("tbody tr")
          .evaluateAll((rows) => rows.map((row) => [...row.children].map((td) => td.textContent)));
      await eventually(
        "the matching rows",
        readRows,
        (rows) => rows.length > 0 && rows.every((row) => row.includes(value)),
      );
      await withText("th", sortedLabel).locator(".sort").click();
      const order = await withText("th[aria-sort]", sortedLabel).getAttribute("aria-sort");
      await assertAccessible(frame());
      assert.deepEqual(
        await exportColumn(name, sortedLabel),
        order === "ascending" ? ascending : ascending.toReversed(),
      );

      await withText("td", value).click({ button: "right" });
      await choose("Find Everywhere");
      await workbench.page.locator(".tab.active", { hasText: "Find Everywhere" }).waitFor();
      await eventually(
        "its text",
        () => frame().locator(".toolbar input").first().inputValue(),
        (text) => text === value,
      );
      await workbench.runCommand("View: Close Editor");
      await eventually(
        "the kept width",
        () => measure(label),
        (kept) => kept === width,
      );
    });
  }
});
