// Reads `_spark_metadata`, in which the file sink of a streaming query lists the files of each committed batch.
// Data files get their final names at once, so only this log tells them from those of a failed batch.

import { SINK_LOG } from "../../../core/frameworks/hadoop-output";
import { percentDecoded } from "../../../core/names/percent-decoded";
import { text } from "../../../core/text";
import { DecodeError, isDamage } from "../../budget";
import { decodeJson } from "../../values/json";
import { joinPath, resolveInside } from "../directory/paths";
import { forEachFile, type MetadataFile, missing, numberIn, readLines, requireString } from "./metadata";
import { checkFileCount, isRequested, type SnapshotRequest, type TableCommit } from "./table-log";

export interface SinkLog {
  /** The size of each committed file, by its path. */
  readonly sizes: ReadonlyMap<string, number>;
  readonly commit: TableCommit;
}

interface BatchFile extends MetadataFile {
  readonly batch: number;
  /** True: it also lists the files of all earlier batches. */
  readonly isCompact: boolean;
  readonly modified?: number;
}

const BATCH_NAME = /^(\d{1,15})(\.compact)?$/;

/** Rejects with a `DecodeError` that names the file of the log which is missing or damaged. */
export async function readSinkLog(request: SnapshotRequest): Promise<SinkLog> {
  const batches = await listBatches(request);
  try {
    return await readBatches(request, batches);
  } catch (error) {
    // After a compaction, a running query deletes older files of its log.
    const newer = isDamage(error) ? await listBatches(request) : batches;
    if (newer[0]?.path === batches[0]?.path) throw error;
    return readBatches(request, newer);
  }
}

/** The newest compacted batch, or else the first batch, and all later ones. */
async function listBatches({ files, root, signal }: SnapshotRequest): Promise<readonly BatchFile[]> {
  const log = joinPath(root, SINK_LOG);
  const all = (await files.list(log, signal))
    .flatMap(({ name, size, modified }) => {
      const [, digits, suffix] = BATCH_NAME.exec(name) ?? [];
      return digits ? { path: joinPath(log, name), size, modified, batch: Number(digits), isCompact: !!suffix } : [];
    })
    .sort((one, other) => one.batch - other.batch || Number(one.isCompact) - Number(other.isCompact));
  const needed: BatchFile[] = [];
  for (let batch = all.at(-1)?.batch ?? 0; batch >= 0 && !needed.at(-1)?.isCompact; batch--) {
    const file = all.pop();
    if (file?.batch !== batch) throw new DecodeError(text("Batch {0} is missing in {1}.", `${batch}`, log));
    needed.push(file);
  }
  return needed.reverse();
}

async function readBatches(request: SnapshotRequest, batches: readonly BatchFile[]): Promise<SinkLog> {
  const sizes = new Map<string, number>();
  await forEachFile(request, batches, async (source) => {
    const lines = readLines(source, request.signal);
    if (String((await lines.next()).value).trim() !== "v1") missing("v1");
    for await (const line of lines) {
      const entry = decodeJson(line);
      const path = resolveDataFile(request.root, percentDecoded(requireString(entry, "path")));
      if (isRequested(request, path)) checkFileCount(sizes.set(path, numberIn(entry, "size") ?? missing("size")).size);
    }
  });
  const latest = batches.at(-1);
  return { sizes, commit: { version: latest?.batch, at: latest?.modified } };
}

function resolveDataFile(root: string, written: string): string {
  const path = resolveInside(root, written);
  if (path !== undefined) return path;
  throw new DecodeError(
    text(
      "It lists {0}, which is outside this directory. Spark does not find the files of a moved or copied sink.",
      written,
    ),
  );
}
