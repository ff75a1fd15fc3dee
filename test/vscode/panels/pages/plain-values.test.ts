import assert from "node:assert/strict";
import { decodedLine } from "../../../../src/core/values/decoded-json";
import { parseJson } from "../../../../src/decoders/values/json";
import type { Change } from "../../../../src/features/changes/change";
import { hasValue } from "../../../../src/features/changes/change-values";
import { toPlainValues } from "../../../../src/vscode/panels/pages/changes/plain-values";

function show(type: string, json: string) {
  const exact = { value: parseJson(json), notes: [], format: () => ({ content: json, isJson: true }) };
  const { after } = toPlainValues({ after: { type } } as Change, { after: exact });
  assert.equal(decodedLine(exact.value), json);
  assert.ok(hasValue(after));
  assert.deepEqual(parseJson(after.format(String).content), after.value);
  return decodedLine(after.value);
}

describe("the values in the Changes panel", () => {
  it("show the JSON members of a collection without their wrapper", () => {
    assert.equal(show("list", '[{"$json":{"id":9007199254740993}},"x"]'), '[{"id":9007199254740993},"x"]');
    assert.equal(show("hash", '{"cart":{"$json":[1]}}'), '{"cart":[1]}');
    assert.equal(show("zset", '[{"member":{"$json":{"a":1}},"score":2}]'), '[{"member":{"a":1},"score":2}]');
  });

  it("keep a field that the program has called $json", () => {
    assert.equal(show("string", '[{"$json":{"a":1}}]'), '[{"$json":{"a":1}}]');
    assert.equal(show("hash", '{"$json":"x"}'), '{"$json":"x"}');
    assert.equal(show("list", '[{"$json":{"$json":{"a":1}}}]'), '[{"$json":{"a":1}}]');
  });
});
