// @needs kafka @gate

import assert from "node:assert/strict";
import { servers } from "../../../dev/servers/shared";
import { compileFilter } from "../../../src/features/search/filter";
import { type PlaceStep, searchPlaces } from "../../../src/observer/search/search-places";
import { eventually } from "../../support/eventually";
import { Link, USUAL_LINK } from "../../support/link";
import { NEVER, say } from "../../support/session";
import { apply, Editor } from "./edits/editor";
import { counting } from "./lag/counting";
import { at, document } from "./opened";
import { Tools } from "./tools";

const { kafka } = servers();
const tools = new Tools(kafka);
const name = (what: string) => `kafka.distance-${what}`;
const repeat = <T>(length: number, create: (index: number) => T) => Array.from({ length }, (_, index) => create(index));
const START = Date.now() - 3_600_000;

describe("Kafka behind a slow link", () => {
  const link = new Link({ ...USUAL_LINK, mbit: Number.POSITIVE_INFINITY });
  let editor: Editor;

  /** The partitions take turns, and the times count from `START`. */
  async function write(topic: string, partitions: number, batches: number, batchSize: number, size: number) {
    await tools.createTopics({ topic, numPartitions: partitions });
    const length = partitions * batchSize;
    for (let first = 0; first < batches * length; first += length) {
      const createMessage = (index: number) => ({
        partition: index % partitions,
        timestamp: `${START + first + index}`,
        value: "x".repeat(size),
      });
      await tools.produce(topic, repeat(length, createMessage));
    }
  }

  async function readTimes(topic: string, limit: number) {
    const { search } = editor.session;
    assert.ok(search);
    const step: PlaceStep = (left, cursor) =>
      search.search(at("topics", topic), { filter: compileFilter({}), limit: left, cursor }, NEVER);
    return (await searchPlaces([step], limit)).hits.map(({ time = 0 }) => time - START);
  }

  async function planRecord({ edits }: Editor, topic: string) {
    const targets = [at("topics", topic)];
    await edits.form("produce", targets, NEVER);
    return edits.plan("produce", targets, { value: Buffer.from("x") }, NEVER);
  }

  before(async () => {
    await write(name("orders"), 24, 10, 15, 1_000);
    await write(name("large"), 3, 5, 1, 500_000);
    editor = await Editor.open({ brokers: kafka.brokers, hostMap: await link.map(kafka.brokers) });
  });

  after(async () => {
    await editor?.close();
    link.close();
    await tools.cleanUp();
  });

  it("reads the newest 200 records of 24 partitions in 1 MB and 6 round trips", async () => {
    const { result, bytes, trips } = await link.measure(() => readTimes(name("orders"), 200));
    assert.deepEqual(
      result,
      repeat(200, (index) => 3_599 - index),
    );
    assert.ok(bytes < 1_000_000 && trips <= 6, `${bytes} bytes, ${trips} trips`);
  });

  it("does not read the partitions whose records are too old for the page", async () => {
    const { result, bytes } = await link.measure(() => readTimes(name("orders"), 2));
    assert.deepEqual([result, bytes < 50_000], [[3_599, 3_598], true]);
  });

  it("reads five large records with the next one of each other partition", async () => {
    const { result, bytes } = await link.measure(() => readTimes(name("large"), 5));
    assert.deepEqual(result, [14, 13, 12, 11, 10]);
    assert.ok(bytes < 4_200_000, `${bytes}`);
  });

  it("gives a long search and an export other connections than a record's", async () => {
    const ownLink = new Link(link.speed);
    const own = await Editor.open({ brokers: kafka.brokers, hostMap: await ownLink.map(kafka.brokers) });
    try {
      await document(own.session, "topics", name("orders"), "0", "1");
      const opened = async (work: () => Promise<unknown>) => (await ownLink.measure(work)).connections > 0;
      assert.equal(await opened(() => own.records(name("large"))), true);
      assert.equal(await opened(() => own.export({ places: [at("topics", name("large"), "0")] })), true);
      assert.equal(await opened(() => document(own.session, "topics", name("orders"), "0", "2")), false);
    } finally {
      await own.close();
      ownLink.close();
    }
  });

  it("plans a record in 4 round trips, with its form", async () => {
    await write(name("planned"), 2, 1, 1, 10);
    const { trips } = await link.measure(() => planRecord(editor, name("planned")));
    assert.ok(trips <= 4, `${trips}`);
  });

  // This edit uses two connections at once, so a late response of the broker would count as another trip.
  it("writes a record with six requests, and opens its connection while the cluster is checked", async () => {
    await write(name("produced"), 2, 1, 1, 10);
    const [broker = ""] = kafka.brokers;
    const ownLink = new Link(link.speed);
    const relay = (await ownLink.map([broker]))[broker] ?? "";
    const counter = await counting([relay]);
    const own = await Editor.open({ brokers: [broker], hostMap: { [broker]: counter.hostMap[relay] ?? "" } });
    try {
      const [first, second] = [await planRecord(own, name("produced")), await planRecord(own, name("produced"))];
      counter.taken();
      assert.match(say((await apply(first)).done[0]), /offset 1\./);
      assert.deepEqual(counter.taken()[relay], { ApiVersions: 1, Metadata: 4, Produce: 1 });

      ownLink.loseConnections();
      const stop = new AbortController();
      const stopped = assert.rejects(
        second.apply(() => {}, stop.signal),
        { code: "cancelled" },
      );
      await eventually("the edit's connection", () => counter.taken()[relay]?.ApiVersions === 1);
      stop.abort();
      await stopped;
    } finally {
      await own.close();
      await counter.close();
      ownLink.close();
    }
  });

  it("plans with the records that were written after the form", async () => {
    await write(name("moved"), 2, 1, 1, 10);
    const targets = [at("topics", name("moved"))];
    for (const partition of [0, 1]) {
      await editor.edits.form("produce", targets, NEVER);
      const others = repeat(10, () => ({ partition: 1 - partition, value: "x" }));
      await tools.produce(name("moved"), [...others, { partition, key: "k", value: "x" }]);
      const plan = await editor.edits.plan(
        "produce",
        targets,
        { key: Buffer.from("k"), value: Buffer.from("x") },
        NEVER,
      );
      assert.match(say(plan.question), new RegExp(`partition ${partition}`));
    }
  });
});
