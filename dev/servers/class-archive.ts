// Java's class data sharing for a test run. A server spends much of its start on loading classes from jars, so the first
// JVMs of a library record their classes, and the later ones map an archive of them. That saves about a quarter of the
// processor time for a start with the example data, measured side by side.
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { countedJava } from "./java";
import { QUICK_JVM } from "./maven";

/** The environment variable with the folder for archives. Without it, nothing is recorded or archived. */
export const ARCHIVES_VARIABLE = "CLUSTER_OBSERVER_TEST_CLASSES";

/** The JVM options for a class path. Its first entry must be the jars of a library, because only a prefix is archived. */
export function classPathOptions(classPath: string): string[] {
  const library = locateLibrary(classPath);
  if (!library) return ["-cp", classPath];
  mkdirSync(library.lists, { recursive: true });
  const sharing = existsSync(library.archive)
    ? `-XX:SharedArchiveFile=${library.archive}`
    : `-XX:DumpLoadedClassList=${join(library.lists, randomUUID())}`;
  // The JVM would write its warnings into the output of a tool.
  return [sharing, "-Xlog:disable", "-Xlog:all=warning:stderr", "-cp", classPath];
}

/** Archives the classes that JVMs with this class path have loaded so far. */
export async function archiveClasses(classPath: string): Promise<void> {
  const library = locateLibrary(classPath);
  if (!library || existsSync(library.archive)) return;
  const { jars, lists, archive } = library;
  const [list, draft] = [`${archive}.list`, `${archive}.draft`];
  writeFileSync(list, mergeClassLists(readdirSync(lists).map((name) => readFileSync(join(lists, name), "utf8"))));
  const dump = ["-Xshare:dump", "-Xlog:disable", `-XX:SharedClassListFile=${list}`, `-XX:SharedArchiveFile=${draft}`];
  await promisify(execFile)(countedJava(), [...QUICK_JVM, ...dump, "-cp", jars]);
  renameSync(draft, archive);
}

/**
 * Joins the class lists of several JVMs. IDs are valid only within one list, so they are removed, with the classes of
 * custom loaders, which refer to them. The last line of a running JVM may be incomplete.
 */
export function mergeClassLists(lists: readonly string[]): string {
  const lines = lists.flatMap((list) => list.split("\n").slice(0, -1)).filter((line) => !line.includes(" source: "));
  return [...new Set(lines.map((line) => `${line.replace(/ id: \d+$/, "")}\n`))].join("");
}

function locateLibrary(classPath: string): { jars: string; lists: string; archive: string } | undefined {
  const folder = process.env[ARCHIVES_VARIABLE];
  if (!folder) return undefined;
  const [jars = ""] = classPath.split(delimiter);
  const lists = join(folder, basename(dirname(jars)));
  return { jars, lists, archive: `${lists}.jsa` };
}
