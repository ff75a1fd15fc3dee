import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { groupBy } from "../src/core/group-by";
import { filesEnding } from "./support/files";

const ROOT = join(__dirname, "..");
const COMMENT_OR_STRING = /\/\*[\s\S]*?\*\/|\/\/.*|"(?:\\.|[^"\\\n])*"/g;

/** Each match of a pattern in the code of these folders, outside comments and quoted strings. */
function findNames(pattern: RegExp, ...folders: readonly string[]): { name: string; file: string }[] {
  const files = folders.flatMap((folder) =>
    [".ts", ".tsx", ".mjs"].flatMap((ending) => filesEnding(join(ROOT, folder), ending)),
  );
  return files
    .filter((file) => file !== __filename)
    .flatMap((file) => {
      const code = readFileSync(file, "utf8").replace(COMMENT_OR_STRING, "");
      return [...code.matchAll(pattern)].map(([name]) => ({ name, file: relative(ROOT, file) }));
    });
}

describe("the vocabulary", () => {
  it("has MAX, MIN and TIMEOUT in constants, not MOST, LEAST and PATIENCE", () => {
    assert.deepEqual(findNames(/\b(?:\w+_)?(?:MOST|LEAST|PATIENCE)(?:_\w+)?\b/g, "src", "test", "dev", "scripts"), []);
  });

  it("has none of these words in other names in src, except for a released input of lag verdicts", () => {
    const found = findNames(/\b(?:most|least|patience|\w*(?:Most|Least|Patience))(?:[A-Z]\w*)?\b/g, "src");
    assert.deepEqual([...new Set(found.map(({ name }) => name))], ["patienceMs"]);
  });

  it("has no function that ends in Of and is defined more than twice in src", () => {
    const definition = /(?<=\b(?:function\*?|const) )\w+Of\b|(?<=^ +(?:private |async |static )*)\w+Of(?=[(<].* \{$)/gm;
    const repeated = [...groupBy(findNames(definition, "src"), ({ name }) => name).values()].filter(
      (definitions) => definitions.length > 2,
    );
    assert.deepEqual(repeated, []);
  });
});
