// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { SearchRequest, SearchSource } from "../../../../src/core/contract/search";
import { compileFilter } from "../../../../src/features/search/filter";
import { RunningSearch } from "../../../../src/features/search/running-search";
import { type PlaceStep, searchPlaces } from "../../../../src/observer/search/search-places";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { at } from "../opened";
import { writeLog } from "./logs";
import { MemoryCluster, type MemoryPartition, searchOf } from "./memory-cluster";
import { searchAll } from "./search-all";

const TOPIC = ["topics", "t"];
const ALL = compileFilter({});
const MB = 1024 * 1024;
const repeat = <T>(length: number, create: (index: number) => T) => Array.from({ length }, (_, index) => create(index));
const createRecord = (time: number, size: number, word = "hay") => ({
  timestamp: BigInt(time),
  value: Buffer.from(word.padEnd(size)),
});

/** Partitions that take turns. The times count from 0. */
const writeEvenly = (partitions: number, each: number, size: number, batchSize: number) =>
  repeat(partitions, (partition) => {
    const records = repeat(each, (index) => createRecord(index * partitions + partition, size));
    return writeLog(records, batchSize);
  });

/** Each step ends with its first response, and each request is as small as on the slowest link. */
const createSlowCluster = (t: readonly MemoryPartition[]) => Object.assign(new MemoryCluster({ t }), { timeout: 0 });

function readPage(source: SearchSource, limit: number, request: Partial<SearchRequest> = {}) {
  const step: PlaceStep = (left, cursor) =>
    source.search(at(...TOPIC), { filter: ALL, ...request, limit: left, cursor }, NEVER);
  return searchPlaces([step], limit);
}

