// Decides which containers were started from a Compose file. The name of a project is not enough: two folders may
// have the same one, as two clones of a repository do.
import { realpath } from "node:fs/promises";
import { basename, dirname, resolve, win32 } from "node:path";
import { type ComposeService, type Container, findGroup, isUp } from "./container";

/** A stack as the field `compose` names it: a file, and after `#` perhaps one of the projects that were started from it. */
export interface StackName {
  readonly file: string;
  readonly project?: string;
}

const MAX_INCLUDED_FILES = 50;

export function parseStackName(written: string): StackName {
  const [, file = written, project] = /^(.*\.ya?ml)#([\w-]+)$/i.exec(written) ?? [];
  return { file, project };
}

export const formatStackName = ({ file, project }: StackName): string => (project ? `${file}#${project}` : file);

/** A Compose project that has containers, and that a stack may mean. */
export interface StackProject {
  readonly name: string;
  /** Its containers in the order of their names, without those of `compose run`. */
  readonly containers: readonly Container[];
  /** True if Compose takes this name for the file without `-p`, or the stack names it. */
  readonly isUsual: boolean;
  /** True if it was started from other files of the folder, which give it the same name. */
  readonly isOfSibling: boolean;
}

/** Lists the projects that were started from a stack's file, or to which Compose would add its services. */
export async function listStackProjects(stack: StackName, all: readonly Container[]): Promise<StackProject[]> {
  const file = await resolvePath(stack.file);
  const services = all.filter(({ compose }) => compose && !compose.isOneOff);
  services.sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
  const projects: StackProject[] = [];
  for (const containers of Map.groupBy(services, (one) => findGroup(one).key).values()) {
    const name = containers[0]?.compose?.project ?? "";
    if ((stack.project ?? name) !== name) continue;
    // A container keeps the files of the `up` that created it, so those of one project may differ.
    const starts = new Map(containers.flatMap(({ compose }) => (compose ? [[`${compose.files}`, compose]] : [])));
    const relations = await Promise.all([...starts.values()].map((compose) => findRelation(file, compose)));
    const known = relations.filter((relation) => relation !== undefined);
    if (!known.length) continue;
    const isUsual = stack.project !== undefined || known.some((relation) => relation !== "renamed");
    projects.push({ name, containers, isUsual, isOfSibling: known.every((relation) => relation === "sibling") });
  }
  return projects;
}

/**
 * Chooses the project in which a stack's services are looked up by name. The choice does not depend on what runs, so
 * that another project never stands in for one that is down.
 */
export function chooseNamedProject({ file }: StackName, projects: readonly StackProject[]): StackProject | undefined {
  // Whoever names a file such as compose.test.yaml does not mean the servers of the folder's main file.
  const usual = projects.filter(({ isUsual, isOfSibling }) => isUsual && (!isOfSibling || isFoundByCompose(file)));
  return usual.length === 1
    ? usual[0]
    : usual.find(({ containers }) => containers[0]?.compose?.folder === dirname(file));
}

/** Chooses the usual project, or else the only one that runs. Use it only where the user sees or keeps the choice. */
export function chooseLikelyProject(projects: readonly StackProject[]): StackProject | undefined {
  const running = projects.filter(isRunning);
  return projects.find(({ isUsual }) => isUsual) ?? (running.length === 1 ? running[0] : undefined);
}

export const isRunning = ({ containers }: StackProject): boolean => containers.some(isUp);

/** Finds the running container that a service's name means. It is the first replica, since the others have other data. */
export const findServiceContainer = (project: StackProject | undefined, service?: string): Container | undefined =>
  project?.containers.find((one) => isUp(one) && one.compose?.service === service && !one.compose?.isFurtherReplica);

/**
 * Lists the containers that were created in another folder under the name of a stack's project, as in a second clone.
 * Compose goes by that name alone, so `up` starts them instead of creating the stack's own.
 */
export async function listNamesakes(stack: StackName, all: readonly Container[]): Promise<readonly Container[]> {
  const { path } = await resolvePath(stack.file);
  const name = stack.project ?? (await readUsualName([path], dirname(path)));
  const own = (await listStackProjects(stack, all)).flatMap(({ containers }) => containers);
  const isNamesake = ({ compose }: Container) =>
    compose?.project === name && !compose.isOneOff && !isSamePath(compose.folder, dirname(path));
  return all.filter((one) => isNamesake(one) && !own.includes(one));
}

