import assert from "node:assert/strict";
import { readLimits } from "../scripts/manual/limits-tables";

describe("the tag @limit", () => {
  it("takes its figure from the constant, also through another constant", () => {
    const source = [
      "/** @limit Views | Rows | the first {count} */",
      "const MAX_ROWS = 10_000;",
      "const PART_BYTES = 64 * 1024;",
      "/**\n * A reason for maintainers.\n * @limit Servers | A long\n * response | {size}\n */",
      "export const MAX_BYTES = 32 * PART_BYTES;",
    ].join("\n");
    assert.deepEqual(readLimits(source), [
      { section: "Views", what: "Rows", limit: "the first 10,000" },
      { section: "Servers", what: "A long response", limit: "2 MB" },
    ]);
  });

  it("is refused where the manual would get a wrong figure, or none", () => {
    for (const source of [
      "/** @limit Views | Rows | {count} */\nconst MAX_ROWS = 2 ** 20;",
      "/** @limit Views | Rows | {count} */\nconst MAX_ROWS = IMPORTED;",
      "/** @limit Views | Rows | 100 */\nconst MAX_ROWS = 200;",
      "/** @limit Veiws | Rows | {count} */\nconst MAX_ROWS = 200;",
    ])
      assert.throws(() => readLimits(source), /@limit/, source);
  });
});
