import assert from "node:assert/strict";
import * as fc from "fast-check";
import { compilePathPattern } from "../../../src/core/names/path-pattern";

describe("a pattern of paths", () => {
  it("matches only the name itself once its special characters are escaped", async () => {
    const name = fc.string({ unit: fc.constantFrom(..."ab*?[]{},!^-é😀"), minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(name, name, (one, other) => {
        const selects = compilePathPattern(`{x,${one.replace(/[*?[\]{},]/g, "\\$&")}}`);
        assert.deepEqual([selects([one], false), selects([other], false)], [true, one === other]);
      }),
    );
  });

  it("selects what is inside a match, and a folder above one only on the way", () => {
    const selects = compilePathPattern("2026-*/{a,b{1,2}}");
    assert.deepEqual(
      [selects(["2026-01"], true), selects(["2026-01"], false), selects(["2025"], true)],
      [true, false, false],
    );
    assert.ok(selects(["2026-01", "b2", "part-0"], false));
  });

  it("refuses braces that multiply", () => {
    assert.throws(() => compilePathPattern("{a,b}".repeat(40)), { code: "invalid" });
  });
});
