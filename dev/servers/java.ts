import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { promisify } from "node:util";
import { findOlderJava, java } from "../../scripts/programs.mjs";
import { fetchLibrary, QUICK_JVM } from "./maven";
import { tally } from "./tally";

const run = promisify(execFile);

/** The compiler as a library, for machines with only a Java runtime. */
const COMPILER = { name: "ecj-3.40.0", artifacts: ["org.eclipse.jdt:ecj:3.40.0"] } as const;

/** The command that runs Java. Call it once for each JVM, because the test runner counts the calls. */
export function countedJava(command = java()): string {
  // The file of the caller tells which kind of JVM it is.
  tally("jvm", /([^\\/]+)\.[jt]s:\d/.exec(new Error().stack?.split("\n")[2] ?? "")?.[1]);
  return command;
}

/** Before 3.4, Hadoop finds its user through the security manager. Undefined stands for the default Java. */
export const chooseJava = (args: readonly string[]): string | undefined =>
  args.some((arg) => /hadoop-3\.[0-3]\./.test(arg)) ? findOlderJava() : undefined;

export interface JavaSources {
  /** the first part of the name of the folder with the classes */
  readonly name: string;
  /** the folder whose .java files are compiled */
  readonly folder: string;
  /** folders with the jars that are needed */
  readonly jars: readonly string[];
}

/** Compiles into `<libs>/<name>-<fingerprint of the sources>`, if that folder does not exist yet. Returns it. */
export async function compileJava(libs: string, { name, folder, jars }: JavaSources): Promise<string> {
  const inFolder = (at: string, ending: string) =>
    readdirSync(at)
      .filter((file) => file.endsWith(ending))
      .sort()
      .map((file) => join(at, file));
  const sources = inFolder(folder, ".java");
  const state = createHash("sha256");
  for (const source of sources) state.update(readFileSync(source));
  const target = resolve(libs, `${name}-${state.digest("hex").slice(0, 12)}`);
  if (existsSync(target)) return target;
  const [compiler = ""] = inFolder(await fetchLibrary(libs, COMPILER), ".jar");
  const draft = `${target}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  try {
    const classPath = jars.flatMap((at) => inFolder(at, ".jar")).join(delimiter);
    await run(countedJava(), [
      ...QUICK_JVM,
      "-jar",
      compiler,
      "-17",
      "-nowarn",
      "-proc:none",
      "-cp",
      classPath,
      "-d",
      draft,
      ...sources,
    ]);
    renameSync(draft, target);
  } catch (error) {
    if (!existsSync(target)) throw new Error(`${name} does not compile: ${(error as { stderr?: string }).stderr}`);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return target;
}

/** A value for a properties file, which Java reads as Latin-1 and in which `\` is an escape character. */
export const escapeProperty = (value: string): string =>
  value
    .replaceAll("\\", "/")
    .replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
