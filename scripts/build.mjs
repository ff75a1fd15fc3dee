// Builds the extension into dist/. `--production` minifies and leaves out the source maps; `--watch` builds on change.
import { existsSync, readdirSync, rmSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import * as esbuild from "esbuild";
import { writeNotices } from "./notices.mjs";

const top = join(dirname(fileURLToPath(import.meta.url)), "..");
const production = process.argv.includes("--production");

/**
 * What is loaded when it is first needed: a dynamic import of one of these files is a bundle of its own, dist/<name>.js.
 * Systems with their client libraries, the dialer, the set-up of profiles, the features with their panels, the table of data
 * files, the decoders of values, and the drafts of records with their encoders.
 */
const lazy = {
  ...Object.fromEntries(
    readdirSync(join(top, "src/systems"))
      .map((name) => [name, `src/systems/${name}/session.ts`])
      .filter(([, file]) => existsSync(join(top, file))),
  ),
  access: "src/connections/access.ts",
  "editor-access": "src/vscode/access/editor-access.ts",
  setup: "src/vscode/profiles/setup.ts",
  "data-view": "src/vscode/data/data-view.ts",
  decode: "src/decoders/decode.ts",
  "open-table": "src/decoders/open-table.ts",
  "packed-text": "src/observer/decoding/packed-text.ts",
  drafts: "src/vscode/drafts/drafts.ts",
  "record-document": "src/systems/kafka/edits/compose/record-document.ts",
  features: "src/vscode/panels/features.ts",
  monitors: "src/observer/monitors/monitors.ts",
  operations: "src/observer/operations/run.ts",
  "decode-operation": "src/observer/operations/decode.ts",
  "run-test": "src/connections/connection-test/run-test.ts",
};

/** What runs in a thread of its own. */
const threads = {
  "store-worker": "src/connections/tls/store-worker.ts",
  "sort-worker": "src/systems/kit/names/sort-worker.ts",
  "json-schema-worker": "src/decoders/encode/json-schema-worker.ts",
};

const loadLazily = {
  name: "load-lazily",
  setup(build) {
    const bundles = new Map(Object.entries(lazy).map(([name, file]) => [join(top, file), name]));
    build.onResolve({ filter: /^\./ }, ({ kind, resolveDir, path }) => {
      const name = kind === "dynamic-import" && bundles.get(`${resolve(resolveDir, path)}.ts`);
      return name ? { path: `./${name}.js`, external: true } : undefined;
    });
  },
};

/** webhdfs runs on our own transport: what it brings for its own is never called and stays out of the bundle. */
const neverCalled = join(top, "src/systems/hdfs/client/no-request.ts");
const alias = {
  request: neverCalled,
  "buffer-stream-reader": neverCalled,
  // Its main file is UMD, whose imports esbuild cannot follow.
  "jsonc-parser": "jsonc-parser/lib/esm/main.js",
};

const shared = {
  absWorkingDir: top,
  bundle: true,
  outdir: "dist",
  minify: production,
  sourcemap: production ? false : "linked",
  legalComments: "none",
  metafile: true,
};

const host = {
  ...shared,
  entryPoints: { extension: "src/extension.ts", observer: "src/standalone.ts", ...lazy, ...threads },
  platform: "node",
  format: "cjs",
  target: "node22",
  // jks-js requires node-rsa only on Node 10 and older.
  external: ["vscode", "node-rsa"],
  alias,
  plugins: [loadLazily],
  loader: { ".json": "json" },
};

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
  for (const bundle of [host, panel]) await (await esbuild.context(bundle)).watch();
} else {
  writeNotices(top, await Promise.all([host, panel].map((bundle) => esbuild.build(bundle))));
  if (production) {
    for (const file of readdirSync(join(top, "dist"))) {
      console.log(`dist/${file}: ${(statSync(join(top, "dist", file)).size / 1024).toFixed(1)} KB`);
    }
  }
}
