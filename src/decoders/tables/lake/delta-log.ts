import { percentDecoded } from "../../../core/names/percent-decoded";
import { type Text, text } from "../../../core/text";
import { DecodeError, LimitError } from "../../budget";
import type { ByteSource } from "../../table";
import { decodeJson } from "../../values/json";
import { skipReason } from "../directory/files";
import { joinPath, resolveInside } from "../directory/paths";
import { parseVectorDescriptor, type VectorDescriptor } from "./deletion-vectors";
import {
  forEachFile,
  type MetadataFile,
  member,
  missing,
  numberIn,
  readLines,
  records,
  requireString,
  stringIn,
} from "./metadata";
import { checkFileCount, type SnapshotRequest } from "./table-log";

/** What is kept of an `add` action. */
export interface AddedFile {
  readonly path: string;
  readonly isOutside: boolean;
  readonly size: number;
  readonly rows?: number;
  readonly partitionValues: unknown;
  readonly vector?: VectorDescriptor;
  /** The log file that has this action. */
  readonly addedBy: string;
}

interface LogRequest extends SnapshotRequest {
  /** Selects the files that are kept. @param path undefined for a file outside the table */
  readonly isWanted: (path: string | undefined, partitionValues: unknown) => boolean;
}

export interface DeltaState {
  readonly version: number;
  /** by path and deletion vector, which together identify a file in the log */
  readonly added: Map<string, AddedFile>;
  /** The paths of the commits by delta-rs, the library of Python's deltalake. */
  readonly deltaRsCommits: Set<string>;
  metaData?: unknown;
  protocol?: unknown;
  /** Of the latest version. Writers need not add it. */
  commitInfo?: unknown;
}

interface Checkpoint {
  readonly version: number;
  /** number of files that it has when it is complete */
  readonly expected: number;
  readonly files: MetadataFile[];
}

const COMMIT = /^(\d{20})\.json$/;
/** classic, in several parts, or named by a UUID */
const CHECKPOINT = /^(\d{20})\.checkpoint(?:\.\d{10}\.(\d{10})|\.[\da-f-]{36})?\.(?:parquet|json)$/;
const EMPTY: Checkpoint = { version: -1, expected: 0, files: [] };
/** checkpoints that are tried; a writer that crashed may have left a damaged one */
const MAX_ATTEMPTS = 3;

/** Replays the log from its newest usable checkpoint. `_last_checkpoint` is only a hint, and is not needed. */
export async function replayLog(request: LogRequest): Promise<DeltaState> {
  const { commits, checkpoints, version } = await listLog(request);
  let problem: Text | undefined;
  for (const checkpoint of [...checkpoints, EMPTY].slice(0, MAX_ATTEMPTS)) {
    try {
      const later: MetadataFile[] = [];
      for (let next = checkpoint.version + 1; next <= version; next++)
        later.push(commits.get(next) ?? missing(`${String(next).padStart(20, "0")}.json`));
      const state = await replay(request, checkpoint, later, version);
      if (later.length === 0) state.commitInfo = await readCommitInfo(request, commits.get(version));
      return state;
    } catch (error) {
      if (error instanceof LimitError) throw error;
      const why = skipReason(error);
      problem ??= why;
    }
  }
  throw new DecodeError(problem ?? text("The data is corrupt."));
}

/** A checkpoint lacks this action. The rows do not depend on it, so a damaged commit is ignored. */
async function readCommitInfo(request: SnapshotRequest, commit: MetadataFile | undefined): Promise<unknown> {
  let info: unknown;
  await forEachFile(request, commit ? [commit] : [], async (source) => {
    for await (const action of jsonLines(source, request.signal)) {
      info = member(action, "commitInfo");
      if (info) return;
    }
  }).catch(skipReason);
  return info;
}

