// The files and lines in a job's traceback, and the files of a project that they stand for.
import { posix } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";

export interface CodeFrame {
  /** The range of the traceback that names the file and line. */
  readonly from: number;
  readonly to: number;
  /** The path on the worker's machine, with forward slashes. */
  readonly path: string;
  readonly line: number;
}

/** Longer lines are messages, and would make the patterns slow. */
const MAX_LINE_LENGTH = 1_000;

const PATTERNS: readonly RegExp[] = [
  // Python, also in an exception group
  /^[ |]*File (?<place>"(?<path>[^"]+)", line (?<line>\d{1,9}))/,
  // Node, with and without a function
  /^\s*at [^(]*\((?<place>(?<path>.+):(?<line>\d{1,9}):\d+)\)/,
  /^\s*at (?:async )?(?<place>(?<path>.+):(?<line>\d{1,9}):\d+)/,
  // Ruby
  /^\s*(?:from )?(?<place>(?<path>\S.*?):(?<line>\d{1,9})):in /,
  // Go, and the message that asynq makes of a panic
  /^\s+(?<place>(?<path>\S.*\.go):(?<line>\d{1,9}))/,
  /^panic \[(?<place>(?<path>.+?\.go):(?<line>\d{1,9}))\]/,
];

/** Runtimes and installed packages, whose `worker.py` is not the project's. */
const FOREIGN =
  /^node:|^<|(?:^|\/)(?:node_modules|(?:site|dist)-packages|gems|lib(?:64)?\/(?:python[\d.]*|ruby)|pkg\/mod|(?:local|lib)\/go[\d.-]*\/src)\//;

/** Node's frames of built-in functions, which have no line: `at new Promise (<anonymous>)`. */
const BUILT_IN = /^\s+at .*\((?:<anonymous>|native|index \d+)\)$/;
/** The line before a file in Go, which names the function. */
const GO_CALL = /^(?:created by \S.*|[\w./-]+(?:\.\S+)?\(.*\))$/;

/** The lines of a traceback, each with its frame if it is one. */
function parseLines(traceback: string) {
  return [...traceback.matchAll(/.+/g)].map(({ 0: content, index }) => ({
    content,
    index,
    indent: content.search(/[^\s|]|$/),
    frame: content.length > MAX_LINE_LENGTH ? undefined : parseFrame(content, index),
  }));
}

function parseFrame(content: string, index: number): CodeFrame | undefined {
  const { place, path, line } = PATTERNS.map((pattern) => pattern.exec(content)).find(Boolean)?.groups ?? {};
  if (!place || !path) return undefined;
  const from = index + content.indexOf(place);
  return { from, to: from + place.length, path: normalizePath(path), line: Number(line) };
}

/** The frames of the application's own code, in the order of the text. */
export const findCodeFrames = (traceback: string): readonly CodeFrame[] =>
  parseLines(traceback).flatMap(({ frame }) => (frame && !FOREIGN.test(frame.path) ? frame : []));

/** Consecutive frames of runtimes and packages. The range leaves out the first indentation and the last line break. */
export interface LibraryFrames {
  readonly from: number;
  readonly to: number;
  readonly frames: number;
}

/** The parts of a traceback that can be folded without hiding a message or the application's own code. */
export function findLibraryFrames(traceback: string): readonly LibraryFrames[] {
  const lines = parseLines(traceback);
  const runs: LibraryFrames[] = [];
  let runEnd = -1;
  for (const [at, line] of lines.entries()) {
    const { content, frame, indent } = line;
    const isForeign = frame ? FOREIGN.test(frame.path) : content.length <= MAX_LINE_LENGTH && BUILT_IN.test(content);
    // Ruby and asynq may write the message on the line of the first frame.
    if (!isForeign || at === 0 || /^panic |:in [`'][^']*': /.test(content)) continue;
    const before = lines[at - 1]?.content.slice(0, MAX_LINE_LENGTH) ?? "";
    const start = frame?.path.endsWith(".go") && GO_CALL.test(before) ? at - 1 : at;
    let end = at + 1;
    // Python quotes the source below a frame, further indented.
    if (content.startsWith("File ", indent)) while ((lines[end]?.indent ?? 0) > indent && !lines[end]?.frame) end++;
    const [first = line, last = line] = [lines[start], lines[end - 1]];
    const { from = first.index + first.indent, frames = 0 } = (start === runEnd ? runs.pop() : undefined) ?? {};
    runs.push({ from, to: last.index + last.content.length, frames: frames + 1 });
    runEnd = end;
  }
  return runs;
}

const normalizePath = (path: string): string =>
  posix.normalize(
    (path.startsWith("file://") ? unescapeUrl(path.slice("file://".length)) : path).replaceAll("\\", "/"),
  );

export interface ProjectFile {
  readonly path: string;
  /** The path within its workspace folder. */
  readonly relative: string;
}

/** Where images usually have a project: `/app`, `/usr/src/app`, `/home/node/app`. Any folder of a workspace may be mounted there. */
const MOUNT_POINT = /^(?:\/?[^/]*|\/(?:usr\/src|var\/www|go\/src|opt|srv|home\/[^/]+)\/[^/]+)$/;

const reverseNames = (path: string): readonly string[] => path.split("/").reverse();

/** The files that a frame's path may stand for: those with the longest common end, since a worker may run in a container. */
export function matchFiles<File extends ProjectFile>(path: string, files: readonly File[]): readonly File[] {
  const names = reverseNames(path);
  const scores = files.map((file) => {
    const own = reverseNames(file.path);
    let common = 0;
    while (common < names.length && own[common] === names[common]) common++;
    // The name alone is too little for a file of another package: billing/tasks.py is not mail/tasks.py.
    return common > 1 || !file.relative.includes("/") || MOUNT_POINT.test(posix.dirname(path)) ? common : 0;
  });
  const best = Math.max(1, ...scores);
  return files.filter((_, at) => scores[at] === best);
}
