// Gets the programs that this machine lacks, and puts them on the PATH of this process.
import { existsSync, rmSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { findConda, onPath, PROGRAMS } from "../programs.mjs";
import { execute, shellQuote, writeLaunchers } from "./commands.mjs";
import { installPackages, unpackPackages } from "./debian.mjs";

/** @typedef {import("../programs.mjs").Program} Program */

const FETCHED = resolve(
  process.env.CLUSTER_OBSERVER_PROGRAMS || fileURLToPath(new URL("../../.local/programs", import.meta.url)),
);
const IS_ROOT = process.getuid?.() === 0;

/** @param {Program} program */
const isMissing = (program) => program.look() !== undefined;

/**
 * Tries every source that this machine allows.
 * @param {readonly string[]} ids
 * @returns {Map<string, string>} for each program that is still missing, a line that says how to install it
 */
export function providePrograms(ids) {
  const wanted = PROGRAMS.filter(({ id }) => ids.includes(id));
  activateFetched(wanted);
  const missing = wanted.filter(isMissing);
  if (missing.length > 0 && IS_ROOT && onPath("apt-get")) {
    const packages = missing.flatMap(({ debian }) => debian);
    attempt(`Installing ${packages.join(" ")}`, () => installPackages(packages));
  }
  for (const program of missing) fetchProgram(program);
  return new Map(missing.filter(isMissing).map((program) => [program.id, advice(program)]));
}

/**
 * Like `providePrograms`, but throws one message that names all that are still missing.
 * @param {readonly string[]} ids
 */
export function requirePrograms(ids) {
  const problems = [...providePrograms(ids).values()];
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

/** Puts programs that were fetched earlier on PATH, unless the machine has its own. */
export function activateFetched(programs = PROGRAMS) {
  for (const program of programs) {
    const bin = join(FETCHED, program.id, "bin");
    if (!existsSync(bin) || !isMissing(program)) continue;
    process.env.PATH = [bin, process.env.PATH].filter(Boolean).join(delimiter);
    // It takes precedence over PATH.
    if (program.id === "java") delete process.env.JAVA_HOME;
  }
}

/** @param {Program} program */
function fetchProgram(program) {
  const { id, name, debian, unpacked, conda } = program;
  const folder = join(FETCHED, id);
  // The launchers are shell scripts.
  const client = process.platform !== "win32" && findConda();
  const sources = {
    "Debian packages": unpacked && onPath("apt-get") && (() => unpackPackages(folder, debian, unpacked)),
    "conda-forge": conda && client && (() => createEnvironment(client, folder, conda)),
  };
  for (const [source, get] of Object.entries(sources)) {
    if (!get || !isMissing(program)) continue;
    rmSync(folder, { recursive: true, force: true });
    attempt(`Fetching ${name} from ${source}`, get);
    activateFetched([program]);
  }
}

/**
 * @param {string} client
 * @param {string} folder
 * @param {NonNullable<Program["conda"]>} conda
 */
function createEnvironment(client, folder, { spec, commands }) {
  const prefix = join(folder, "root");
  execute(client, ["create", "-y", "-q", "-p", prefix, "--override-channels", "-c", "conda-forge", spec]);
  const bin = join(prefix, "bin");
  const paths = commands.map((command) => join(bin, command));
  writeLaunchers(folder, paths, [`PATH="$PATH":${shellQuote(bin)}`]);
}

/**
 * A failure is only printed, because another source may have the program.
 * @param {string} title
 * @param {() => void} step
 */
function attempt(title, step) {
  console.error(title);
  try {
    step();
  } catch (error) {
    console.error(`  ${error instanceof Error ? error.message : error}`);
  }
}

/** @param {Program} program */
function advice({ name, look, debian, brew, conda }) {
  const problem = look();
  const wouldFetch = conda && process.platform !== "win32" && !findConda();
  const alternative = wouldFetch ? " It is fetched without root if micromamba or conda is on the PATH." : "";
  const missing = `Missing: ${name}${problem && ` (${problem})`}.${alternative}`;
  if (onPath("apt-get")) return `${missing} Install with: ${IS_ROOT ? "" : "sudo "}apt-get install ${debian.join(" ")}`;
  if (onPath("brew")) return `${missing} Install with: brew install ${brew}`;
  return `${missing} Install it with your package manager (Debian: ${debian.join(" ")}).`;
}
