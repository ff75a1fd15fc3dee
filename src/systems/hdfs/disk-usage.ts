import type { DirectorySource, DiskEntry, DiskTotals, OpenFiles, Quota } from "../../core/contract/disk-usage";
import { hasCode, orNothing, orUnknown } from "../../core/failure";
import { quoteForShell } from "../../core/input/shell-words";
import { text } from "../../core/text";
import type { Call } from "./client/call";
import type { Client } from "./client/client";
import { contentSummary } from "./client/content-summary";
import { protocolFailure } from "./client/failures";
import { findOpenPaths } from "./client/fsck";
import { cursorAfter, type Listing, type ListingCursor } from "./client/listing";
import {
  type FileStatus,
  integer,
  type Json,
  joinPath,
  member,
  own,
  type Path,
  permissionText,
  string,
} from "./client/path";
import { requireTarget } from "./tree/target";

/**
 * Each open file takes a request for its owner and time.
 * @limit Views | HDFS directory: open files that are listed | {count}
 */
const MAX_OPEN_FILES = 200;
const MAX_STATUS_REQUESTS = 8;

/**
 * The source of disk usage. Like `hdfs dfs -du`, it lists a directory and requests content summaries of its entries.
 */
export function hdfsDiskUsage(client: Client, lister: Listing, call: (signal: AbortSignal) => Call): DirectorySource {
  let blockBytes: bigint | undefined;
  return {
    async list(directory, cursor, signal) {
      const after = cursor === undefined ? undefined : parseCursor(cursor);
      const { entries, more, remaining } = await lister.batch(requireTarget(directory), after, call(signal));
      const next = more ? cursorAfter(after, entries) : undefined;
      return { entries: entries.map(toDiskEntry), cursor: next && `${next.index}/${next.name}`, left: remaining };
    },
    async measure(address, signal) {
      try {
        const summary = await contentSummary(client, requireTarget(address), call(signal));
        const totals = parseTotals(summary, client);
        // HDFS writes -1 for "none".
        const [names = -1n, space = -1n] = ["quota", "spaceQuota"].map((name) => integer(own(summary, name)));
        const quotas: Quota[] = [];
        if (names >= 0n) quotas.push({ of: "names", used: totals.files + totals.directories, limit: names });
        if (space >= 0n) {
          blockBytes ??= await readBlockBytes(client, call(signal));
          // An erasure-coded block reserves another amount.
          const isReplicated = !/\d/.test(string(own(summary, "ecPolicy")) ?? "");
          quotas.push({ of: "space", used: totals.consumed, limit: space, ...(isReplicated && { blockBytes }) });
        }
        return quotas.length ? { ...totals, quotas } : totals;
      } catch (error) {
        if (hasCode(error, "timeout") && !signal.aborted) return undefined;
        throw error;
      }
    },
    listOpenFiles: async (directory, signal) => listOpenFiles(client, requireTarget(directory), call(signal)),
  };
}

/** Undefined if the server does not tell its defaults. */
async function readBlockBytes(client: Client, call: Call): Promise<bigint | undefined> {
  const defaults = member(await client.json("GETSERVERDEFAULTS", [], {}, call).catch(orUnknown), "FsServerDefaults");
  const [blockSize, replication] = ["blockSize", "replication"].map((name) => integer(own(defaults, name)));
  return blockSize && replication ? blockSize * replication : undefined;
}

async function listOpenFiles(client: Client, directory: Path, call: Call): Promise<OpenFiles> {
  const names = await findOpenPaths(client, directory, call);
  const waiting = names.slice(0, MAX_OPEN_FILES).values();
  const files: DiskEntry[] = [];
  const readStatuses = async () => {
    for (const name of waiting) {
      const status = await client.status([...directory, ...name.split("/")], call).catch(orNothing);
      if (status) files.push(toDiskEntry({ ...status, name }));
    }
  };
  await Promise.all(Array.from({ length: MAX_STATUS_REQUESTS }, readStatuses));
  const command = formatOpenFilesCommand(directory, await client.nameNodeInfo("SoftwareVersion", call));
  return { files, omitted: Math.max(0, names.length - MAX_OPEN_FILES), command };
}

/** Hadoop 2 and the first release of 3.0 lack the option `-path`, for which their dfsadmin prints only its usage. */
export function formatOpenFilesCommand(directory: Path, version: string | undefined): string {
  const command = "hdfs dfsadmin -listOpenFiles";
  const isOlder = /^(?:2|3\.0)\./.test(version ?? "");
  return isOlder ? command : `${command} -path ${quoteForShell(joinPath(directory))}`;
}

function parseCursor(cursor: string): ListingCursor {
  const slash = cursor.indexOf("/");
  return { index: Number(cursor.slice(0, slash)), name: cursor.slice(slash + 1) };
}

function toDiskEntry(status: FileStatus): DiskEntry {
  const { name, type, length, replication, erasureCoded, modified, owner, group, permission } = status;
  const isDirectory = type === "directory";
  const bytes = type === "file" ? (length ?? 0n) : 0n;
  const consumed = bytes * BigInt((!erasureCoded && replication) || 1);
  return {
    name,
    isDirectory,
    // Directories that HDFS creates by itself have the time 0.
    modified: modified || undefined,
    owner,
    group,
    permission: permission === undefined ? undefined : permissionText(permission),
    totals: { bytes, consumed, files: isDirectory ? 0n : 1n, directories: isDirectory ? 1n : 0n },
    needsMeasuring: isDirectory || (type === "file" && (erasureCoded || !replication || length === undefined)),
  };
}

function parseTotals(summary: Json | undefined, { server }: Client): DiskTotals {
  const figure = (name: string): bigint => {
    const value = integer(own(summary, name));
    if (value === undefined || value < 0n) throw protocolFailure(server, text("It is not a content summary."));
    return value;
  };
  return {
    bytes: figure("length"),
    consumed: figure("spaceConsumed"),
    files: figure("fileCount"),
    directories: figure("directoryCount"),
  };
}
