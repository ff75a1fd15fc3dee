// What a directory holds, judged by names and times alone. No file is opened, so no access time changes.
import { type Address, child } from "../../core/address";
import type { DiskUsageSource, EntryStatus } from "../../core/contract/disk-usage";
import { TimeSlice } from "../../core/deadline";
import { isHidden, isJobStaging, isTaskOutput } from "../../core/frameworks/hadoop-output";
import type { Text } from "../../core/text";
import { compareBounds } from "../../decoders/column-statistics";
import { TABLE_FORMATS } from "../../decoders/file-kind";
import { explainUnfinishedJob, parsePartitionFolder } from "../../decoders/tables/directory/conventions";
import { skipReason } from "../../decoders/tables/directory/files";

/**
 * The most subdirectories that a survey lists, the newest first. A directory's own time says nothing about deeper
 * files.
 */
export const MAX_SURVEYED = 16;

export interface DirectorySurvey {
  /** True if the directory has data files, directly or in partitions. */
  readonly hasData: boolean;
  /** The format's title, if the names of the data files agree on one. */
  readonly format?: string;
  readonly partitions?: Partitions;
  /** The time of the last write. It is a lower bound if a subdirectory that was not listed may have newer files. */
  readonly written?: { readonly at: number; readonly isLowerBound: boolean };
  /** The sentences about unfinished jobs, by the child that they are in; "" is the directory itself. */
  readonly unfinished: ReadonlyMap<string, Text>;
}

/** The folders such as `day=2026-12-31` directly in a directory. */
export interface Partitions {
  readonly count: number;
  /** The partition column of these folders, followed by those of the levels below. */
  readonly columns: readonly string[];
  readonly first?: string;
  readonly last?: string;
}

interface Folder {
  readonly path: readonly string[];
  readonly modified: number;
}

const isPartition = (name: string): boolean => name.indexOf("=") > 0;
const FORMAT_TITLES = new Map(TABLE_FORMATS.flatMap(({ endings, title }) => endings.map((one) => [one, title])));

/** Returns the title of the format that a file's ending names. The ending of a compression may follow it. */
function findFormat(name: string): string | undefined {
  const [, before = "", last = ""] = /(?:\.(\w+))?\.(\w+)$/.exec(name.toLowerCase()) ?? [];
  return FORMAT_TITLES.get(last) ?? FORMAT_TITLES.get(before);
}

/**
 * Finds a directory's format, partitions, last write and unfinished jobs.
 * @param entries All children of the directory.
 */
export async function surveyDirectory(
  source: Pick<DiskUsageSource, "list">,
  directory: Address,
  entries: readonly EntryStatus[],
  signal: AbortSignal,
): Promise<DirectorySurvey> {
  const walk = new SurveyWalk();
  await walk.add([], entries, signal);
  for (let listed = 0; listed < MAX_SURVEYED; listed++) {
    const folder = walk.takeFolder();
    if (!folder) break;
    const page = await source.list(child(directory, ...folder.path), undefined, signal).catch(skipReason);
    if ("entries" in page) await walk.add(folder.path, page.entries, signal);
    if (!("entries" in page) || page.cursor !== undefined) walk.skip(folder);
  }
  return walk.finish();
}

class SurveyWalk {
  private readonly waiting: Folder[] = [];
  private readonly skipped: Folder[] = [];
  private readonly formats = new Set<string | undefined>();
  private readonly unfinished = new Map<string, Text>();
  /** The partition column of each level. */
  private readonly columns: string[] = [];
  private readonly range: { count: number; first?: string; last?: string } = { count: 0 };
  private newestFile = 0;

  async add(path: readonly string[], entries: readonly EntryStatus[], signal: AbortSignal): Promise<void> {
    const isInTable = path.every(isPartition);
    const slice = new TimeSlice();
    for (const [index, entry] of entries.entries()) {
      if (index % 1_024 === 0 && slice.isOver) await slice.next(signal);
      const { name, isDirectory, modified = 0 } = entry;
      const job = isJobStaging(name) && explainUnfinishedJob([{ ...entry, size: 0 }], path.join("/") || undefined);
      if (job) this.unfinished.set(path[0] ?? "", job);
      if (isHidden(name)) continue;
      if (isDirectory) {
        this.waiting.push({ path: [...path, name], modified });
        if (isInTable && isPartition(name)) this.addPartition(path.length, name);
      } else {
        this.newestFile = Math.max(this.newestFile, modified);
        const format = findFormat(name);
        if (isInTable && (format || path.length > 0 || isTaskOutput(name))) this.formats.add(format);
      }
    }
  }

  /**
   * Takes the newest folder. Until a file is found, the deepest comes first, so that all levels of partitions are seen.
   */
  takeFolder(): Folder | undefined {
    const { waiting, newestFile } = this;
    if (waiting.length === 0) return undefined;
    const best = waiting.reduce((one, other) => {
      const deeper = newestFile ? 0 : other.path.length - one.path.length;
      return (deeper || other.modified - one.modified) > 0 ? other : one;
    });
    waiting.splice(waiting.indexOf(best), 1);
    return best;
  }

  skip(folder: Folder): void {
    this.skipped.push(folder);
  }

  finish(): DirectorySurvey {
    const { formats, columns, range, unfinished } = this;
    const unlisted = [...this.waiting, ...this.skipped];
    const at = unlisted.reduce((newest, { modified }) => Math.max(newest, modified), this.newestFile);
    // The innermost partitions have only files, so their own time tells when the last one was added.
    const isLowerBound = unlisted.some(({ path }) => path.length !== columns.length || !path.every(isPartition));
    return {
      hasData: formats.size > 0 || range.count > 0,
      format: formats.size === 1 ? [...formats][0] : undefined,
      partitions: range.count > 0 ? { ...range, columns } : undefined,
      written: at > 0 ? { at, isLowerBound } : undefined,
      unfinished,
    };
  }

  private addPartition(level: number, name: string): void {
    const { columns, range } = this;
    const [column, value] = parsePartitionFolder(name);
    columns[level] ??= column;
    if (level > 0 || column !== columns[0]) return;
    range.count++;
    if (value === null) return;
    if (compareBounds(value, range.first ?? value) <= 0) range.first = value;
    if (compareBounds(value, range.last ?? value) >= 0) range.last = value;
  }
}
