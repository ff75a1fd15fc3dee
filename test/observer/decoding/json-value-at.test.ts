import assert from "node:assert/strict";
import { valueAt } from "../../../src/observer/decoding/json-value-at";

describe("the value at a place of a JSON document", () => {
  const json = `{
  "name": "Ada \\"A\\" \\n 茶",
  "age": 9007199254740993,
  "tags": ["a", { "deep": true }],
  "none": {}
}`;
  const at = (piece: string) => valueAt(json, json.indexOf(piece) + 1);

  it("is a text without its quotes and escapes", () => {
    assert.equal(at("Ada"), 'Ada "A" \n 茶');
    assert.equal(at('a", {'), "a");
  });

  it("is a number with all its digits", () => assert.equal(at("9007"), "9007199254740993"));

  it("is that of the field whose name it is", () => {
    assert.equal(at('name"'), 'Ada "A" \n 茶');
    assert.equal(at('tags"'), '["a", { "deep": true }]');
    assert.equal(at('none"'), "{}");
    assert.equal(at('deep"'), "true");
  });

  it("is the innermost object or list between values", () => {
    assert.equal(at("{ "), '{ "deep": true }');
    assert.equal(valueAt(json, 0), json);
  });

  it("is none where there is none, or the text ends before it does", () => {
    assert.equal(valueAt("", 0), undefined);
    assert.equal(valueAt('{ "a": [1, ', 11), undefined);
  });
});
