// Packs the built extension into cluster-observer.vsix, with its manual. Its source maps go to cluster-observer-maps/.
//
// The extension's page, in VS Code and on the Marketplace, shows only pictures and links with an https URL. vsce derives
// these from `repository`. Without one, the pages are packed without pictures and links. Either way, they point to
// “Open Manual”, and leave out the parts of the README that need a clone or consist of links.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix, resolve } from "node:path";
import { createVSIX, listFiles, PackageManager } from "@vscode/vsce";

const RELATIVE_PICTURE = /^!\[[^\]]*\]\((?!https:)[^)]+\)\n\n/gm;
const RELATIVE_LINK = /\[([^\]]+)\]\((?!https?:|#)([^)]+)\)/g;
const REPOSITORY_ONLY = /^<!-- repository only -->$.*?^<!-- end -->\n+/gms;
const CONTENTS = /^## Manual\n\n(?:\|.*\n)+\n/m;
/** Where the manual finds these files in the vsix. vsce renames them, and rewrites the two pages for the store. */
const PACKED_PATHS = { "README.md": "dist/manual.md", "CHANGELOG.md": "dist/changelog.md", LICENSE: "LICENSE.txt" };
const MANUAL_HINT = "> For the manual, with pictures, run **Cluster Observer: Open Manual** from the Command Palette.";

const { repository, version } = JSON.parse(readFileSync("package.json", "utf8"));
const copy = mkdtempSync(join(tmpdir(), "cluster-observer-package-"));
try {
  const files = await listFiles({ packageManager: PackageManager.None });
  for (const file of [".vscodeignore", ...files]) cpSync(file, join(copy, file));
  for (const page of files.filter((file) => file.endsWith(".md")))
    writeFileSync(join(copy, toPackedPath(page)), putContentsFirst(relink(page, files)));
  for (const page of ["README.md", "CHANGELOG.md"]) writeFileSync(join(copy, page), toStorePage(readPage(page)));
  const packagePath = resolve("cluster-observer.vsix");
  await createVSIX({ cwd: copy, packagePath, dependencies: false, allowMissingRepository: true });
} finally {
  rmSync(copy, { recursive: true, force: true });
}
const maps = join("cluster-observer-maps", version);
rmSync(maps, { recursive: true, force: true });
for (const file of readdirSync("dist").filter((name) => name.endsWith(".js.map")))
  cpSync(join("dist", file), join(maps, file));
if (repository === undefined) {
  console.log('Before publishing, set "repository" in package.json: the pictures and links of the README need it.');
}

/** @param {string} file */
function readPage(file) {
  return readFileSync(file, "utf8").replaceAll("\r\n", "\n");
}

/** @param {string} file */
function toPackedPath(file) {
  return PACKED_PATHS[file] ?? file;
}

/**
 * Returns a page with links that work in the vsix. A link to what is not packed, such as a source file, becomes text.
 * @param {string} page
 * @param {readonly string[]} files
 */
function relink(page, files) {
  return readPage(page).replace(RELATIVE_LINK, (_link, text, target) => {
    const [path, ...anchor] = target.split("#");
    const file = posix.join(posix.dirname(page), path);
    const packed = posix.relative(posix.dirname(toPackedPath(page)), toPackedPath(file));
    return files.includes(file) ? `[${text}](${[packed, ...anchor].join("#")})` : text;
  });
}

/**
 * Moves the README's table of contents below its title, since that is what a reader opens the manual for.
 * @param {string} page
 */
function putContentsFirst(page) {
  const [contents] = CONTENTS.exec(page) ?? [];
  return contents ? page.replace(contents, "").replace("\n\n", () => `\n\n${contents}## About\n\n`) : page;
}

/** @param {string} page */
function toStorePage(page) {
  const own = page.replace(REPOSITORY_ONLY, "").replace(/^## /m, `${MANUAL_HINT}\n\n$&`);
  return repository === undefined ? own.replace(RELATIVE_PICTURE, "").replace(RELATIVE_LINK, "$1") : own;
}
