// Builds the extension into dist/. `--no-maps` leaves out the source maps, and `--watch` builds on change. `--production`
// minifies, and writes maps that no file refers to: `npm run package` keeps them beside the vsix.
import { readdirSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import * as esbuild from "esbuild";
import * as rolldown from "rolldown";
import { assembleKernels, watchKernels } from "./assemble.mjs";
import { configureHost } from "./build-host.mjs";
import { watchBundles } from "./build-watch.mjs";
import { CODICONS_PACKAGE, readCodicons } from "./codicons.mjs";
import { writeNotices } from "./notices.mjs";

const top = join(dirname(fileURLToPath(import.meta.url)), "..");
const production = process.argv.includes("--production");
const hasMaps = !production && !process.argv.includes("--no-maps");

/** Worker threads share no memory with the extension, so each is a bundle of its own. */
const threads = {
  "store-worker": "src/connections/tls/store-worker.ts",
  "sort-worker": "src/systems/kit/names/sort-worker.ts",
  "json-schema-worker": "src/decoders/encode/json-schema-worker.ts",
};

/** webhdfs runs on our own transport: what it brings for its own is never called and stays out of the bundle. */
const neverCalled = join(top, "scripts/no-request/index.js");
const alias = {
  request: neverCalled,
  "buffer-stream-reader": neverCalled,
  // Its main file is UMD, whose imports a bundler cannot follow.
  "jsonc-parser": "jsonc-parser/lib/esm/main.js",
};

const shared = {
  absWorkingDir: top,
  bundle: true,
  outdir: "dist",
  minify: production,
  sourcemap: production ? "external" : hasMaps && "linked",
  legalComments: "none",
  metafile: true,
};

const node = { ...shared, platform: "node", format: "cjs", target: "node22" };

// jks-js requires node-rsa only on Node 10 and older.
const libraries = { external: ["vscode", "node-rsa"], alias };

const host = configureHost(top, { ...libraries, minify: production, sourcemap: production ? "hidden" : hasMaps });

const workers = { ...node, ...libraries, entryPoints: threads };

/** What runs in webviews: dist/panel.js and, from the style sheets that it imports, dist/panel.css; the same for data files. */
const panel = {
  ...shared,
  entryPoints: { panel: "src/webview/panel/main.tsx", data: "src/webview/data/main.tsx" },
  // A page contains its bundle, and can load no other file.
  sourcemap: production ? "external" : hasMaps && "inline",
  platform: "browser",
  format: "iife",
  target: ["es2022", "chrome134", "firefox135", "safari18"],
  define: { CODICONS: JSON.stringify(readCodicons()) },
  jsx: "automatic",
  jsxImportSource: "preact",
  tsconfigRaw: {},
};

await assembleKernels();
rmSync(join(top, "dist"), { recursive: true, force: true });
if (process.argv.includes("--watch")) {
  watchKernels();
  await watchBundles(top, host, [workers, panel]);
} else {
  const [{ output }, ...others] = await Promise.all([
    rolldown.build(host),
    esbuild.build(workers),
    esbuild.build(panel),
  ]);
  writeNotices(top, [
    CODICONS_PACKAGE,
    ...output.flatMap(({ moduleIds = [] }) => moduleIds),
    ...others.flatMap(({ metafile }) => Object.values(metafile.outputs)).flatMap(({ inputs }) => Object.keys(inputs)),
  ]);
  if (production) {
    for (const file of readdirSync(join(top, "dist")).filter((name) => !name.endsWith(".map"))) {
      console.log(`dist/${file}: ${(statSync(join(top, "dist", file)).size / 1024).toFixed(1)} KB`);
    }
  }
}