async function listLog({ files, root, signal }: SnapshotRequest) {
  const log = joinPath(root, "_delta_log");
  const commits = new Map<number, MetadataFile>();
  const found = new Map<string, Checkpoint>();
  let latest = 0;
  for (const { name, size } of await files.list(log, signal)) {
    const [, digits, parts] = COMMIT.exec(name) ?? CHECKPOINT.exec(name) ?? [];
    const version = Number(digits);
    if (!Number.isSafeInteger(version)) continue;
    latest = Math.max(latest, version);
    const file = { path: joinPath(log, name), size };
    if (COMMIT.test(name)) commits.set(version, file);
    else {
      const key = parts ? `${version} ${parts}` : name;
      const checkpoint = found.get(key) ?? { version, expected: Number(parts ?? 1), files: [] };
      checkpoint.files.push(file);
      found.set(key, checkpoint);
    }
  }
  const complete = [...found.values()].filter((one) => one.files.length === one.expected);
  return { commits, checkpoints: complete.sort((a, b) => b.version - a.version), version: latest };
}

async function replay(request: LogRequest, checkpoint: Checkpoint, commits: readonly MetadataFile[], version: number) {
  const { root, signal } = request;
  const state: DeltaState = { version, added: new Map(), deltaRsCommits: new Set() };
  const sidecars: MetadataFile[] = [];
  const visit = async (source: ByteSource, { path }: MetadataFile): Promise<void> => {
    const actions = path.endsWith(".json")
      ? jsonLines(source, signal)
      : records(source, "parquet", ["add", "metaData", "protocol", "sidecar"], signal);
    for await (const action of actions) {
      apply(request, state, action, path);
      const info = member(action, "commitInfo");
      if (path === commits.at(-1)?.path) state.commitInfo ??= info;
      if (info && isByDeltaRs(info)) state.deltaRsCommits.add(path);
      const sidecar = member(action, "sidecar");
      if (sidecar) checkFileCount(sidecars.push(sidecarFile(root, sidecar)));
    }
  };
  await forEachFile(request, checkpoint.files, visit);
  await forEachFile(request, [...sidecars, ...commits], visit);
  return state;
}

const isByDeltaRs = (commitInfo: unknown): boolean =>
  ["engineInfo", "clientVersion"].some((name) => stringIn(commitInfo, name)?.startsWith("delta-rs"));

/** Sidecars are always in the table's own log, so only the name counts. */
function sidecarFile(root: string, sidecar: unknown): MetadataFile {
  const name = percentDecoded(requireString(sidecar, "path").split("/").at(-1) ?? "");
  return { path: resolveInside(root, `_delta_log/_sidecars/${name}`) ?? missing("path"), size: 0 };
}

function apply(request: LogRequest, state: DeltaState, action: unknown, addedBy: string): void {
  state.metaData = member(action, "metaData") ?? state.metaData;
  state.protocol = member(action, "protocol") ?? state.protocol;
  const add = member(action, "add");
  const file = add ?? member(action, "remove");
  if (!file) return;
  const written = percentDecoded(requireString(file, "path"));
  const inside = resolveInside(request.root, written);
  // A removal need not repeat the partition values.
  if (add && !request.isWanted(inside, member(add, "partitionValues"))) return;
  const path = inside ?? written;
  const vector = member(file, "deletionVector");
  const key = vector ? `${path}\0${stringIn(vector, "pathOrInlineDv")}@${numberIn(vector, "offset")}` : path;
  if (!add) {
    state.added.delete(key);
    return;
  }
  const added: Omit<AddedFile, "addedBy"> = {
    path,
    isOutside: inside === undefined,
    size: numberIn(add, "size") ?? 0,
    rows: rowCount(add),
    partitionValues: member(add, "partitionValues"),
    vector: vector ? parseVectorDescriptor(vector) : undefined,
  };
  // Strings from JSON are slices that keep their whole line, with its statistics, in memory. A clone does not.
  const [ownKey, own] = structuredClone([key, added] as const);
  checkFileCount(state.added.set(ownKey, { ...own, addedBy }).size);
}

/** Writers put the count first, which saves parsing the statistics of every column. Without it, the file is opened. */
function rowCount(add: unknown): number | undefined {
  const [, digits] = /^\{\s*"numRecords":\s*(\d{1,15})\s*[,}]/.exec(stringIn(add, "stats") ?? "") ?? [];
  return digits ? Number(digits) : numberIn(member(add, "stats_parsed"), "numRecords");
}

async function* jsonLines(source: ByteSource, signal: AbortSignal): AsyncGenerator<unknown> {
  for await (const line of readLines(source, signal)) yield decodeJson(line);
}
