// @needs kafka own:redis @gate

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../../../dev/servers/shared";
import type { ApiChanges } from "../../../../src/api";
import { openObserver, type StandaloneObserver } from "../../../../src/standalone";
import { listConsumed, listFindings } from "../../../support/change-lines";
import { eventually } from "../../../support/eventually";
import { Tools } from "../../../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";

const listStatuses = ({ previous }: ApiChanges<string>) => previous.map(({ rule, status }) => `${rule} ${status}`);

describe("unread work in Kafka", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const createTopic = tools.topicFactory("unread.servers");
  const profiles = [{ name: "p", connections: [{ system: "kafka", brokers: kafka.brokers }] }];
  const { api, close } = openObserver({ profiles, timeoutMs: 120_000 });

  after(async () => {
    await close();
    await tools.cleanUp();
  });

  async function fill(name: string): Promise<string> {
    const topic = await createTopic(name, 3);
    await tools.produce(
      topic,
      Array.from({ length: 40 }, (_, id) => ({ partition: id % 3, value: `${id}` })),
    );
    return topic;
  }

  /** Reads some records in a group named after the topic, and commits each offset plus `step`. */
  async function run(topic: string, records: number, step?: number) {
    const { id } = await api.mark(`cluster://p/kafka/topics/${topic}`);
    const consumer = tools.client.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
    let read = 0;
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      async eachMessage({ partition, message }) {
        if (step !== undefined)
          await consumer.commitOffsets([{ topic, partition, offset: `${Number(message.offset) + step}` }]);
        read++;
      },
    });
    await eventually(async () => assert.equal(read, records)).finally(() => consumer.disconnect());
    const result = await api.changes(id);
    assert.deepEqual([result.changes, result.complete], [[], true]);
    return result;
  }

  it("names commits that end one short, until they are corrected", async () => {
    const topic = await fill("short");
    const [first, second, corrected] = [await run(topic, 40, 0), await run(topic, 3, 0), await run(topic, 3, 1)];
    assert.deepEqual(listConsumed(first), [`${topic} committed 37 of 40 records of ${topic}`]);
    assert.deepEqual([first, second, corrected].map(listFindings), [
      [`commit-short ${topic}`],
      [`commit-short ${topic}`],
      [],
    ]);
    assert.deepEqual(listStatuses(corrected), ["commit-short gone"]);
  });

  it("names a group that joined and left without a commit, but only in its own run", async () => {
    const topic = await fill("forgotten");
    await tools.commit(topic, topic, [1, 1, 1]);
    const result = await run(topic, 37);
    assert.deepEqual(listFindings(result), [`unconsumed ${topic}`]);
    assert.deepEqual(listConsumed(result), [`${topic} committed 0 of 37 records of ${topic}`]);
    const idle = await api.changes((await api.mark(`cluster://p/kafka/topics/${topic}`)).id);
    assert.deepEqual([listFindings(idle), listStatuses(idle)], [[], ["unconsumed stillThere"]]);
  });
});

describe("unread work in Redis streams", () => {
  let server: OwnServer;
  let observer: StandaloneObserver;
  /** Each test has its own database. */
  let db = 0;

  before(async () => {
    server = await ownServer();
    const connections = [{ system: "redis", url: server.url }];
    observer = openObserver({ profiles: [{ name: "p", connections }], timeoutMs: 120_000 });
  });

  beforeEach(() => void db++);

  after(async () => {
    await observer.close();
    await server.stop();
  });

  type Step = (redis: Redis) => Promise<unknown>;
  const create =
    (start = "0"): Step =>
    (redis) =>
      redis.call("XGROUP", "CREATE", "jobs", "mail", start, "MKSTREAM");
  const add: Step = async (redis) => {
    for (let job = 0; job < 7; job++) await redis.xadd("jobs", "*", "to", `canary ${job}`);
  };
  const work =
    (limit: number, failsAt?: number, from = ">"): Step =>
    async (redis) => {
      const reply = await redis.call("XREADGROUP", "GROUP", "mail", "worker", "COUNT", limit, "STREAMS", "jobs", from);
      const ids = JSON.stringify(reply).match(/\d+-\d+/g) ?? [];
      for (const [at, id] of ids.entries()) if (at !== failsAt) await redis.xack("jobs", "mail", id);
    };

  async function run(steps: readonly Step[], { staysConnected = false, allowTrace = true } = {}) {
    const { id } = await observer.api.mark(`cluster://p/redis/${db}`, { allowTrace });
    const redis = writer(server, db);
    try {
      for (const step of steps) await step(redis);
      if (!staysConnected) await redis.quit();
      return await observer.api.changes(id);
    } finally {
      redis.disconnect();
    }
  }

  it("names an entry that stays pending, until it is acknowledged", async () => {
    await run([create(), add]);
    const failed = await run([work(7, 2)]);
    assert.deepEqual([failed.changes, listFindings(failed)], [[], ["unacknowledged jobs/mail"]]);
    assert.deepEqual(listConsumed(failed), ["mail acknowledged 6 of 7 entries of jobs"]);
    assert.doesNotMatch(JSON.stringify(failed.findings), /canary/);
    const next = await run([add, work(7)]);
    assert.deepEqual([listFindings(next), listStatuses(next)], [[], ["unacknowledged stillThere"]]);
    assert.deepEqual(listStatuses(await run([work(1, undefined, "0")])), ["unacknowledged gone"]);
  });

  const RUNS: Record<string, [steps: readonly Step[], rule?: string]> = {
    "a worker that stops early": [[create(), add, work(3)], "unconsumed"],
    "a crash in the middle": [[create(), add, work(3, 2)], "unacknowledged"],
    "a group that is created after the entries": [[add, create("$"), work(7)], "unconsumed"],
    "a worker that reads only its own history": [[create(), add, work(7, undefined, "0")], "unconsumed"],
    "a correct worker": [[create("$"), add, work(7)]],
    "a producer": [[create(), add]],
    "a success at the second attempt": [[add, create(), work(7, 2), work(7, undefined, "0")]],
  };
  for (const [name, [steps, rule]] of Object.entries(RUNS))
    it(`reports ${rule ?? "nothing"} for ${name}`, async () =>
      assert.deepEqual(listFindings(await run(steps)), rule ? [`${rule} jobs/mail`] : []));

  it("leaves a live worker alone, unless it gets the same entry again and again", async () => {
    assert.deepEqual(listFindings(await run([create(), add, work(3, 2)], { staysConnected: true })), []);
    const loop = Array.from({ length: 12 }, () => work(1, 0, "0"));
    assert.deepEqual(listFindings(await run(loop, { staysConnected: true })), ["unacknowledged jobs/mail"]);
  });

  it("counts anew in a stream that the run has deleted first", async () => {
    await run([create(), add, work(3)]);
    const result = await run([(redis) => redis.del("jobs"), create(), add, work(7)]);
    assert.deepEqual(
      [listConsumed(result), listStatuses(result)],
      [["mail acknowledged 7 of 7 entries of jobs"], ["unconsumed gone"]],
    );
  });

  it("reads groups only if it may read values", async () => {
    await run([create(), add, (redis) => redis.config("RESETSTAT")], { allowTrace: false });
    const redis = writer(server, db);
    const commands = await redis.info("commandstats").finally(() => redis.disconnect());
    assert.equal(commands.includes("xinfo"), commands.includes("xrange"));
  });
});
