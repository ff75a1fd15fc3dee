// Bundling strips license comments, so the licenses of bundled packages are shipped in one file.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const PACKAGE_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;
/** Apache-2.0 requires passing on a NOTICE file as well. */
const LEGAL_FILE = /^(licen[cs]e|copying|notice)/i;
/** The licenses of packages that are published without one. */
const LICENSES = fileURLToPath(new URL("licenses", import.meta.url));
/** CC BY asks for the creator, the source and any changes, which its license file does not name. */
const CREDITS = {
  "@vscode/codicons": [
    "Codicons, copyright Microsoft Corporation and contributors: https://github.com/microsoft/vscode-codicons",
    "A selection is included, with rounded coordinates, under https://creativecommons.org/licenses/by/4.0/",
  ],
};

/**
 * Writes dist/ThirdPartyNotices.txt for the packages that have code in a bundle.
 * @param {string} top the working directory of the builds
 * @param {readonly string[]} files the sources in all bundles
 */
export function writeNotices(top, files) {
  const folders = files.flatMap((file) => PACKAGE_FOLDER.exec(resolve(top, file).replaceAll("\\", "/"))?.[0] ?? []);
  const notices = [...new Set(folders)].map(buildNotice).sort();
  const sections = ["Cluster Observer includes the following packages.", ...notices];
  writeFileSync(join(top, "dist/ThirdPartyNotices.txt"), `${sections.join(`\n\n${"=".repeat(80)}\n`)}\n`);
}

/** @param {string} folder */
function buildNotice(folder) {
  const read = (file) => readFileSync(resolve(folder, file), "utf8").trim();
  const { name, version, license } = JSON.parse(read("package.json"));
  const files = readdirSync(folder).filter((file) => LEGAL_FILE.test(file));
  const copy = join(LICENSES, `${name.replace("/", "+")}.txt`);
  if (!files.length && existsSync(copy)) files.push(copy);
  if (!files.length) throw new Error(`${name} ${version} is bundled, but has no license file in ${folder}.`);
  return [
    `${name} ${version}${license ? ` (${license})` : ""}`,
    ...(CREDITS[name] ?? []),
    ...files.sort().map(read),
  ].join("\n\n");
}
