// Chooses the tests for `npm test -- changed`. It goes by folders, because nearly every test imports nearly all of the
// source through the list of systems. It can therefore miss a test, and does not replace the whole run.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { posix, sep } from "node:path";
import { filesEnding } from "../files";
import type { TestSet } from "./declaration";

/** The environment variable with the commit to compare with. */
const BASE_VARIABLE = "CLUSTER_OBSERVER_TEST_BASE";

/** Tests outside the mirrored folders, and the changed paths that select them. */
const SUITES: Readonly<Record<string, RegExp>> = {
  "test/faults/": /^src\/(connections|systems\/\w+\/client)\//,
  "test/losses/": /^src\/.*\/(transfer|checkpoints|undo)\//,
  "test/shortcuts/": /^src\/.*\/(search|query|count|tables)\b/,
  "test/scenarios/search/": /^src\/.*\/(search|query)\b/,
  "test/safety/": /^src\/.*\/(allowed\.ts|permits\/)/,
  "test/options/": /^src\/(cli|observer\/operations)\//,
  "test/upgrades/": /^(package\.json|src\/(api\.ts|connections\/stored\.ts|(cli|agents|observer\/operations)\/))/,
  "test/host/": /^src\/(vscode\/|extension\.ts|api\.ts)/,
  "test/webview/": /^src\/webview\/.*\.css$/,
  "test/dev/": /^dev\//,
};

interface TestPath {
  readonly path: string;
  readonly set: TestSet;
}

/** The paths that each file of `test/` and `dev/` imports, without their extensions. */
export type Imports = ReadonlyMap<string, readonly string[]>;

/** The files that differ from the base, including uncommitted and new ones. A moved file has both of its paths. */
export function listChangedPaths(cwd = ".", base = process.env[BASE_VARIABLE]): string[] {
  const git = (...args: string[]) => execFileSync("git", args, { cwd, encoding: "utf8", stdio: "pipe" });
  const findBase = (name: string) => {
    try {
      return git("merge-base", "HEAD", name).trim();
    } catch {
      return undefined;
    }
  };
  const commit = base ? findBase(base) : (findBase("origin/main") ?? findBase("main"));
  if (!commit)
    throw new Error(`git cannot compare with ${base || "main"}. Set ${BASE_VARIABLE} to a branch or commit.`);
  const tracked = git("diff", "--name-only", "--no-renames", "-z", commit);
  return `${tracked}${git("ls-files", "--others", "--exclude-standard", "-z")}`.split("\0").filter(Boolean);
}

export function readImports(): Imports {
  const paths = ["test", "dev"].flatMap((folder) => filesEnding(folder, ".ts")).map((one) => one.replaceAll(sep, "/"));
  const listImports = (path: string) =>
    [...readFileSync(path, "utf8").matchAll(/(?:from |import[ (])"(\.[^"]+)"/g)].map(([, name = ""]) =>
      removeExtension(posix.join(posix.dirname(path), name)),
    );
  return new Map(paths.map((path) => [path, listImports(path)]));
}

/** The tests of the changed paths. The quick ones at the top of `test/` check the whole repository, so they always run. */
export function selectChanged<T extends TestPath>(
  changed: readonly string[],
  all: readonly T[],
  imports: Imports,
): T[] {
  const importers = findImporters(changed, imports);
  const prefixes = changed.flatMap((path) => [
    ...findMirror(path, all),
    ...Object.entries(SUITES).flatMap(([suite, paths]) => (paths.test(path) ? suite : [])),
    // Workbench tests are named after their feature: test/ui/lag.ui.ts shows src/vscode/panels/pages/lag/.
    ...(/^src\/(vscode|webview)\//.test(path) ? path.split("/").map((name) => `test/ui/${name}`) : []),
  ]);
  return all.filter(
    ({ path, set }) =>
      (set === "core" && posix.dirname(path) === "test") ||
      importers.has(removeExtension(path)) ||
      prefixes.some((prefix) => path.startsWith(prefix)),
  );
}

const removeExtension = (path: string): string => path.replace(/\.(tsx?|[cm]js|json)$/, "");

/** The changed files, and those that import one, directly or through test helpers. */
function findImporters(changed: readonly string[], imports: Imports): Set<string> {
  const found = new Set(changed.map(removeExtension));
  for (const name of found)
    for (const [path, imported] of imports) if (imported.includes(name)) found.add(removeExtension(path));
  return found;
}

/** The folder of tests for a source file or a fixture, such as `test/systems/redis/` for all files of that system. */
function findMirror(path: string, all: readonly TestPath[]): string[] {
  const [top, ...folders] = posix.dirname(path).split("/");
  if (top !== "src" && (top !== "test" || path.endsWith(".ts"))) return [];
  const candidates = [2, 1].map((depth) => `test/${folders.slice(0, depth).join("/")}/`);
  return candidates.filter((folder) => all.some((file) => file.path.startsWith(folder))).slice(0, 1);
}
