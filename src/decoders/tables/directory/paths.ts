export const joinPath = (folder: string, name: string): string => `${folder.replace(/\/$/, "")}/${name}`;

export const isBelow = (path: string, folder: string): boolean => path.startsWith(joinPath(folder, ""));

/** Removes the scheme and host, so that `hdfs://namenode:8020/a` and `file:/a` become `/a`. */
const withoutOrigin = (uri: string): string => uri.replace(/^[a-z][a-z\d+.-]*:(\/\/[^/]*|(?=\/))/i, "");

/**
 * Resolves a path from a table's metadata. Undefined if it is not inside `root`: metadata is input like any other, and
 * must not choose which other files are read.
 * @param location Where the table was when the path was written.
 */
export function resolveInside(root: string, written: string, location = root): string | undefined {
  const path = withoutOrigin(written);
  const base = [withoutOrigin(location), root].find((folder) => isBelow(path, folder));
  if (base === undefined && path.startsWith("/")) return undefined;
  const relative = path.slice(base?.length);
  if (relative.includes("\0") || relative.split(/[/\\]/).includes("..")) return undefined;
  const names = relative.split("/").filter((name) => name !== "" && name !== ".");
  return names.length > 0 ? joinPath(root, names.join("/")) : undefined;
}
