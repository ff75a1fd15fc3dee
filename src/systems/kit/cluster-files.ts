import { type Address, child, root, segmentText } from "../../core/address";
import type { Range, Session } from "../../core/contract/system";
import { hasCode, nothingAt } from "../../core/failure";
import type { ByteSource } from "../../decoders/table";
import type { FileEntry, Files } from "../../decoders/tables/directory/files";
import { documentSource, openDocumentSource } from "./document-source";

/** One session, or the observer, which has the same methods for all of them. */
export type FileSession = Pick<Session, "children" | "find" | "read">;

/** entries of a directory per request */
const PAGE = 5_000;

/** Opens the bytes of a file. Returns "directory" if the address is one. */
export async function openClusterFile(
  address: Address,
  sessions: FileSession,
  signal: AbortSignal,
): Promise<ByteSource | "directory"> {
  const node = await sessions.find(address, signal);
  if (!node) throw nothingAt(address);
  if (!node.readable) return "directory";
  const size = node.size ?? (await readSize(address, sessions, signal));
  const read = createRangeReader(address, sessions);
  // Only files can be longer than reported; the value of a key has an exact size.
  return node.tabular ? openDocumentSource(size, signal, read) : documentSource(size || Number.POSITIVE_INFINITY, read);
}

/** The size of a document whose row has none. It must be known, because Parquet and ORC are read from their end. */
async function readSize(address: Address, sessions: FileSession, signal: AbortSignal): Promise<number> {
  const range = { offset: 0, length: 4 };
  const { total, bytes } = await sessions.read(address, range, signal);
  return total ?? bytes.length;
}

const createRangeReader = (address: Address, sessions: FileSession) => (range: Range, signal: AbortSignal) =>
  sessions.read(address, range, signal);

/** The files below a directory of a cluster. The directory itself has the path "". */
export class ClusterFiles implements Files {
  constructor(
    private readonly directory: Address,
    private readonly sessions: FileSession,
  ) {}

  async list(path: string, signal: AbortSignal): Promise<readonly FileEntry[]> {
    const entries: FileEntry[] = [];
    const address = this.address(path);
    for (let cursor: string | undefined, more = true; more; more = cursor !== undefined) {
      // A cached page could lack the latest commit of a table.
      const request = { limit: PAGE, cursor, refresh: cursor === undefined };
      const page = await this.sessions.children(address, request, signal);
      for (const { expandable, label, name = label, size = 0, modified } of page.nodes)
        entries.push({ name, isDirectory: expandable, size, modified });
      cursor = page.next;
    }
    return entries;
  }

  open(path: string, size: number, signal: AbortSignal): Promise<ByteSource> {
    return openDocumentSource(size, signal, createRangeReader(this.address(path), this.sessions));
  }

  async isDirectory(path: string, signal: AbortSignal): Promise<boolean> {
    const address = this.address(path);
    try {
      const node = await this.sessions.find(address, signal);
      return node?.expandable === true;
    } catch (error) {
      // A router or gateway may reject paths outside its mounts with an error of its own.
      if (hasCode(error, "unknown")) return false;
      throw error;
    }
  }

  private address(path: string): Address {
    return child(this.directory, ...path.split("/").filter((name) => name !== ""));
  }
}

/** A directory as a path among all files of its cluster, since it may be a part of a table that begins above it. */
export function clusterFolder(address: Address, sessions: FileSession): readonly [Files, path: string] {
  const names = address.path.filter((segment) => segment !== "").map((segment) => segmentText(segment) ?? segment);
  return [new ClusterFiles(root(address.profile, address.connection), sessions), `/${names.join("/")}`];
}
