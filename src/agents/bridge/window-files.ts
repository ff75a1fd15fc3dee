// The files by which windows announce themselves: one for each window that listens.
import { lstat, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { findAccountHome } from "../../connections/expand-home";
import type { Environment } from "../../connections/profile";
import { type StoredWindow, WINDOWS_FOLDER } from "../../connections/stored";
import { isRecord } from "../../core/collections/is-record";
import { parseMessage } from "./protocol";

/** Replaces the folder of the window files. The window and the MCP server need the same value. */
export const FOLDER_VARIABLE = "CLUSTER_OBSERVER_WINDOWS_FOLDER";

/** Selects a window, by its id or by one of its folders. */
export const WINDOW_VARIABLE = "CLUSTER_OBSERVER_WINDOW";

const MAX_FILE_BYTES = 1024 * 1024;

export const findWindowsFolder = (environment: Environment): string =>
  environment[FOLDER_VARIABLE] || join(findAccountHome(), ...WINDOWS_FOLDER);

/**
 * Whether a path belongs to this user, is closed to all others, and is no link. Windows has no modes: there, the
 * user's home passes on its access list.
 */
export async function isPrivate(path: string): Promise<boolean> {
  const stats = await lstat(path);
  if (stats.isSymbolicLink()) return false;
  return !process.getuid || (stats.uid === process.getuid() && (stats.mode & 0o077) === 0);
}

export async function assertPrivateFolder(folder: string): Promise<void> {
  if (await isPrivate(folder)) return;
  throw new Error(`${folder} must be a folder that only its owner, this user, can open (chmod 700), and not a link.`);
}

export interface WindowFile extends StoredWindow {
  readonly path: string;
}

/** The valid files of a folder, newest first. Their windows may be gone. */
export async function readWindowFiles(folder: string): Promise<WindowFile[]> {
  let names: string[];
  try {
    await assertPrivateFolder(folder);
    names = await readdir(folder);
  } catch (error) {
    if (isRecord(error) && error.code === "ENOENT") return [];
    throw error;
  }
  const paths = names.filter((name) => name.endsWith(".json")).map((name) => join(folder, name));
  // A window may delete its file at any moment.
  const files = await Promise.all(paths.map((path) => readWindowFile(path).catch(() => undefined)));
  return files.filter((file) => file !== undefined).sort((one, other) => other.since - one.since);
}

async function readWindowFile(path: string): Promise<WindowFile | undefined> {
  const stats = await lstat(path);
  if (!stats.isFile() || stats.size > MAX_FILE_BYTES || !(await isPrivate(path))) return undefined;
  const stored = parseMessage(await readFile(path, "utf8"));
  return isStoredWindow(stored) ? { ...stored, path } : undefined;
}

const isStoredWindow = (value: unknown): value is StoredWindow =>
  isRecord(value) &&
  typeof value.since === "number" &&
  Array.isArray(value.folders) &&
  [value.id, value.host, value.socket, value.token, value.proof, ...value.folders].every(
    (part) => typeof part === "string",
  );
