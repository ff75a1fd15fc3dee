import assert from "node:assert/strict";
import { gap, gapText } from "../src/core/coverage";
import { inEnglish, verbatim } from "../src/core/text";
import { portion } from "../src/core/wording/quantity";

describe("the wording", () => {
  it("names the whole only if the part is smaller", () => {
    const said = [portion(1, 1, "files"), portion(1, 3, "files"), portion(3n, 3n, "files")].map(inEnglish);
    assert.deepEqual(said, ["1 file", "1 of 3 files", "3 files"]);
  });

  it("of a gap is a sentence", () => {
    assert.equal(
      inEnglish(gapText(gap(verbatim("Denied."), { count: 1, unit: "keys" }))),
      "1 key was skipped. Denied.",
    );
  });
});
