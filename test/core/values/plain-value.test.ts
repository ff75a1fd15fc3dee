import assert from "node:assert/strict";
import { Decimal, type Decoded, Tagged } from "../../../src/core/values/decoded";
import { plainValue } from "../../../src/core/values/plain-value";

describe("a decoded value for programs", () => {
  it("is made of JavaScript's own types, and exact", () => {
    const bytes = Uint8Array.of(1, 2);
    const value = new Map<Decoded, Decoded>([
      ["id", 2n ** 63n - 1n],
      ["price", new Decimal("-12.50")],
      ["raw", bytes],
      ["by", new Map<Decoded, Decoded>([[1, "one"]])],
      ["of", new Tagged("ObjectId", "0123")],
      ["list", [null, true, 1.5]],
    ]);
    assert.deepEqual(plainValue(value), {
      id: 9223372036854775807n,
      price: "-12.50",
      raw: bytes,
      by: [[1, "one"]],
      of: { $ObjectId: "0123" },
      list: [null, true, 1.5],
    });
  });

  it("has a field __proto__ where the value has one", () => {
    const value = plainValue(new Map<Decoded, Decoded>([["__proto__", new Map([["isAdmin", true]])]]));
    assert.deepEqual(Object.keys(Object(value)), ["__proto__"]);
    assert.equal(Object(value).isAdmin, undefined);
  });

  it("ends where a value contains itself, is too deep, or shares its parts again and again", () => {
    const own: Decoded[] = [1];
    own.push(own);
    assert.deepEqual(plainValue(own), [1, { $omitted: "contains itself" }]);
    let deep: Decoded = [];
    for (let level = 0; level < 100_000; level++) deep = [deep];
    assert.match(JSON.stringify(plainValue(deep)), /too deep/);
    let shared: Decoded = ["x"];
    for (let level = 0; level < 60; level++) shared = [shared, shared];
    assert.match(JSON.stringify(plainValue(shared, 1_000)), /too long/);
  });
});
