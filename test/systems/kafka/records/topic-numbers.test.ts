import assert from "node:assert/strict";
import type { SearchQuery } from "../../../../src/core/contract/search";
import { plainValue } from "../../../../src/core/values/plain-value";
import { createDecoder } from "../../../../src/decoders/decode";
import { compileFilter } from "../../../../src/features/search/filter";
import { RecordDecoder, recordValueSource } from "../../../../src/systems/kafka/records/record-decoder";
import { mayBeEncoded } from "../../../../src/systems/kit/decoded-value";
import { NEVER, say } from "../../../support/session";
import { batchOf, type Written } from "../client/records/written";
import { MemoryCluster, numbersOf, searchOf } from "../search/memory-cluster";
import { searchAll } from "../search/search-all";

function clusterWith(records: readonly Partial<Written>[]): MemoryCluster {
  const bytes = batchOf(records.map((record, at) => ({ offset: BigInt(at), key: null, value: null, ...record })));
  const end = BigInt(records.length);
  return new MemoryCluster({ t: [{ batches: [{ first: 0n, last: end - 1n, bytes, times: [] }], start: 0n, end }] });
}

function double(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(value);
  return bytes;
}

const PRINTABLE = double(116.6);
const SOURCE = recordValueSource("t", { key: null, headers: [] });

function readerOf(values: readonly Buffer[]) {
  const cluster = clusterWith(values.map((value) => ({ value })));
  const decoder = new RecordDecoder(createDecoder({}), undefined, numbersOf(cluster));
  return { cluster, decoder, read: (bytes: Buffer) => decoder.decode(bytes, SOURCE, NEVER) };
}

describe("a record whose bytes are both text and a number", () => {
  it("is a guessed number in a topic of such numbers, even if it is read first and alone", async () => {
    const { decoder, read } = readerOf([PRINTABLE, double(12.5), double(80)]);
    assert.ok(mayBeEncoded(PRINTABLE, SOURCE, decoder));
    assert.deepEqual(await read(PRINTABLE), { format: ["double"], value: 116.6, chosen: "guess" });
  });

  it("is an Integer among others that count seconds since 1970, and a word among words", async () => {
    const seconds = [Date.UTC(2027, 1, 8) / 1_000, Date.UTC(2027, 1, 9) / 1_000];
    const integers = seconds.map((value) => Buffer.from(value.toString(16), "hex"));
    const kiwi = Buffer.from("kiwi");
    const { read } = readerOf([...integers, kiwi]);
    assert.deepEqual(await Promise.all([...integers, kiwi].map(async (bytes) => (await read(bytes)).value)), [
      ...seconds,
      0x6b697769,
    ]);
    assert.equal(plainValue((await readerOf([kiwi, Buffer.from("lime")]).read(kiwi)).value), "kiwi");
  });

  it("stays text in a topic of texts, also beside a stray number", async () => {
    const codes = ["A1B2C3D4", "B1B2C3D4", "ORDER-17", "ORDER-18", "ORDER-19"].map((code) => Buffer.from(code));
    for (const values of [codes.slice(0, 2), [double(12.5), ...codes]])
      assert.equal(plainValue((await readerOf(values).read(Buffer.from("A1B2C3D4"))).value), "A1B2C3D4");
  });

  it("costs one Fetch for its topic, and other text none", async () => {
    const { cluster, read } = readerOf(Array.from({ length: 50 }, (_, at) => double(at + 0.5)));
    await read(Buffer.from("ORDER-17"));
    assert.equal(cluster.fetches, 0);
    await Promise.all([read(PRINTABLE), read(PRINTABLE)]);
    await read(PRINTABLE);
    assert.equal(cluster.fetches, 1);
  });

  it("is doubtful if the other records cannot be read", async () => {
    const { cluster, read } = readerOf([double(12.5)]);
    cluster.throttleTimeMs = 3_600_000;
    assert.match(say((await read(PRINTABLE)).problems?.[0]?.why), /^The text may be a binary number/);
  });
});

describe("a search for an integer outside the guessed range", () => {
  const integer = (value: number, size = 4) => Buffer.from(value.toString(16).padStart(2 * size, "0"), "hex");

  /** The record in question comes last, where the shortcuts for absent fields have ended. */
  async function explain(query: SearchQuery, values: readonly Buffer[]) {
    const records = values.map((bytes) => ({
      key: bytes,
      value: bytes,
      headers: [{ key: Buffer.from("n"), value: bytes }],
    }));
    const filter = compileFilter(query);
    const { hits } = await searchAll(searchOf(clusterWith(records), undefined, createDecoder({})), ["topics", "t"], {
      filter,
      order: "oldest",
      limit: 10,
    });
    return `${hits.length} ${say(filter.explainAbsentFields?.(hits.length > 0))}`.trim();
  }

  const SMALL = Array.from({ length: 2_000 }, (_, at) => integer(at));

  for (const query of [
    { expression: "value = 825373492" },
    { expression: "headers.n = 825373492" },
    { where: [{ field: "value", equals: 825373492 }] },
  ])
    it(`points out its printable bytes: ${JSON.stringify(query)}`, async () =>
      assert.match(
        await explain(query, [...SMALL, Buffer.from("1234")]),
        /^0 “[\w.]+” has the bytes of 825373492 as int32, but they are read as something else/,
      ));

  it("finds it as a key, or if its bytes are not printable", async () => {
    assert.match(
      await explain({ expression: "key = 825373492" }, [...SMALL, Buffer.from("1234")]),
      /^1(?!.*has the bytes)/,
    );
    assert.equal(await explain({ expression: "value = 20000000" }, [...SMALL, integer(20_000_000)]), "1");
  });

  it("points out the bytes of a Double outside that range", async () =>
    assert.match(await explain({ expression: "value = 5e15" }, [double(1.5), double(5e15)]), /^0 .* as double/));

  it("says nothing of a number that is read as such, or of a short word", async () => {
    assert.equal(await explain({ expression: "value = 1234" }, SMALL), "1");
    assert.equal(await explain({ expression: "value = 20299" }, [Buffer.from("OK")]), "0");
  });
});

describe("a condition on one of very many headers", () => {
  /** Spring Kafka adds the number of the attempt, and two other headers, each time. */
  async function searchAttempts(before: number) {
    const others = Array.from({ length: before }, () => ({ key: Buffer.from("note"), value: Buffer.from("retry") }));
    const attempt = { key: Buffer.from("retry_topic-attempts"), value: Buffer.from([0, 0, 0, 35]) };
    const filter = compileFilter({ expression: "headers.retry_topic-attempts >= 35" });
    const search = searchOf(clusterWith([{ headers: [...others, attempt] }]));
    const { hits, last } = await searchAll(search, ["topics", "t"], { filter, order: "oldest", limit: 10 });
    return [hits.length, say(last.why)] as const;
  }

  it("reads the 103rd header as a number", async () => assert.deepEqual(await searchAttempts(102), [1, ""]));

  it("reports the record as skipped beyond the limit", async () => {
    const [hits, why] = await searchAttempts(1_000);
    assert.equal(hits, 0);
    assert.match(why, /1 record was skipped\. Only the first 1,000 headers of a record are decoded/);
  });
});
