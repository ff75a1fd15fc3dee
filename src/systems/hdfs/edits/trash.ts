import { Failure, hasCode } from "../../../core/failure";
import { text } from "../../../core/text";
import { own, type Path, showPath, smallInteger, string } from "../client/path";
import { isUnknownOperation } from "../client/remote";
import { type HdfsEditContext, isWithin, makeDirectory, serverDefaults, statusAt } from "./changes";
import { asFailure } from "./problems";
import { rename } from "./rename";

/** `on`: HDFS empties the trash after a while · `off`: only clients empty it · `unknown`: HDFS does not say */
export interface Trash {
  readonly state: "on" | "off" | "unknown";
  /** minutes until the trash is emptied */
  readonly interval: number;
}

export async function readTrashSettings(context: HdfsEditContext): Promise<Trash> {
  const interval = smallInteger(own(await serverDefaults(context), "trashInterval"));
  return { state: interval === undefined ? "unknown" : interval > 0 ? "on" : "off", interval: interval ?? 0 };
}

/** The path in the trash; undefined if the path is in the trash itself, or contains it. */
export async function findTrashPath(context: HdfsEditContext, path: Path): Promise<Path | undefined> {
  const root = await trashRoot(context, path);
  return isWithin(path, root) || isWithin(root, path) ? undefined : [...root, "Current", ...path];
}

/** Moves a path to the trash as “hdfs dfs -rm” does. Returns its new path. */
export async function moveToTrash(context: HdfsEditContext, path: Path, trashPath: Path): Promise<Path> {
  const free = await prepareTrash(context, path, trashPath);
  try {
    await rename(context, path, free, "TO_TRASH").catch((error: unknown) => {
      // Hadoop 2.7 rejects the option.
      if (!isUnknownOperation(error, "TO_TRASH")) throw error;
      return rename(context, path, free);
    });
    return free;
  } catch (error) {
    const failure = asFailure(error, path);
    throw failure.unconfirmed ? failure : notTrashed(path, failure);
  }
}

/** Creates the parent directory in the trash, and returns an unused path in it. */
export async function prepareTrash(context: HdfsEditContext, path: Path, trashPath: Path): Promise<Path> {
  const name = trashPath.at(-1) ?? "";
  try {
    const directory = await makeRoom(context, trashPath.slice(0, -1));
    const wanted = [...directory, name];
    // An entry that was deleted earlier under the same path is kept.
    return (await statusAt(context, wanted)) ? [...directory, `${name}${Date.now()}`] : wanted;
  } catch (error) {
    throw notTrashed(path, asFailure(error, path));
  }
}

/** Names the path that the user deletes, not that in the trash. */
function notTrashed(path: Path, cause: Failure): Failure {
  const what = text("{0} was not moved to the trash: {1}", showPath(path), cause.what);
  return new Failure({ ...cause, what, unconfirmed: false, cause });
}

/** Creates the directory. If a file in the trash has the name of one of its parents, another name is used. */
async function makeRoom(context: HdfsEditContext, directory: Path): Promise<Path> {
  try {
    await makeDirectory(context, directory, "700");
    return directory;
  } catch (error) {
    if (!hasCode(error, "changed") && !hasCode(error, "invalid")) throw error;
    for (const [depth, name] of directory.entries()) {
      if ((await statusAt(context, directory.slice(0, depth + 1)))?.type !== "file") continue;
      const other = [...directory.slice(0, depth), `${name}${Date.now()}`, ...directory.slice(depth + 1)];
      await makeDirectory(context, other, "700");
      return other;
    }
    throw error;
  }
}

/** The trash directory for a path: that of the user, or of the encryption zone. */
async function trashRoot({ client, call }: HdfsEditContext, path: Path): Promise<Path> {
  let root: string | undefined;
  try {
    root = string(own(await client.json("GETTRASHROOT", path, {}, call()), "Path"));
  } catch (error) {
    if (!hasCode(error, "unsupported")) throw error;
    const home = await client.home(call());
    root = home && `${home}/.Trash`;
  }
  const components = root
    ?.replace(/^[a-z]+:\/\/[^/]*/i, "")
    .split("/")
    .filter(Boolean);
  if (components?.length) return components;
  throw new Failure({ code: "unsupported", what: text("HDFS did not report its trash directory.") });
}
