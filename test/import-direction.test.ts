import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { filesEnding } from "./support/files";

const SRC = join(__dirname, "..", "src");

/** For each folder, the folders that it must not import. */
const FORBIDDEN = {
  "vscode/data": ["vscode/commands"],
  "vscode/documents": ["vscode/commands", "vscode/data"],
  "vscode/decoding": ["vscode/commands", "vscode/data", "vscode/documents"],
  "webview/panel": ["webview/data"],
  "webview/data": ["webview/panel"],
  "webview/shared": ["webview/panel", "webview/data"],
};

/** The relative imports of a folder, including dynamic ones and those of types. */
function importsIn(folder: string) {
  const files = [".ts", ".tsx"].flatMap((ending) => filesEnding(join(SRC, folder), ending));
  return files.flatMap((file) => {
    const matches = readFileSync(file, "utf8").matchAll(/(?:from |import[ (])\s*"(\.[^"]+)"/g);
    return [...matches].map(([, path = ""]) => ({ file: relative(SRC, file), target: join(file, "..", path) }));
  });
}

describe("the direction of imports", () => {
  for (const [folder, forbidden] of Object.entries(FORBIDDEN)) {
    it(`never leads from ${folder} to ${forbidden.join(" or ")}`, () => {
      const imports = importsIn(folder);
      assert.ok(imports.length > 0);
      const wrong = imports.filter(({ target }) => forbidden.some((other) => target.startsWith(join(SRC, other, sep))));
      assert.deepEqual(wrong, []);
    });
  }
});

const REDIS = join("systems", "redis");

/** The lower levels of Redis, from the bottom. Every other folder is a feature, and the top files assemble those. */
const REDIS_LEVELS = [["commands"], ["allowed", "client", "permits", "replicas"], ["keys"], ["values"]];

/** The features that build on others. Each comes after those that it imports, so they form no cycle. */
const REDIS_FEATURES_BUILD_ON: Record<string, string[]> = {
  reports: ["channels"],
  tree: ["channels"],
  changes: ["documents"],
  search: ["documents", "tree"],
  entries: ["search"],
  "command-files": ["transfer"],
  profiler: ["channels", "command-files"],
  edits: ["channels", "command-files", "documents", "lag", "transfer", "tree"],
  console: ["command-files", "edits", "tree"],
};

describe("the levels of Redis", () => {
  const lower = REDIS_LEVELS.flat();
  const folders = readdirSync(join(SRC, REDIS)).filter((name) => !name.endsWith(".ts"));

  for (const folder of folders) {
    it(`keep the imports of ${folder} from leading upwards or sideways`, () => {
      const level = REDIS_LEVELS.findIndex((names) => names.includes(folder));
      const below = level < 0 ? lower : REDIS_LEVELS.slice(0, level + 1).flat();
      const imported = importsIn(join(REDIS, folder)).map(
        ({ target }) => relative(join(SRC, REDIS), target).split(sep)[0],
      );
      const others = [...new Set(imported)].filter((name = "") => ![...below, folder, ".."].includes(name));
      assert.deepEqual(others.sort(), REDIS_FEATURES_BUILD_ON[folder] ?? []);
    });
  }

  it("have no cycle between features", () => {
    const order = Object.keys(REDIS_FEATURES_BUILD_ON);
    for (const [feature, bases] of Object.entries(REDIS_FEATURES_BUILD_ON))
      for (const base of bases) assert.ok(order.indexOf(base) < order.indexOf(feature), `${feature} imports ${base}`);
  });
});