describe("the order of a Kafka search", () => {
  it("is the same on a fast and a slow link, and is that of the times if each log is sorted", async () => {
    const record = fc.record({
      partition: fc.constantFrom(0, 0, 0, 0, 1, 1, 2, 3),
      size: fc.constantFrom(10, 10, 3_000, 3_000, 40_000),
      word: fc.constantFrom("needle", "hay", "hay", "hay", "hay"),
      skew: fc.nat(40),
    });
    const searches = fc.record({
      records: fc.array(record, { minLength: 60, maxLength: 150 }),
      batchSize: fc.constantFrom(1, 3, 20),
      order: fc.constantFrom("newest", "oldest"),
      text: fc.constantFrom("", "needle"),
      limit: fc.constantFrom(1, 7, 200),
      isSorted: fc.boolean(),
    });
    const property = fc.property(searches, async ({ records, batchSize, order, text, limit, isSorted }) => {
      const timed = records.map((one, index) => ({ ...one, time: isSorted ? index : index + one.skew }));
      const logs = repeat(4, (index) => {
        const own = timed.filter(({ partition }) => partition === index);
        const written = own.map(({ time, size, word }) => createRecord(time, size, word));
        return { ...writeLog(written, batchSize), leader: index % 3 };
      });
      const request = { filter: compileFilter({ text }), order, limit };
      const fast = await searchAll(searchOf(new MemoryCluster({ t: logs })), TOPIC, { ...request, limit: 1_000 });
      assert.deepEqual((await searchAll(searchOf(createSlowCluster(logs)), TOPIC, request)).hits, fast.hits);
      if (!isSorted) return;
      const times = timed.filter(({ word }) => word.includes(text)).map(({ time }) => time);
      const found = fast.steps.flatMap(({ hits }) => hits.map(({ time }) => time));
      assert.deepEqual(found, order === "oldest" ? times : times.reverse());
    });
    await fc.assert(property, { numRuns: 25 });
  });

  it("holds for 300 partitions, also if the session keeps nothing between steps", async () => {
    const cluster = createSlowCluster(writeEvenly(300, 5, 1_000, 1));
    const forgetful: SearchSource = { search: (...call) => searchOf(cluster).search(...call) };
    for (const source of [searchOf(cluster), forgetful]) {
      const { hits, hints } = await readPage(source, 20);
      assert.deepEqual([hits.map(({ time }) => time), hints], [repeat(20, (index) => 1_499 - index), []]);
    }
  });

  it("says that it is broken if the partitions are too many, or their batches too large", async () => {
    for (const [partitions, size] of [
      [1_100, 10],
      [70, 100_000],
    ] as const) {
      const [log] = writeEvenly(1, 10, size, 10);
      const source = searchOf(new MemoryCluster({ t: repeat(partitions, () => log as MemoryPartition) }));
      const { hits, hints } = await readPage(source, 5);
      assert.equal(hits.length, 5);
      assert.match(say(hints[0]), /searched less far/);
    }
  });

  it("holds although a few records of each partition keep a large response in memory", async () => {
    const cluster = new MemoryCluster({
      t: repeat(8, (index) => writeEvenly(8, 40, 100, 1 + 3 * index)[index] as MemoryPartition),
    });
    cluster.responsePadding = 8 * MB;
    const { hits } = await readPage(searchOf(cluster), 320);
    const values = hits.map(({ time, item }) => `${time} ${item.text("value")?.trim()}`);
    assert.deepEqual(
      values,
      repeat(320, (index) => `${319 - index} hay`),
    );
  });

  it("does not put off a partition for one record with a stray time", async () => {
    const strayLast = [createRecord(900, 10, "needle"), createRecord(1, 10)];
    const logs = [writeLog([createRecord(500, 10, "needle")], 1), writeLog(strayLast, 1)];
    const { hits } = await readPage(searchOf(createSlowCluster(logs)), 1, {
      filter: compileFilter({ text: "needle" }),
    });
    assert.equal(hits[0]?.time, 900);
  });

  it("reads little more than the page if a small record follows large ones", async () => {
    const records = repeat(60, (time) => createRecord(time, time === 59 ? 10 : 200_000));
    const cluster = new MemoryCluster({ t: [writeLog(records, 1)] });
    const { hits } = await searchOf(cluster).search(at(...TOPIC), { filter: ALL, limit: 200, maxBytes: MB }, NEVER);
    assert.ok(hits.length <= 7 && cluster.fetched < 2.5 * MB, `${hits.length} in ${cluster.fetched}`);
  });

  function watch(cluster: MemoryCluster, text: string, changed = () => {}) {
    const source = searchOf(cluster);
    const step = (request: SearchRequest) => source.search(at(...TOPIC), request, NEVER);
    return new RunningSearch({ filter: compileFilter({ text }) }, { step, changed });
  }

  it("ends each page of the panel at 8 MB, and says so", async () => {
    const logs = writeEvenly(3, 20, 500_000, 1);
    for (const cluster of [new MemoryCluster({ t: logs }), createSlowCluster(logs)]) {
      const search = watch(cluster, "");
      for (const pages of [1, 2]) {
        search.more();
        await eventually(async () => assert.equal(search.snapshot.state, "enough"));
        const times = search.snapshot.hits.map(({ time }) => time);
        assert.deepEqual(
          times,
          repeat(17 * pages, (index) => 59 - index),
        );
        assert.match(say(search.snapshot.why), /each page ends after 8/);
        assert.ok(cluster.fetched < (8 * pages + 3) * MB, `${cluster.fetched}`);
      }
    }
  });

  it("shows a rare match in the panel before the other partitions are searched as far", async () => {
    const busy = writeLog(
      repeat(2_000, (index) => createRecord(10 + index, 1_000)),
      16,
    );
    const cluster = createSlowCluster([busy, writeLog([createRecord(1, 10, "needle")], 1)]);
    const search = watch(cluster, "needle", () => search.pause(search.snapshot.hits.length > 0));
    await eventually(async () => assert.equal(search.snapshot.hits.length, 1));
    assert.deepEqual([search.snapshot.state, search.snapshot.hasHoles], ["searching", true]);
    assert.ok(cluster.fetched < MB, `${cluster.fetched}`);
  });
});
