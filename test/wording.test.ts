import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { gap, gapText } from "../src/core/coverage";
import { portion } from "../src/core/quantity";
import { inEnglish, verbatim } from "../src/core/text";
import { filesEnding } from "./support/files";

const SOURCE = join(__dirname, "../src");

describe("the wording", () => {
  it("has no “Label: number” in edits", () => {
    const labelled =
      /\btext\(\s*"[^"]*: (?:up to )?(?:\{0\}(?:[.,][^"]*)?"|\{1\}(?:[.,][^"]*)?",\s*[^,;]+),\s*count\(/g;
    const files = filesEnding(SOURCE, ".ts").filter((file) => /\b(?:edits|kit.keys)\b/.test(relative(SOURCE, file)));
    assert.ok(files.length > 0);
    assert.deepEqual(
      files.flatMap((file) => readFileSync(file, "utf8").match(labelled) ?? []),
      [],
    );
  });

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
