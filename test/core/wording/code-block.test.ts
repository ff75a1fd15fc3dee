import assert from "node:assert/strict";
import * as fc from "fast-check";
import { formatCodeBlock } from "../../../src/core/wording/code-block";

const PIECES = ["```", "`", " ", "\n", "\r", "~~~", "note:", "![](https://example.test/p.png)", "<img src=x>"];

describe("a value in a tooltip", () => {
  it("stays one block of code for marked, which is VS Code's parser", async () => {
    const { lexer } = await import("marked");
    const values = fc.array(fc.constantFrom(...PIECES)).map((pieces) => pieces.join(""));
    await fc.assert(
      fc.property(values, (value) => {
        const tokens = lexer(formatCodeBlock(value, "plaintext")).filter(({ type }) => type !== "space");
        assert.deepEqual(
          tokens.map(({ type }) => type),
          ["code"],
        );
      }),
      { examples: [["note:\n ```\n![](https://example.test/p.png)"]] },
    );
  });
});
