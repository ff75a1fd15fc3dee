import assert from "node:assert/strict";
import { formatFigures } from "../../../src/webview/shared/count";

describe("the figures of a group", () => {
  it("have thousands separators and every digit, unless they are no numbers", () => {
    const format = (locale: string, ...figures: string[]) =>
      formatFigures({ id: "", values: [], count: 1, figures }, locale);
    assert.deepEqual(format("en", "9007199254740993", "-0.12345", "1e+30"), [
      "9,007,199,254,740,993",
      "-0.12345",
      "1e+30",
    ]);
    assert.deepEqual(format("de", "1449784.50"), ["1.449.784,50"]);
    assert.deepEqual(format("en", "", "2026", "x"), ["", "2026", "x"]);
  });
});
