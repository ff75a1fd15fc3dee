// Chooses the files that an import reads.
import { readdir, realpath } from "node:fs/promises";
import { basename, dirname, join, relative, sep } from "node:path";
import { count, text } from "../../core/text";
import { SITE_FILES } from "./hadoop";
import type { FileSet, Skipped } from "./scan";
import { projectFolder } from "./spring/config";

export interface FoundFiles {
  readonly sets: readonly FileSet[];
  readonly skipped: readonly Skipped[];
}

const NAMED_FILES = [
  ...["application*", "bootstrap*", "*compose*"].flatMap((name) => [`${name}.yml`, `${name}.yaml`]),
  ...[".env*", "*.env", "*.env.example", "env.example", "env.sample", "env.template", "env-example*"],
  ...["application*.properties", "appsettings*.json", "*devcontainer.json", ".devcontainer.json"],
  ...["core-site.xml", "hdfs-site.xml"],
];
/**
 * The file names of each search. The searches are separate, so that message bundles and manifests cannot use up the
 * limit of the other files.
 */
const SEARCHES = [NAMED_FILES, ["*.properties"], ["*.yml", "*.yaml"]] as const;
const EXCLUDED_FOLDERS = [
  ...["node_modules", ".git", "target", "build/resources", "out", "dist", "vendor", ".venv", ".gradle"],
  ...["bin/Debug", "bin/Release", ".github/workflows"],
];
/** Folders that are full of YAML for other tools. */
const FOREIGN_FOLDER =
  /(^|[/\\])(charts?|helm|k8s|kubernetes|manifests|crds?|templates|locales?|i18n|\.circleci)[/\\]/i;

const MAX_FILES = 2_000;
/** The limits for YAML files whose names say nothing: how many are listed, and how many of those are opened. */
const MAX_LISTED_YAML = 20_000;
const MAX_OPENED_YAML = 500;

/** A glob that ignores case. */
const buildGlob = (names: readonly string[]): string =>
  `**/${names.length > 1 ? `{${names.join()}}` : names[0]}`.replace(
    /[a-z]/g,
    (letter) => `[${letter}${letter.toUpperCase()}]`,
  );

export const PATTERNS: readonly string[] = SEARCHES.map(buildGlob);
export const EXCLUDED = `**/{${EXCLUDED_FOLDERS.join()}}/**`;

const ANY_NAME = new RegExp(`^(${SEARCHES.flat().join("|").replaceAll(".", "\\.").replaceAll("*", ".*")})$`, "i");

/** Whether the globs match a path, which is relative to the project. */
export const isConfigFile = (path: string): boolean =>
  ANY_NAME.test(basename(path)) &&
  !EXCLUDED_FOLDERS.some((folder) => `/${path.replaceAll(sep, "/")}`.includes(`/${folder}/`));

/** Lists up to `limit` absolute paths in the project, in any order. */
export type FileSearch = (glob: string, excluded: string, limit: number) => Promise<readonly string[]>;

export async function listProjectFiles(
  root: string,
  search: FileSearch,
): Promise<{ readonly files: readonly string[]; readonly skipped: readonly Skipped[] }> {
  const limits = [MAX_FILES + 1, MAX_FILES + 1, MAX_LISTED_YAML];
  const [named = [], properties = [], yaml = []] = await Promise.all(
    PATTERNS.map((glob, index) => search(glob, EXCLUDED, limits[index] ?? 0)),
  );
  const known = new Set([...named, ...properties]);
  // A project's own stack is near its root, and seldom one of hundreds of files in a folder.
  const others = [...Map.groupBy(yaml.filter((file) => !known.has(file)).sort(), dirname)]
    .filter(([folder]) => !FOREIGN_FOLDER.test(relative(root, folder) + sep))
    .map(([folder, files]) => ({ files, cost: folder.split(sep).length + Math.log10(files.length) }))
    .sort((one, other) => one.cost - other.cost)
    .flatMap(({ files }) => files)
    .slice(0, MAX_OPENED_YAML);
  const why = text("The search stopped after {0} files. Choose other files by hand.", count(MAX_FILES));
  const isCut = Math.max(named.length, properties.length) > MAX_FILES;
  return { files: [...known, ...others], skipped: isCut ? [{ file: root, why }] : [] };
}

/** Adds the site files in `folder`, which is the value of HADOOP_CONF_DIR. */
export async function addHadoopFiles({ sets, skipped }: FoundFiles, folder: string | undefined): Promise<FoundFiles> {
  if (!folder) return { sets, skipped };
  const names = (await readdir(folder).catch(() => [])).filter((name) => SITE_FILES.includes(name.toLowerCase()));
  if (names.length) return { sets: [...sets, { files: names.map((name) => join(folder, name)) }], skipped };
  return { sets, skipped: [...skipped, { file: folder, why: text("HADOOP_CONF_DIR has no readable site files.") }] };
}

/**
 * Lists one file that the user has chosen.
 * @param root The workspace folder that contains the file. Without one, the project's folder is inferred from the path.
 */
export async function listChosenFile(path: string, root: string | undefined): Promise<FoundFiles> {
  const file = root ? path : await realpath(path);
  return { sets: [{ files: [file], root: root ?? projectFolder(dirname(file)), isChosen: true }], skipped: [] };
}
