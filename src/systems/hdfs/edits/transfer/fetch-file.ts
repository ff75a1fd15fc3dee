import type { Stats } from "node:fs";
import { type FileHandle, lstat, unlink } from "node:fs/promises";
import { Failure, hasCode, isFailure } from "../../../../core/failure";
import { text, verbatim } from "../../../../core/text";
import { endsAll } from "../../../kit/edits";
import { type FileStatus, type Path, showPath } from "../../client/path";
import { assertUnchanged, streamFile } from "../../documents/stream-file";
import type { HdfsEditContext } from "../changes";
import { blockLengths, FileSum, isComparable, type RemoteSum, remoteSum, type SumKind } from "./checksum";
import { diskFailure, finishPart, kindAt, onDisk, openPart } from "./local-files";

export interface Fetching {
  readonly path: Path;
  /** the status when the download was planned */
  readonly status: FileStatus;
  /** path on this machine */
  readonly local: string;
  /** the existing local file when the download was planned */
  readonly replace?: Stats;
  readonly received: (bytes: number) => void;
}

/** How the saved file was compared with that in HDFS. */
export interface Fetched {
  /** true: the checksums are equal; false: only the lengths are */
  readonly compared: boolean;
  /** true: the file is still being written, and was saved as far as it could be read */
  readonly open: boolean;
}

/**
 * Saves a file under a temporary name, and renames it when it is complete. If the connection breaks, the download
 * continues at the same position, unless the file has changed.
 */
export async function fetchFile(context: HdfsEditContext, fetching: Fetching): Promise<Fetched> {
  const { local, replace } = fetching;
  const { part, handle } = await openPart(local, replace ? 0o600 : 0o666);
  try {
    let fetched: Fetched;
    try {
      fetched = await fetchInto(context, fetching, handle);
      if (replace) await prepareReplacement(handle, local, replace);
    } finally {
      await handle.close();
    }
    await finishPart(part, local, replace !== undefined);
    return fetched;
  } catch (error) {
    await unlink(part).catch(() => {});
    throw diskFailure(error, local);
  }
}

async function fetchInto(context: HdfsEditContext, fetching: Fetching, handle: FileHandle): Promise<Fetched> {
  const { path, status } = fetching;
  await assertUnchanged(context, fetching);
  const length = Number(status.length ?? 0n);
  const remote = await remoteSum(context, path, status);
  const kind = remote && remote !== "open" && { ...remote, blockSize: Number(status.blockSize ?? 0n) };
  const sum = kind && isComparable(kind, kind) ? new FileSum(kind) : undefined;
  let offset = 0;
  await streamFile(context, fetching, async (chunk) => {
    await writeAll(handle, chunk, offset, fetching.local);
    offset += chunk.length;
    sum?.update(chunk);
    fetching.received(chunk.length);
  }).catch((error: unknown) => {
    throw ofOne(error);
  });
  // If there are more bytes than HDFS has reported and the file is the same, it is being written.
  if (offset > length || remote === "open") return { compared: false, open: true };
  await assertUnchanged(context, fetching);
  if (length === 0) return { compared: true, open: false };
  if (!sum || !kind) return { compared: false, open: false };
  if (sum.digest() !== kind.md5) await compareBlocks(context, path, kind, handle);
  return { compared: true, open: false };
}

/** Compares again with the actual block lengths: in a concatenated file, some blocks are not full. */
async function compareBlocks(
  context: HdfsEditContext,
  path: Path,
  kind: SumKind & RemoteSum,
  handle: FileHandle,
): Promise<void> {
  const lengths = await blockLengths(context, path);
  if (lengths?.slice(0, -1).some((length) => length !== kind.blockSize)) {
    const sum = new FileSum(kind, lengths);
    const bytes = handle.createReadStream({ start: 0, autoClose: false, highWaterMark: 256 * 1024 });
    for await (const chunk of bytes as AsyncIterable<Buffer>) {
      context.signal.throwIfAborted();
      sum.update(chunk);
    }
    if (sum.digest() === kind.md5) return;
  }
  throw new Failure({
    code: "changed",
    what: text("{0} was corrupted during the download: its checksum does not match the one in HDFS.", showPath(path)),
    fix: text("Download it again; if it happens again, check this machine's disk and memory."),
  });
}

async function writeAll(handle: FileHandle, chunk: Uint8Array, offset: number, local: string): Promise<void> {
  for (let at = 0; at < chunk.length;) {
    const { bytesWritten } = await handle.write(chunk, at, chunk.length - at, offset + at).catch(onDisk(local));
    at += bytesWritten;
  }
}

/** A failure that concerns one file: the others may be on other DataNodes. */
class OfOneFile extends Failure {}

function ofOne(error: unknown): unknown {
  return isFailure(error) && (error.code === "timeout" || error.code === "unavailable") ? new OfOneFile(error) : error;
}

/** number of consecutive failures of this kind after which the download ends */
const MAX_CONSECUTIVE_FAILURES = 3;

export const endsDownload = (failure: Failure, row: number): boolean =>
  endsAll(failure) && (row >= MAX_CONSECUTIVE_FAILURES || !(failure instanceof OfOneFile));

export function downloadFailure(error: unknown, path: Path): Failure {
  const failure = diskFailure(error, showPath(path));
  if (!hasCode(failure, "cancelled")) return failure;
  return new Failure({
    code: "cancelled",
    what: text("The download of {0} was canceled, and the partial file was deleted.", verbatim(showPath(path))),
    cause: failure,
  });
}

/** Gives a download the permission of the file that it replaces. Rejects if that file has changed since the plan. */
async function prepareReplacement(download: FileHandle, path: string, planned: Stats): Promise<void> {
  // Without this, a crash after the rename could leave neither the old content nor the new.
  await download.sync();
  const old = (await kindAt(path)) === "file" ? await lstat(path) : planned;
  if (old.size !== planned.size || old.mtimeMs !== planned.mtimeMs)
    throw new Failure({
      code: "changed",
      what: text("{0} has changed in the meantime.", verbatim(path)),
      fix: text("Download it again when nobody is writing to it."),
    });
  // Only root can assign another owner, and only a member another group.
  await download
    .chown(old.uid, old.gid)
    .catch(() => download.chown(-1, old.gid))
    .catch(() => {});
  const now = await download.stat();
  const mode = old.mode & (now.gid === old.gid ? 0o777 : 0o707);
  if ((now.mode & 0o777) !== mode) await download.chmod(mode);
}
