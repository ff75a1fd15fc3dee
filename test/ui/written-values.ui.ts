// @needs kafka own:memcached @window:standalone

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { memcached, stored, tellMemcached } from "../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../dev/servers/neighbours/neighbour";
import { servers } from "../../dev/servers/shared";
import { readSeries } from "../features/written-values/fixtures";
import { Tools } from "../systems/kafka/tools";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const [PRICES, CHANGES] = ["written-prices", "written-changes"];
/** Debezium writes decimals as Base64 if the record has no schema. */
const ORDERS = ["BOI=", "B9A=", "Jw8="].map((total, id) => JSON.stringify({ id, total }));
const HINT = /has values that cannot be compared with “10”, such as "(BOI=|B9A=|Jw8=)"/;

describe("values that their writer meant in another way than they look", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  let cache: OwnNeighbour;
  let workbench: SharedWorkbench;

  before(async () => {
    cache = await startOwn(memcached);
    await tellMemcached(cache.port, stored("visits", "5", { flags: 768 }));
    await tools.createTopics({ topic: PRICES, numPartitions: 1 }, { topic: CHANGES, numPartitions: 1 });
    const doubles = readSeries().find(({ writer, type }) => writer === "kafka" && type === "Double")?.stored ?? [];
    await tools.produce(
      PRICES,
      doubles.slice(0, 12).map(({ bytes }, at) => ({ key: `P-${at}`, value: Buffer.from(bytes, "base64") })),
    );
    await tools.produce(
      CHANGES,
      ORDERS.map((value) => ({ value })),
    );
    writeFileSync(join(WORKSPACE, "debezium.jsonl"), `${ORDERS.join("\n")}\n`);
    const connections = [
      { system: "kafka", brokers: kafka.brokers },
      { system: "memcached", ...memcached.connection(cache.port) },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", connections }],
      "workbench.editorAssociations": { "*.jsonl": "clusterObserver.table" },
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1280, height: 800 } });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await cache?.stop();
    await tools.cleanUp();
  });

  async function openTopic(topic: string): Promise<SearchPanel> {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("shop", "Topics");
    await (await view.row("shop", "Topics", topic)).locator(".monaco-icon-label").click();
    await workbench.page.getByRole("tab", { name: `Topic: ${topic}` }).waitFor();
    return new SearchPanel(workbench);
  }

  it("shows a printable Double as a number", async () => {
    const panel = await openTopic(PRICES);
    await panel.has("the price", (rows) => rows.some((row) => row.join().includes("116.6")));
    await workbench.picture("written-doubles");
  });

  it("shows a value of a topic that could not be compared", async () => {
    const panel = await openTopic(CHANGES);
    await panel.has("the orders", (rows) => rows.length === ORDERS.length);
    await panel.search("total > 10");
    await panel.frame.getByText(HINT).waitFor();
    await workbench.picture("written-uncompared");
  });

  it("shows a value of a data file that could not be compared", async () => {
    await workbench.openFile(WORKSPACE, "debezium.jsonl");
    const frame = workbench.panelFrame();
    await frame.locator(".data-cell").filter({ hasText: "BOI=" }).waitFor();
    await frame.getByRole("textbox").first().fill("total > 10");
    await frame.getByRole("textbox").first().press("Enter");
    await frame.getByText(HINT).waitFor();
    await workbench.picture("written-uncompared-file");
  });

  it("shows both readings of a Long in Memcached", async () => {
    const keys = await workbench.view("Memcached", { alone: true });
    await keys.expand("shop");
    await workbench.openDocument(keys, ["shop", "visits"], "visits");
    await workbench.page.locator(".codelens-decoration").getByText("If Java wrote this, it is the Long 53").waitFor();
    await workbench.picture("written-long");
  });
});
