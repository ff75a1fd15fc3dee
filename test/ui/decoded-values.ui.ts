// @needs redis kafka own:redis @window:mixed

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import caches from "../decoders/vectors/caches.json";
import { Tools } from "../systems/kafka/tools";
import { writer } from "../systems/redis/own-server";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const DB = 5;
const TOPIC = "decoded.ui-values";

// What libraries write into Redis, as a person finds it.
describe("values of Redis that are no text", () => {
  const { redis, kafka } = servers();
  const tools = new Tools(kafka);
  const client: Redis = writer(redis, DB);
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    await client.flushdb();
    await client.set("cart", Buffer.from(caches[":1:cart:7"], "hex"));
    await client.set("cart.json", '{"user":7,"items":["tea"],"total":12.5}');
    await client.set("counter", Buffer.from("00000000000003e9", "hex"));
    await client.set("orders.csv.gz", gzipSync("id,state\n1,new\n2,paid\n"));
    const fields = Object.entries(caches["rq:job:welcome"]);
    await client.hset("job", ...fields.flatMap(([name, hex]) => [name, Buffer.from(hex, "hex")]));
    await tools.createTopics({ topic: TOPIC, numPartitions: 1 });
    await tools.produce(TOPIC, [{ key: "cart", value: Buffer.from(caches["flask_cache_view//orders"], "hex") }]);
    const connections = [
      { system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` },
      { system: "kafka", brokers: kafka.brokers },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", connections }],
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1280, height: 800 } });
    view = await workbench.view("Redis", { alone: true });
    await view.expand("shop", `db${DB}`);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
    await tools.cleanUp();
  });

  const at = (name: string) => ["shop", `db${DB}`, name];
  const open = async (name: string) => (await view.row(...at(name))).click();
  const lens = (title: string | RegExp) => workbench.page.locator(".codelens-decoration").getByText(title).first();
  const text = (containing: string) => workbench.editorText(containing);

  it("open decoded, with who says so, and lead to their bytes", async () => {
    await open("cart");
    assert.match(await text('"total"'), /"items": \[ ?"tea", "中" ?\]/);
    await lens("Python pickle, auto-detected").waitFor();
    await workbench.picture("decoded");
    await workbench.followLens("Show Bytes", "80 04 95");
    assert.match(await text("00000000"), /80 04 95/);
  });

  it("are decoded inside of collections, whose exact content stays a click away", async () => {
    await view.menu(at("job"), "Open as JSON");
    assert.match(await text("zlib > pickle"), /"shop\.send_mail"/);
    await workbench.picture("decoded-members");
    await workbench.followLens("Show Exact Text", '"base64"');
    await workbench.followLens("Show Decoded", "zlib > pickle");
  });

  it("are decoded as they are asked to be, which can be remembered", async () => {
    await open("counter");
    await text("00000000");
    // The lenses are drawn anew when their text is known, perhaps during the click.
    const asks = async () => (await workbench.quickInput.title()) === "Decode As…";
    await repeatUntil("clicking Decode As…", () => lens("Decode As…").click(), asks);
    await workbench.picture("decode-as");
    await workbench.quickInput.pick("int64, big-endian", "int64");
    await text("1001");
    await lens("int64, big-endian, selected manually").waitFor();
    await workbench.followLens("Remember…", "Remember int64");
    await workbench.quickInput.pick("counter");
    await lens("int64, big-endian, from the rule counter").waitFor();
    await workbench.picture("decoded-by-rule");
  });

  it("are text where that was only packed", async () => {
    await open("orders.csv.gz");
    assert.match(await text("id,state"), /^id,state\n1,new/);
    await lens("gzip › Text (UTF-8), auto-detected").waitFor();
  });

  it("are compared by what they mean", async () => {
    await view.menu(at("cart"), "Select for Compare");
    await view.menu(at("cart.json"), "Compare with Selected");
    await workbench.page.locator(".monaco-diff-editor .modified").getByText('"total"').waitFor();
    await workbench.picture("decoded-compare");
  });

  it("are compared and decoded alone where they are in a record of Kafka", async () => {
    await view.menu(at("cart.json"), "Select for Compare");
    const topics = await workbench.view("Kafka", { alone: true });
    await topics.expand("shop", "Topics", TOPIC, "0");
    const record = ["shop", "Topics", TOPIC, "0", "cart"];
    await topics.menu(record, "Compare with Selected");
    await workbench.page.locator(".monaco-diff-editor .modified").getByText('"中"').waitFor();
    await workbench.picture("decoded-compare-record");
    await (await topics.row(...record)).click();
    await lens(/^partition 0, offset 0 · .* · \d+ B$/).waitFor();
    await workbench.picture("record-header");
    await topics.menu(record, "Decode As…");
    await workbench.quickInput.pick("Hex", "hex");
    await text("2180059537");
    await workbench.followLens("Show Bytes", "21 80 05 95");
    await text("00000000  21 80 05 95");
  });
});
