// Warns if a table or a running program depends on a path. An edit is possible without these checks.

import { orUnknown } from "../../../core/failure";
import { isStaging } from "../../../core/frameworks/hadoop-output";
import { type Text, text } from "../../../core/text";
import { type Folders, formatAt, type TableRoot, tableAbove } from "../../../decoders/tables/lake/table-root";
import { Lister } from "../client/listing";
import { isProbablyOpen } from "../client/open-file";
import { joinPath, type Path, showPath } from "../client/path";
import { type HdfsEditContext, pathKey, statusAt, type Target } from "./changes";

/** Each checked path costs up to three requests per ancestor. */
const MAX_CHECKED_PATHS = 20;

const splitPath = (path: string): Path => path.split("/").filter(Boolean);

function createFolders(context: HdfsEditContext): Folders {
  const directories = new Map<string, Promise<boolean>>();
  return {
    async list(folder) {
      const path = splitPath(folder);
      const lister = new Lister(context.client);
      const first = await lister.batch(path, undefined, context.call());
      // Iceberg's metadata files begin with a digit or with “v”, so they come first or after the manifests.
      const last = first.more
        ? await lister.batch(path, { index: first.entries.length, name: "v" }, context.call())
        : undefined;
      return [...first.entries, ...(last?.entries ?? [])].map(({ name, type }) => ({
        name,
        isDirectory: type === "directory",
        size: 0,
      }));
    },
    isDirectory(path) {
      const known =
        directories.get(path) ?? statusAt(context, splitPath(path)).then((status) => status?.type === "directory");
      directories.set(path, known);
      return known;
    },
  };
}

/** The Delta Lake, Iceberg and Hudi tables that contain the paths. */
async function findTables(context: HdfsEditContext, paths: readonly Path[]): Promise<readonly TableRoot[]> {
  const folders = createFolders(context);
  const byParent = new Map(
    paths.filter((path) => !path.includes(".Trash")).map((path) => [pathKey(path.slice(0, -1)), path]),
  );
  const tables = new Map<string, TableRoot>();
  for (const path of [...byParent.values()].slice(0, MAX_CHECKED_PATHS)) {
    const table = await tableAbove(folders, joinPath(path), context.signal).catch(orUnknown);
    if (table) tables.set(table.path, table);
  }
  return [...tables.values()];
}

/** For paths that are deleted, moved or replaced. */
export const tableRemovalEffects = async (context: HdfsEditContext, paths: readonly Path[]): Promise<readonly Text[]> =>
  (await findTables(context, paths)).map(({ path, format }) =>
    text(
      "This changes files of the {0} table {1} without a commit. Queries fail or return wrong rows if its metadata refers to them.",
      format.name,
      showPath(splitPath(path)),
    ),
  );

/** For paths that are created. */
export const tableAdditionEffects = async (
  context: HdfsEditContext,
  paths: readonly Path[],
): Promise<readonly Text[]> =>
  (await findTables(context, paths)).map(({ path, format }) =>
    text(
      "This adds files to the {0} table {1} without a commit. Queries ignore such data files, and the table's cleanup may delete them.",
      format.name,
      showPath(splitPath(path)),
    ),
  );

/** What stops working if the targets leave their paths. */
export async function removalEffects(context: HdfsEditContext, targets: readonly Target[]): Promise<readonly Text[]> {
  const open: string[] = [];
  for (const { path, status } of targets.slice(0, MAX_CHECKED_PATHS))
    if (await isProbablyOpen(context.client, path, status, context.call())) open.push(showPath(path));
  const staged = targets.find(({ path }) => !path.includes(".Trash") && path.some(isStaging));
  return [
    ...(await tableRemovalEffects(
      context,
      targets.map(({ path }) => path),
    )),
    ...(open.length ? [text("Still being written, so the writer may fail or lose data: {0}", open.join(", "))] : []),
    ...(staged
      ? [text("{0} is uncommitted output. If its job is still running, it fails or loses rows.", showPath(staged.path))]
      : []),
  ];
}

/** Like `removalEffects`, for targets that get another path. */
export async function relocationEffects(
  context: HdfsEditContext,
  targets: readonly Target[],
): Promise<readonly Text[]> {
  const effects = [...(await removalEffects(context, targets))];
  const folders = createFolders(context);
  for (const { path, status } of targets.slice(0, MAX_CHECKED_PATHS)) {
    const metadata = [...path, "metadata"];
    if (status.type !== "directory" || (await statusAt(context, metadata).catch(orUnknown))?.type !== "directory")
      continue;
    const entries = [{ name: "metadata", isDirectory: true, size: 0 }];
    if (await formatAt(folders, joinPath(path), entries, context.signal).catch(orUnknown))
      effects.push(
        text(
          "{0} is an Iceberg table. Its metadata has absolute paths, so queries fail at another location.",
          showPath(path),
        ),
      );
  }
  return effects;
}
