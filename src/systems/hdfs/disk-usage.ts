import type { DiskEntry, DiskTotals, DiskUsageSource } from "../../core/contract/disk-usage";
import { hasCode } from "../../core/failure";
import { text } from "../../core/text";
import type { Call } from "./client/call";
import type { Client } from "./client/client";
import { contentSummary } from "./client/content-summary";
import { protocolFailure } from "./client/failures";
import { cursorAfter, type Listing, type ListingCursor } from "./client/listing";
import { type FileStatus, integer, type Json, own } from "./client/path";
import { requireTarget } from "./tree/target";

/**
 * The source of disk usage. Like `hdfs dfs -du`, it lists a directory and requests content summaries of its entries.
 */
export function hdfsDiskUsage(client: Client, lister: Listing, call: (signal: AbortSignal) => Call): DiskUsageSource {
  return {
    async list(directory, cursor, signal) {
      const after = cursor === undefined ? undefined : parseCursor(cursor);
      const { entries, more, remaining } = await lister.batch(requireTarget(directory), after, call(signal));
      const next = more ? cursorAfter(after, entries) : undefined;
      return { entries: entries.map(toDiskEntry), cursor: next && `${next.index}/${next.name}`, left: remaining };
    },
    async measure(address, signal) {
      try {
        return parseTotals(await contentSummary(client, requireTarget(address), call(signal)), client);
      } catch (error) {
        if (hasCode(error, "timeout") && !signal.aborted) return undefined;
        throw error;
      }
    },
  };
}

function parseCursor(cursor: string): ListingCursor {
  const slash = cursor.indexOf("/");
  return { index: Number(cursor.slice(0, slash)), name: cursor.slice(slash + 1) };
}

function toDiskEntry({ name, type, length, replication, erasureCoded }: FileStatus): DiskEntry {
  const isDirectory = type === "directory";
  const bytes = type === "file" ? (length ?? 0n) : 0n;
  const consumed = bytes * BigInt((!erasureCoded && replication) || 1);
  return {
    name,
    isDirectory,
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