/** Whether `docker compose` reads a file of this name without `-f`. */
export const isFoundByCompose = (file: string): boolean =>
  /^(docker-)?compose(\.override)?\.ya?ml$/.test(basename(file));

/** Reads the names of the services and containers that some files define. Undefined if one of them cannot be read. */
export async function readDefinedNames(files: readonly string[]): Promise<readonly string[] | undefined> {
  const { readServiceNames } = await import("../import/compose/outline");
  const names = await Promise.all((await listIncludedFiles(files)).map(readServiceNames));
  return names.includes(undefined) ? undefined : names.flatMap((some) => some ?? []);
}

/**
 * How a start of Compose relates to a file:
 * - "usual": It has read the file, and the project has the name that follows from that.
 * - "renamed": It has read the file, but `-p`, the shell or a further file has named the project.
 * - "sibling": It has not read the file, but has its folder and the name that it would get.
 */
type Relation = "usual" | "renamed" | "sibling";

async function findRelation(file: ResolvedPath, compose: ComposeService): Promise<Relation | undefined> {
  const hasNameOf = async (files: readonly string[], folder: string) =>
    compose.project === (await readUsualName(files, folder));
  const folder = await realpath(compose.folder).catch(() => undefined);
  // The folder has been moved, or Windows has started what WSL looks at. Compose itself would go by the name.
  if (folder === undefined) {
    if (!(await hasNameOf([file.path], dirname(file.path)))) return undefined;
    return compose.files.some((one) => win32.basename(one) === basename(file.path)) ? "usual" : "sibling";
  }
  const findFile = async (files: readonly string[]) =>
    (await Promise.all(files.map(resolvePath))).findIndex((one) => isSameFile(one, file));
  const position = await findFile(compose.files);
  if (position >= 0) {
    const files = await dropAddedFiles(compose, position);
    return (await hasNameOf(files, compose.folder)) ? "usual" : "renamed";
  }
  if ((await findFile(await listIncludedFiles(compose.files))) >= 0)
    return (await hasNameOf(compose.files, compose.folder)) ? "usual" : "renamed";
  return isSamePath(folder, dirname(file.path)) && (await hasNameOf([file.path], folder)) ? "sibling" : undefined;
}

/** Leaves out the files after a position that only `-f` can have added, since they may name another project. */
async function dropAddedFiles({ files, folder }: ComposeService, position: number): Promise<readonly string[]> {
  if (position === files.length - 1) return files;
  const { readDotenv } = await import("../import/compose/outline");
  const chosen = (await readDotenv(folder)).get("COMPOSE_FILE") ?? "";
  return files.filter((one, at) => at <= position || isFoundByCompose(one) || chosen.includes(basename(one)));
}

async function readUsualName(files: readonly string[], folder: string): Promise<string> {
  const { readDotenv, readProjectName } = await import("../import/compose/outline");
  return toProjectName((await readProjectName(files, await readDotenv(folder))) ?? folder);
}

/** The labels name only the files at the top. */
async function listIncludedFiles(roots: readonly string[]): Promise<readonly string[]> {
  const { readIncludedPaths } = await import("../import/compose/outline");
  const files = new Set(roots);
  for (const file of files) {
    if (files.size > MAX_INCLUDED_FILES) break;
    for (const path of await readIncludedPaths(file)) files.add(resolve(dirname(file), path));
  }
  return [...files];
}

/** The name that Compose gives a project in this folder. Windows' `basename` takes both kinds of slashes. */
const toProjectName = (folder: string): string =>
  win32
    .basename(folder)
    .toLowerCase()
    .replace(/[^a-z\d_-]/g, "")
    .replace(/^[_-]+/, "");

interface ResolvedPath {
  /** The file's own name in its real folder. */
  readonly path: string;
  /** The file that it links to, or else the same as `path`. */
  readonly target: string;
}

async function resolvePath(file: string): Promise<ResolvedPath> {
  const path = resolve(await realpath(dirname(file)).catch(() => dirname(file)), basename(file));
  return { path, target: await realpath(path).catch(() => path) };
}

/** Two links to one file differ, since Compose makes a project of each link's folder. */
const isSameFile = (one: ResolvedPath, other: ResolvedPath): boolean =>
  isSamePath(one.path, other.path) || isSamePath(one.target, other.path) || isSamePath(one.path, other.target);

/** VS Code and a shell may spell a path in different cases where the file system ignores them. */
const isSamePath = (one: string, other: string): boolean =>
  process.platform === "linux" ? one === other : one.toLowerCase() === other.toLowerCase();
