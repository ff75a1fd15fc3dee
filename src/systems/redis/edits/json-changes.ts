// Saves a RedisJSON document by its changed paths. The module's parser can round the last digit of a double that the
// server has computed, so setting the whole document would change numbers that the user did not touch.
import { isClosing, isOpening, splitJson } from "../../../core/json/json-tokens";

export interface JsonChanges {
  /** Each path with its new JSON. Without JSON, the path is deleted. */
  readonly paths: readonly (readonly [path: string, json?: string])[];
  /** The number of unchanged doubles that are written again, and have enough digits to be rounded. */
  readonly endangered: number;
}

/** With more changes, or below this depth, the enclosing value is set as a whole. */
const [MAX_PATHS, MAX_DEPTH] = [1_000, 100];
/** Versions of the module disagree on escapes in a path, so a name with other characters is set with its parent. */
const PLAIN_NAME = /^"[\p{L}\p{N}_:.@ /-]+"$/u;

/** @param before valid JSON, as is `after` */
export function listJsonChanges(before: string, after: string): JsonChanges {
  const [old = [], now = []] = [before, after].map((json) => splitJson(json).map(({ text }) => text));
  const found = compare("$", old, now, 0);
  const changes = found.length > MAX_PATHS ? [{ path: "$", old, now }] : found;
  return {
    paths: changes.map(({ path, now }) => (now ? [path, now.join("")] : [path])),
    endangered: changes.reduce((sum, { old, now }) => sum + countEndangered(old, now), 0),
  };
}

type Tokens = readonly string[];

interface Change {
  readonly path: string;
  readonly old?: Tokens;
  readonly now?: Tokens;
}

const isSame = (old: Tokens | undefined, now: Tokens | undefined): boolean =>
  old?.length === now?.length && (old ?? []).every((token, at) => token === now?.[at]);

function compare(path: string, old: Tokens | undefined, now: Tokens | undefined, depth: number): readonly Change[] {
  if (isSame(old, now)) return [];
  const whole = [{ path, old, now }];
  if (!old || !now || old[0] !== now[0] || !isOpening(old[0] ?? "") || depth >= MAX_DEPTH) return whole;
  const [oldMembers, newMembers] = [splitMembers(old), splitMembers(now)];
  // JSON.SET can add a name to an object, but no element to an array.
  if (old[0] === "[" && oldMembers.size !== newMembers.size) return whole;
  const changed = [...new Set([...newMembers.keys(), ...oldMembers.keys()])].filter(
    (step) => !isSame(oldMembers.get(step), newMembers.get(step)),
  );
  // If no member has changed, their order has.
  if (!changed.length || (old[0] === "{" && !changed.every((name) => PLAIN_NAME.test(name)))) return whole;
  return changed.flatMap((step) => compare(`${path}[${step}]`, oldMembers.get(step), newMembers.get(step), depth + 1));
}

/** The values of an object by their quoted names, or of an array by their indexes. */
function splitMembers(tokens: Tokens): ReadonlyMap<string, Tokens> {
  const members = new Map<string, Tokens>();
  let [start, depth] = [1, 0];
  for (let at = 1; at < tokens.length && tokens.length > 2; at++) {
    const token = tokens[at] ?? "";
    depth += isOpening(token) ? 1 : isClosing(token) ? -1 : 0;
    if (depth > 0 || (depth === 0 && token !== ",")) continue;
    if (tokens[0] === "[") members.set(`${members.size}`, tokens.slice(start, at));
    else members.set(JSON.stringify(JSON.parse(tokens[start] ?? "")), tokens.slice(start + 2, at));
    start = at + 1;
  }
  return members;
}

/** A parser gets a double right if its digits fit into 53 bits, and its power of ten is small. */
const mayBeRounded = (token: string): boolean =>
  /^-?[\d.]+[eE]/.test(token) || (/^-?\d+\.\d+$/.test(token) && token.replace(/\D/g, "").length > 15);

function countEndangered(old: Tokens = [], now: Tokens = []): number {
  const stored = new Set(old.filter(mayBeRounded));
  return now.filter((token) => stored.has(token)).length;
}
