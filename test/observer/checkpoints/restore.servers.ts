// @needs own:redis own:memcached kafka

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { LIBS } from "../../../dev/servers/folders";
import { memcached } from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { freePort } from "../../../dev/servers/process";
import { startRedis, stopRedis } from "../../../dev/servers/redis";
import { servers } from "../../../dev/servers/shared";
import { commit } from "../../../dev/shop/commit";
import { createShopClient } from "../../../dev/shop/topics";
import { type Address, child, root } from "../../../src/core/address";
import type { EditPlan } from "../../../src/core/contract/edit";
import { planLines } from "../../../src/core/edit-plan";
import { inEnglish } from "../../../src/core/text";
import type { Checkpoint } from "../../../src/observer/checkpoints/checkpoint";
import { CheckpointStore, getPartFile } from "../../../src/observer/checkpoints/checkpoint-store";
import { planRestore } from "../../../src/observer/checkpoints/plan-restore";
import { type CheckpointCall, findCheckpoint, saveCheckpoint } from "../../../src/observer/checkpoints/save-checkpoint";
import { createObserver } from "../../../src/observer/observer";
import { CutProxy } from "../../support/cut-proxy";
import { eventually } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { Tools } from "../../systems/kafka/tools";
import { testHost } from "../test-host";

const KEYS = child(root("p", "redis"), "0");
const toPlace = (topic: string) => child(root("p", "kafka"), "topics", topic);
const say = (plan: EditPlan) => planLines(plan).map(inEnglish).join("\n");
const apply = (plan: EditPlan) => plan.apply(() => {}, NEVER);

