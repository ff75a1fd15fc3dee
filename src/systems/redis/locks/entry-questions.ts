import type { Problem } from "../../../core/contract/lag";
import { type Entry, type EntryRead, type EntryType, MAX_SAMPLED_VALUE_BYTES } from "../../../core/contract/locks";
import { type Failure, type FailureCode, isFailure, isUnanswered } from "../../../core/failure";
import { text } from "../../../core/text";
import { type Command, fullName } from "../allowed";
import type { Outcome } from "../client/client";
import { isCommandRefused, isRefusal, refusalText } from "../client/refusals";
import { arrayIn, bytesIn, bytesListIn, numberIn, pairsIn, type Reply, scanIn, textIn } from "../client/replies";

/** Default number of elements that are read of a hash, a list or a sorted set. */
const ELEMENTS = 100;
/** Largest hash in bytes that is read, since HSCAN returns whole values. */
const MAX_HASH_BYTES = 256 * 1024;

/** By the type names that TYPE returns. */
export const ENTRY_TYPES: Readonly<Record<string, EntryType>> = {
  string: "string",
  hash: "hash",
  list: "list",
  set: "set",
  zset: "sortedSet",
};

/** What is remembered about a key at one master, so that one request is enough the next time. */
export type Known =
  /** `large`: too large to be read; `unweighed`: the server does not report its size */
  | { readonly is: EntryType; readonly large?: boolean; readonly unweighed?: boolean }
  /** a short string, which can be read together with others */
  | { readonly is: "shortString" }
  | { readonly is: "other"; readonly type: string };

/** `known`: what to remember; without an `entry`, ask again with it. If both are absent, ask again from the start. */
export interface EntryResult {
  readonly entry?: Entry;
  readonly known?: Known;
}

/** The commands that a master does not allow this user. */
export interface Refused {
  /**
   * MEMORY USAGE, which also does not exist before Redis 4: then the number of fields decides whether a hash is read
   */
  memory?: boolean;
  /** GETRANGE: then a string is read by MGET once its length is known */
  range?: boolean;
  /** MGET as well: strings cannot be read */
  value?: Problem;
  /** TYPE: nothing can be read */
  type?: Problem;
}

/**
 * The commands about one key, without its name, and how to read their answers. None of them fails because of the key's
 * type.
 */
export interface Question {
  readonly commands: readonly Command[];
  /** for each command whether it is optional, and what to mark as refused if it is denied */
  readonly without?: readonly (keyof Refused | undefined)[];
  learn(replies: readonly Reply[]): EntryResult;
}

// One shared object, since thousands of keys are remembered.
const SHORT: Known = { is: "shortString" };
const LONG: Known = { is: "string", large: true };
const NONE: EntryResult = { entry: { type: "none" } };
const AGAIN: EntryResult = {};

/**
 * The commands to read an entry, depending on what is known about its key.
 * @param scannedType what TYPE has just returned to the scan for locks
 */
export function questionFor(
  { as, max = ELEMENTS }: EntryRead,
  known: Known | undefined,
  refused: Refused = {},
  scannedType?: string,
): Question {
  if (known === undefined) return askType(as, refused, scannedType);
  if (known.is === "other") return askOther(known.type);
  const is = known.is === "shortString" ? "string" : known.is;
  if (as !== "any" && as !== is) return askOther(is === "sortedSet" ? "zset" : is);
  const large = "large" in known && known.large === true;
  switch (is) {
    case "string":
      if (refused.range && refused.value) return askTtl(refused.value, SHORT);
      if (refused.range) return known.is === "shortString" ? SHORT_STRING : STRING_LENGTH;
      return askString(large);
    case "hash":
      return "unweighed" in known && known.unweighed ? FIELD_COUNT : askHash(max, large);
    case "list":
      return askList(max);
    case "set":
      return askSet(max);
    default:
      return askSortedSet(max);
  }
}

/** Adds PTTL, which also shows whether the key exists. */
const living = (
  commands: readonly Command[],
  learn: (replies: readonly Reply[], ttl: number | null) => EntryResult,
  without?: Question["without"],
): Question => ({
  commands: [...commands, ["PTTL"]],
  without,
  learn(replies) {
    const ttl = ttlIn(replies.at(-1));
    return ttl === undefined ? NONE : learn(replies, ttl);
  },
});

