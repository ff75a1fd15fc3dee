import { posix } from "node:path";
import { getOrCreate } from "../../../../core/collections/group-by";
import { classifyName } from "../../../../core/frameworks/dead-letters";
import {
  isBinaryData,
  isHidden,
  isInTrash,
  isJobStaging,
  isTaskOutput,
  isTemporary,
  isTextData,
  SUCCESS_MARKER,
} from "../../../../core/frameworks/hadoop-output";
import { count, joinSentences, plural, type Text, text } from "../../../../core/text";
import type { MarkedItem } from "../../change";
import { type FileChange, hasSameContent } from "../../file-change";
import type { Finding } from "../../finding";
import { findStablePart, formatName, toPattern } from "../../names";
import { hasAny, nameItems } from "../evidence";

const { basename, dirname, extname } = posix;

/** The changes of one directory. */
interface Output {
  /** The files with final names that the run wrote into it. */
  readonly written: FileChange[];
  /** What is new at or below its temporary entries. */
  readonly staged: FileChange[];
  /** true: the run wrote a file with a final name into it or below it. */
  hasResults?: boolean;
  /** Whether it has a `_SUCCESS`, if the run wrote or deleted one. */
  hasMarker?: boolean;
}

/** How many siblings of a file or directory are complete, and how many were not even before the run. */
interface Tally {
  complete: number;
  others: number;
}

interface Siblings {
  /** The directories that have a `_SUCCESS` now. */
  readonly committed: Set<string>;
  /** By the pattern of a directory. */
  readonly markers: Map<string, Tally>;
  /** By `toFileKind`. */
  readonly contents: Map<string, Tally>;
  /** Whether the run wrote a file with content. */
  hasContent: boolean;
}

interface Problem {
  readonly directory: string;
  readonly sentence: Text;
  readonly changes: readonly FileChange[];
  readonly symptom?: Finding["symptom"];
}

const toPathPattern = (path: string): string => toPattern({ path, delimiter: "/" });
const toFileKind = (directoryPattern: string, path: string): string => `${directoryPattern}\n${extname(path)}`;
const isUsual = (tally: Tally | undefined, min: number): boolean =>
  tally !== undefined && tally.complete >= Math.max(min, 4 * tally.others);

/**
 * One finding for the directories of each pattern in which a writer has stopped halfway.
 * @param depth number of levels in the marked path, of which only a job's staging directory counts as temporary
 */
export function* findUnfinishedOutput(
  changes: readonly FileChange[],
  marked: Iterable<MarkedItem>,
  depth: number,
): Generator<void, readonly Finding[]> {
  const outputs = yield* groupByOutput(changes, depth);
  if (!outputs.size) return [];
  const siblings = yield* countSiblings(outputs, marked);
  const problems = new Map<string, Problem>();
  for (const [directory, output] of outputs) {
    const problem = findStaged(directory, output) ?? findUnclosed(directory, output, siblings);
    if (problem) problems.set(directory, problem);
    yield;
  }
  // A writer that has stopped also explains why the marker is missing above it.
  const explained = new Set([...problems.keys()].flatMap(listUpward));
  for (const [directory, { written }] of outputs) {
    const problem = written.length ? findUncommitted(directory, written, outputs, siblings) : undefined;
    if (problem && !explained.has(problem.directory)) problems.set(problem.directory, problem);
    yield;
  }
  const bySubject = new Map<string, Problem[]>();
  for (const [directory, problem] of problems) {
    const isInStopped = listUpward(directory)
      .slice(1)
      .some((above) => problems.has(above) && hasJob(above, outputs));
    if (!isInStopped) getOrCreate(bySubject, toPathPattern(directory), () => []).push(problem);
    yield;
  }
  return [...bySubject].map(([subject, own]) => {
    const { directory, sentence, symptom } = own[0] as Problem;
    const others = plural(
      own.length - 1,
      "1 similar directory has unfinished output.",
      "{0} similar directories have unfinished output.",
    );
    return {
      rule: "unfinished-output",
      subject,
      text: own.length > 1 ? joinSentences(sentence, others) : sentence,
      items: own.flatMap((problem) => problem.changes),
      searchText: findStablePart({ path: directory, delimiter: "/" }),
      symptom: own.every((problem) => problem.symptom) ? symptom : undefined,
    };
  });
}

/** A directory and those above it. */
const listUpward = (path: string): readonly string[] => {
  const paths = [path];
  for (let at = path; dirname(at) !== at; at = dirname(at)) paths.push(dirname(at));
  return paths;
};

/** The entry of a directory that is or contains a change. */
const nameEntry = (directory: string, { name }: FileChange): string =>
  name.path.slice(directory.length).split("/").find(Boolean) ?? "";

function hasJob(directory: string, outputs: ReadonlyMap<string, Output>): boolean {
  const first = outputs.get(directory)?.staged[0];
  return first !== undefined && isJobStaging(nameEntry(directory, first));
}

function* groupByOutput(changes: readonly FileChange[], depth: number): Generator<void, ReadonlyMap<string, Output>> {
  const outputs = new Map<string, Output>();
  const getOutput = (directory: string) => getOrCreate(outputs, directory, () => ({ written: [], staged: [] }));
  for (const [at, change] of changes.entries()) {
    if (at % 200 === 0) yield;
    const { name, before, after } = change;
    const type = (after ?? before)?.type;
    if ((type !== "file" && type !== "directory") || isInTrash(name.path)) continue;
    if (hasSameContent(change)) continue;
    const levels = name.path.split("/");
    const first = levels.findIndex((level, index) => (index > depth ? isTemporary(level) : isJobStaging(level)));
    if (first >= 0) {
      if (after && (type === "file" || isJobStaging(levels[first] ?? "")))
        getOutput(levels.slice(0, first).join("/") || "/").staged.push(change);
    } else if (levels.at(-1) === SUCCESS_MARKER) getOutput(dirname(name.path)).hasMarker = after !== undefined;
    else if (after && type === "file" && !levels.slice(depth + 1).some(isHidden)) {
      const directory = dirname(name.path);
      if (getOutput(directory).written.push(change) === 1)
        for (const above of listUpward(directory)) getOutput(above).hasResults = true;
    }
  }
  return outputs;
}