/** Each topic is read by a group of the same name. */
describe("checkpoints", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const createTopic = tools.topicFactory("checkpoints");
  const client = createShopClient(kafka.brokers);
  const admin = client.admin();
  const groups = new Set<string>();
  let dir: string;
  let redis: Redis;
  let cache: OwnNeighbour;
  let proxy: CutProxy;
  let connections: readonly object[];
  let overrides: object;
  let call: CheckpointCall;

  const save = (...places: Address[]) => saveCheckpoint(call, places, async () => true);
  const plan = (checkpoint: Checkpoint) => planRestore(call, checkpoint, mkdtempSync(join(dir, "plan-")));
  const produce = (topic: string, partition: number, length: number) =>
    tools.produce(
      topic,
      Array.from({ length }, () => ({ value: "x" })),
      partition,
    );

  function changeProfile(fields: object): void {
    overrides = fields;
    call.observer.profiles.reload();
  }

  async function consume(topic: string, ...offsets: number[]): Promise<void> {
    groups.add(topic);
    await commit(
      client,
      topic,
      topic,
      offsets.map((offset, partition) => ({ partition, offset: `${offset}` })),
    );
    await eventually(async () => assert.equal((await admin.describeGroups([topic])).groups[0]?.state, "Empty"));
  }

  async function readOffsets(groupId: string) {
    const [topic] = await admin.fetchOffsets({ groupId });
    return topic?.partitions.sort((one, other) => one.partition - other.partition).map(({ offset }) => Number(offset));
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "co-checkpoints-"));
    const { port } = await startRedis({ libs: LIBS, dir: join(dir, "redis"), port: await freePort() });
    cache = await startOwn(memcached);
    redis = new Redis({ port });
    proxy = await new CutProxy(port).start();
    connections = [
      { system: "redis", url: `redis://127.0.0.1:${proxy.port}` },
      { system: "kafka", brokers: kafka.brokers },
      { system: "memcached", server: `127.0.0.1:${cache.port}` },
    ];
    await admin.connect();
  });

  beforeEach(async () => {
    overrides = {};
    const list = () => [{ name: "p", access: "edit", connections, ...overrides }];
    const observer = createObserver(
      testHost({ sources: (setting) => (setting === "profiles" ? [{ origin: "user", value: list() }] : []) }),
    );
    const store = new CheckpointStore(mkdtempSync(join(dir, "store-")), { id: "w", name: "w" });
    call = { observer, store, progress: () => {}, signal: NEVER };
    await redis.multi().flushall().set("a", "old").exec();
  });

  afterEach(() => call.observer.dispose());

  after(async () => {
    redis?.disconnect();
    await proxy?.stop();
    await Promise.all([stopRedis(join(dir, "redis")), cache?.stop()]);
    rmSync(dir, { recursive: true, force: true });
    await admin.deleteGroups([...groups]).finally(() => admin.disconnect());
    await tools.cleanUp();
  });

  it("restores all connections, and can undo that, even a write during the confirmation", async () => {
    const topic = await createTopic("all");
    await produce(topic, 0, 5);
    await consume(topic, 2);
    const places = [KEYS, toPlace(topic), root("p", "memcached")];
    const checkpoint = await save(...places);
    await redis.mset("a", "new", "b", "added");
    await consume(topic, 5);
    const { rewinding, skipping } = await plan(checkpoint);
    assert.equal(skipping, undefined);
    assert.match(say(rewinding), /other people.*up to 3 records again.*memcached will not be restored: this system/s);
    await redis.set("a", "late");
    assert.deepEqual((await apply(rewinding)).failed, []);
    assert.deepEqual([await redis.mget("a", "b"), await readOffsets(topic)], [["old", null], [2]]);
    assert.equal((await findCheckpoint(call, places))?.folder, checkpoint.folder);
    assert.equal(await findCheckpoint(call, [KEYS]), undefined);

    const undo = (await call.store.list()).checkpoints.find(({ isUndo }) => isUndo);
    await apply((await plan(undo ?? assert.fail())).rewinding);
    assert.deepEqual([await redis.mget("a", "b"), await readOffsets(topic)], [["late", "added"], [5]]);
  });

  it("skips new records only where none was waiting, and says what will be read", async () => {
    const topic = await createTopic("skip", 2);
    for (const partition of [0, 1]) await produce(topic, partition, 3);
    await consume(topic, 1, 3);
    const checkpoint = await save(toPlace(topic));
    await Promise.all([produce(topic, 0, 4), produce(topic, 1, 5)]);
    await consume(topic, 7, 4);
    const { rewinding, skipping = assert.fail() } = await plan(checkpoint);
    assert.match(say(rewinding), /read up to 9 records written since.*Cannot be taken back: up to 9/s);
    assert.match(say(skipping), /up to 2 records again.*read up to 4 records written.*after up to 5 records/s);
    await apply(skipping);
    assert.deepEqual(await readOffsets(topic), [1, 8]);
    await apply((await plan(checkpoint)).rewinding);
    assert.deepEqual(await readOffsets(topic), [1, 3]);
  });

  it("reports a group that has moved since the plan, and names one with members", async () => {
    const topic = await createTopic("busy");
    await produce(topic, 0, 3);
    await consume(topic, 1);
    const checkpoint = await save(toPlace(topic), KEYS);
    await consume(topic, 2);
    await redis.set("a", "new");
    const { rewinding } = await plan(checkpoint);
    await consume(topic, 3);
    const { failed } = await apply(rewinding);
    assert.deepEqual(
      [failed.map(({ code }) => code), await readOffsets(topic), await redis.get("a")],
      [["changed"], [3], "old"],
    );

    const consumer = client.consumer({ groupId: topic, maxWaitTimeInMs: 100, sessionTimeout: 600_000 });
    const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
    try {
      await consumer.subscribe({ topic });
      await consumer.run({ autoCommit: false, eachBatch: async () => {} });
      await fetched;
      assert.match(say((await plan(checkpoint)).rewinding), /Not restored: checkpoints-busy. A group with members/);
    } finally {
      await consumer.disconnect();
    }
  });

  it("refuses production, a read-only profile and another database, also after the plan", async () => {
    const checkpoint = await save(KEYS);
    await redis.set("a", "new");
    const other = { connections: [{ system: "redis", url: `redis://127.0.0.1:${proxy.port}/1` }] };
    for (const [fields, message] of [
      [other, /another address/],
      [{ access: "observe" }, /read-only/],
      [{ production: true }, /production/],
    ] as const) {
      changeProfile({});
      const { rewinding } = await plan(checkpoint);
      changeProfile(fields);
      await assert.rejects(plan(checkpoint), message);
      await assert.rejects(apply(rewinding), message);
    }
    await assert.rejects(save(KEYS), /production/);
    assert.equal(await redis.get("a"), "new");
  });

  it("deletes nothing after a gap, and refuses a damaged checkpoint", async () => {
    const checkpoint = await save(KEYS);
    const file = getPartFile(checkpoint.folder, 0);
    writeFileSync(file, readFileSync(file, "utf8").replace('"complete":true', '"complete":false'));
    await redis.mset("a", "new", "b", "added");
    await apply((await plan(checkpoint)).rewinding);
    assert.deepEqual(await redis.mget("a", "b"), ["old", "added"]);
    truncateSync(file, 120);
    await assert.rejects(plan(checkpoint), /damaged/);
  });

  it("changes nothing before the undo copy is saved, wherever the connection is cut", async () => {
    const checkpoint = await save(KEYS);
    await proxy.atEachStep(async (arm, step) => {
      await redis.set("a", `step-${step}.`);
      await eventually("the session is back after the last cut", async () => {
        call.observer.allowRetry();
        return plan(checkpoint).then(
          () => true,
          () => false,
        );
      });
      const { rewinding } = await plan(checkpoint);
      arm();
      const outcome = await apply(rewinding).catch(() => undefined);
      const { checkpoints } = await call.store.list();
      const isKept = checkpoints.some(({ folder }) => readFileSync(getPartFile(folder, 0)).includes(`step-${step}.`));
      const value = await redis.get("a");
      if (value === "old") assert.ok(isKept && outcome);
      else assert.deepEqual([value, outcome?.failed.length === 0], [`step-${step}.`, false]);
    });
  });
});
