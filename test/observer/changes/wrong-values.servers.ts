// @needs kafka own:redis @gate

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { servers } from "../../../dev/servers/shared";
import { chunks } from "../../../src/core/collections/chunks";
import { openObserver, type StandaloneObserver } from "../../../src/standalone";
import { times } from "../../features/changes/rules/sample-changes";
import { Tools } from "../../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";

const { kafka } = servers();
const tools = new Tools(kafka);
const createTopic = tools.topicFactory("wrong-values.servers");

describe("the findings about wrong values", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: StandaloneObserver;

  before(async () => {
    server = await ownServer();
    redis = writer(server, 0);
  });

  beforeEach(async () => {
    await redis.flushdb();
    const connections = [
      { system: "redis", url: server.url },
      { system: "kafka", brokers: kafka.brokers },
    ];
    observer = openObserver({ profiles: [{ name: "p", connections }], timeoutMs: 120_000 });
  });

  afterEach(() => observer.close());

  after(async () => {
    redis.disconnect();
    await server.stop();
    await tools.cleanUp();
  });

  async function run(program: () => Promise<unknown>, place = "redis") {
    const mark = await observer.api.mark(`cluster://p/${place}`, { allowTrace: true });
    await program();
    const { findings, previous, unchecked, complete } = await observer.api.changes(mark.id);
    assert.equal(complete, unchecked.length === 0);
    const list = (all: typeof findings) => all.map(({ rule, subject }) => `${rule} ${subject}`).sort();
    return {
      findings: list(findings),
      previous: previous.map(({ status }) => status),
      unchecked: `${unchecked ?? ""}`,
    };
  }

  async function writeShop(isBuggy: boolean, first = 0): Promise<void> {
    for (let id = first; id < first + 12; id++) {
      const pick = <T>(wrong: T, right: T) => (isBuggy && id % 6 === 0 ? wrong : right);
      const order = JSON.stringify({ id, total: pick<unknown>(`${id}`, id) });
      await redis.set(`balance:${pick(undefined, id)}`, id);
      await redis.set(`packed:${id}`, gzipSync(order), "EX", pick(3_600_000, 3_600));
      await redis.set(`twice:${id}`, isBuggy ? JSON.stringify(order) : order);
      await redis.hset(`user:${id}`, { points: pick(Number.NaN, id), address: pick(`${{}}`, '{"city":"Ulm"}') });
      await redis.hset("orders", id, order);
      await redis.rpush("outbox", pick(`{'id': ${id}}`, order));
      await redis.sadd("buyers", pick("None", `C-${id}`));
      await redis.zadd("due", Date.now() / pick(1_000, 1), id);
      for (let copy = pick(2, 1); copy > 0; copy--)
        await redis.xadd("paid", "*", "orderId", id, "at", Date.now() + copy);
      await redis.hset(`jobs:mail:${id}`, { data: order, opts: "{}", timestamp: 1, returnvalue: "undefined" });
    }
  }

  const BUGS = [
    "changed-shape orders",
    "changed-shape packed:*",
    "duplicate-record paid",
    "missing-value balance:undefined",
    "missing-value buyers",
    "missing-value user:*",
    "undecodable outbox",
    "undecodable twice:*",
    "undecodable user:*",
    "wrong-unit due",
    "wrong-unit packed:*",
  ];
  const SILENT = { findings: [], previous: [], unchecked: "" };

  it("names the bugs in each type of Redis on an empty server", async () =>
    assert.deepEqual(await run(() => writeShop(true)), { ...SILENT, findings: BUGS }));

  it("is silent for correct runs, and then names each bug once, also at the end of a long list", async () => {
    await redis.rpush("outbox", ...times(1_500, (id) => JSON.stringify({ id: -id - 1, total: 1 })));
    for (const first of [0, 0, 12]) assert.deepEqual(await run(() => writeShop(false, first)), SILENT);
    assert.deepEqual(await run(() => writeShop(true, 24)), { ...SILENT, findings: BUGS });
  });

  it("remembers what has become usual, and does not blame the correction", async () => {
    let round = 0;
    const write = (isBuggy: boolean) => async () => {
      round++;
      for (let id = 0; id < 6; id++) {
        await redis.set(
          `price:${id}`,
          JSON.stringify({ cents: isBuggy ? `${round}` : round }),
          "EX",
          isBuggy ? 3_600_000 : 3_600,
        );
        await redis.hset(`seen:${id}`, { round, at: Date.now() / (isBuggy ? 1_000 : 1) });
        await redis.set(`user:${id}`, JSON.stringify({ round, [isBuggy ? "first_name" : "firstName"]: "Ann" }));
        await redis.set(`note:${id}`, isBuggy ? `round=${round}` : JSON.stringify({ round }));
        await redis.del(`cart:${id}`);
        await (isBuggy ? redis.sadd(`cart:${id}`, round) : redis.rpush(`cart:${id}`, round));
      }
    };
    await write(false)();
    const { findings } = await run(write(true));
    assert.equal(findings.length, 6, `${findings}`);
    assert.deepEqual(await run(write(true)), { ...SILENT, previous: times(6, () => "stillThere") });
    assert.deepEqual(await run(write(false)), { ...SILENT, previous: times(6, () => "gone") });
  });

  it("examines a cached list of thousands of rows to its end", async () => {
    const rows = times(5_000, (id) => ({ id, city: "Oslo", tags: ["new"], owner: id === 4_999 ? "undefined" : "ann" }));
    const { findings, unchecked } = await run(() => redis.set("rows", JSON.stringify(rows)));
    assert.equal(unchecked, "");
    assert.match(`${findings}`, /missing-value/);
  });

  it("says what it has skipped", async () => {
    const toObject = (size: number, value: unknown) =>
      Object.fromEntries(times(size, (at) => [String.fromCharCode(0x4e00 + at), value]));
    for (const value of [times(100_000, (id) => id), toObject(50, toObject(100, 1))]) {
      await redis.del("wide");
      const { unchecked } = await run(() => redis.set("wide", JSON.stringify(value)));
      assert.match(unchecked, /too many fields/);
    }
  });

  it("examines more members of one collection than a batch holds", async () => {
    const ids = times<number | string>(10_005, (id) => id);
    assert.deepEqual(await run(() => redis.rpush("ids", ...ids, "undefined")), {
      ...SILENT,
      findings: ["missing-value ids"],
    });
  });

  it("finds the few wrong records among several batches, and copies that are far apart", async () => {
    const topic = await createTopic("many");
    const mark = await observer.api.mark(`cluster://p/kafka/topics/${topic}`);
    const records = times(21_000, (id) => ({
      key: `O-${id === 20_998 ? 7 : id}`,
      value: JSON.stringify({
        orderId: id === 20_998 ? 7 : id,
        total: id === 20_999 || id === 3 ? "5" : 5,
        at: Date.now() + id,
      }),
    }));
    for (const some of chunks(records, 3_000)) await tools.produce(topic, [...some]);
    const { findings, unchecked } = await observer.api.changes(mark.id, { limit: 1 });
    assert.deepEqual(unchecked, []);
    assert.deepEqual(findings.map(({ rule, uris }) => `${rule} ${uris.length}`).sort(), [
      "changed-shape 2",
      "duplicate-record 1",
    ]);
  });

  it("tells a tombstone from the text null", async () => {
    const topic = await createTopic("deletions");
    const mark = await observer.api.mark(`cluster://p/kafka/topics/${topic}`);
    const values = [...times(8, (id) => JSON.stringify({ id: id + 1 })), null, "null"];
    await tools.produce(
      topic,
      values.map((value, at) => ({ key: `k${at}`, value, partition: 0 })),
    );
    const { changes, groups } = await observer.api.changes(mark.id);
    assert.deepEqual(
      changes.slice(8).map(({ tombstone }) => tombstone),
      [true, undefined],
    );
    assert.deepEqual(
      groups[0]?.unusual?.map(({ text }) => text),
      ["a tombstone, but an object in 8 others", "the text “null”, but an object in 8 others"],
    );
  });

  it("compares records with those before the mark, run after run", async () => {
    const topic = await createTopic("orders");
    let id = 0;
    const produce = (isBuggy: boolean) => () =>
      tools.produce(
        topic,
        times(20, () => ({
          key: `O-${++id}`,
          value: JSON.stringify({ id, total: isBuggy ? `${id}` : id }),
          timestamp: `${Math.round(Date.now() / (isBuggy && id === 30 ? 1_000 : 1))}`,
        })),
      );
    const place = `kafka/topics/${topic}`;
    assert.deepEqual(await run(produce(false), place), SILENT);
    assert.deepEqual(await run(produce(true), place), {
      ...SILENT,
      findings: [`changed-shape ${topic}`, `wrong-unit ${topic}`],
    });
    assert.deepEqual(await run(produce(true), place), { ...SILENT, previous: ["stillThere", "gone"] });
    assert.deepEqual(await run(async () => {}, place), { ...SILENT, previous: ["unknown"] });
    assert.deepEqual(await run(produce(false), place), { ...SILENT, previous: ["gone"] });
  });
});
