import assert from "node:assert/strict";
import * as fc from "fast-check";
import { arePairs, parsePairs } from "../../../src/systems/kit/pairs";

describe("headers and settings as they are typed", () => {
  it("are pairs, parted by semicolons or lines", () => {
    assert.deepEqual(parsePairs("trace: 42; source:test;\n empty:\r\nurl: http://a:1/?x=1", ":"), [
      { name: "trace", value: "42" },
      { name: "source", value: "test" },
      { name: "empty", value: "" },
      { name: "url", value: "http://a:1/?x=1" },
    ]);
    assert.deepEqual(parsePairs("cleanup.policy=compact,delete ; retention.ms=1", "="), [
      { name: "cleanup.policy", value: "compact,delete" },
      { name: "retention.ms", value: "1" },
    ]);
    assert.deepEqual(parsePairs(" ; \n", ":"), []);
    for (const bad of ["x", "a: 1; b", ": x", " : ", '{"id":1}', "url=http://x"])
      assert.ok(!arePairs(parsePairs(bad, ":")), bad);
  });

  it("keep every value that is escaped", async () => {
    const name = fc.stringMatching(/^[a-z]+$/);
    const value = fc.string().filter((text) => text === text.trim() && !/[\r\n]/.test(text));
    await fc.assert(
      fc.property(fc.array(fc.record({ name, value }, { noNullPrototype: true })), (pairs) => {
        const written = pairs.map(({ name, value }) => `${name}: ${value.replace(/[\\;]/g, "\\$&")}`).join(";");
        assert.deepEqual(parsePairs(written, ":"), pairs);
      }),
    );
  });
});
