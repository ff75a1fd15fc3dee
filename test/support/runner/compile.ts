import { build } from "esbuild";
import mochaOptions from "../../../.mocharc.json";
import { filesEnding } from "../files";

/** The variable that tells load-compiled.cjs the folder with the compiled files. */
export const COMPILED_VARIABLE = "CLUSTER_OBSERVER_TEST_COMPILED";

/** The arguments of Node that run Mocha on the compiled files, with the options of .mocharc.json except tsx. */
export const MOCHA: readonly string[] = [
  "--require=./test/support/runner/load-compiled.cjs",
  "node_modules/mocha/bin/mocha.js",
  "--no-config",
  "--forbid-only",
  "--reporter=test/support/counting-reporter.cjs",
  `--timeout=${mochaOptions.timeout}`,
  ...mochaOptions.require.map((file) => `--require=${file}`),
];

/** Compiles each file by itself, once for all processes of a run. With tsx, each spends up to 5 seconds on loading. */
export async function compileSources(outdir: string, folders = ["src", "test", "dev", "scripts"]): Promise<void> {
  await build({
    entryPoints: folders.flatMap((folder) => [".ts", ".tsx"].flatMap((ending) => filesEnding(folder, ending))),
    outbase: ".",
    outdir,
    format: "cjs",
    target: "node22",
    sourcemap: "external",
    sourcesContent: false,
    // Only `require` finds the compiled files.
    supported: { "dynamic-import": false },
    logLevel: "error",
  });
}
