// Builds the extension into dist/. `--no-maps` leaves out the source maps, `--production` also minifies, and `--watch`
// builds on change.
import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import * as esbuild from "esbuild";
import { linkChunks } from "./link-chunks.mjs";
import { writeNotices } from "./notices.mjs";

const top = join(dirname(fileURLToPath(import.meta.url)), "..");
const production = process.argv.includes("--production");
const hasMaps = !production && !process.argv.includes("--no-maps");

/** The entry points share one copy of every module. The target of a dynamic import is loaded on first use. */
const entryPoints = { extension: "src/extension.ts", observer: "src/standalone.ts", cli: "src/cli.ts" };

/** Worker threads share no memory with the extension, so each is a bundle of its own. */
const threads = {
  "store-worker": "src/connections/tls/store-worker.ts",
  "sort-worker": "src/systems/kit/names/sort-worker.ts",
  "json-schema-worker": "src/decoders/encode/json-schema-worker.ts",
};

/** webhdfs runs on our own transport: what it brings for its own is never called and stays out of the bundle. */
const neverCalled = join(top, "src/systems/hdfs/client/no-request.ts");
const alias = {
  request: neverCalled,
  "buffer-stream-reader": neverCalled,
  // Its main file is UMD, whose imports esbuild cannot follow.
  "jsonc-parser": "jsonc-parser/lib/esm/main.js",
};

/** seek-bzip calls `new Buffer(size)`, for which Node prints a warning once the code is outside node_modules. */
const allocateBuffers = {
  name: "allocate-buffers",
  setup: (build) =>
    build.onLoad({ filter: /seek-bzip[\\/]lib[\\/].*\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replaceAll("new Buffer(", "Buffer.alloc("),
    })),
};

const shared = {
  absWorkingDir: top,
  bundle: true,
  outdir: "dist",
  minify: production,
  sourcemap: hasMaps && "linked",
  legalComments: "none",
  metafile: true,
};

const node = { ...shared, platform: "node", format: "cjs", target: "node22" };

// jks-js requires node-rsa only on Node 10 and older.
const libraries = { external: ["vscode", "node-rsa"], alias };

/** Its chunks stay in memory: `linkChunks` writes the files. */
const host = {
  ...node,
  ...libraries,
  entryPoints: Object.values(entryPoints),
  format: "esm",
  splitting: true,
  entryNames: "[name]-[hash]",
  outExtension: { ".js": ".mjs" },
  write: false,
  minify: false,
  sourcemap: hasMaps && "inline",
  plugins: [
    allocateBuffers,
    {
      name: "link-chunks",
      setup: (build) =>
        build.onEnd(async (split) => {
          if (split.errors.length === 0) await linkChunks(split, node, entryPoints);
        }),
    },
  ],
};

const workers = { ...node, ...libraries, entryPoints: threads };

/** What runs in webviews: dist/panel.js and, from the style sheets that it imports, dist/panel.css; the same for data files. */
const panel = {
  ...shared,
  entryPoints: { panel: "src/webview/panel/main.tsx", data: "src/webview/data/main.tsx" },
  platform: "browser",
  format: "iife",
  target: ["es2022", "chrome134", "firefox135", "safari18"],
  jsx: "automatic",
  jsxImportSource: "preact",
  tsconfigRaw: {},
};

rmSync(join(top, "dist"), { recursive: true, force: true });
if (process.argv.includes("--watch")) {
  for (const bundle of [host, workers, panel]) await (await esbuild.context(bundle)).watch();
} else {
  writeNotices(top, await Promise.all([host, workers, panel].map((bundle) => esbuild.build(bundle))));
  if (production) {
    for (const file of readdirSync(join(top, "dist"))) {
      console.log(`dist/${file}: ${(statSync(join(top, "dist", file)).size / 1024).toFixed(1)} KB`);
    }
  }
}
