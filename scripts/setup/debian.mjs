// Gets Debian packages: installed by root, or unpacked into a folder by any user.
import { spawnSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { onPath } from "../programs.mjs";
import { attempt, execute, shellQuote, writeLaunchers } from "./commands.mjs";
import { encodeTrustStore, readTrustedCertificates } from "./trust-store.mjs";

/** @typedef {import("../programs.mjs").Program} Program */

const INSTALL = ["install", "-y", "-qq", "--no-install-recommends"];
const OS_RELEASE = "/etc/os-release";
const KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";

/**
 * The packages of a program; undefined if this machine has no apt, or is known to lack them.
 * @param {Program} program
 */
export function listDebianPackages({ debian, ubuntuAdvice }) {
  const isUbuntu = existsSync(OS_RELEASE) && /^ID(_LIKE)?=.*\bubuntu\b/m.test(readFileSync(OS_RELEASE, "utf8"));
  return onPath("apt-get") && !(ubuntuAdvice && isUbuntu) ? debian : undefined;
}

/**
 * Replaces each `a|b` by the first of them that apt can download, or else by the last.
 * @param {readonly string[]} packages
 * @param {readonly string[]} options of apt
 */
export function choosePackages(packages, options = []) {
  const isListed = (name) => spawnSync("apt-cache", [...options, "madison", name]).stdout?.length > 0;
  return packages.flatMap(
    (names) => names.split("|").find((name, index, all) => index === all.length - 1 || isListed(name)) ?? [],
  );
}

/**
 * Installs packages without starting their services.
 * @param {readonly string[]} packages
 */
export function installPackages(packages) {
  const policy = "/usr/sbin/policy-rc.d";
  execute("apt-get", ["update", "-qq"]);
  const isOurs = !existsSync(policy);
  // Without a handler, Ctrl-C would leave the file, and no package could start its service again.
  const defer = () => {};
  process.on("SIGINT", defer);
  if (isOurs) writeFileSync(policy, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
  try {
    execute("apt-get", [...INSTALL, ...choosePackages(packages)]);
  } finally {
    if (isOurs) rmSync(policy);
    process.off("SIGINT", defer);
  }
}

/**
 * Unpacks a program's packages, with the dependencies that this machine lacks, and creates launchers in `<folder>/bin`.
 * @param {string} folder
 * @param {Program} program
 * @param {string} apt the folder for apt's package lists, which are downloaded if it does not exist
 */
export function unpackPackages(folder, program, apt) {
  const [archives, root] = [join(folder, "archives"), join(folder, "root")];
  const options = prepareApt(apt);
  mkdirSync(archives, { recursive: true });
  execute("apt-get", [...options, "download", "-qq", ...selectPackages(program, options)], archives);
  for (const name of readdirSync(archives)) execute("dpkg-deb", ["--extract", join(archives, name), root]);
  rmSync(archives, { recursive: true });
  // Java's list of certificate authorities is in no package: an install script creates it.
  const store = join(root, "etc/ssl/certs/java/cacerts");
  if (program.id === "java") {
    mkdirSync(dirname(store), { recursive: true });
    writeFileSync(store, encodeTrustStore(readTrustedCertificates()));
  }
  const files = listFiles(root);
  for (const file of files) if (lstatSync(file).isSymbolicLink()) redirectLink(root, file);
  // A machine without a desktop has no font configuration, and Chromium does not run without a font.
  const fonts = join(folder, "fonts.conf");
  writeFileSync(fonts, FONTS);
  writeLaunchers(
    folder,
    (program.unpacked ?? []).map((command) => findCommand(root, command)),
    [`LD_LIBRARY_PATH=${shellQuote(libraryFolders(files).join(":"))}`, `FONTCONFIG_FILE=${shellQuote(fonts)}`],
  );
}

/**
 * Unpacks packages of another release of Debian, without their dependencies. They come from the mirror that this machine
 * uses, and apt verifies their signatures.
 * @param {string} folder
 * @param {string} release
 * @param {readonly string[]} packages
 */
export function unpackFromRelease(folder, release, packages) {
  const work = join(folder, "apt");
  const mirrors = execute("apt-get", ["indextargets", "--no-release-info", "--format", "$(REPO_URI)"]);
  const mirror = /^\S+\/debian\/?$/m.exec(mirrors)?.[0];
  if (!mirror) throw new Error(`${packages.join(", ")} cannot be downloaded: apt has no mirror of Debian.`);
  mkdirSync(work, { recursive: true });
  writeFileSync(join(work, "sources.list"), `deb [signed-by=${KEYRING}] ${mirror} ${release} main\n`);
  const sources = [`Dir::Etc::SourceList=${join(work, "sources.list")}`, "Dir::Etc::SourceParts=-"];
  execute("apt-get", [...prepareApt(join(work, "state"), sources), "download", "-qq", ...packages], work);
  for (const name of readdirSync(work))
    if (name.endsWith(".deb")) execute("dpkg-deb", ["--extract", join(work, name), folder]);
  rmSync(work, { recursive: true });
}

const FONTS = `<fontconfig>
  <include ignore_missing="yes">/etc/fonts/fonts.conf</include>
  <dir prefix="relative">root/usr/share/fonts</dir>
  <cachedir prefix="xdg">fontconfig</cachedir>
</fontconfig>
`;

/**
 * Returns the options with which apt keeps its lists and cache in `folder`, and so needs no root. It still verifies signatures.
 * @param {string} folder
 * @param {readonly string[]} more further settings
 */
function prepareApt(folder, more = []) {
  const lists = join(folder, "lists");
  const settings = [
    `Dir::State::Lists=${lists}`,
    `Dir::Cache=${folder}`,
    // Container images turn this cache off, and each call would then parse the lists again.
    "Dir::Cache::srcpkgcache=srcpkgcache.bin",
    "Acquire::Languages=none",
    "Debug::NoLocking=1",
    ...more,
  ];
  const options = settings.flatMap((setting) => ["-o", setting]);
  if (existsSync(folder)) return options;
  for (const path of [lists, join(folder, "archives")]) mkdirSync(join(path, "partial"), { recursive: true });
  // One broken repository, or a hook that needs root, fails the update although the other lists have arrived.
  attempt("Reading apt's package lists", () => execute("apt-get", [...options, "update", "-qq"]));
  return options;
}

/**
 * The names of the packages to unpack.
 * @param {Program} program
 * @param {readonly string[]} options of apt
 */
function selectPackages({ debian, bundled, omitted }, options) {
  const install = [...options, ...INSTALL, "--simulate", "--reinstall", ...choosePackages(debian, options)];
  const simulate = (...more) => execute("apt-get", [...install, ...more]).match(/(?<=^Inst )\S+/gm) ?? [];
  // With an empty status file, apt lists the installed dependencies too.
  const own = bundled ? simulate("-o", "Dir::State::status=/dev/null").filter((name) => bundled.test(name)) : [];
  return [...new Set([...simulate(), ...own])].filter((name) => !omitted?.test(name));
}

/**
 * All files and links below a folder. Links are not followed, because they may lead out of it.
 * @param {string} folder
 * @returns {string[]}
 */
function listFiles(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? listFiles(join(folder, entry.name)) : join(folder, entry.name),
  );
}

/**
 * Points a link at the unpacked copy of its target, or else at the machine's. Java and Maven link to their settings in /etc.
 * @param {string} root
 * @param {string} link
 */
function redirectLink(root, link) {
  const installed = resolve("/", relative(root, dirname(link)), readlinkSync(link));
  const unpacked = join(root, installed);
  const isOnlyInstalled = existsSync(installed) && !lstatSync(unpacked, { throwIfNoEntry: false });
  unlinkSync(link);
  symlinkSync(isOnlyInstalled ? installed : unpacked, link);
}

/**
 * @param {string} root
 * @param {string} pattern a path below `root`, in which one folder may be `*`
 */
function findCommand(root, pattern) {
  const [start = "", end] = pattern.split("*");
  const base = join(root, start);
  const found = (end ? readdirSync(base).map((name) => join(base, name, end)) : [base]).find(existsSync);
  if (!found) throw new Error(`The packages do not contain ${pattern}.`);
  return found;
}

/**
 * Java finds its own libraries, and would load the wrong one of its virtual machines if they were listed.
 * @param {readonly string[]} files
 */
function libraryFolders(files) {
  const libraries = files.filter((file) => /\/lib[^/]*\.so\b[^/]*$/.test(file) && !file.includes("/usr/lib/jvm/"));
  return [...new Set(libraries.map(dirname))];
}
