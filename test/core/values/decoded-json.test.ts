import assert from "node:assert/strict";
import { Decimal, type Decoded, Tagged } from "../../../src/core/values/decoded";
import { decodedJson, decodedLine } from "../../../src/core/values/decoded-json";

describe("decodedJson", () => {
  it("writes a document in lines, and what is short in one", () => {
    const value = new Map<Decoded, Decoded>([
      ["id", 9007199254740993n],
      ["total", new Decimal("12.50")],
      ["tags", ["{a}", "b"]],
      ["buyer", new Map([["name", "Ana"]])],
      ["_id", new Tagged("ObjectId", "0123")],
      ["bytes", Uint8Array.of(0, 255)],
      ["orders", [new Map([["id", 1]]), new Map([["id", 2]])]],
      ["none", [[], new Map(), Number.NaN, -0]],
    ]);
    assert.equal(
      decodedJson(value),
      `{
  "id": 9007199254740993,
  "total": 12.50,
  "tags": ["{a}", "b"],
  "buyer": { "name": "Ana" },
  "_id": { "$ObjectId": "0123" },
  "bytes": { "base64": "AP8=" },
  "orders": [
    { "id": 1 },
    { "id": 2 }
  ],
  "none": [
    [],
    {},
    "NaN",
    -0
  ]
}`,
    );
  });

  it("writes one line without spaces for programs", () => {
    const value = new Map<Decoded, Decoded>([
      ["id", 2n ** 60n],
      ["lines", [1, [Uint8Array.of(1)], new Map()]],
      ["_id", new Tagged("ObjectId", "0123")],
    ]);
    const line = '{"id":1152921504606846976,"lines":[1,[{"base64":"AQ=="}],{}],"_id":{"$ObjectId":"0123"}}';
    assert.equal(decodedLine(value), line);
  });

  it("writes keys other than text beside their values", () => {
    const map = new Map<Decoded, Decoded>([
      [1, "a"],
      [[1, 2], new Map([["b", true]])],
    ]);
    assert.deepEqual(JSON.parse(decodedJson(map)), [
      { key: 1, value: "a" },
      { key: [1, 2], value: { b: true } },
    ]);
  });

  it("writes as much as there is room for, whatever the nesting, and says what it leaves out", () => {
    const rows = Array.from({ length: 1000 }, (_, id) => new Map([["row", new Map([["id", [id]]])]]));
    const whole = decodedJson(rows);
    assert.ok(!whole.includes("$omitted"));
    assert.equal(JSON.parse(whole).length, 1000);
    const cut = JSON.parse(decodedJson(rows, { maxLength: whole.length / 10 }));
    assert.ok(cut.length > 50 && cut.length < 1000);
    assert.deepEqual(cut.at(-1), { $omitted: `${1001 - cut.length} more` });
  });

  it("ends where a value contains itself, or what is shared is written again and again", () => {
    const list: Decoded[] = [1];
    list.push(list);
    assert.deepEqual(JSON.parse(decodedJson(list)), [1, { $omitted: "contains itself" }]);
    let shared: Decoded = ["x"];
    for (let level = 0; level < 60; level++) shared = [shared, shared];
    assert.ok(decodedJson(shared, { maxLength: 10_000 }).length < 1_000_000);
    let deep: Decoded = 1;
    for (let level = 0; level < 10_000; level++) deep = [deep];
    assert.match(decodedJson(deep), /too deep/);
  });
});
