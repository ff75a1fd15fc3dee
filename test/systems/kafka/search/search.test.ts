// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { encodeUtf8 } from "../../../../src/core/bytes";
import type { SchemaRegistry } from "../../../../src/core/contract/decoding";
import type { SearchQuery, SearchRequest } from "../../../../src/core/contract/search";
import { Failure } from "../../../../src/core/failure";
import { text } from "../../../../src/core/text";
import { compileFilter } from "../../../../src/features/search/filter";
import { greater } from "../../../../src/systems/kafka/client/offsets";
import { choosePartition } from "../../../../src/systems/kafka/records/partitioner";
import { NEVER, say } from "../../../support/session";
import { batchOf, markOf, type Written, withChecksum } from "../client/records/written";
import { at } from "../opened";
import { MemoryCluster, type MemoryPartition, searchOf } from "./memory-cluster";
import { searchAll } from "./search-all";

interface Model {
  /** batches of records: how many offsets are missing before each, by compaction */
  readonly batches: readonly {
    readonly gaps: readonly number[];
    readonly words: readonly string[];
    readonly times: readonly number[];
    readonly kind: "plain" | "aborted" | "mark";
  }[];
  /** offsets that are gone behind the last record */
  readonly tail: number;
}

interface Known {
  readonly offset: bigint;
  readonly time: bigint;
  readonly text: string;
}

/** A log as a model says, and its records. */
function written({ batches, tail }: Model): { readonly log: MemoryPartition; readonly records: readonly Known[] } {
  const records: Known[] = [];
  const list: MemoryPartition["batches"][number][] = [];
  let next = 0n;
  for (const { gaps, words, times, kind } of batches) {
    const own = gaps.map((gap, index): Written & { timestamp: bigint } => {
      const offset = next + BigInt(gap);
      next = offset + 1n;
      const timestamp = BigInt(times[index] ?? 0);
      if (kind === "mark") return { offset, timestamp, ...markOf("abort") };
      return { offset, timestamp, value: encodeUtf8(words[index] ?? "") };
    });
    const some = kind === "mark" ? own.slice(0, 1) : own;
    const isTransaction = kind !== "plain";
    const options = isTransaction ? { transactional: true, producerId: 7n, control: kind === "mark" } : {};
    const codec = own.length % 2 ? "gzip" : "none";
    // The header has the latest time, as a broker writes it.
    const bytes = batchOf(some, { ...options, codec });
    bytes.writeBigInt64BE(some.map(({ timestamp }) => timestamp).reduce(greater, 0n), 35);
    const last = (some.at(-1) as Written).offset;
    list.push({
      first: (some[0] as Written).offset,
      last,
      bytes: withChecksum(bytes),
      times: some.map(({ offset, timestamp }) => ({ offset, time: timestamp })),
    });
    next = last + 1n;
    if (kind !== "mark")
      records.push(
        ...some.map(({ offset, timestamp, value }) => ({
          offset,
          time: timestamp,
          text: Buffer.from(value ?? []).toString(),
        })),
      );
  }
  return { log: { batches: list, start: 0n, end: next + BigInt(tail) }, records };
}

const length = fc.integer({ min: 1, max: 12 });
const batch = length.chain((size) =>
  fc.record({
    gaps: fc.array(fc.constantFrom(0, 0, 0, 1, 700), { minLength: size, maxLength: size }),
    words: fc.array(fc.constantFrom("needle", "hay", "Needles", "{}"), { minLength: size, maxLength: size }),
    times: fc.array(fc.integer({ min: 0, max: 50 }), { minLength: size, maxLength: size }),
    kind: fc.constantFrom("plain", "plain", "aborted", "mark"),
  }),
);
const model: fc.Arbitrary<Model> = fc.record({
  batches: fc.array(batch, { maxLength: 30 }),
  tail: fc.constantFrom(0, 0, 3, 5_000),
});

const request = (query: SearchQuery, more: Partial<SearchRequest> = {}): SearchRequest => ({
  filter: compileFilter(query),
  limit: 100,
  ...more,
});

