// Finds the files that a program still writes, at or below entries that leave their paths.

import { chunks } from "../../../core/collections/chunks";
import type { EditPlan } from "../../../core/contract/edit";
import type { SideLossKind } from "../../../core/contract/side-loss";
import { Failure, orUnknown } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import type { EditUse } from "../../kit/edits";
import { MAX_PROBED_FILES } from "../changes/source";
import { findOpenPaths, isOpenForWriting } from "../client/fsck";
import { isProbablyOpen } from "../client/open-file";
import { type FileStatus, type Path, showPath, splitPath } from "../client/path";
import { requireTarget } from "../tree/target";
import {
  assertNotReplaced,
  assertSame,
  type HdfsEditContext,
  isWithin,
  pathKey,
  statusAt,
  type Target,
} from "./changes";
import { listSubtree } from "./subtree";
import { isBeingWritten } from "./transfer/checksum";

const MAX_CONCURRENT_CHECKS = 8;
/** From so many entries of one directory on, one report on the directory replaces theirs. */
const MIN_SIBLINGS = 50;

interface Entry {
  readonly path: Path;
  readonly status: Pick<FileStatus, "type">;
}

interface OpenFiles {
  readonly paths: readonly Path[];
  /** True if only the newest files of a directory were checked. */
  readonly isPartial?: boolean;
}

type WriterWarnings = Required<Pick<EditPlan, "sideLosses" | "warnings">>;

/** The part of a plan that names the open files. */
export async function predictBrokenWriters(
  context: HdfsEditContext,
  entries: readonly Entry[],
): Promise<WriterWarnings> {
  const { sideLosses, warnings } = await findWriters(context, entries);
  return { sideLosses, warnings };
}

/** The same with the open files. The user's choice to break their writers covers what these append until then. */
export async function findWriters(
  context: HdfsEditContext,
  entries: readonly Entry[],
): Promise<WriterWarnings & { readonly open: readonly Path[] }> {
  const found: OpenFiles[] = [];
  const single: Entry[] = [];
  for (const [parent, siblings] of Map.groupBy(entries, ({ path }) => pathKey(path.slice(0, -1)))) {
    const all = siblings.length >= MIN_SIBLINGS ? await askFsck(context, splitPath(`/${parent}`)) : undefined;
    if (all) found.push({ paths: all.filter((open) => siblings.some(({ path }) => isWithin(open, path))) });
    else for (const sibling of siblings) single.push(sibling);
  }
  for (const some of chunks(single, MAX_CONCURRENT_CHECKS))
    found.push(...(await Promise.all(some.map((entry) => findOpenFiles(context, entry, "plan")))));
  const open = found.flatMap(({ paths }) => paths);
  const partial = text(
    "Hadoop's fsck is not available here, so only the {0} newest files of a directory were checked for a writer.",
    count(MAX_PROBED_FILES),
  );
  return {
    open,
    sideLosses: toSideLosses(open),
    warnings: found.some(({ isPartial }) => isPartial) ? [partial] : [],
  };
}

export const toSideLosses = (open: readonly Path[]): WriterWarnings["sideLosses"] =>
  open.length ? [{ kind: "openFiles", what: describeOpenFiles(open) }] : [];

/** Compares an entry with the plan, in which it may be one of the `open` files. */
export const assertSameOrGrown = (
  context: HdfsEditContext,
  target: Target,
  open: readonly Path[],
): Promise<FileStatus> =>
  (open.some((path) => pathKey(path) === pathKey(target.path)) ? assertNotReplaced : assertSame)(context, target);

export class StillWritten extends Failure {
  constructor(
    name: Path,
    isFile: boolean,
    readonly open: readonly Path[],
  ) {
    super({
      code: "changed",
      what: isFile
        ? text("{0} is still being written, so it was left alone.", showPath(name))
        : text("{0} has files that are still being written, so it was left alone.", showPath(name)),
      why: isFile ? undefined : describeOpenFiles(open),
      fix: text("Try again when nobody is writing to it."),
    });
  }
}

/**
 * Rejects if a file is open, unless the user has chosen to break writers. A file that is opened to append keeps its
 * status until it is closed.
 * @param name the path for the failure, if the entry has been moved aside
 */
export async function assertNoWriter(
  context: HdfsEditContext,
  entry: Entry,
  accepted: readonly SideLossKind[] = [],
  name = entry.path,
): Promise<void> {
  if (accepted.includes("openFiles")) return;
  const { paths } = await findOpenFiles(context, entry, "apply");
  if (paths.length) throw new StillWritten(name, entry.status.type === "file", paths);
}

const describeOpenFiles = (paths: readonly Path[]): Text =>
  text("Still being written, so the writer may fail or lose data: {0}", abbreviateNames(paths.map(showPath)));

export async function findOpenFiles(
  context: HdfsEditContext,
  { path, status }: Entry,
  step: EditUse["step"],
): Promise<OpenFiles> {
  if (status.type === "file") return { paths: (await isOpen(context, path, step)) ? [path] : [] };
  if (status.type !== "directory") return { paths: [] };
  const paths = await askFsck(context, path);
  return paths ? { paths } : probeNewest(context, path);
}

/** Undefined if fsck is not offered, may not read everything, or takes too long. */
async function askFsck({ client, call }: HdfsEditContext, directory: Path): Promise<readonly Path[] | undefined> {
  const names = await findOpenPaths(client, directory, call()).catch(orUnknown);
  return names?.map((name) => [...directory, ...name.split("/")]);
}

async function isOpen(context: HdfsEditContext, path: Path, step: EditUse["step"]): Promise<boolean> {
  const { client, call } = context;
  const known = await isOpenForWriting(client, path, call()).catch(orUnknown);
  if (known !== undefined) return known;
  const status = await statusAt(context, path);
  if (!status) return false;
  // The charged space tells nothing of these. Their checksum does, but asking for it changes the access time.
  if (step === "apply" && (status.length === 0n || status.erasureCoded)) return isBeingWritten(context, path);
  return isProbablyOpen(client, path, status, call());
}

async function probeNewest(context: HdfsEditContext, directory: Path): Promise<OpenFiles> {
  let files = 0;
  const { walk, isComplete } = await listSubtree(context, directory, (_path, { type }) => {
    if (type === "file") files++;
  });
  const { openFiles = [] } = await walk.readPage(context.signal);
  return { paths: openFiles.map(requireTarget), isPartial: !isComplete || files > MAX_PROBED_FILES };
}
