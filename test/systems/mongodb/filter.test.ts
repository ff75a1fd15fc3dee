import assert from "node:assert/strict";
import { isQuery, parseQuery } from "../../../src/systems/mongodb/tree/filter";

describe("a MongoDB filter", () => {
  it("refuses a repeated name, which would match nothing", () => {
    assert.throws(() => parseQuery("{ s: 1, s: 2 }"), /is repeated/);
  });

  it("names the plain form of a number in another notation", () => {
    for (const number of ["1_000", "0x3e8", "0o1750", "0b1111101000"])
      assert.throws(() => parseQuery(`{ n: ${number} }`), /write “1000” instead/, number);
  });

  it("is refused if it is a query without braces", () => {
    for (const filter of ['state: "open"', "state：“open”", "n > 1", "db.trips.find({})", "[{ $match: {} }]"]) {
      assert.ok(isQuery(filter), filter);
      assert.throws(() => parseQuery(filter), /must begin with \{/);
    }
    for (const name of ["trips", "fs.files", "app:trips", "trip*"]) assert.ok(!isQuery(name), name);
  });

  it("accepts the dollar key of a Chinese keyboard in operators", () => {
    assert.deepEqual(parseQuery("{n：{￥gt：1，“＄lt”：5}}"), parseQuery("{n:{$gt:1,$lt:5}}"));
    assert.ok(parseQuery('{ price: "￥5" }').includes("￥5"));
  });
});
