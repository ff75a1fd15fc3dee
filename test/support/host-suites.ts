import { readFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import * as esbuild from "esbuild";

/** Server launchers find their Java and Python sources relative to their own file. */
const keepDirname: esbuild.Plugin = {
  name: "keep-dirname",
  setup: (build) =>
    build.onLoad({ filter: /\.ts$/ }, async ({ path }) => ({
      contents: (await readFile(path, "utf8")).replaceAll("__dirname", JSON.stringify(dirname(path))),
      loader: "ts",
    })),
};

/**
 * Bundles test files into one CommonJS module that exports `run()`, as `extensionTestsPath` expects.
 * Mocha stays outside the bundle. Returns the path of the module.
 */
export async function buildHostSuites(suites: readonly string[]): Promise<string> {
  const paths = suites.map((file) => JSON.stringify(resolve(file)));
  const loaders = paths.map((path) => `${path}: () => require(${path})`).join(",\n");
  const outfile = resolve("out/host/suite.js");
  await esbuild.build({
    stdin: {
      contents: `import { runMocha } from "./test/support/host-mocha";
export const run = () => runMocha({ ${loaders} });`,
      resolveDir: resolve("."),
      loader: "ts",
    },
    bundle: true,
    plugins: [keepDirname],
    outfile,
    platform: "node",
    format: "cjs",
    target: "node22",
    packages: "external",
    external: ["vscode"],
    sourcemap: "inline",
    logLevel: "warning",
  });
  return join("out", "host", "suite.js");
}
