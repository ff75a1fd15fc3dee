import assert from "node:assert/strict";
import fc from "fast-check";
import { encodeUtf8 } from "../../../../src/core/bytes";
import type { SearchFilter, SearchQuery } from "../../../../src/core/contract/search";
import { createDecoder } from "../../../../src/decoders/decode";
import { compileFilter } from "../../../../src/features/search/filter";
import { MalformedError } from "../../../../src/systems/kafka/client/protocol/schema";
import { decompressedRecords, readBatches, readRecords } from "../../../../src/systems/kafka/client/records/batch";
import { RecordDecoder } from "../../../../src/systems/kafka/records/record-decoder";
import { Candidates } from "../../../../src/systems/kafka/search/candidates";
import { RecordReader } from "../../../../src/systems/kafka/search/item";
import { SpecialBytes } from "../../../../src/systems/kafka/search/special-bytes";
import { NEVER } from "../../../support/session";
import { batchOf } from "../client/records/written";

const escaped = (text: string) =>
  text.replace(/[^ -~]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
const word = fc.constantFrom("1970", "café", "CAFÉ", "O-7", "7", "x", "咖啡", 'say "O-7"', "a/b");
const text = fc.oneof(
  word,
  fc.array(word, { maxLength: 4 }).map((words) => JSON.stringify({ words })),
  fc.array(word, { maxLength: 4 }).map((words) => escaped(JSON.stringify({ words }))),
);
const bytes = fc.oneof(
  { weight: 4, arbitrary: text.map(encodeUtf8) },
  // MessagePack: { "id": <number> }
  fc.integer({ min: 0, max: 127 }).map((id) => Uint8Array.of(0x81, 0xa2, 0x69, 0x64, id)),
  fc.uint8Array({ maxLength: 12 }),
  // Kafka Connect's, which means 1970-01-01T00:00:00.007Z
  fc.constant(encodeUtf8('{"schema":{"type":"int64","name":"org.apache.kafka.connect.data.Timestamp"},"payload":7}')),
);
const header = fc.oneof(word, fc.constantFrom("kafka_dlt-original-offset", "__value_schema_id"));
const record = fc.record({
  key: fc.option(bytes, { nil: null }),
  value: fc.option(bytes, { nil: null }),
  headers: fc.array(fc.record({ key: header.map(encodeUtf8), value: fc.option(bytes, { nil: null }) }), {
    maxLength: 2,
  }),
});
const query: fc.Arbitrary<SearchQuery> = fc.oneof(
  fc.record({ text: word, matchCase: fc.boolean() }),
  fc
    .record({ field: fc.constantFrom("value.words", "value.id", "key", "headers.O-7", "value"), equals: word })
    .map((one) => ({ where: [one] })),
  word.map((key) => ({ key })),
  fc
    .tuple(fc.constantFrom("value.words", "key", "value"), fc.constantFrom("=", "contains"), word)
    .map(([field, sign, wanted]) => ({ expression: `partition < 5 and ${field} ${sign} ${JSON.stringify(wanted)}` })),
);

function candidatesOf(unpacked: Uint8Array, count: number, filter: SearchFilter, special?: SpecialBytes): number[] {
  const candidates = new Candidates(unpacked, count, filter.literal, () => false, undefined, special);
  const found: number[] = [];
  while (!candidates.isDone) if (candidates.next()) found.push(candidates.walked - 1);
  return found;
}

describe("the records that a search stops at", () => {
  it("are all that match, and few others of plain text", async () => {
    const reader = new RecordReader(new RecordDecoder(createDecoder({})), NEVER);
    const special = new SpecialBytes();
    const lists = fc.array(record, { minLength: 1, maxLength: 8 });
    const property = fc.asyncProperty(lists, query, async (list, wanted) => {
      const [batch] = readBatches(batchOf(list.map((one, index) => ({ ...one, offset: BigInt(index) }))));
      assert.ok(batch);
      const unpacked = await decompressedRecords(batch, {});
      const filter = compileFilter(wanted);
      const found = candidatesOf(unpacked, list.length, filter, special);
      assert.deepEqual(found, candidatesOf(unpacked, list.length, filter));
      for (const [index, each] of (await readRecords(batch)).entries()) {
        const matches = await filter.matches(reader.createItem({ topic: "t", partition: 0 }, each));
        if (typeof matches === "string") assert.ok(found.includes(index), `${index}: ${matches}`);
      }
    });
    await fc.assert(property, { numRuns: 1_000 });
    const plain = Array.from({ length: 10_000 }, (_, index) => ({
      offset: BigInt(index),
      value: encodeUtf8(`{"id":${index}}`),
    }));
    const [batch] = readBatches(batchOf(plain));
    assert.ok(batch);
    assert.deepEqual(
      candidatesOf(await decompressedRecords(batch, {}), plain.length, compileFilter({ text: "4321" })),
      [4_321],
    );
  });

  it("are checked from their first control character, backslash or byte beyond ASCII on", () => {
    const special = new SpecialBytes();
    const all = Buffer.alloc(140_000, "x");
    for (let byte = 0; byte < 256; byte++) all[byte * 513 + 384] = byte;
    assert.ok(special.mark(all));
    for (let start = 0; start < all.length; start += 97) {
      const end = Math.min(all.length, start + 600);
      const found = all.subarray(start, end).findIndex((byte) => byte < 0x20 || byte >= 0x80 || byte === 0x5c);
      assert.equal(special.find(start, end), found < 0 ? end : start + found);
    }
  });

  it("end in one way for any bytes", () => {
    const filter = compileFilter({ text: "é" });
    const property = fc.property(fc.uint8Array({ maxLength: 60 }), fc.integer({ min: 1, max: 9 }), (some, count) => {
      try {
        candidatesOf(some, count, filter, new SpecialBytes());
      } catch (error) {
        assert.ok(error instanceof MalformedError, String(error));
      }
    });
    fc.assert(property, { numRuns: 5_000 });
  });
});
