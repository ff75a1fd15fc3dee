import assert from "node:assert/strict";
import { BSON } from "mongodb";
import { Decimal } from "../../../src/core/values/decoded";
import { flattenFields, formatTypedDocument } from "../../../src/features/search/readable-fields";
import { parseGeneratedJson } from "../../../src/systems/kit/search/read-value";

const flatten = (json: string) => Object.fromEntries(flattenFields(parseGeneratedJson(json) ?? null));

describe("the columns of a document or row", () => {
  it("have MongoDB's types without their wrappers, and with all digits", () => {
    const document = {
      _id: new BSON.ObjectId("65f1a2b3c4d5e6f708192a3b"),
      n: BSON.Long.fromString("9007199254740993"),
      at: [new Date("1960-06-01")],
      image: { base64: "AP8Q" },
    };
    assert.deepEqual(flatten(BSON.EJSON.stringify(document, { relaxed: false })), {
      _id: "65f1a2b3c4d5e6f708192a3b",
      n: new Decimal("9007199254740993"),
      at: '["1960-06-01T00:00:00.000Z"]',
      "image.base64": "AP8Q",
    });
  });

  it("are only the fields that it has, whatever their types", () => {
    const id = '{ "$oid": "65f1a2b3c4d5e6f708192a3b" }';
    for (const value of [
      '{ "$minKey": 1 }',
      '{ "$maxKey": 1 }',
      '{ "$undefined": true }',
      '{ "$symbol": "s" }',
      '{ "$code": "x" }',
      '{ "$code": "x", "$scope": { "x": 1 } }',
      `{ "$dbPointer": { "$ref": "c", "$id": ${id} } }`,
      '{ "$date": { "$numberLong": "9223372036854775807" } }',
      '{ "$numberDouble": "-Infinity" }',
      '{ "$regularExpression": { "pattern": "", "options": "x" } }',
      '{ "$msgpack": 5 }',
      '{ "$msgpack": null }',
      '{ "$msgpack": { "x": 1, "y": 2 } }',
    ])
      assert.deepEqual(Object.keys(flatten(`{ "_id": 1, "a": ${value} }`)), ["_id", "a"], value);
    assert.deepEqual(flatten("{}"), {});
  });

  it("have one column for a blob, whether it is decoded or not", () => {
    assert.deepEqual(flatten('{ "a": { "base64": "AP8Q" }, "b": { "$text": "x" } }'), {
      a: "0x00ff10",
      b: '{"$text":"x"}',
    });
  });
});

describe("the details of a document", () => {
  it("quote only strings, and write other types as the shell does", () => {
    const [id, uuid] = ["65f1a2b3c4d5e6f708192a3b", "7b1f3c52-0000-4000-8000-000000000001"];
    for (const [value, shown] of [
      [new BSON.ObjectId(id), `ObjectId("${id}")`],
      [id, `"${id}"`],
      [[new Date(0)], '[ISODate("1970-01-01T00:00:00.000Z")]'],
      [new BSON.Decimal128("12.50"), 'Decimal128("12.50")'],
      [BSON.Long.fromInt(7), 'Long("7")'],
      [{ $uuid: uuid }, `UUID("${uuid}")`],
      [new BSON.Binary(Buffer.of(0, 255, 16)), "Binary.createFromBase64('AP8Q', 0)"],
    ]) {
      const document = parseGeneratedJson(BSON.EJSON.stringify({ _id: value }, { relaxed: false })) ?? null;
      assert.equal(formatTypedDocument(document), `{\n  "_id": ${shown}\n}`);
    }
  });
});
