// A comparison can meet a file in the moment before a running job renames or closes it, so it is looked at again.

import type { ItemSource } from "../../../../core/contract/changes";
import { pause } from "../../../../core/deadline";
import { orFailure } from "../../../../core/failure";
import { isCheckpointDraft } from "../../../../core/frameworks/hadoop-output";
import type { FileChange } from "../../file-change";
import type { Finding, FindingItem } from "../../finding";
import type { ChangesHost } from "../../host";

/** Milliseconds for which a file is watched. Spark keeps the draft of a state file for as long as its task runs. */
const WATCH_TIME = 3_000;
const DRAFT_WATCH_TIME = 15_000;
const POLL_INTERVAL = 500;
/** Each file costs a request for each poll. The watched files of a finding stand for its others. */
const MAX_WATCHED_FILES = 8;
const MAX_WATCHED_FINDINGS = 8;

export interface FileWatcher {
  /** Whether a writer has worked on the file since the comparison; false if that is unknown. */
  hasMoved(file: FileChange): Promise<boolean>;
  /** In milliseconds. */
  now(): number;
  sleep(ms: number): Promise<void>;
}

/** Applies the rule for unfinished output, and leaves out the files whose writer turns out to be at work. */
export async function findWithoutLiveFiles(
  changes: readonly FileChange[],
  find: (changes: readonly FileChange[]) => Promise<readonly Finding[]>,
  watcher: FileWatcher,
): Promise<readonly Finding[]> {
  const findings = await find(changes);
  // A finding with a symptom is about a missing marker, and its files are complete.
  const watched = new Map(
    findings
      .filter(({ symptom }) => !symptom)
      .slice(0, MAX_WATCHED_FINDINGS)
      .map(({ subject, items }) => [subject, items.filter(isFile).slice(0, MAX_WATCHED_FILES)]),
  );
  const live = await findLiveFiles([...watched.values()].flat(), watcher);
  if (!live.size) return findings;
  const others = await find(changes.filter((file) => !live.has(file)));
  return findings.flatMap((finding) => {
    const files = watched.get(finding.subject) ?? [];
    if (!files.some((file) => live.has(file))) return finding;
    return files.every((file) => live.has(file)) ? [] : others.filter(({ subject }) => subject === finding.subject);
  });
}

const isFile = (item: FindingItem): item is FileChange => (item as FileChange).after?.type === "file";

async function findLiveFiles(files: readonly FileChange[], watcher: FileWatcher): Promise<ReadonlySet<FileChange>> {
  const live = new Set<FileChange>();
  const startedAt = watcher.now();
  let watched = files;
  while (watched.length) {
    const waited = watcher.now() - startedAt;
    await Promise.all(watched.map(async (file) => (await watcher.hasMoved(file)) && live.add(file)));
    watched = watched.filter((file) => !live.has(file) && waited < chooseWatchTime(file));
    if (watched.length) await watcher.sleep(POLL_INTERVAL);
  }
  return live;
}

const chooseWatchTime = ({ address }: FileChange): number =>
  isCheckpointDraft(address.path.at(-1) ?? "") ? DRAFT_WATCH_TIME : WATCH_TIME;

export const createFileWatcher = (host: ChangesHost, signal: AbortSignal): FileWatcher => ({
  async hasMoved(file) {
    const reading = host.withChanges(
      file.address,
      signal,
      async (source, inner) => source.kind === "items" && hasFileMoved(source, file, inner),
    );
    return (await reading.catch(orFailure(signal))) === true;
  },
  now: () => performance.now(),
  sleep: (ms) => pause(ms, signal),
});

/** Whether a file is gone, or has other metadata. Closing a file sets its modification time. */
async function hasFileMoved(source: ItemSource, { address, after }: FileChange, signal: AbortSignal): Promise<boolean> {
  const { isAbsent, items } = await source.scan(address, { readsValues: false }, signal);
  const [now] = items;
  if (!now?.value || !after?.value) return isAbsent === true || (now !== undefined && now.size !== after?.size);
  return Buffer.compare(now.value, after.value) !== 0;
}
