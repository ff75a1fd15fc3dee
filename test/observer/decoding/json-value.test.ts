import assert from "node:assert/strict";
import { encodeUtf8 } from "../../../src/core/bytes";
import { findValueWarning, isCompactJson, isJsonValue } from "../../../src/observer/decoding/json-value";
import { say } from "../../support/session";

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

describe("digits in Memcached", () => {
  const warn = (flags: number) =>
    say(findValueWarning({ bytes: encodeUtf8("09"), source: { name: "n", role: "value", isCached: true, flags } }));

  it("have their second reading if the flags are those of Java's Long", () =>
    assert.deepEqual([warn(768), warn(0)], ["If Java wrote this, it is the Long 12345", ""]));
});
