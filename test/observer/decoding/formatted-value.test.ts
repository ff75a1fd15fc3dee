import assert from "node:assert/strict";
import type { DocumentPart } from "../../../src/core/contract/document";
import { formatValue, unformatValue } from "../../../src/observer/decoding/formatted-value";

const value = (stored: string): DocumentPart => ({ bytes: Buffer.from(stored) });
const collection = (members: unknown): DocumentPart => ({
  ...value(JSON.stringify(members, undefined, 2)),
  language: "json",
  hasEntries: true,
});
const show = (part: DocumentPart) => Buffer.from(formatValue(part)).toString();

function edit(part: DocumentPart, from: string | RegExp, to: string): string {
  const typed = show(part).replace(from, () => to);
  assert.notEqual(typed, show(part));
  return Buffer.from(unformatValue(part, Buffer.from(typed))).toString();
}

describe("a formatted value", () => {
  const ODD = '{"id":9007199254740993, "a" :1.50,"a":"caf\\u00e9 \\" ,: {","7":[ ],"b":[1e3,-0]}\r\n';

  it("keeps every byte that was not changed", () => {
    assert.equal(edit(value(ODD), /^/, "\n "), ODD);
    assert.equal(edit(value(ODD), "1.50", "2.50"), ODD.replace("1.50", "2.50"));
  });

  it("writes additions and removals with the stored spacing", () => {
    assert.equal(edit(value('{"a":1,"b":2}'), "1,", '1,\n "c": [ 3, "x y" ],'), '{"a":1,"c":[3,"x y"],"b":2}');
    assert.equal(edit(value('{"a": 1}\n'), "1", '1,"c":[3,4]'), '{"a": 1, "c": [3, 4]}\n');
    assert.equal(edit(value('{"a": [1, 2], "b": 2}'), /"a".*\n/, ""), '{"b": 2}');
    assert.equal(edit(value("[]"), "[]", "[ 1, 2 ]"), "[1,2]");
  });

  it("keeps the spacing of what lies between two additions", () => {
    const stored = '{"a": 1, "list":[1,2,3],"b" : {"c":[4, 5]}}';
    const typed = show(value(stored))
      .replace("{", '{"first":0,')
      .replace(/\}\s*$/, ',"last":9}');
    assert.equal(
      Buffer.from(unformatValue(value(stored), Buffer.from(typed))).toString(),
      '{"first": 0, "a": 1, "list":[1,2,3],"b" : {"c":[4, 5]}, "last": 9}',
    );
  });

  it("is not saved once it is no longer JSON", () => {
    assert.throws(() => edit(value('{"a":1}'), "1", "1 2"), /not valid JSON/);
  });

  it("changes one field of a hash, and no other", () => {
    const fields = {
      $json: "{x",
      car: '{"seats":4}',
      odd: ODD,
      same: '{"seats": 4}',
      tag: '{"$json": [1]}',
      "[1]": "1",
    };
    const hash = collection(fields);
    assert.match(show(hash), /"car": \{ "\$json": \{\n {4}"seats": 4\n {2}\} \},/);
    assert.deepEqual(JSON.parse(edit(hash, "4", '5, "new": true')), { ...fields, car: '{"seats":5,"new":true}' });
    const { odd, ...others } = fields;
    assert.deepEqual(JSON.parse(edit(hash, '"odd"', '"renamed"')), { ...others, renamed: odd });
  });

  it("keeps apart the members of a list that differ only in white space", () => {
    const list = collection(["[1,2]", "[1, 2]", "[3,  4]", "[1,2]"]);
    assert.deepEqual(JSON.parse(edit(list, /\{.*\n/, "")), ["[1, 2]", "[3,  4]", "[1,2]"]);
    assert.deepEqual(JSON.parse(edit(list, "4", "5")), ["[1,2]", "[1, 2]", "[3,  5]", "[1,2]"]);
  });
});
