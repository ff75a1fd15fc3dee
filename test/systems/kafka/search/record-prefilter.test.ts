// @needs nothing

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { encodeUtf8 } from "../../../../src/core/bytes";
import type { SearchFilter, SearchQuery } from "../../../../src/core/contract/search";
import { createDecoder } from "../../../../src/decoders/decode";
import { compileFilter } from "../../../../src/features/search/filter";
import { MalformedError } from "../../../../src/systems/kafka/client/protocol/schema";
import { type RecordBatch, readBatches, readRecords } from "../../../../src/systems/kafka/client/records/batch";
import { RecordCursor } from "../../../../src/systems/kafka/client/records/record-cursor";
import { RecordDecoder } from "../../../../src/systems/kafka/records/record-decoder";
import { RecordReader } from "../../../../src/systems/kafka/search/item";
import { OpenBatch } from "../../../../src/systems/kafka/search/open-batch";
import { RecordPrefilter } from "../../../../src/systems/kafka/search/record-prefilter";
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

const reader = new RecordReader(new RecordDecoder(createDecoder({})), NEVER);

function candidatesOf(batch: RecordBatch, filter: SearchFilter): number[] {
  const open = new OpenBatch(batch, "plain", batch.packed);
  assert.ok(open.locate(new RecordCursor()));
  assert.ok(!open.damage || open.damage instanceof MalformedError, String(open.damage));
  const found: number[] = [];
  new RecordPrefilter("t", reader, filter).select(open, 0, open.high, found);
  return found;
}

describe("the records that a search stops at", () => {
  it("are all that match, and few others of plain text", async () => {
    const lists = fc.array(record, { minLength: 1, maxLength: 8 });
    const property = fc.property(lists, query, async (list, wanted) => {
      const [batch] = readBatches(batchOf(list.map((one, index) => ({ ...one, offset: BigInt(index) }))));
      assert.ok(batch);
      const filter = compileFilter(wanted);
      const found = candidatesOf(batch, filter);
      // After a long value, even short ones are checked with the marks of `SpecialBytes`.
      const padded = [{ value: Buffer.alloc(1_100, "-") }, ...list].map((one, index) => ({
        ...one,
        offset: BigInt(index),
      }));
      const marked = readBatches(batchOf(padded)).flatMap((large) => candidatesOf(large, filter));
      assert.deepEqual(
        marked.filter(Boolean),
        found.map((index) => index + 1),
      );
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
    assert.deepEqual(candidatesOf(batch, compileFilter({ text: "4321" })), [4_321]);
  });

  it("are checked from their first control character, backslash or byte beyond ASCII on", () => {
    const special = new SpecialBytes();
    const all = Buffer.alloc(140_000, "x");
    for (let byte = 0; byte < 256; byte++) all[byte * 513 + 384] = byte;
    assert.ok(special.mark(all));
    for (let start = 0; start < all.length; start += 97) {
      const end = Math.min(all.length, start + 600);
      const found = all.subarray(start, end).findIndex((byte) => byte < 0x20 || byte >= 0x7f || byte === 0x5c);
      assert.equal(special.find(start, end), found < 0 ? end : start + found);
    }
  });

  it("end in one way for any bytes", async () => {
    const filter = compileFilter({ text: "é" });
    const property = fc.property(fc.uint8Array({ maxLength: 60 }), fc.integer({ min: 1, max: 9 }), (some, count) => {
      for (const batch of readBatches(batchOf([], { count, lastOffset: 99n, pack: () => some })))
        candidatesOf(batch, filter);
    });
    await fc.assert(property, { numRuns: 5_000 });
  });
});