/** These commands do not count as a use of the key. */
function askType(as: EntryRead["as"], { memory, type: refused }: Refused, scanned?: string): Question {
  if (refused) return askTtl(refused);
  const weighed = !memory && (as === "hash" || as === "any") && (scanned ?? "hash") === "hash";
  const first = scanned === undefined ? 0 : 1;
  const commands: readonly Command[] = weighed ? [["TYPE"], ["MEMORY", "USAGE"]] : [["TYPE"]];
  return {
    without: (["type", "memory"] as const).slice(first),
    commands: commands.slice(first),
    learn(replies) {
      const [type, memory] = scanned === undefined ? replies : [scanned, ...replies];
      if (type === undefined) return AGAIN;
      const name = textIn(type);
      if (name === "none") return NONE;
      const is = ENTRY_TYPES[name];
      if (!is) return { known: { is: "other", type: name } };
      if (is === "hash" && memory === undefined) return { known: { is, unweighed: true } };
      const large = is === "hash" && typeof memory === "string" && numberIn(memory) > MAX_HASH_BYTES;
      return { known: { is, large } };
    },
  };
}

const askOther = (was: string): Question =>
  living([["TYPE"]], ([type], ttl) => {
    const is = textIn(type);
    if (is === "none") return NONE;
    if (is !== was) return AGAIN;
    const known = ENTRY_TYPES[is];
    return { entry: { type: "other", is, ttl }, known: known ? { is: known } : { is: "other", type: is } };
  });

/** For a key that cannot be read: only its time to live. */
const askTtl = (problem: Problem, known?: Known): Question =>
  living([], (_, ttl) => ({ ...failed(problem, ttl), known }));

/** @param long whether the string is known to be longer than the part that is read, so that its length is needed */
const askString = (long: boolean): Question =>
  living(
    // One byte more than needed shows whether the string is longer.
    [["GETRANGE", "0", `${MAX_SAMPLED_VALUE_BYTES}`], ...(long ? [["STRLEN"] as const] : [])],
    ([read, told], ttl) => {
      if (read === undefined) return { known: { is: "string" } };
      const bytes = bytesIn(read);
      if (bytes.length > MAX_SAMPLED_VALUE_BYTES && !long) return { known: LONG };
      const length = long ? numberIn(told) : bytes.length;
      const entry: Entry = { type: "string", value: bytes.subarray(0, MAX_SAMPLED_VALUE_BYTES), length, ttl };
      return { entry, known: length > MAX_SAMPLED_VALUE_BYTES ? LONG : SHORT };
    },
    ["range"],
  );

/** For a string that cannot be read: only its length. */
const STRING_LENGTH: Question = living([["STRLEN"]], ([told], ttl) => {
  const length = numberIn(told);
  if (length <= MAX_SAMPLED_VALUE_BYTES) return { known: SHORT };
  return { entry: { type: "string", value: new Uint8Array(), length, ttl }, known: LONG };
});

const SHORT_STRING: Question = {
  commands: [["MGET"], ["PTTL"]],
  without: ["value"],
  learn: ([values, pttl]) => (values === undefined ? { known: SHORT } : resultForShortString(arrayIn(values)[0], pttl)),
};

/** Reads the answers for a short string, from MGET and PTTL. */
export function resultForShortString(value: Reply | undefined, pttl: Reply | undefined): EntryResult {
  const ttl = ttlIn(pttl);
  if (ttl === undefined) return NONE;
  // The key was created between the two commands, or is no longer a string.
  if (value === null || value === undefined) return AGAIN;
  const bytes = bytesIn(value);
  const entry: Entry = {
    type: "string",
    value: bytes.length > MAX_SAMPLED_VALUE_BYTES ? bytes.subarray(0, MAX_SAMPLED_VALUE_BYTES) : bytes,
    length: bytes.length,
    ttl,
  };
  return { entry, known: bytes.length > MAX_SAMPLED_VALUE_BYTES ? LONG : SHORT };
}

/** The number of fields decides whether a hash of unknown size is read. */
const FIELD_COUNT: Question = {
  commands: [["HLEN"]],
  learn: ([count]) => ({ known: { is: "hash", large: numberIn(count) > ELEMENTS } }),
};