describe("a search through the records of Kafka", () => {
  it("finds every record that matches once, whatever the log is like", async () => {
    const choices = fc.record({
      order: fc.constantFrom("newest", "oldest"),
      limit: fc.constantFrom(1, 3, 100),
      from: fc.option(fc.integer({ min: 0, max: 55 }), { nil: undefined }),
      to: fc.option(fc.integer({ min: 0, max: 55 }), { nil: undefined }),
    });
    const property = fc.property(fc.array(model, { minLength: 1, maxLength: 3 }), choices, async (models, chosen) => {
      const partitions = models.map(written);
      const cluster = new MemoryCluster({ orders: partitions.map(({ log }) => log) });
      const { order, limit, from, to } = chosen;
      const wanted = request(
        { text: "needle" },
        {
          order: order as "newest",
          limit,
          ...(from === undefined ? {} : { from: { time: from } }),
          ...(to === undefined ? {} : { to: { time: to } }),
        },
      );
      const { hits, last, steps } = await searchAll(searchOf(cluster), ["topics", "orders"], wanted);
      const expected = partitions.flatMap(({ records }, partition) =>
        records
          .filter(({ text, time }) => /needle/i.test(text) && time >= (from ?? 0) && time < (to ?? 99))
          .map(({ offset }) => `orders/${partition}/${offset}`),
      );
      assert.deepEqual([...hits].sort(), expected.sort());
      assert.equal(last.state, "complete");
      assert.ok(steps.every((step) => step.hits.length <= limit));
      for (const { from: first, to: end, of } of last.searched) assert.equal(end - first, of);
    });
    await fc.assert(property, { numRuns: 300 });
  });

  const plain = (words: readonly string[], options: { readonly key?: string; readonly time?: number } = {}) => {
    const records = words.map((word, index) => ({
      offset: BigInt(index),
      timestamp: BigInt((options.time ?? 0) + index),
      key: options.key === undefined ? null : encodeUtf8(options.key),
      value: encodeUtf8(word),
    }));
    const times = records.map(({ offset, timestamp }) => ({ offset, time: timestamp }));
    const last = BigInt(words.length - 1);
    return { batches: [{ first: 0n, last, bytes: batchOf(records), times }], start: 0n, end: last + 1n };
  };

  it("compares the time of a record that was stamped in microseconds or nanoseconds", async () => {
    const ms = BigInt(Date.UTC(2026, 2, 4));
    const records = [ms, ms * 1_000n, ms * 1_000_000n].map((timestamp, at) => ({ offset: BigInt(at), timestamp }));
    const log = { batches: [{ first: 0n, last: 2n, bytes: batchOf(records), times: [] }], start: 0n, end: 3n };
    const wanted = request({ expression: "time > 2026-03-01 and time < 2026-03-09" });
    const { hits, last } = await searchAll(
      searchOf(new MemoryCluster({ orders: [log] })),
      ["topics", "orders"],
      wanted,
    );
    assert.deepEqual([hits.length, last.state], [3, "complete"]);
  });

  it("gives the newest first across partitions", async () => {
    const cluster = new MemoryCluster({ orders: [plain(["x", "x"], { time: 10 }), plain(["x", "x"], { time: 11 })] });
    const { hits } = await searchAll(searchOf(cluster), ["topics", "orders"], request({ text: "x" }, { limit: 3 }));
    assert.deepEqual(hits, ["orders/1/1", "orders/0/1", "orders/1/0", "orders/0/0"]);
  });

  it("looks for a key where Java puts it, and elsewhere when it is not there or when asked to go on", async () => {
    const key = "O-1042";
    const own = choosePartition(encodeUtf8(key), 3);
    const other = (own + 1) % 3;
    const topicWith = (...wanted: readonly number[]) => {
      const topic = [0, 1, 2].map((partition) => plain(["a"], { key: wanted.includes(partition) ? key : "else" }));
      return searchOf(new MemoryCluster({ orders: topic }));
    };
    const both = topicWith(own, other);
    const { hits, last } = await searchAll(both, ["topics", "orders"], request({ key }));
    assert.deepEqual([hits, last.state], [[`orders/${own}/0`], "paused"]);
    assert.deepEqual(
      last.searched.map(({ what }) => what),
      [`orders/${own}`],
    );
    assert.match(say(last.why), new RegExp(`to partition ${own}`));
    const rest = await searchAll(both, ["topics", "orders"], request({ key }), { isPersistent: true });
    assert.deepEqual([rest.hits.length, rest.last.state], [2, "complete"]);
    const elsewhere = await searchAll(topicWith(other), ["topics", "orders"], request({ key }));
    assert.deepEqual([elsewhere.hits, elsewhere.last.state], [[`orders/${other}/0`], "complete"]);
  });

  it("leaves far behind the end by time what hardly can be from before it, unless the broker gives the times", async () => {
    const far = 300_000n;
    const logWith = (appendTime?: bigint): MemoryPartition => {
      const records: readonly (readonly [bigint, bigint])[] = [
        [0n, 5n],
        [1n, 50n],
        [far, 6n],
      ];
      const batches = records.map(([offset, timestamp]) => {
        const time = appendTime === undefined ? timestamp : offset;
        const options = appendTime === undefined ? {} : { appendTime: offset };
        const bytes = batchOf([{ offset, timestamp, value: encodeUtf8("x") }], options);
        return { first: offset, last: offset, bytes, times: [{ offset, time }] };
      });
      return { batches, start: 0n, end: far + 1n };
    };
    const wanted = request({ text: "x" }, { to: { time: 10 } });
    const search = searchOf(new MemoryCluster({ orders: [logWith()] }));
    const { hits, last } = await searchAll(search, ["topics", "orders"], wanted);
    assert.deepEqual([hits, last.state], [["orders/0/0"], "paused"]);
    assert.match(say(last.why), /written after this time/);
    const all = await searchAll(search, ["topics", "orders"], wanted, { isPersistent: true });
    assert.deepEqual([all.hits, all.last.state], [["orders/0/0", `orders/0/${far}`], "complete"]);
    const appended = searchOf(new MemoryCluster({ orders: [logWith(1n)] }));
    const exact = await searchAll(appended, ["topics", "orders"], wanted);
    assert.deepEqual([exact.hits, exact.last.state], [["orders/0/1", "orders/0/0"], "complete"]);
  });

  it("says which partitions were not read, and reads them when their broker is back", async () => {
    const cluster = new MemoryCluster({ orders: [plain(["x"]), { ...plain(["x"]), leader: 2 }] });
    cluster.down.add(2);
    const search = searchOf(cluster);
    const { hits, last } = await searchAll(search, ["topics", "orders"], request({ text: "x" }));
    assert.deepEqual([hits, last.state, say(last.why)], [["orders/0/0"], "paused", "Broker 2 is silent."]);
    assert.deepEqual(
      last.searched.map(({ problem }) => problem && say(problem)),
      [undefined, "Broker 2 is silent."],
    );
    cluster.down.clear();
    const rest = await search.search(at("topics", "orders"), { ...request({ text: "x" }), cursor: last.cursor }, NEVER);
    assert.deepEqual([rest.hits.length, rest.state], [1, "complete"]);
  });

  it("gets to the end over a slow line, whatever is in it", async () => {
    const value = Buffer.alloc(4_000, "x");
    const batches = Array.from({ length: 1_500 }, (_, index) => {
      const offset = BigInt(index);
      return { first: offset, last: offset, bytes: batchOf([{ offset, value }]), times: [] };
    });
    for (const order of ["newest", "oldest"] as const) {
      const cluster = new MemoryCluster({ orders: [{ batches, start: 0n, end: 1_500n }] });
      cluster.timeout = 0;
      cluster.onFetch = (bytes) => {
        if (bytes > 512 * 1024) throw new Failure({ code: "timeout", what: text("Too much to give in time.") });
      };
      const search = searchOf(cluster);
      const wanted = request({ text: "needle" }, { order });
      const first = await search.search(at("topics", "orders"), wanted, NEVER);
      assert.deepEqual(
        [first.state, say(first.why)],
        ["paused", "1,500 offsets were skipped. Too much to give in time."],
      );
      let step = first;
      for (let steps = 0; steps < 200 && step.cursor !== undefined; steps++)
        step = await search.search(at("topics", "orders"), { ...wanted, cursor: step.cursor }, NEVER);
      assert.equal(step.state, "complete", order);
    }
  });

  it("does not take for the end what a new leader does not know yet", async () => {
    for (const order of ["newest", "oldest"] as const) {
      const log: MemoryPartition = { ...plain(["x", "x"]), known: 0n };
      const search = searchOf(new MemoryCluster({ orders: [log] }));
      const wanted = request({ text: "x" }, { order });
      const { hits, last } = await searchAll(search, ["topics", "orders"], wanted);
      assert.deepEqual([hits, last.state], [[], "paused"]);
      assert.match(say(last.why), /its log has changed/);
      log.known = undefined;
      const rest = await search.search(at("topics", "orders"), { ...wanted, cursor: last.cursor }, NEVER);
      assert.deepEqual([rest.hits.length, rest.state], [2, "complete"]);
    }
  });

  it("waits for the schemas of records, and does not take them for others meanwhile", async () => {
    let isDown = true;
    const registry: SchemaRegistry = {
      async schema(id) {
        if (isDown) throw new Failure({ code: "timeout", what: text("The registry is silent.") });
        return { type: "AVRO", id, subjects: [], text: '"int"', references: new Map() };
      },
    };
    const [before, avro] = [encodeUtf8("1042"), Uint8Array.of(0, 0, 0, 0, 7, 0xa4, 0x10)];
    const records = [before, avro, before].map((value, index) => ({ offset: BigInt(index), value }));
    const log = { batches: [{ first: 0n, last: 2n, bytes: batchOf(records), times: [] }], start: 0n, end: 3n };
    const search = searchOf(new MemoryCluster({ orders: [log] }), registry);
    const wanted = request({ text: "1042" });
    const { hits, last } = await searchAll(search, ["topics", "orders"], wanted);
    assert.deepEqual(
      [hits, last.state, say(last.why)],
      [["orders/0/2"], "paused", "2 offsets were skipped. The registry is silent."],
    );
    isDown = false;
    const rest = await search.search(at("topics", "orders"), { ...wanted, cursor: last.cursor }, NEVER);
    assert.deepEqual([rest.hits.length, rest.state], [2, "complete"]);
  });

  it("ends where the log ended when it began, and follows it only when asked", async () => {
    const log = plain(["x"]);
    const cluster = new MemoryCluster({ orders: [log] });
    const grow = () => {
      const offset = log.end;
      log.batches.push({
        first: offset,
        last: offset,
        bytes: batchOf([{ offset, value: encodeUtf8("x") }]),
        times: [],
      });
      log.end++;
    };
    cluster.onFetch = grow;
    const search = searchOf(cluster);
    const { hits, last } = await searchAll(search, ["topics", "orders"], request({ text: "x" }, { order: "oldest" }));
    assert.deepEqual([hits, last.state], [["orders/0/0"], "complete"]);
    cluster.onFetch = () => {};
    const follow = request({ text: "x" }, { follow: true });
    const begun = await search.search(at("topics", "orders"), follow, NEVER);
    assert.deepEqual([begun.hits.length, begun.state], [0, "atEnd"]);
    grow();
    const next = await search.search(at("topics", "orders"), { ...follow, cursor: begun.cursor }, NEVER);
    assert.deepEqual([next.hits.length, next.state], [1, "atEnd"]);
  });

  it("goes on where retention has deleted what was next", async () => {
    const logs = [
      written({
        batches: Array.from({ length: 40 }, () => ({
          gaps: [0, 0],
          words: ["needle", "hay"],
          times: [1, 1],
          kind: "plain" as const,
        })),
        tail: 0,
      }).log,
    ];
    for (const order of ["newest", "oldest"] as const) {
      const [log] = logs as [MemoryPartition];
      log.start = 0n;
      const cluster = new MemoryCluster({ orders: logs });
      cluster.onFetch = () => {
        log.start = 60n;
      };
      const { hits, last } = await searchAll(
        searchOf(cluster),
        ["topics", "orders"],
        request({ text: "needle" }, { order }),
      );
      assert.deepEqual([last.state, last.cursor], ["paused", undefined]);
      assert.match(say(last.why), /^60 offsets were skipped. Records were deleted/);
      assert.match(say(last.progress), /20 of 80 offsets/);
      assert.equal(hits.length, 10, order);
    }
  });

  it("says that a batch cannot be unpacked, and finds what is around it", async () => {
    const [one, two, three] = [0n, 1n, 2n].map((offset) => ({
      first: offset,
      last: offset,
      bytes: batchOf(
        [{ offset, value: encodeUtf8("x") }],
        offset === 1n ? { codec: "gzip", pack: (bytes) => bytes } : {},
      ),
      times: [],
    }));
    const log = { batches: [one, two, three] as MemoryPartition["batches"], start: 0n, end: 3n };
    const { hits, last } = await searchAll(
      searchOf(new MemoryCluster({ orders: [log] })),
      ["topics", "orders", "0"],
      request({ text: "x" }),
    );
    assert.deepEqual([hits, last.state, last.cursor], [["orders/0/2", "orders/0/0"], "paused", undefined]);
    assert.match(say(last.why), /orders, partition 0, offset 1: the records cannot be decompressed/);
  });
});
