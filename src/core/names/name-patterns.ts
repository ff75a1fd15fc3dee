// Which parts of a name are identifiers. Findings, key analysis and suggested decoding rules build their patterns on this.

/** A number, a date, a UUID, a hash or an e-mail address. A single digit after letters, as in `v2` or `s3`, is none. */
const ID = /^\d|[\W_]\d|\d\D*\d|@[^@.]*\.|^[\da-f]{8,}$/i;
/** Technical terms with several digits. */
const TERM = /^(?:i18n|l10n|a11y|sha(?:256|512)|base64|utf-?(?:8|16)|v\d\d?)$/i;

/** Whether a part of a name identifies one item rather than a kind of items. */
export const isIdentifier = (part: string): boolean => (ID.test(part) && !TERM.test(part)) || isRandomToken(part);

/** Whether a text looks like Base64 or a Nano ID. Unlike camel case, these have few runs of small letters. */
function isRandomToken(part: string): boolean {
  if (part.length < 12 || !/^[\w+/=.-]+$/.test(part) || !/[a-z]/.test(part) || !/[A-Z]/.test(part)) return false;
  const inWords = part.match(/[A-Z]?[a-z]{3,}|[A-Z]{4,}(?![a-z])/g)?.join("").length ?? 0;
  return inWords < part.length * 0.6 && (part.match(/[a-z][A-Z\d]|\d[A-Za-z]/g)?.length ?? 0) >= 2;
}

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** A number, a hash or a UUID, and nothing else. */
const PLAIN_ID = /^(?:\d+|[\da-f]{8}(?:(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]*))$/;

/** Replaces the identifiers in a part of a name with `*`, and keeps its words: `task-meta-*`, `dt=*`, `shard*`. */
export function generalizePart(part: string): string {
  if (/^[a-z_.-]{0,7}$|^[a-z_.-]*[g-z][a-z_.-]*$/.test(part)) return part;
  if (PLAIN_ID.test(part) || /@[^@.]*\./.test(part)) return "*";
  const plain = part.replace(UUID, "0");
  if (isRandomToken(plain)) return "*";
  return plain
    .replace(/=.+/s, "=0")
    .replace(/[A-Za-z\d]+/g, generalizeWord)
    .replace(/\*(?:[^A-Za-z*]?\*)+/g, "*");
}

function generalizeWord(word: string): string {
  if (TERM.test(word)) return word;
  if (/^[\da-f]{8,}$/i.test(word)) return "*";
  if (!/\d/.test(word)) return word;
  const letters = /^([A-Za-z]+)\d+$/.exec(word)?.[1];
  return letters === undefined || /^[\da-f]{6,}$/i.test(word) ? "*" : `${letters}*`;
}

/** Longer parts count as identifiers, which also limits the time that the expressions take. */
const MAX_PART_LENGTH = 256;
/** The plain words that a part begins with, such as `celery-task-meta-`. */
const LEADING_WORDS = /(?:[a-z]{4,}[-_.](?<![a-f]{8}.))*/y;
/** A number, an IP address, a hash or a UUID. Most identifiers are one of these, and need no further analysis. */
const USUAL_ID = /(?:[\da-f]{8}(?:(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]*)|\d[\d.]*)$/y;
const BASE64 = /[\w+/=-]{20,}$/y;
/** A word that is too long for a name, with a digit inside: a digest, a ULID or a session key. */
const LONG_TOKEN = /(?<![A-Za-z\d])(?=[A-Za-z]*\d+[A-Za-z])[A-Za-z\d]{24,}/g;

/**
 * Like `generalizePart`, for a pattern that should match all names of a kind. It drops the stray letters that remain of
 * a random token, and keeps the words before one: `laravel_cache_*`.
 */
export function toWildcard(part: string): string {
  if (part.length > MAX_PART_LENGTH) return "*";
  if (findMatchEnd(USUAL_ID, part, 0)) return "*";
  const start = findMatchEnd(LEADING_WORDS, part, 0);
  if (start && findMatchEnd(USUAL_ID, part, start)) return `${part.slice(0, start)}*`;
  // Short words, as in `getUserByIdAndOrgId`, would pass for a random token.
  if (/^[a-z]{3,}(?:[A-Z][a-z]+)*$/.test(part)) return part;
  if (findMatchEnd(BASE64, part, start) && hasRandomCase(part, start)) return `${part.slice(0, start)}*`;
  const plain = part.length < 24 ? part : part.replace(LONG_TOKEN, "*");
  return plain !== part && !/\d/.test(plain) ? plain : generalizePart(part);
}

/** Where a sticky expression's match at `start` ends; 0 if there is none. */
function findMatchEnd(expression: RegExp, part: string, start: number): number {
  expression.lastIndex = start;
  return expression.test(part) ? expression.lastIndex : 0;
}

/** Whether small letters and capitals alternate as in Base64, where camel case has runs of small letters. */
function hasRandomCase(part: string, from: number): boolean {
  let capitals = 0;
  let switches = 0;
  let before = 0;
  for (let at = from; at < part.length; at++) {
    const code = part.charCodeAt(at);
    // 1 for a capital, -1 for a small letter.
    const kind = Number(code >= 65 && code <= 90) - Number(code >= 97);
    if (kind > 0) capitals++;
    if (kind * before < 0) switches++;
    before = kind;
  }
  return switches >= 4 && capitals > (part.length - from) * 0.25;
}
