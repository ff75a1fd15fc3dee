// @needs redis kafka hdfs @window:mixed

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Files } from "../systems/hdfs/files";
import { Tools } from "../systems/kafka/tools";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const FOLDER = "compare-ui";
const [OLD, NEW] = ["compare-ui.v1", "compare-ui.v2"];

function formatRides(rows: number, cities: readonly string[], nulls: number): Buffer {
  const make = (n: number) => ({ city: cities[n % cities.length], fare: n % 100 < nulls ? null : 5 + (n % 37) });
  return Buffer.from(Array.from({ length: rows }, (_, n) => `${JSON.stringify(make(n))}\n`).join(""));
}

describe("Compare With…", () => {
  const { redis, kafka, hdfs } = servers();
  const tools = new Tools(kafka);
  const files = new Files(hdfs);
  const [one, other] = [11, 12].map((db) => new Redis({ port: redis.port, db, lazyConnect: true })) as [Redis, Redis];
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    await files.write([FOLDER, "day=9", "part-0.jsonl"], formatRides(6_000, ["Oslo", "Lyon", "Porto", "Graz"], 1));
    await files.write([FOLDER, "day=10", "part-0.jsonl"], formatRides(4_200, ["Oslo", "Lyon", "Porto"], 20));
    await tools.createTopics(
      { topic: OLD, numPartitions: 1 },
      { topic: NEW, numPartitions: 1, configEntries: [{ name: "retention.ms", value: "3600000" }] },
    );
    await tools.produce(
      OLD,
      Array.from({ length: 200 }, () => ({ value: '{"total":7}' })),
    );
    await tools.produce(
      NEW,
      Array.from({ length: 200 }, (_, n) => ({ value: n % 10 ? '{"total":7}' : '{"total":"7"}' })),
    );
    await one.mset("driver:1", '{"city":"Oslo"}', "driver:2", '{"city":"Oslo"}', "driver:3", '{"city":"Oslo"}');
    await other.mset("driver:1", '{ "city": "Oslo" }', "driver:2", '{"city":"Lyon"}');
    const connect = (db: number) => ({ system: "redis", url: `redis://127.0.0.1:${redis.port}/${db}` });
    const connections = [
      connect(11),
      { system: "kafka", brokers: kafka.brokers },
      { system: "hdfs", url: hdfs.url, user: "hdfs" },
    ];
    const profiles = [
      { name: "dev", connections },
      { name: "staging", connections: [connect(12)] },
    ];
    workbench = await useSharedWindow({
      settings: { "clusterObserver.profiles": profiles },
      viewport: { width: 1440, height: 900 },
    });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await Promise.all([
      tools.cleanUp(),
      files.remove(FOLDER),
      one.del("driver:1", "driver:2", "driver:3"),
      other.del("driver:1", "driver:2"),
    ]);
    for (const client of [one, other]) client.disconnect();
  });

  const tab = (name: string | RegExp) => workbench.page.getByRole("tab", { name });
  const shows = (expected: readonly string[]) =>
    panel.has(
      expected.join(),
      (rows) => rows.map((cells) => cells.filter(Boolean).join(" | ")).join() === expected.join(),
    );
  const clickRow = (name: string) => panel.frame.locator("main .list tbody tr", { hasText: name }).first().click();
  const showsDiff = (left: RegExp, right: RegExp) =>
    eventually(
      "the diff",
      () => workbench.page.locator(".monaco-diff-editor .view-lines").allInnerTexts(),
      (sides) => left.test(sides[0] ?? "") && sides.slice(1).some((side) => right.test(side)),
    );

  it("offers the previous partition, lists the differences, and opens their rows", async () => {
    const view = await workbench.view("HDFS", { alone: true });
    await view.expand("dev", FOLDER);
    await view.menu(["dev", FOLDER, "day=10"], "Compare With…");
    await workbench.quickInput.asks("Compare day=10 with…");
    assert.match((await workbench.quickInput.choices())[0] ?? "", /day=9/);
    await workbench.quickInput.pick("day=9");
    await tab("Compare: day=9 ↔ day=10").waitFor();
    await shows(["rows | number | 6,000 | 4,200", "city | values only in A | Graz (25%)", "fare | nulls | 1% | 20%"]);
    await workbench.picture("compare-partitions");
    await assertAccessible(panel.frame);
    await clickRow("Graz");
    await workbench.panelFrame().getByText('city = "Graz"').waitFor();
    await workbench.panelFrame().getByText("Found 200 in rows 1 to 800").first().waitFor();
  });

  it("starts from a topic's page, and opens a setting as a diff and a field as its records", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("dev", "Topics");
    await (await view.row("dev", "Topics", OLD)).locator(".monaco-icon-label").click();
    await panel.says("200 records");
    await panel.button("More Actions").click();
    await panel.frame.getByRole("menuitem", { name: "Compare With…" }).click();
    await workbench.quickInput.pick(NEW, NEW);
    await panel.has("two differences", (rows) => rows.length === 2 && rows[0]?.includes("3600000") === true);
    await workbench.picture("compare-topics");
    await clickRow("retention.ms");
    await showsDiff(/retention\.ms=(?!3600000\n)/, /retention\.ms=3600000/);
    await tab(/^Compare: compare-ui/).click();
    await clickRow("total");
    await tab(new RegExp(`Topic: .*${NEW}`)).waitFor();
    await panel.has("the 20 strings", (rows) => rows.length === 20);
  });

  it("offers the same prefix in another profile from the palette, and opens a key as a diff", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("dev", "db11");
    await (await view.row("dev", "db11", "driver:")).locator(".monaco-icon-label").click();
    await panel.has("the keys", (rows) => rows.length === 3);
    await workbench.runCommand("Cluster Observer: Compare With…");
    await workbench.quickInput.asks("Compare driver: with…");
    await workbench.picture("compare-pick");
    await workbench.quickInput.pick("staging › db12 › driver:");
    await shows(["driver:3 | only in A", "driver:2 | city: Oslo → Lyon"]);
    await workbench.picture("compare-keys");
    await workbench.reload();
    await shows(["driver:3 | only in A", "driver:2 | city: Oslo → Lyon"]);
    await clickRow("driver:2");
    await showsDiff(/Oslo/, /Lyon/);
  });
});
