// Warns if a table or a running program depends on a path. An edit is possible without these checks.

import { orUnknown } from "../../../core/failure";
import { isHidden, isStaging, SINK_LOG } from "../../../core/frameworks/hadoop-output";
import { type Text, text } from "../../../core/text";
import {
  FILE_SINK,
  type Folders,
  formatAt,
  type TableRoot,
  tableAbove,
} from "../../../decoders/tables/lake/table-root";
import { Lister } from "../client/listing";
import { joinPath, type Path, showPath } from "../client/path";
import { type HdfsEditContext, isWithin, pathKey, statusAt, type Target } from "./changes";

/** Each checked path costs up to four requests per ancestor. */
const MAX_CHECKED_PATHS = 20;
/** The directories that are listed to find tables at and below those that move. */
const MAX_LISTED_DIRECTORIES = 100;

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

/** A path that changes. It counts as a file unless its status says otherwise. */
type Changed = Pick<Target, "path"> & Partial<Pick<Target, "status">>;

/** The lake tables and streaming sinks that contain the paths. */
async function findTables(context: HdfsEditContext, changed: readonly Changed[]): Promise<readonly TableRoot[]> {
  const folders = createFolders(context);
  const byParent = Map.groupBy(
    changed.filter(({ path }) => !path.includes(".Trash")),
    ({ path }) => pathKey(path.slice(0, -1)),
  );
  const tables = new Map<string, TableRoot>();
  for (const siblings of [...byParent.values()].slice(0, MAX_CHECKED_PATHS))
    for (const { path, status } of siblings.slice(0, MAX_CHECKED_PATHS)) {
      // Whether a directory is a part of a sink depends on its name.
      const inner = joinPath(path) + (status?.type === "directory" ? "/" : "");
      const table = await tableAbove(folders, inner, context.signal).catch(orUnknown);
      if (table) tables.set(table.path, table);
      if (table || status?.type !== "directory") break;
    }
  return [...tables.values()];
}

const asFiles = (paths: readonly Path[]): readonly Changed[] => paths.map((path) => ({ path }));

/** For files that are replaced. */
export const tableRemovalEffects = (context: HdfsEditContext, paths: readonly Path[]): Promise<readonly Text[]> =>
  describeRemovals(context, asFiles(paths));

async function describeRemovals(context: HdfsEditContext, changed: readonly Changed[]): Promise<readonly Text[]> {
  return (await findTables(context, changed)).map(({ path, format }) => {
    const root = splitPath(path);
    if (format !== FILE_SINK)
      return text(
        "This changes files of the {0} table {1} without a commit. Queries fail or return wrong rows if its metadata refers to them.",
        format.name,
        showPath(root),
      );
    return changed.some((one) => isWithin(one.path, [...root, SINK_LOG]))
      ? text(
          "This changes the log of the streaming sink {0}. Spark may then miss rows or read those of failed batches, and the streaming query may fail.",
          showPath(root),
        )
      : text(
          "This changes files of the streaming sink {0}, but not its log. Spark's reads fail or return wrong rows if the log lists them.",
          showPath(root),
        );
  });
}

/** For paths that are created. */
export const tableAdditionEffects = async (
  context: HdfsEditContext,
  paths: readonly Path[],
): Promise<readonly Text[]> =>
  (await findTables(context, asFiles(paths))).map(({ path, format }) =>
    format === FILE_SINK
      ? text(
          "This adds files to the streaming sink {0}. Spark ignores data files that its log does not list.",
          showPath(splitPath(path)),
        )
      : text(
          "This adds files to the {0} table {1} without a commit. Queries ignore such data files, and the table's cleanup may delete them.",
          format.name,
          showPath(splitPath(path)),
        ),
  );

/** What stops working if the targets leave their paths. */
export async function removalEffects(context: HdfsEditContext, targets: readonly Target[]): Promise<readonly Text[]> {
  const staged = targets.find(({ path }) => !path.includes(".Trash") && path.some(isStaging));
  return [
    ...(await describeRemovals(context, targets)),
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
  return [...(await removalEffects(context, targets)), ...(await describeMovedTables(context, targets))];
}

/** Looks breadth first for the tables whose metadata has absolute paths. Partitions and hidden directories hold none. */
async function describeMovedTables(context: HdfsEditContext, targets: readonly Target[]): Promise<readonly Text[]> {
  const folders = createFolders(context);
  const lister = new Lister(context.client);
  const queue = targets.filter(({ status }) => status.type === "directory").map(({ path }) => path);
  const effects: Text[] = [];
  let isPartial = false;
  for (const [index, path] of queue.entries()) {
    if (index === MAX_LISTED_DIRECTORIES) break;
    const batch = await lister.batch(path, undefined, context.call()).catch(orUnknown);
    const isWhole = batch?.more === false;
    const names = (batch?.entries ?? []).filter(({ type }) => type === "directory").map(({ name }) => name);
    const hasMetadata = async (name: string) =>
      (isWhole
        ? names.includes(name)
        : (await statusAt(context, [...path, name]).catch(orUnknown))?.type === "directory") &&
      formatAt(folders, joinPath(path), [{ name, isDirectory: true, size: 0 }], context.signal).catch(orUnknown);
    if (await hasMetadata(SINK_LOG))
      effects.push(
        text(
          "{0} is a streaming sink. Its log has absolute paths, so Spark finds its rows only where they were written, and may report no error elsewhere.",
          showPath(path),
        ),
      );
    else if (await hasMetadata("metadata"))
      effects.push(
        text(
          "{0} is an Iceberg table. Its metadata has absolute paths, so queries fail at another location.",
          showPath(path),
        ),
      );
    else {
      isPartial ||= !isWhole;
      for (const name of names) if (!isHidden(name) && !name.includes("=")) queue.push([...path, name]);
    }
  }
  if (isPartial || queue.length > MAX_LISTED_DIRECTORIES)
    effects.push(
      text("Not all subdirectories were checked for streaming sinks and Iceberg tables, which a new path breaks."),
    );
  return effects;
}
