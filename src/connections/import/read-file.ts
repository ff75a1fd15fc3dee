import type { Dirent } from "node:fs";
import { readdir, readFile, realpath, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, relative, sep } from "node:path";
import { utf8 } from "../../core/bytes";
import { BoundedMap } from "../../core/collections/bounded-map";
import { getOrCreate } from "../../core/collections/group-by";
import { isFailure } from "../../core/failure";
import { size, text } from "../../core/text";
import { skipped } from "./context";

const MAX_BYTES = 256 * 1024;
const MAX_KEPT_FILES = 100;

interface Listing {
  readonly entries: readonly Dirent[];
  /** As `foldName` gives them. */
  readonly names: ReadonlySet<string>;
}

/** Some file systems ignore the case and the Unicode form of a name. */
const foldName = (name: string): string => name.normalize().toLowerCase();

/** Reads the files of one scan. Most names that importers try do not exist, which one listing of the folder shows. */
export class ConfigFiles {
  private readonly contents = new BoundedMap<string, Promise<string | undefined>>(MAX_KEPT_FILES);
  private readonly listings = new Map<string, Promise<Listing | undefined>>();
  private realRoot: Promise<string> | undefined;

  /** @param root a folder that neither a path nor a link may leave, so that a project cannot pull in private files */
  constructor(private readonly root: string | undefined) {}

  /** Returns undefined if there is no such file. */
  async read(file: string): Promise<string | undefined> {
    const { root } = this;
    if (root && !isInside(root, file)) throw outsideRoot();
    const listing = await this.findListing(dirname(file));
    if (listing && !listing.names.has(foldName(basename(file)))) return undefined;
    return getOrCreate(this.contents, file, () => readConfigFile(file, () => this.assertInside(file)));
  }

  async listFolder(folder: string): Promise<readonly Dirent[]> {
    return (await this.findListing(folder))?.entries ?? [];
  }

  private findListing(folder: string): Promise<Listing | undefined> {
    return getOrCreate(this.listings, folder, () =>
      readdir(folder, { withFileTypes: true }).then(
        (entries) => ({ entries, names: new Set(entries.map(({ name }) => foldName(name))) }),
        () => undefined,
      ),
    );
  }

  private async assertInside(file: string): Promise<void> {
    if (!this.root) return;
    this.realRoot ??= realpath(this.root);
    if (!isInside(await this.realRoot, await realpath(file))) throw outsideRoot();
  }
}

const outsideRoot = () => skipped(text("The file is outside the project folder."));

/**
 * Returns undefined if there is no such file.
 * @param check runs first. Its errors of the file system are explained like those of reading.
 */
export async function readConfigFile(file: string, check?: () => Promise<void>): Promise<string | undefined> {
  try {
    await check?.();
    const stats = await stat(file);
    // Python's virtual environments are often named .env.
    if (stats.isDirectory()) return undefined;
    if (!stats.isFile()) throw skipped(text("This is not a regular file."));
    if (stats.size > MAX_BYTES) throw skipped(text("The file is larger than {0}.", size(MAX_BYTES)));
    return decode(await readFile(file))
      .replace(/^\ufeff/, "")
      .replace(/\r\n?/g, "\n");
  } catch (error) {
    if (isFailure(error)) throw error;
    const { code = "" } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    throw skipped(text("The file cannot be read ({0}).", code));
  }
}

export function isInside(root: string, file: string): boolean {
  const path = relative(root, file);
  return !isAbsolute(path) && path.split(sep)[0] !== "..";
}

/** PowerShell writes UTF-16, and Java writes properties in Latin-1. */
function decode(bytes: Buffer): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder("utf-16le").decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder("utf-16be").decode(bytes);
  if (bytes.includes(0)) throw skipped(text("The file is binary or encrypted."));
  return utf8(bytes) ?? bytes.toString("latin1");
}
