// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { root, segment } from "../../../src/core/address";
import { Copy, MarkBudget } from "../../../src/features/changes/copy";
import { ABSENT } from "../../../src/features/changes/packed/packed-table";
import { RecordChange } from "../../../src/features/changes/packed/record-change";
import { RecordStore } from "../../../src/features/changes/packed/record-store";
import { findDuplicateRecords } from "../../../src/features/changes/rules/duplicate-record";
import { newRecord } from "./rules/new-record";
import { finish } from "./rules/sample-changes";

const bytes = fc
  .tuple(fc.constantFrom(0, 1, 47, 127, 128, 401, 70_000), fc.constantFrom("a", "b"))
  .map(([length, end]) => Buffer.from(length ? end.padStart(length, "x") : ""));
const optional = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
const range = { topic: "orders", partition: 0, from: 0n, to: 0n };
const createOrigin = (budget: number) => ({
  store: new RecordStore(new MarkBudget(0, budget)),
  topicAddress: root("p", "kafka"),
  range,
});

describe("a copy", () => {
  it("returns the first state of each path", async () => {
    const name = fc
      .oneof(fc.constantFrom("a", "b", "é", "\u0161"), fc.string({ unit: "binary" }), fc.uint8Array())
      .map(segment);
    const state = fc.record({
      type: fc.constantFrom("string", "hash"),
      value: optional(bytes),
      size: optional(fc.oneof(fc.nat(), fc.maxSafeNat())),
      expiresAt: optional(fc.option(fc.maxSafeInteger())),
      schema: optional(fc.constantFrom("one", "two")),
    });
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.array(name, { minLength: 1, maxLength: 3 }), state)), (items) => {
        const copy = new Copy();
        for (const [path, own] of items) copy.add(path, own, new MarkBudget());
        for (const [path] of items) {
          const [, first] = items.find(([other]) => other.join("/") === path.join("/")) ?? [];
          assert.deepEqual(copy.readPath(copy.indexOf(path)), path);
          assert.deepEqual(copy.readState(copy.indexOf(path)), { ...first, digest: undefined });
        }
      }),
    );
  });

  it("tells apart so many paths that some have the same hash", () => {
    const [copy, budget, size] = [new Copy(), new MarkBudget(), 200_000];
    for (let n = 0; n < size; n++) copy.add(["0", `user:${n}`], { type: "string" }, budget);
    for (let n = 0; n <= size; n++) assert.equal(copy.indexOf(["0", `user:${n}`]), n < size ? n : ABSENT);
  });
});

describe("packed records", () => {
  it("keep their facts, and share a fingerprint exactly if they are equal, within any budget", async () => {
    const content = fc.record({
      offset: fc.oneof(fc.bigInt(0n, 2n ** 32n), fc.bigInt(0n, 2n ** 63n - 1n)),
      timestamp: optional(fc.maxSafeNat()),
      key: fc.option(bytes, { freq: 2 }),
      value: fc.option(bytes),
      headers: fc.array(
        fc.tuple(bytes, fc.option(bytes)).map(([key, value]) => ({ key, value })),
        { maxLength: 2 },
      ),
    });
    await fc.assert(
      fc.property(
        fc.array(content, { maxLength: 20, size: "max" }),
        fc.constantFrom(0, 500, 1e9),
        (records, budget) => {
          const origin = createOrigin(budget);
          const changes = records.map((record) => new RecordChange(origin, { ...record, isHeldBack: false }, false));
          const bodies = records.map(({ key, value }) => `${key} ${value}`);
          for (const [at, { offset, timestamp, key, value, headers }] of records.entries()) {
            const { record, name, after, content: kept } = changes[at] as RecordChange;
            assert.deepEqual(
              [record.offset, name.member, record.timestamp, record.isTombstone, record.key?.slice(0, 50), after.size],
              [offset, `0@${offset}`, timestamp, !value, key?.toString().slice(0, 50), value?.length ?? 0],
            );
            if (budget === 0) assert.equal(kept, undefined);
            if (kept || budget === 1e9) assert.deepEqual(kept, { key, value, headers });
            assert.deepEqual(
              changes.map(
                (other, index) => index === at || (!!other.fingerprint && other.fingerprint === record.fingerprint),
              ),
              bodies.map((body) => body === bodies[at]),
            );
          }
        },
      ),
    );
  });

  it("have the duplicates of plain ones", async () => {
    const pair = fc.tuple(
      fc.constantFrom(undefined, "a", "b"),
      fc.constantFrom(null, "", "on", "off", "idle", "order 1"),
    );
    await fc.assert(
      fc.property(fc.array(pair), (pairs) => {
        const origin = createOrigin(1e9);
        const toBytes = (part?: string | null) => (typeof part === "string" ? Buffer.from(part) : null);
        const packed = pairs.map(
          ([key, value], at) =>
            new RecordChange(
              origin,
              { offset: BigInt(at), key: toBytes(key), value: toBytes(value), headers: [], isHeldBack: false },
              false,
            ),
        );
        const plain = pairs.map(([key, value], at) => newRecord(at, { key, value }));
        const [actual, expected] = [packed, plain].map((changes) =>
          finish(findDuplicateRecords(changes)).map(({ text, items }) => [
            text,
            items.map(({ address }) => address.path.at(-1)),
          ]),
        );
        assert.deepEqual(actual, expected);
      }),
    );
  });
});
