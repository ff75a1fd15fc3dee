// Loads TypeScript from the output of compile.ts. A module keeps its source's path, so `__dirname` and worker threads
// work as usual.
const { existsSync, readFileSync } = require("node:fs");
const { SourceMap } = require("node:module");
const { join, relative } = require("node:path");

const REPOSITORY = join(__dirname, "..", "..", "..");
const COMPILED = process.env.CLUSTER_OBSERVER_TEST_COMPILED;
/** The path, line and column of a frame in a stack trace. */
const FRAME = /(?<=\(|at )((?:[A-Z]:)?[^():\n]+\.tsx?):(\d+):(\d+)/g;

const toCompiledPath = (file) => join(COMPILED, relative(REPOSITORY, file)).replace(/\.tsx?$/, ".js");

function loadCompiled(module, file) {
  module._compile(readFileSync(toCompiledPath(file), "utf8"), file, "commonjs");
  // esbuild exports through getters, which slow down every call between modules. No module reassigns an export.
  module.exports = Object.defineProperty({ ...module.exports }, "__esModule", { value: true });
}

/** Gives a stack trace the lines of the sources. Node's own source maps would be parsed for every loaded module. */
exports.mapStack = (stack) =>
  stack.replace(FRAME, (frame, file, line, column) => {
    const map = `${toCompiledPath(file.replace(/^async /, ""))}.map`;
    if (!existsSync(map)) return frame;
    const origin = new SourceMap(JSON.parse(readFileSync(map, "utf8"))).findOrigin(Number(line), Number(column));
    return origin.lineNumber ? `${file}:${origin.lineNumber}:${origin.columnNumber}` : frame;
  });

require.extensions[".ts"] = loadCompiled;
require.extensions[".tsx"] = loadCompiled;
