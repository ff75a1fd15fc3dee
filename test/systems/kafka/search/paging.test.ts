// @needs nothing

import assert from "node:assert/strict";
import { compress } from "lz4js";
import type { SearchFilter, SearchSource } from "../../../../src/core/contract/search";
import { compileFilter } from "../../../../src/features/search/filter";
import type { Cluster } from "../../../../src/systems/kafka/client/cluster";
import { PartitionLog } from "../../../../src/systems/kafka/client/records/log";
import { type Newest, newest } from "../../../../src/systems/kafka/records/newest";
import { NEVER } from "../../../support/session";
import { at } from "../opened";
import { writeLog } from "./logs";
import { MemoryCluster, type MemoryPartition, searchOf } from "./memory-cluster";
import { searchAll } from "./search-all";

const TOPIC = ["topics", "t"];
const LZ4 = { codec: "lz4", pack: (bytes: Uint8Array) => compress(bytes) } as const;
const repeat = <T>(length: number, create: (index: number) => T) => Array.from({ length }, (_, index) => create(index));
const sumBytes = (logs: readonly MemoryPartition[]) =>
  logs.flatMap(({ batches }) => batches).reduce((sum, { bytes }) => sum + bytes.length, 0);

/** The records of one of three partitions that take turns. Each value begins with its time. */
const listRecords = (partition: number, count: number, size: number) =>
  repeat(count, (index) => {
    const time = 3 * index + partition;
    return { timestamp: BigInt(time), value: Buffer.from(`${time}`.padEnd(size)) };
  });

describe("paging through the records of Kafka", () => {
  // Steps end, and fetched records expire, by the clock.
  beforeEach(() => {
    performance.now = () => 0;
  });
  afterEach(() => Reflect.deleteProperty(performance, "now"));

  for (const order of ["newest", "oldest"] as const) {
    for (const [batchSize, options] of [[1], [40], [500, LZ4]] as const)
      it(`fetches and tests each record once: ${order} first, in batches of ${batchSize}`, async () => {
        const logs = repeat(3, (partition) => writeLog(listRecords(partition, 1_500, 480), batchSize, options));
        const cluster = new MemoryCluster({ t: logs });
        let tested = 0;
        const filter: SearchFilter = { matches: async () => `${tested++}` };
        const { steps, last } = await searchAll(searchOf(cluster), TOPIC, { filter, order, limit: 70 });
        const times = steps.flatMap(({ hits }) => hits.map(({ item }) => Number(item.text("value"))));
        const expected = repeat(4_500, (index) => (order === "oldest" ? index : 4_499 - index));
        assert.deepEqual([times, last.state], [expected, "complete"]);
        assert.ok(tested <= 4_500 + 3 * steps.length, `${tested}`);
        // A request is limited in bytes, so one for older records also gets some newer ones.
        const maxBytes = order === "oldest" ? sumBytes(logs) : 1.05 * sumBytes(logs) + 6 * 64 * 1024;
        assert.ok(cluster.fetched <= maxBytes && cluster.fetches <= 12, `${cluster.fetched} in ${cluster.fetches}`);
      });

    it(`begins with all partitions, also if one request does not hold them: ${order} first`, async () => {
      const listOwn = (partition: number) =>
        repeat(600, (index) => ({ timestamp: BigInt(40 * index + partition), value: null }));
      const cluster = new MemoryCluster({ t: repeat(40, (partition) => writeLog(listOwn(partition), 600)) });
      const request = { filter: compileFilter({}), order, limit: 200 };
      const { hits } = await searchOf(cluster).search(at(...TOPIC), request, NEVER);
      assert.deepEqual(
        hits.map(({ time }) => time),
        repeat(200, (index) => (order === "oldest" ? index : 23_999 - index)),
      );
    });

    it(`reports a damaged end of a batch once, also without what earlier pages fetched: ${order} first`, async () => {
      const log = writeLog(listRecords(0, 5, 20), 5, { count: 8, lastOffset: 7n });
      const cluster = new MemoryCluster({
        t: [{ ...log, end: 8n, batches: log.batches.map((one) => ({ ...one, last: 7n })) }],
      });
      const forgetful: SearchSource = { search: (...request) => searchOf(cluster).search(...request) };
      for (const source of [searchOf(cluster), forgetful]) {
        const { hits, last } = await searchAll(source, TOPIC, { filter: compileFilter({}), order, limit: 2 });
        assert.deepEqual(
          hits.sort(),
          repeat(5, (offset) => `t/0/${offset}`),
        );
        assert.deepEqual(
          last.coverage.gaps.map(({ amount }) => amount),
          [{ count: 3, unit: "offsets" }],
        );
      }
    });
  }

  const openPages = (log: MemoryPartition) => {
    const search = searchOf(new MemoryCluster({ t: [log] }));
    return (text: string, cursor?: string) =>
      search.search(at(...TOPIC), { filter: compileFilter({ text }), order: "oldest", limit: 2, cursor }, NEVER);
  };

  it("continues a cursor with another filter, and repeats it", async () => {
    const readPage = openPages(
      writeLog(
        repeat(20, (index) => ({ value: Buffer.from(index % 2 ? "odd" : "even") })),
        20,
      ),
    );
    const { cursor } = await readPage("even");
    for (const page of [await readPage("odd", cursor), await readPage("odd", cursor)])
      assert.deepEqual(
        page.hits.map(({ sequence }) => sequence),
        [3n, 5n],
      );
  });

  it("soon reads the outcome of an open transaction again", async () => {
    const log = { ...writeLog(listRecords(0, 9, 20), 9), stable: 0n };
    const readPage = openPages(log);
    const first = await readPage("");
    log.stable = 9n;
    performance.now = () => 3_000;
    const second = await readPage("", first.cursor);
    assert.deepEqual(
      [first.hits[0]?.outcome, second.hits.map(({ outcome }) => outcome)],
      ["unstable", [undefined, undefined]],
    );
  });

  it("stops fetching while much waits to be searched", async () => {
    const log = writeLog(listRecords(0, 100, 2_000), 10);
    const cluster = new MemoryCluster({ t: repeat(1_000, () => log) });
    const search = searchOf(cluster);
    for (let page = 0, cursor: string | undefined; page < 12; page++)
      ({ cursor } = await search.search(
        at(...TOPIC),
        { filter: compileFilter({}), order: "oldest", limit: 1, cursor },
        NEVER,
      ));
    assert.ok(cluster.fetched < 64 * 1024 * 1024, `${cluster.fetched}`);
  });

  for (const batchSize of [10, 1_000])
    it(`fetches little more than the log for the pages of the tree, in batches of ${batchSize}`, async () => {
      const log = writeLog(listRecords(0, 3_000, 480), batchSize);
      const cluster = new MemoryCluster({ t: [log] });
      const reader = new PartitionLog(cluster as unknown as Cluster, 1, { topic: "t", partition: 0 });
      const offsets: number[] = [];
      for (let page: Newest = { entries: [], before: log.end }; page.before !== undefined;) {
        page = await newest(reader, { start: 5n, before: page.before, limit: 130, surplus: page.surplus });
        offsets.push(...page.entries.map(({ offset }) => Number(offset)));
      }
      assert.deepEqual(
        offsets,
        repeat(2_995, (index) => 2_999 - index),
      );
      assert.ok(cluster.fetched < 1.15 * sumBytes([log]), `${cluster.fetched}`);
    });
});
