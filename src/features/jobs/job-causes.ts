// Groups jobs by why they failed. Errors that differ only in numbers, IDs, addresses or quoted values have one cause.
import { hash } from "node:crypto";
import { clip } from "../../core/bytes";
import { getOrCreate } from "../../core/collections/group-by";
import type { JobFacts } from "../../core/contract/job-queues";
import { findRootCause } from "../../core/frameworks/stack-traces";
import { generalizePart } from "../../core/names/name-patterns";

type FailedJob = Pick<JobFacts, "error">;

export interface JobCause {
  /** A hash, which keeps stored values out of a page's saved state. */
  readonly id: string;
  /** The error, with “…” for each value that differs between its jobs. Empty if they have recorded none. */
  readonly label: string;
  readonly count: number;
}

interface ErrorTemplate {
  readonly id: string;
  /** The fixed texts, with a value between each two. */
  readonly parts: readonly string[];
}

/** The characters of an error that are compared. This also limits the time that the expressions take. */
const MAX_ERROR_LENGTH = 500;

const VALUES = [
  // An apostrophe within a word is no quote. Ruby before 3.4 quotes `like this'.
  /"(?:[^"\\]|\\.)*"|(?<!\w)['`].*?['`](?!\w)|“[^”]*”/,
  // PostgreSQL: Key (name)=(ada) already exists.
  /(?<==)\([^)]*\)/,
  // A URL or an absolute path.
  /(?:[a-z][a-z+]*:\/|(?<!\w))\/[!-~]*[\w/]/,
  // An e-mail address, which is often malformed if an error names it.
  /[\w.+-]*@[\w@-]*(?:\.+[\w-]+)*/,
  // An IPv6 address.
  /(?<![\w:])\[?(?:[\da-f]{0,4}:){2,7}[\da-f]{1,4}\b\]?/,
  // A host. Without a port or a common domain, it looks like the name of a method.
  /[a-z][a-z\d.-]*(?::\d{2,5}|\.(?:com|net|org|io|cn|local|internal)(?!\.\w))\b/,
];
const TOKEN = new RegExp(`(${VALUES.map(({ source }) => source).join("|")})|[\\w-]+`, "g");
/** The text between the parts of one value, as in 1,200.5 or 10.0.0.7:25, and between the values of a list. */
const JOINT = /^[.,:/+]? ?$/;

/** A status code is the cause itself: a retry helps after 503, but not after 404. */
const STATUS_CODE = /\b(?:HTTP ?(?:Error)?|status|code)[ :=]+[1-5]\d\d$/i;

const isVariable = (word: string): boolean => generalizePart(word) !== word && !/(?:Error|Exception)$/.test(word);

function parseError(error: string): ErrorTemplate {
  const line = clip(findRootCause(error.trim()), MAX_ERROR_LENGTH);
  const parts: string[] = [];
  let end = 0;
  for (const { 0: token, 1: value, index } of line.matchAll(TOKEN)) {
    if (value === undefined && !isVariable(token)) continue;
    const before = line.slice(end, index);
    if (STATUS_CODE.test(before + token)) continue;
    if (parts.length && JOINT.test(before)) parts.push(`${parts.pop()}${before}${token}`);
    else parts.push(before, token);
    end = index + token.length;
  }
  parts.push(line.slice(end));
  const fixed = parts.filter((_, at) => at % 2 === 0);
  return { id: hash("sha256", JSON.stringify(fixed), "base64url").slice(0, 22), parts };
}

/** A long list is drawn again with each new count, although its jobs stay the same. */
const templates = new WeakMap<FailedJob, ErrorTemplate>();

const getTemplate = (job: FailedJob): ErrorTemplate => getOrCreate(templates, job, () => parseError(job.error ?? ""));

export const getCauseId = (job: FailedJob): string => getTemplate(job).id;

/** The most common cause comes first. */
export function countCauses(jobs: readonly FailedJob[]): readonly JobCause[] {
  const causes = [...Map.groupBy(jobs.map(getTemplate), ({ id }) => id)].map(([id, all]) => {
    const shared = all[0]?.parts.map((part, at) => (all.every(({ parts }) => parts[at] === part) ? part : "…"));
    return { id, label: shared?.join("") ?? "", count: all.length };
  });
  return causes.sort((one, other) => other.count - one.count);
}
