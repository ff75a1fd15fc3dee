// The words that libraries and programs put into the names of locks. Names are binary text. The quick tests that begin
// with “mentions” also accept `block` and `release`; the others look at whole words.
import { toCoveringGlob } from "../names/covering-glob";

/** Lets a server select the names that mention a lock, a lease or a leader, in any case. */
export const LIKELY_LOCKS = toCoveringGlob(
  ["lock", "mutex", "lease", "leader"].flatMap((word) => [word, word.toUpperCase()]),
);

export const mentionsLock = (name: string): boolean => /lock|mutex/i.test(name);

export const mentionsLockOrLease = (name: string): boolean => mentionsLock(name) || /lease/i.test(name);

export const mentionsLeader = (name: string): boolean => /leader/i.test(name);

export const mentionsElection = (name: string): boolean => mentionsLeader(name) || /elect|master/i.test(name);

/** The header of a string that Java has serialized, as Spring writes keys by default. */
const JAVA_STRING = /^\xac\xed..t../s;

/** The words of a name in lower case: `app:orderLock-7` has app, order and lock. */
const splitWords = (name: string): readonly string[] =>
  name
    .replace(JAVA_STRING, "")
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .split(/[^a-z]+/);

const hasWord = (name: string, words: RegExp): boolean => splitWords(name).some((word) => words.test(word));

/** Also compounds such as `tasklock`, but no other words that end alike. */
const LOCK = /(?:(?<![bcfl]|un|dead|grid|wed|air|pad|war|hem|sher|inter)|^(?:job|db|sync))locks?$|mutex(?:es)?$/;
const LEASE = /^(?:lease|leader)$/;
const ELECTION = /^(?:leaders?|leadership|elect|elections?)$/;
/** These name an elected role only as the last word: `scheduler:master`, but not `primary-address`. */
const ROLE = /^(?:master|primary|singleton)$/;
/** Keys with these words are about locks, but are none: `stats:lock:acquired`, `lock:timeout`. */
const ABOUT_LOCKS =
  /^(?:count|counter|stats|total|metrics?|attempts|failures|retries|timeout|ttl|config|settings?|enabled|version|seq|sequence|fence|fencing|epoch|reason|history)$/;

/** Whether a name has a word for a lock or a lease. `block`, `clock` and `locked` are none. */
export const suggestsLock = (name: string): boolean =>
  // The first test is a fast path for the usual names, which are checked with every sample.
  /(?:^|[^A-Za-z])lock(?![a-z])/.test(name) || hasWord(name, LOCK) || hasWord(name, LEASE);

/** Whether the name alone makes a string a lock, whatever its value is. */
export const isLockName = (name: string): boolean =>
  mentionsLock(name) && hasWord(name, LOCK) && !hasWord(name, ABOUT_LOCKS);

/** Whether the holder is meant to keep the lock for as long as it runs. */
export function suggestsElection(name: string): boolean {
  if (!mentionsElection(name) && !/primary|singleton/i.test(name)) return false;
  const words = splitWords(name).filter((word) => word && !LOCK.test(word));
  return words.some((word) => ELECTION.test(word)) || ROLE.test(words.at(-1) ?? "");
}

const ONE_TIME_CODE = /^(?:t?otp|captcha|nonce|csrf|xsrf|mfa|verification|magic)$/;

/** Whether a key is named like a secret that is used once. Those are set, compared and deleted just as locks are. */
export const suggestsOneTimeCode = (name: string): boolean =>
  /otp|captcha|nonce|srf|mfa|verification|magic/i.test(name) && hasWord(name, ONE_TIME_CODE);