function* countSiblings(outputs: ReadonlyMap<string, Output>, marked: Iterable<MarkedItem>): Generator<void, Siblings> {
  const siblings: Siblings = { committed: new Set(), markers: new Map(), contents: new Map(), hasContent: false };
  const { committed, markers, contents } = siblings;
  const patterns = new Map<string, string>();
  const getPattern = (directory: string) => getOrCreate(patterns, directory, () => toPathPattern(directory));
  const add = (tallies: Map<string, Tally>, key: string, field: keyof Tally) =>
    getOrCreate(tallies, key, () => ({ complete: 0, others: 0 }))[field]++;
  let [seen, hasEmpty] = [0, false];
  for (const [directory, { written, hasMarker }] of outputs) {
    if (hasMarker) committed.add(directory);
    for (const { name, after } of written) {
      if (++seen % 200 === 0) yield;
      if (after?.size) add(contents, toFileKind(getPattern(directory), name.path), "complete");
      else hasEmpty = true;
    }
  }
  siblings.hasContent = contents.size > 0;
  const untouched: string[] = [];
  for (const {
    name: { path },
    state,
  } of seen ? marked : []) {
    if (++seen % 200 === 0) yield;
    if (state?.type === "directory") {
      if (!outputs.has(path)) untouched.push(path);
    } else if (path.endsWith(`/${SUCCESS_MARKER}`)) {
      if (outputs.get(dirname(path))?.hasMarker !== false) committed.add(dirname(path));
    } else if (hasEmpty)
      add(contents, toFileKind(getPattern(dirname(path)), path), state?.size ? "complete" : "others");
  }
  for (const directory of committed.size ? new Set([...committed, ...untouched]) : []) {
    if (++seen % 200 === 0) yield;
    add(markers, getPattern(directory), committed.has(directory) ? "complete" : "others");
  }
  return siblings;
}

function findStaged(directory: string, { staged, hasResults, hasMarker }: Output): Problem | undefined {
  const file = staged.find(({ after }) => after?.type === "file");
  // A program that moves its files into place by itself may leave the empty directory.
  const example = file ?? (hasResults || hasMarker ? undefined : staged[0]);
  if (!example) return undefined;
  const [place, entry] = [formatName(directory), formatName(nameEntry(directory, example))];
  const sentence =
    hasMarker === false
      ? text("The output in {0} is unfinished: {1} remains, and the earlier _SUCCESS is gone.", place, entry)
      : text("The output in {0} is unfinished: {1} was neither renamed nor removed.", place, entry);
  return { directory, sentence, changes: staged };
}

function findUnclosed(directory: string, { written }: Output, siblings: Siblings): Problem | undefined {
  const open = written.filter(({ isOpen }) => isOpen);
  if (hasAny(open))
    return {
      directory,
      changes: open,
      sentence: text("The writer has not closed {0}, so readers may miss data.", nameItems(open)),
    };
  const areAllEmpty = written.every(({ after }) => after?.size === 0);
  const empty = written.filter((file) => file.after?.size === 0 && needsContent(file, areAllEmpty, siblings));
  if (!hasAny(empty)) return undefined;
  return {
    directory,
    changes: empty,
    sentence: text("The run left {0} empty, as when a writer is not flushed or closed.", nameItems(empty)),
  };
}

/** Markers, lists of rejected rows, a processed inbox and the files of tasks without rows are empty in correct programs. */
function needsContent(
  { name: { path }, kind }: FileChange,
  areAllEmpty: boolean,
  { contents, hasContent }: Siblings,
): boolean {
  const name = basename(path);
  if (isBinaryData(name) && !isTaskOutput(name)) return true;
  if (!(isTextData(name) || isTaskOutput(name)) || classifyName({ path: path.split("/").slice(-2).join("/") }))
    return false;
  const tally = contents.get(toFileKind(toPathPattern(dirname(path)), path));
  if (hasContent && (isTaskOutput(name) || kind !== "added")) return false;
  return areAllEmpty ? !tally || isUsual(tally, 0) : isUsual(tally, 2);
}

function findUncommitted(
  start: string,
  changes: readonly FileChange[],
  outputs: ReadonlyMap<string, Output>,
  { committed, markers }: Siblings,
): Problem | undefined {
  const upward = listUpward(start);
  if (upward.some((directory) => committed.has(directory))) return undefined;
  for (const [at, directory] of upward.entries()) {
    const tally = markers.size ? markers.get(toPathPattern(directory)) : undefined;
    const isGone = outputs.get(directory)?.hasMarker === false;
    if (!isGone && !isUsual(tally, 1)) continue;
    const place = formatName(directory);
    const sentence = isGone
      ? text("{0} has new files, but its _SUCCESS is gone.", place)
      : text("{0} has new files but no _SUCCESS, unlike {1} of its siblings.", place, count(tally?.complete ?? 0));
    return { directory, sentence, changes, symptom: { markerDepth: upward.length - 1 - at } };
  }
  return undefined;
}
