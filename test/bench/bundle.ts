import { basename, join } from "node:path";
import { build } from "esbuild";

const TOP = join(__dirname, "..", "..");

/** Bundles a program as the extension is bundled, and returns its path: modules that are loaded one by one run slower. */
export async function bundle(program: string, dir: string): Promise<string> {
  await build({
    entryPoints: [join(TOP, program), join(TOP, "src/systems/kit/names/sort-worker.ts")],
    entryNames: "[name]",
    outdir: dir,
    outExtension: { ".js": ".cjs" },
    bundle: true,
    // webhdfs never calls them here, and the second is not valid in strict mode.
    external: ["request", "buffer-stream-reader"],
    minify: true,
    platform: "node",
    format: "cjs",
    logLevel: "warning",
  });
  return join(dir, `${basename(program, ".ts")}.cjs`);
}
