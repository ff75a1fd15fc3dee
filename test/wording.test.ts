import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { messages } from "../scripts/messages";
import { gap, gapText } from "../src/core/coverage";
import { portion } from "../src/core/quantity";
import { count, duration, english, inEnglish, render, text, verbatim } from "../src/core/text";
import { EDITOR_WORDING, rewordForEditor } from "../src/vscode/editor-wording";
import { filesEnding } from "./support/files";

const SOURCE = join(__dirname, "../src");

describe("the wording", () => {
  const editor = { ...english(), reword: rewordForEditor };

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

  it("of a gap is a sentence in the editor, and as released for programs", () => {
    const line = gapText(gap(verbatim("Denied."), { count: 1, unit: "keys" }));
    assert.equal(render(line, editor), "1 key was skipped. Denied.");
    assert.equal(inEnglish(line), "Keys skipped: 1. Denied.");
  });

  it("of the editor keeps the other arguments in their order", () => {
    const evicted = text("Keys evicted by Redis at {0} in the last {1}: {2}.", "cache", duration(5_000), count(1_200));
    assert.equal(render(evicted, editor), "Redis at cache evicted 1,200 keys in the last 5 s.");
  });

  it("of the editor replaces only messages that exist", () => {
    const used = new Set(messages(SOURCE));
    assert.deepEqual(
      [...EDITOR_WORDING.keys()].filter((message) => !used.has(message)),
      [],
    );
  });
});
