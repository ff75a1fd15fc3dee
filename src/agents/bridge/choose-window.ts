import { realpath } from "node:fs/promises";
import { isAbsolute, relative, sep } from "node:path";
import type { StoredWindow } from "../../connections/stored";

/**
 * The windows that may serve an agent, in groups of equal rank, best first. A window of an unrelated folder is in
 * none: its profile "local" would be another project's.
 * @param wanted the id of a window, or the absolute path of the agent's folder
 */
export async function rankWindows<T extends StoredWindow>(windows: readonly T[], wanted: string): Promise<T[][]> {
  if (!isAbsolute(wanted)) return [windows.filter(({ id }) => id === wanted)];
  const directory = await resolveLinks(wanted);
  const ranked = await Promise.all(
    windows.map(async (window) => {
      const folders = await Promise.all(window.folders.map(resolveLinks));
      return { window, rank: computeRank(folders, directory) };
    }),
  );
  const related = ranked.filter(({ rank }) => rank > 0).sort((one, other) => other.rank - one.rank);
  return [...Map.groupBy(related, ({ rank }) => rank).values()].map((group) => group.map(({ window }) => window));
}

/** Highest for the innermost folder that contains the directory; then a folder inside it; then a window without folders. */
function computeRank(folders: readonly string[], directory: string): number {
  if (folders.length === 0) return 1;
  const rankFolder = (folder: string) => {
    if (contains(folder, directory)) return 2 + folder.length;
    return contains(directory, folder) ? 2 : 0;
  };
  return Math.max(...folders.map(rankFolder));
}

/** `relative` ignores case on Windows, where VS Code writes the drive letter in lower case. */
function contains(folder: string, path: string): boolean {
  const route = relative(folder, path);
  return route.split(sep)[0] !== ".." && !isAbsolute(route);
}

const resolveLinks = (path: string): Promise<string> => realpath(path).catch(() => path);
