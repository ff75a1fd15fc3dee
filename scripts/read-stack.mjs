// Prints a pasted report, log or stack with source lines in the place of those of the packaged build.
// Usage: node scripts/read-stack.mjs [FOLDER] < report.txt
// The default folder is the one in which `npm run package` has kept the maps of the version that the text names.
import { existsSync, readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const top = fileURLToPath(new URL("..", import.meta.url));
const pasted = readFileSync(0, "utf8");
const version =
  /Cluster Observer (\d+\.\d+\.\d+)/.exec(pasted)?.[1] ??
  JSON.parse(readFileSync(join(top, "package.json"), "utf8")).version;
const folder = process.argv[2] ?? join(top, "cluster-observer-maps", version);
if (!existsSync(folder)) {
  console.error(`${folder} does not exist. Check out version ${version}, and run npm ci && npm run package.`);
  process.exit(1);
}

/** @type {Map<string, SourceMap | undefined>} */
const maps = new Map();

/** @param {string} file */
function loadMap(file) {
  const path = join(folder, `${file}.map`);
  if (!maps.has(file)) {
    maps.set(file, existsSync(path) ? new SourceMap(JSON.parse(readFileSync(path, "utf8"))) : undefined);
    if (!maps.get(file))
      console.error(`${folder} has no map of ${file}, so the text may be from another build, and its lines wrong.`);
  }
  return maps.get(file);
}

process.stdout.write(
  pasted.replace(/[^\s(]*\bdist[\\/]([\w.-]+\.js):(\d+):(\d+)/g, (place, file, line, column) => {
    const origin = loadMap(file)?.findOrigin(Number(line), Number(column));
    return origin && "fileName" in origin ? `${origin.fileName.replace(/^(\.\.\/)+/, "")}:${origin.lineNumber}` : place;
  }),
);
