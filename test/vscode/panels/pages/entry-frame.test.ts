import assert from "node:assert/strict";
import { buildQuery } from "../../../../src/vscode/panels/pages/entries/entry-frame";

describe("the find box of a Redis collection", () => {
  it("does not search for a condition as text because it is too long", () => {
    const filter = `${"a = 1 or ".repeat(1_200)}a = 1`;
    assert.ok(buildQuery({ filter, facets: {}, intervalMs: 1_000, paused: false, utc: true }, "UTC").condition);
  });
});
