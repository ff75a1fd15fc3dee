import assert from "node:assert/strict";
import { encodeUtf8 } from "../../../src/core/bytes";
import { findValueWarning, isCompactJson, isJsonValue } from "../../../src/observer/decoding/json-value";

describe("JSON in a value", () => {
  for (const [content, isJson, isCompact, more] of [
    ['{"a":1}', true, true],
    [" [1,2]\n", true, true],
    ['{\n  "a": 1\n}', true, false],
    ['{"a":1}\n{"a":2}', false, false],
    ["[INFO] started", false, false],
    ["42", false, false],
    ['{"a":1}', false, false, { next: "7" }],
    ['{"a":1}', false, false, { language: "json" }],
  ] as const)
    it(`${JSON.stringify({ content, ...more })} is ${isCompact ? "formatted" : isJson ? "only colored" : "left alone"}`, () => {
      const preview = { bytes: encodeUtf8(content), ...more };
      assert.deepEqual([isJsonValue(preview), isCompactJson(preview)], [isJson, isCompact]);
    });

  it("has a warning if it is invalid, unless it was read in part", () => {
    const bytes = encodeUtf8('{"a":"cut');
    const hasWarning = [{}, { next: "9" }, { begin: 5 }].map(
      (more) => findValueWarning({ bytes, ...more }) !== undefined,
    );
    assert.deepEqual(hasWarning, [true, false, false]);
  });
});
