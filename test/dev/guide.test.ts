import assert from "node:assert/strict";
import { showsOutput } from "./guide";

describe("comparing output with the guide", () => {
  const output = "NAME   LAG\nmail   0 (ok)\nstock  17\n2 groups\n";

  it("accepts other column widths, and text that is marked as left out", () => {
    assert.ok(showsOutput("NAME LAG\nmail 0 (ok)\nstock …\n2 groups\n", output));
    assert.ok(showsOutput("NAME LAG\n…\n2 groups\n", output));
  });

  it("rejects another figure, and lines that are missing without a mark", () => {
    for (const shown of ["…\nstock 1\n…\n", "NAME LAG\n2 groups\n", "NAME …\n", ""])
      assert.ok(!showsOutput(shown, output), shown);
  });
});
