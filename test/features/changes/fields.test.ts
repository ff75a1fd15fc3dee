import assert from "node:assert/strict";
import type { Decoded } from "../../../src/core/values/decoded";
import { parseJson } from "../../../src/decoders/values/json";
import { diffFields, formatField, formatFieldChange, listFields } from "../../../src/features/changes/fields";

const diff = (before: string, after: string): string =>
  diffFields(parseJson(before), parseJson(after)).map(formatFieldChange).join(", ");

describe("the fields that differ", () => {
  const long = "x".repeat(100);
  for (const [what, before, after, expected] of [
    ["nested fields", '{"a":{"b":1,"c":2}}', '{"a":{"b":1,"c":3}}', "a.c: 2 → 3"],
    ["added and removed fields", '{"a":1,"b":null}', '{"a":1,"c":null}', "+ c: null, − b: null"],
    ["a number that became text", '{"n":5}', '{"n":"5"}', 'n: 5 → "5"'],
    ["64-bit numbers", '{"n":9007199254740993}', '{"n":9007199254740992}', "n: 9007199254740993 → 9007199254740992"],
    ["an element at the front", '["a","b"]', '["z","a","b"]', "+ z"],
    ["a repeated element", '["a"]', '["a","a"]', "+ a"],
    ["another order", "[1,2]", "[2,1]", "[1,2] → [2,1]"],
    ["one element's field", '{"l":[{"n":1},{"n":2}]}', '{"l":[{"n":1},{"n":3}]}', "l[1].n: 2 → 3"],
    ["the end of a long text", `"${long}a"`, `"${long}b"`, "…xxxxxxxxxxa → …xxxxxxxxxxb"],
    ["another order of fields", '{"a":1,"b":2}', '{"b":2,"a":1}', ""],
  ] as const) {
    it(`are found for ${what}`, () => assert.equal(diff(before, after), expected));
  }

  it("end in a value that contains itself", () => {
    const [before, after] = [1, 2].map((n) => {
      const map = new Map<Decoded, Decoded>([["n", n]]);
      return map.set("self", map);
    });
    assert.deepEqual(diffFields(before ?? null, after ?? null)[0], { path: "n", before: "1", after: "2" });
    assert.equal(listFields(before ?? null).map(formatField)[1], "self.n: 1");
  });
});
