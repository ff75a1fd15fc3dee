// @needs own:kafka

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../../../dev/servers/folders";
import { type KafkaStart, startKafka, stopKafka } from "../../../dev/servers/kafka";
import { freePort } from "../../../dev/servers/process";
import { child, root } from "../../../src/core/address";
import { createObserver, type Observer } from "../../../src/observer/observer";
import { PanelSearch } from "../../../src/vscode/panels/pages/search/reading/panel-search";
import { buildQuery, EVERYTHING } from "../../../src/webview/panel/search/choices";
import { eventually } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { Tools } from "../../systems/kafka/tools";
import { testHost } from "../test-host";

const KAFKA = root("dev", "kafka");

describe("a Kafka that is restarted or wiped", () => {
  let dir: string;
  let start: KafkaStart;
  let tools: Tools;
  let observer: Observer;
  let replaced: string[];

  /** In production, the broker's past is not read, so the history has only what this window or the last has seen. */
  function openWindow(): void {
    const value = [
      { name: "dev", production: true, connections: [{ system: "kafka", brokers: tools.server.brokers }] },
    ];
    observer = createObserver(
      testHost({
        sources: (name) => (name === "profiles" ? [{ origin: "user", value }] : []),
        historyFolder: join(dir, "history"),
      }),
    );
    observer.reconnector.addViewer(() => true);
    observer.onServerEvent(({ kind, address }) => kind === "replaced" && replaced.push(`/${address.path.join("/")}`));
  }

  /** Creates the topic anew. Its group always stands at the same offset, so only the IDs tell the topics apart. */
  async function fill(): Promise<number> {
    const begin = Date.now();
    await tools.createTopics({ topic: "orders", numPartitions: 1 });
    await tools.produce("orders", [{ value: "a" }, { value: "b" }]);
    await tools.commit("billing", "orders", [1]);
    return begin;
  }

  async function readKnownSince(): Promise<number> {
    const { groups, past } = await (await observer.monitors()).lag.monitor(KAFKA).once(NEVER);
    assert.equal(groups[0]?.lag.total, 1n);
    return past?.since ?? assert.fail();
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "co-wiped-"));
    start = { libs: LIBS, dir: join(dir, "kafka"), port: await freePort(), controllerPort: await freePort() };
    tools = new Tools(await startKafka(start));
  });

  beforeEach(async () => {
    replaced = [];
    await fill();
    openWindow();
  });

  afterEach(() => observer.dispose());

  after(async () => {
    await stopKafka(start.dir);
    rmSync(dir, { recursive: true, force: true });
  });

  it("keeps the past and the live rows across a restart", async () => {
    const since = await readKnownSince();
    const page = new PanelSearch(observer, child(KAFKA, "topics", "orders"), () => [], {
      intervalMs: 1_000,
      listener() {},
    });
    const listValues = () => page.state.snapshot?.hits.map(({ item }) => item.text("value")).join();
    observer.onServerEvent(() => page.recover());
    try {
      page.search(buildQuery({ ...EVERYTHING, live: true }, true));
      await eventually(async () => assert.equal(listValues(), "b,a"));
      await stopKafka(start.dir);
      await eventually(async () => assert.equal(page.state.failure?.code, "refused"));
      await startKafka(start);
      await eventually(async () => assert.equal(await readKnownSince(), since));
      await tools.produce("orders", [{ value: "c" }]);
      await eventually(async () => assert.deepEqual([listValues(), page.state.status], ["c,b,a", "live"]));
      assert.deepEqual(replaced, []);
    } finally {
      page.dispose();
    }
  });

  it("starts the past of a group afresh when its topic is created again", async () => {
    await readKnownSince();
    const filledAt = await fill();
    assert.ok((await readKnownSince()) >= filledAt);
    assert.deepEqual(replaced, ["/topics/orders"]);
  });

  it("keeps the stored past across a reload, unless the topic was created again meanwhile", async () => {
    const since = await readKnownSince();
    await observer.dispose();
    openWindow();
    assert.equal(await readKnownSince(), since);
    await observer.dispose();
    const filledAt = await fill();
    openWindow();
    assert.ok((await readKnownSince()) >= filledAt);
  });

  it("notices a wipe that keeps the cluster ID, as Apache's image does, and answers the call that finds it", async () => {
    await readKnownSince();
    const idFile = join(start.dir, "cluster.id");
    const clusterId = readFileSync(idFile);
    await stopKafka(start.dir);
    rmSync(start.dir, { recursive: true });
    mkdirSync(start.dir);
    writeFileSync(idFile, clusterId);
    await startKafka(start);
    const filledAt = await fill();
    assert.ok((await readKnownSince()) >= filledAt);
    assert.deepEqual(replaced, ["/"]);
  });
});
