import assert from "node:assert/strict";
import { encodeUtf8 } from "../../../../src/core/bytes";
import type { SearchQuery } from "../../../../src/core/contract/search";
import { compileFilter } from "../../../../src/features/search/filter";
import { itemOf } from "../../../features/search/items";
import { say } from "../../../support/session";
import { batchOf } from "../client/records/written";
import { MemoryCluster, searchOf } from "./memory-cluster";
import { searchAll } from "./search-all";

const ORDER = '{"status":"new","unitPrice":2,"dc:title":"t","items":[{"sku":"a"}]}';

/** The unusual values come last, where the shortcuts of the search are in effect. */
async function search(query: SearchQuery, ...unusual: readonly string[]) {
  const headers = [{ key: encodeUtf8("trace-id"), value: encodeUtf8("1") }];
  const values = [...Array(3_000).fill(ORDER), ...unusual, ORDER];
  const records = values.map((value, at) => ({ offset: BigInt(at), value: encodeUtf8(value), headers }));
  const end = BigInt(values.length);
  const batches = [{ first: 0n, last: end - 1n, bytes: batchOf(records), times: [] }];
  const filter = compileFilter(query);
  const source = searchOf(new MemoryCluster({ t: [{ batches, start: 0n, end }] }));
  const { hits, last } = await searchAll(source, ["topics", "t"], { filter, limit: 5_000 });
  return { hint: say(filter.explainAbsentFields?.(hits.length > 0)), why: say(last.why) };
}

describe("a condition on a field that no record has", () => {
  for (const [expression, nearest] of Object.entries({
    "value.stauts = paid": "value.status",
    "stauts:paid": "value.status",
    "Status = paid": "value.status",
    "value.unit_price > 5": "value.unitPrice",
    "value.sku = b": "value.items.sku",
    "not headers.traceid": "headers.trace-id",
  }))
    it(`suggests ${nearest} for ${expression}`, async () => {
      const { hint, why } = await search({ expression });
      assert.deepEqual([/Did you mean “(.*)”/.exec(hint)?.[1], why], [nearest, ""]);
    });

  it("suggests nothing that is far off", async () => {
    for (const field of ["value.error", "items[3].sku"]) {
      const { hint } = await search({ where: [{ field, equals: "x" }] });
      assert.equal(hint, `No scanned item has the field “${field}”.`);
    }
  });

  it("does not suggest the name of a type in Extended JSON", async () => {
    const filter = compileFilter({ expression: "date > 5" });
    await filter.matches(itemOf({ value: '{"at":{"$date":"2026-01-01T00:00:00Z"}}' }));
    assert.equal(say(filter.explainAbsentFields?.(false)), "No scanned item has the field “date”.");
  });

  it("is not reported if one record has it, although that record cannot match", async () => {
    const queries = [
      { expression: "error = timeout" },
      { expression: "error > 5" },
      { expression: "unitPrice > 5 and error" },
      { text: "timeout", expression: "error" },
      { expression: "unitPrice > 5", where: [{ field: "error", contains: "timeout" }] },
    ];
    for (const query of queries) assert.equal((await search(query, '{"error":1}')).hint, "", JSON.stringify(query));
  });

  it("is not reported where the absence may be intended, or the field has another reading", async () => {
    for (const expression of ["not value.error", "dc:title and status = paid", "status:paid", "partition = 9"])
      assert.equal((await search({ expression })).hint, "", expression);
  });
});

describe("malformed JSON in a topic", () => {
  it("is a gap of a condition on a field, also if it lacks the wanted text", async () => {
    for (const query of [{ expression: "unitPrice = 1" }, { expression: "status = paid" }]) {
      const { why } = await search(query, '{"unitPrice":1, broken', '[{"status":"pa', "plain text");
      assert.equal(why, "2 records were skipped. The value is not valid JSON, so its fields are unknown.");
    }
  });
});