const askHash = (max: number, large: boolean): Question =>
  living([["HLEN"], ...(large ? [] : [["HSCAN", "0", "COUNT", `${max}`] as const])], ([count, scanned], ttl) => {
    const length = numberIn(count);
    if (length === 0) return NONE;
    const fields = large ? [] : distinct(scanIn(scanned ?? null).items).slice(0, max);
    return { entry: { type: "hash", fields, length, ttl }, known: { is: "hash", large } };
  });

const askList = (max: number): Question =>
  living([["LRANGE", "0", `${max - 1}`], ["LLEN"]], ([items, length], ttl) => ({
    entry: { type: "list", items: bytesListIn(items), length: numberIn(length), ttl },
    known: { is: "list" },
  }));

const askSet = (max: number): Question =>
  living([["SSCAN", "0", "COUNT", `${max}`], ["SCARD"]], ([scanned, length], ttl) => {
    const members = scanIn(scanned ?? null).items.slice(0, max);
    return { entry: { type: "set", members, length: numberIn(length), ttl }, known: { is: "set" } };
  });

const askSortedSet = (max: number): Question =>
  living([["ZRANGE", "0", `${max - 1}`, "WITHSCORES"], ["ZCARD"]], ([items, length], ttl) => {
    const pairs = distinct(arrayIn(items).flat().map(bytesIn));
    const members = pairs.map(([member, score]) => [member, scoreIn(score)] as const);
    return { entry: { type: "sortedSet", members, length: numberIn(length), ttl }, known: { is: "sortedSet" } };
  });

/** Reads the answers, or the failure of one of them. Commands that are denied are marked in `refused`. */
export function toEntryResult(question: Question, outcomes: readonly Outcome[], refused: Refused = {}): EntryResult {
  const needed = outcomes.map((outcome, index) => {
    const what = question.without?.[index];
    if (!what || !isFailure(outcome)) return outcome;
    if (what === "memory" || what === "range") {
      // These have a substitute, so an error in unknown words is reason enough to do without them.
      if (!isCommandRefused(outcome) && outcome.code !== "unknown") return outcome;
      refused[what] = true;
    } else if (isCommandRefused(outcome)) refused[what] = commandProblem(question.commands[index], outcome);
    else return outcome;
    return undefined;
  });
  const failure = needed.find(isFailure);
  if (!failure) return question.learn(needed as readonly Reply[]);
  // The command does not fit the type: the key has changed.
  if (failure.code === "notFound") return AGAIN;
  return failed(commandProblem(question.commands[needed.indexOf(failure)], failure));
}

/** Like `toProblem`, but names the command if it was refused. */
export function commandProblem(command: Command | undefined, failure: Failure): Problem {
  const problem = toProblem(failure);
  if (!command || !isRefusal(failure)) return problem;
  return { ...problem, why: text("The key cannot be read: {0}.", refusalText(fullName(command), failure)) };
}

export const failed = (problem: Problem, ttl?: number | null): EntryResult => ({
  entry: { type: "failed", problem, ...(ttl === undefined ? {} : { ttl }) },
});

const KINDS: Partial<Record<FailureCode, Problem["kind"]>> = {
  denied: "denied",
  authentication: "denied",
  unsupported: "unsupported",
};

/** A failure as part of a sample, in one sentence. */
export function toProblem(failure: Failure): Problem {
  const loading = failure.why !== undefined && "verbatim" in failure.why && failure.why.verbatim.startsWith("LOADING");
  return {
    kind: loading ? "loading" : (KINDS[failure.code] ?? (isUnanswered(failure) ? "unreachable" : "failed")),
    why: failure.what,
  };
}

/** Milliseconds; null if the key never expires; undefined if it does not exist. */
function ttlIn(reply: Reply | undefined): number | null | undefined {
  // A fast path, since there may be thousands of keys.
  const ttl = typeof reply === "string" && /^\d{1,15}$/.test(reply) ? Number(reply) : numberIn(reply);
  if (ttl === -2) return undefined;
  return ttl === -1 ? null : ttl;
}

/** Removes duplicate fields, which HSCAN may return while the hash grows. */
const distinct = (items: readonly Buffer[]): readonly (readonly [Buffer, Buffer])[] => [
  ...new Map(pairsIn(items).map((pair) => [pair[0].toString("latin1"), pair])).values(),
];

function scoreIn(reply: Buffer): number {
  const digits = reply.toString();
  return /^[+-]?inf/i.test(digits) ? (digits.startsWith("-") ? -Infinity : Infinity) : Number(digits);
}
