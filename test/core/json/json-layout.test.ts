import assert from "node:assert/strict";
import * as fc from "fast-check";
import { layOutJson } from "../../../src/core/json/json-layout";

const layOut = (json: string, indent?: string) => Buffer.from(layOutJson(Buffer.from(json), indent)).toString();

describe("layOutJson", () => {
  it("sets JSON out in lines, and what is short in one", () => {
    assert.equal(
      layOut(
        '{"id":1797000000123456789,"price":12.50,"tags":["a,b","{"],"buyer":{"name":"Än\\"a"},"none":[ ],"a":1,"a":[{}]}',
      ),
      `{
  "id": 1797000000123456789,
  "price": 12.50,
  "tags": ["a,b", "{"],
  "buyer": { "name": "Än\\"a" },
  "none": [],
  "a": 1,
  "a": [
    {}
  ]
}`,
    );
    assert.equal(layOut("[ 1 ,\n2 ]"), "[1, 2]");
    assert.equal(layOut('{"a":[{"b":1}]}', "  "), '{\n    "a": [\n      { "b": 1 }\n    ]\n  }');
    assert.equal(layOut('"text"'), '"text"');
  });

  it("means the same, however it was set out before", async () => {
    await fc.assert(
      fc.property(fc.json(), fc.constantFrom(undefined, 1, 4), (json, spaces) => {
        const written = JSON.stringify(JSON.parse(json), undefined, spaces);
        const laidOut = layOut(written);
        assert.deepEqual(JSON.parse(laidOut), JSON.parse(json));
        assert.equal(layOut(laidOut), laidOut);
      }),
    );
  });

  it("writes no more than a bounded number of spaces for what is deep", () => {
    assert.ok(layOut("[".repeat(10_000)).length < 2_000_000);
    for (const broken of ["", "}", "]]]]", '"', '{"a', "\\"]) layOut(broken);
  });
});
