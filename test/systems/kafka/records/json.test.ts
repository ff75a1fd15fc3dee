import assert from "node:assert/strict";
import * as fc from "fast-check";
import { isJsonDocument, type Json, Raw, writeBytes, writeJson } from "../../../../src/systems/kafka/records/json";

/** What stands in JSON apart from the spaces between its tokens. */
const tokens = (json: string): string => (json.match(/"(?:[^"\\]|\\.)*"|[^\s"]+/g) ?? []).join("").replace(/\s/g, " ");

describe("documents in JSON", () => {
  it("mean what they were written from", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        assert.deepEqual(JSON.parse(writeJson(value as Json)), JSON.parse(JSON.stringify(value)));
      }),
    );
  });

  it("keep every token of what they embed", async () => {
    await fc.assert(
      fc.property(fc.json(), (json) => {
        const written = writeJson({ value: new Raw(json) });
        assert.equal(tokens(written), tokens(`{"value":${json}}`));
      }),
    );
    const numbers = '{"a":1.50,"b":[1e3,-0.0],"c":{}, "d":[], "e\\"{,":"x:y, [z]"}';
    assert.equal(tokens(writeJson(new Raw(numbers))), tokens(numbers));
  });

  it("are laid out for reading", () => {
    const value = {
      topic: "t",
      offset: 9_007_199_254_740_993n,
      left: undefined,
      list: [1, 2],
      none: {},
      deep: { a: "b" },
    };
    assert.equal(
      writeJson({ ...value, raw: new Raw('{"x":[1,{"y":2}],"z":{}}') }),
      `{
  "topic": "t",
  "offset": 9007199254740993,
  "list": [1, 2],
  "none": {},
  "deep": { "a": "b" },
  "raw": {
    "x": [
      1,
      { "y": 2 }
    ],
    "z": {}
  }
}`,
    );
  });

  it("do not grow by the square of a crafted depth", () => {
    const depth = 20_000;
    const deep = "[".repeat(depth) + "]".repeat(depth);
    assert.ok(writeJson(new Raw(deep)).length < depth * 300);
  });
});

describe("keys and values in documents", () => {
  it("are taken apart where they are objects or lists whose names are unique", () => {
    for (const json of ['{"a":[1,2,{"b":null}]}', " [1.50]\n", '{"1":1,"0":2}', '{"a":"9007199254740993:1"}', "{}"]) {
      assert.ok(isJsonDocument(json), json);
    }
    const kept = ["1", '"a"', "null", '{"a":1,"a":1}', "[1,]", "{", '[{"b":{"c":1,"c":2}}]', ""];
    for (const text of kept) assert.ok(!isJsonDocument(text), text);
  });

  it("keep the digits of long numbers, and look the same with short ones", () => {
    const written = (id: string) => writeJson(writeBytes(Buffer.from(`{"id":${id}}`)).json);
    for (const id of ["1", "9007199254740992", "9007199254740993", "0.1000000000000000055"])
      assert.equal(written(id), `{\n  "id": ${id}\n}`);
  });

  it("come back from a document byte for byte", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        const { json, format } = writeBytes(bytes);
        const read: unknown = JSON.parse(writeJson(json));
        if (format === "base64") {
          const { base64 } = read as { base64: string };
          assert.ok(Buffer.from(base64, "base64").equals(bytes));
        } else if (format === "text") assert.ok(Buffer.from(String(read)).equals(bytes));
        else assert.equal(format, "json");
      }),
    );
    assert.deepEqual(writeBytes(null), { json: null, format: "null" });
  });

  it("survive any depth of JSON", () => {
    const deep = Buffer.from(`${"[".repeat(200_000)}${"]".repeat(200_000)}`);
    assert.ok(["text", "json"].includes(writeBytes(deep).format));
  });
});
