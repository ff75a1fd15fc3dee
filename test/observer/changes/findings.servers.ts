// @needs kafka own:redis @gate

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { Redis } from "ioredis";
import { servers } from "../../../dev/servers/shared";
import { openObserver, type StandaloneObserver } from "../../../src/standalone";
import { Tools } from "../../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";

const { kafka } = servers();
const tools = new Tools(kafka);
const createTopic = tools.topicFactory("findings.servers");
const HOUR = 3_600_000;

describe("the findings of a run", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: StandaloneObserver;
  let results: string;
  let misspelled: string;

  before(async () => {
    server = await ownServer();
    redis = writer(server, 2);
    results = await createTopic("results");
    misspelled = results.replace("results", "resluts");
    await tools.produce(
      results,
      [1, 2, 3].map((id) => ({ value: `{"id":${id}}`, timestamp: `${Date.now() - 1_000}` })),
    );
    const connections = [
      { system: "redis", url: server.url },
      { system: "kafka", brokers: kafka.brokers },
    ];
    const search = ["redis", `kafka/topics/${results}`, `kafka/topics/${misspelled}`];
    observer = openObserver({ profiles: [{ name: "p", connections, search }], timeoutMs: 120_000 });
  });

  beforeEach(() => redis.flushdb());

  after(async () => {
    await observer.close();
    redis.disconnect();
    await server.stop();
    await tools.cleanUp();
  });

  /** The findings of an order service, with their numbers of rows. */
  async function runService(isBuggy: boolean): Promise<string[]> {
    const mark = await observer.api.mark("cluster://p", { allowTrace: true });
    for (let id = 0; id < 8; id++) {
      const bug = isBuggy ? id : undefined;
      await redis.set(`lock:customer:${id}`, randomUUID(), "PX", HOUR, "NX");
      await redis.set(`idempotency:${id}`, randomUUID(), "PX", HOUR, "NX");
      const name = `${bug === 1 ? "chekout" : "checkout"}:order:${id}`;
      await redis.set(name, bug === 2 ? '{"total":NaN}' : `{"total":${id}}`);
      if (bug !== 3) await redis.pexpire(name, HOUR);
      await redis.incr("checkout:order:count");
      await redis.hset(`customer:${id}`, "orders", id);
      if (bug !== 4) await redis.del(`lock:customer:${id}`);
    }
    await tools.produce(results, [{ value: isBuggy ? "id=4" : '{"id":4}' }, { key: "1", value: null }]);
    if (isBuggy) await tools.produce(await createTopic("resluts"), [{ value: '{"id":5}' }]);
    const { findings } = await observer.api.changes(mark.id);
    return findings.map(({ rule, text, uris }) => `${rule} ${uris.length}: ${text.replace(/seen in .*/, "seen")}`);
  }

  it("has none if the service is correct", async () => assert.deepEqual(await runService(false), []));

  it("has one for each bug", async () => {
    assert.deepEqual(await runService(true), [
      "lock-left 1: The lock lock:customer:4 was taken since the mark and is still held, with no renewal seen",
      "no-expiry 1: No time to live is set on checkout:order:3, although 6 others that match checkout:order:* have one.",
      "similar-name 1: The new name chekout: may be a misspelling of checkout: (1 new item).",
      `similar-name 1: The new name ${misspelled} may be a misspelling of ${results} (1 new item).`,
      "undecodable 1: A malformed value was written to checkout:order:2 (Not valid JSON at character 10).",
      `undecodable 1: The format of ${results} 0@5 differs from that of the neighbors: plain text instead of JSON.`,
    ]);
  });

  it("finds a lock without reading its value, unless that leaves no trace", async () => {
    const { id, complete: readsValues } = await observer.api.mark("cluster://p/redis");
    await redis.set("lock:customer:7", "1", "NX");
    await redis.config("RESETSTAT");
    const { findings } = await observer.api.changes(id);
    assert.deepEqual(
      findings.map(({ rule, uris }) => [rule, uris]),
      [["lock-left", ["cluster://p/redis/2/lock:customer:7"]]],
    );
    assert.equal(/cmdstat_(?:m?get|getrange|strlen):/.test(await redis.info("commandstats")), readsValues);
  });
});
