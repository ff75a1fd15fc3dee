import assert from "node:assert/strict";
import * as fc from "fast-check";
import { joinWords, splitWords } from "../../../src/core/input/shell-words";

describe("the words of a command line", () => {
  it("may be quoted, escaped or continued, and are never expanded", () => {
    assert.deepEqual(splitWords(`a "b \\"c" 'd,e'f g\\ h \\\n "" $HOME`), ["a", 'b "c', "d,ef", "g h", "", "$HOME"]);
  });

  it("keep the backslashes of Windows paths", () => {
    assert.deepEqual(splitWords('C:\\bin\\az.exe "C:\\My Files\\x"'), ["C:\\bin\\az.exe", "C:\\My Files\\x"]);
  });

  it("are undefined if a quote is open", () => assert.equal(splitWords("a 'b"), undefined));

  it("survive a round trip", async () => {
    await fc.assert(
      fc.property(fc.array(fc.string()), (words) => assert.deepEqual(splitWords(joinWords(words)), words)),
    );
  });
});
