// Reads `_spark_metadata`, in which the file sink of a streaming query lists the files of each committed batch.
// Data files get their final names at once, so only this log tells them from those of a failed batch.

import { SINK_LOG } from "../../../core/frameworks/hadoop-output";
import { percentDecoded } from "../../../core/names/percent-decoded";
import { text } from "../../../core/text";
import { DecodeError, isDamage } from "../../budget";
import { decodeJson } from "../../values/json";
import { joinPath, resolveInside } from "../directory/paths";
import { forEachFile, type MetadataFile, missing, numberIn, readLines, requireString } from "./metadata";
import { type CommittedFiles, checkFileCount, isRequested, OUTSIDE, type SnapshotRequest } from "./table-log";

interface BatchFile extends MetadataFile {
  readonly batch: number;
  /** True: it also lists the files of all earlier batches. */
  readonly isCompact: boolean;
  readonly modified?: number;
}

const BATCH_NAME = /^(\d{1,15})(\.compact)?$/;

/** Rejects with a `DecodeError` that names the file of the log which is missing or damaged. */
export async function readSinkLog(request: SnapshotRequest): Promise<CommittedFiles> {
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

async function readBatches(request: SnapshotRequest, batches: readonly BatchFile[]): Promise<CommittedFiles> {
  const sizes = new Map<string, number>();
  const dataFiles = new DataFiles(request);
  await forEachFile(request, batches, async (source) => {
    const lines = readLines(source, request.signal);
    if (String((await lines.next()).value).trim() !== "v1") missing("v1");
    for await (const line of lines) {
      const entry = decodeJson(line);
      const path = await dataFiles.resolve(percentDecoded(requireString(entry, "path")));
      if (isRequested(request, path)) checkFileCount(sizes.set(path, numberIn(entry, "size") ?? missing("size")).size);
    }
  });
  const latest = batches.at(-1);
  return { sizes, commit: { version: latest?.batch, at: latest?.modified } };
}

/** Finds the files of a log, which has their absolute paths, even if the sink was moved or copied. */
class DataFiles {
  private top: Promise<ReadonlySet<string>> | undefined;

  constructor(private readonly request: SnapshotRequest) {}

  /** A sink has only partition folders, but its own name may look like one. */
  async resolve(written: string): Promise<string> {
    const { root } = this.request;
    const inside = resolveInside(root, written);
    if (inside?.slice(joinPath(root, "").length).split("/").slice(0, -1).every(isPartition)) return inside;
    const names = written.split("/");
    const name = names.pop() ?? "";
    const folders = names.slice(names.findLastIndex((folder) => !isPartition(folder)) + 1);
    const columns = await this.listTopColumns();
    const start = folders.findIndex((folder) => columns.has(toColumn(folder)));
    const path = resolveInside(root, [...(start < 0 ? [] : folders.slice(start)), name].join("/"));
    if (path === undefined) throw new DecodeError(text("{0}: {1}", written, OUTSIDE));
    return path;
  }

  private listTopColumns(): Promise<ReadonlySet<string>> {
    const { files, root, signal } = this.request;
    this.top ??= files.list(root, signal).then(
      (entries) =>
        new Set(
          entries
            .map(({ name }) => name)
            .filter(isPartition)
            .map(toColumn),
        ),
    );
    return this.top;
  }
}

const isPartition = (folder: string): boolean => folder.includes("=");
const toColumn = (folder: string): string => folder.slice(0, folder.indexOf("="));
