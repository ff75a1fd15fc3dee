// Reads the icons of the webviews from @vscode/codicons. A page contains its bundle, so the whole font would add 170 KB
// to each page.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

export const CODICONS_PACKAGE = require.resolve("@vscode/codicons/package.json");

/** The value of `CODICONS` in src/webview/shared/icons.tsx. Throws if a listed name is no codicon. */
export function readCodicons() {
  const { names, aliases } = require("../src/webview/shared/icons.json");
  return Object.fromEntries([...names, ...Object.keys(aliases)].map((name) => [name, readIcon(aliases[name] ?? name)]));
}

/** @param {string} name */
function readIcon(name) {
  const svg = readFileSync(require.resolve(`@vscode/codicons/src/icons/${name}.svg`), "utf8");
  const paths = svg.match(/<path [^>]*>/g).map((path) => ({
    // A hundredth of a pixel is exact enough, and saves a third of the size.
    d: readAttribute(path, "d").replace(/\d+\.\d+(?:e-\d+)?/g, (number) => `${Number(Number(number).toFixed(2))}`),
    "fill-rule": readAttribute(path, "fill-rule"),
  }));
  return { viewBox: readAttribute(svg, "viewBox"), paths };
}

const readAttribute = (element, name) => new RegExp(` ${name}="([^"]*)"`).exec(element)?.[1];
