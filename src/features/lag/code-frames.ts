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

/** The frames of the application's own code, in the order of the text. */
export function findCodeFrames(traceback: string): readonly CodeFrame[] {
  return [...traceback.matchAll(/.+/g)].flatMap(({ 0: content, index }) => {
    if (content.length > MAX_LINE_LENGTH) return [];
    const { place, path, line } = PATTERNS.map((pattern) => pattern.exec(content)).find(Boolean)?.groups ?? {};
    if (!place || !path) return [];
    const from = index + content.indexOf(place);
    const frame = { from, to: from + place.length, path: normalizePath(path), line: Number(line) };
    return FOREIGN.test(frame.path) ? [] : [frame];
  });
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
