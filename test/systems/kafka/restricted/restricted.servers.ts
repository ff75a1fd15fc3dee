// @needs own:kafka

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../../../../dev/servers/folders";
import { compileJava } from "../../../../dev/servers/java";
import { kafkaJars, kafkaTool, startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { freePort } from "../../../../dev/servers/process";
import type { Session } from "../../../../src/core/contract/system";
import { compileFilter } from "../../../../src/features/search/filter";
import { eventually } from "../../../support/eventually";
import { pagedLabels } from "../../../support/pages";
import { NEVER, say } from "../../../support/session";
import { allNodes, at, document, opened, withSession } from "../opened";
import { searchAll } from "../search/search-all";
import { Tools } from "../tools";

const RECORDS = 3_000;
const HITS = 30;
const request = { filter: compileFilter({ text: "needle" }), limit: 100 };

describe("a Kafka broker that withholds records", () => {
  const dir = mkdtempSync(join(tmpdir(), "kafka-restricted-"));
  let tools: Tools;
  let session: Session;

  const firstTimes = async (topic: string) => session.lag?.recordTimes([{ topic, partition: 0, offset: 0n }], NEVER);

  /** Writes 3 MB, in batches of 100 kB. */
  async function fill(topic: string): Promise<void> {
    const batch = Array.from({ length: RECORDS / HITS }, (_, index) => ({
      value: (index ? "hay" : "needle").padEnd(1_000, "."),
    }));
    for (let sent = 0; sent < HITS; sent++) await tools.produce(topic, batch, 0);
  }

  before(async () => {
    const plugin = await compileJava(LIBS, { name: "slow-storage", folder: __dirname, jars: [await kafkaJars(LIBS)] });
    const properties = {
      "remote.log.storage.system.enable": "true",
      "remote.log.storage.manager.class.name": "SlowStorage",
      "remote.log.storage.manager.class.path": `${plugin}/`,
      "remote.log.metadata.manager.listener.name": "PLAINTEXT",
      "rlmm.config.remote.log.metadata.topic.replication.factor": "1",
      "rlmm.config.remote.log.metadata.topic.min.isr": "1",
      "rlmm.config.remote.log.metadata.topic.num.partitions": "1",
      "remote.log.manager.task.interval.ms": "300",
      "log.initial.task.delay.ms": "0",
      "log.retention.check.interval.ms": "300",
      "quota.window.num": "2",
    };
    const [port, controllerPort] = [await freePort(), await freePort()];
    tools = new Tools(await startKafka({ libs: LIBS, dir, port, controllerPort, properties }));
    session = await opened({ brokers: tools.server.brokers }, { timeout: 30_000 });
  });

  after(async () => {
    await session?.close();
    await stopKafka(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  describe("in slow tiered storage", () => {
    const topic = "t-tiered";

    before(async () => {
      const config = {
        "remote.storage.enable": "true",
        "segment.bytes": "1048576",
        "local.retention.bytes": "1100000",
      };
      await fill(await tools.topicFactory("t")("tiered", 1, config));
      const firstSegment = join(dir, "data-1", `${topic}-0`, `${"0".repeat(20)}.log`);
      await eventually(async () => assert.ok(!existsSync(firstSegment)));
    });

    afterEach(() => rmSync(join(dir, "slow"), { force: true }));

    it("is asked again after one slow read", async () => {
      for (const order of ["oldest", "newest"] as const) {
        writeFileSync(join(dir, "slow-once"), "");
        const { hits, last } = await searchAll(session.search, ["topics", topic], { ...request, order });
        assert.deepEqual([hits.length, last.state, existsSync(join(dir, "slow-once"))], [HITS, "complete", false]);
      }
      writeFileSync(join(dir, "slow-once"), "");
      assert.equal((await firstTimes(topic))?.[0]?.found, 0n);
    });

    it("has its unread offsets reported, and searched later", async () => {
      writeFileSync(join(dir, "slow"), "");
      const oldest = { ...request, order: "oldest" } as const;
      let { last } = await searchAll(session.search, ["topics", topic], oldest);
      assert.match(say(last.why), /^3,000 offsets were skipped. .*tiered storage/);
      assert.match(say(last.progress), /Scanned 0 of 3,000/);
      rmSync(join(dir, "slow"));
      let hits = 0;
      while (last.cursor && session.search) {
        last = await session.search.search(at("topics", topic), { ...oldest, cursor: last.cursor }, NEVER);
        hits += last.hits.length;
      }
      assert.deepEqual([hits, last.state], [HITS, "complete"]);
    });

    it("never appears empty in the tree, a document or the lag", async () => {
      writeFileSync(join(dir, "slow"), "");
      const delayed = { code: "unavailable", message: /tiered storage/ };
      const [times] = await Promise.all([
        firstTimes(topic),
        assert.rejects(session.children(at("topics", topic, "0"), { limit: 5, cursor: "50" }, NEVER), delayed),
        assert.rejects(document(session, "topics", topic, "0", "7"), delayed),
      ]);
      assert.deepEqual(times, []);
      await tools.produce(topic, [{ key: "local", value: "" }], 0);
      const { nodes, next } = await session.children(at("topics", topic, "0"), { limit: 2 * RECORDS }, NEVER);
      assert.deepEqual([nodes[0]?.label, nodes.length + Number(next)], ["local", RECORDS + 1]);
    });
  });

  describe("because of a quota", () => {
    const topic = "t-quota";
    const setQuota = (bytesPerSecond: number) =>
      kafkaTool(tools.server, "kafka.admin.ConfigCommand", [
        ...["--bootstrap-server", tools.bootstrap, "--alter", "--client", "cluster-observer"],
        ...["--add-config", `consumer_byte_rate=${bytesPerSecond}`],
      ]);

    before(async () => fill(await tools.topicFactory("t")("quota")));

    it("has its other rows listed within the limit", async () => {
      assert.deepEqual(await pagedLabels(session, at("topics", topic), 1), ["0", "Configuration"]);
      assert.equal((await pagedLabels(session, at(), 2)).length, 3);
    });

    it("is searched and listed completely", async () => {
      await setQuota(800_000);
      const { hits, last, steps } = await searchAll(session.search, ["topics", topic], request);
      assert.deepEqual([new Set(hits).size, hits.length, last.state], [HITS, HITS, "complete"]);
      assert.ok(steps.some(({ progress }) => say(progress).includes("throttled")));
      assert.equal((await allNodes(session, at("topics", topic, "0"), 1_000)).length, RECORDS);
      assert.equal((await firstTimes(topic))?.[0]?.found, 0n);
    });

    it("names a quota that is too low for one batch", async () => {
      await setQuota(100);
      await withSession({ brokers: tools.server.brokers }, {}, async (other) => {
        const throttled = { code: "unavailable", message: /throttled/ };
        await eventually(() =>
          assert.rejects(other.children(at("topics", topic, "0"), { limit: 5 }, NEVER), throttled),
        );
        await assert.rejects(document(other, "topics", topic, "0", "7"), throttled);
        const { last } = await searchAll(other.search, ["topics", topic], request);
        assert.match(say(last.why), /^3,000 offsets were skipped. .*throttled/);
      });
    });
  });
});
