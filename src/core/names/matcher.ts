/** V8 cannot compile a regular expression from a text of several thousand characters. */
export const MAX_COMPILED_LENGTH = 2_000;

/**
 * The filter of every view: without `*` and `?` it matches a part of the name, otherwise the whole name.
 * Case does not matter.
 */
export function matcher(filter: string | undefined): (name: string) => boolean {
  const wanted = filter?.trim().toLowerCase();
  if (!wanted) return () => true;
  if (!/[*?]/.test(wanted)) return (name) => name.toLowerCase().includes(wanted);
  if (wanted.length > MAX_COMPILED_LENGTH) {
    const matches = textGlobber(wanted.replace(/[[\\]/g, "\\$&"));
    return (name) => matches(name.toLowerCase());
  }
  const parts = patternsBetweenStars(wanted);
  return (name) => {
    const lower = name.toLowerCase();
    let at = 0;
    return parts.every((part) => {
      part.lastIndex = at;
      const found = part.test(lower);
      at = part.lastIndex;
      return found;
    });
  };
}

/**
 * One expression for each part between the stars, matched one after the other. A single expression with `.*` for each
 * star would try every way to divide a name, which takes too long with many stars.
 */
function patternsBetweenStars(wanted: string): readonly RegExp[] {
  const parts = wanted.split("*").map((part) => part.split("?").map(literal).join("."));
  const last = parts.length - 1;
  return parts.map((part, index) => new RegExp(`${index === 0 ? "^" : ""}${part}${index === last ? "$" : ""}`, "gsu"));
}

const literal = (piece: string): string => piece.replace(/[\\^$.|+()[\]{}/]/g, "\\$&");

/** Whether a name may be meant as a pattern of `globber`. */
export const hasWildcard = (name: string): boolean => /[*?]/.test(name) || (name.includes("[") && name.includes("]"));

const STAR = 0x2a;
const ANY = 0x3f;
const OPEN = 0x5b;
const CLOSE = 0x5d;
const ESCAPE = 0x5c;
const NOT = 0x5e;
const TO = 0x2d;

/**
 * Whether a name matches a pattern, as SCAN MATCH reads it: `*`, `?`, `[a-z]`, `[^a]`, `\` before a byte that means
 * itself. Both consist of bytes, or of code points.
 */
export function globber(pattern: ArrayLike<number>): (name: ArrayLike<number>) => boolean {
  const pieces = parsePattern(pattern);
  return (name) => {
    // Redis does not compare empty names: `**` does not match them, and `*` alone matches everything.
    if (name.length === 0) return pattern.length === 0 || (pattern.length === 1 && pattern[0] === STAR);
    // The position of the last `*` and how much it matches: backtracking to it is enough.
    let star = -1;
    let reach = 0;
    let at = 0;
    let piece = 0;
    while (at < name.length) {
      const one = pieces[piece];
      if (one === "*") {
        star = piece++;
        reach = at;
      } else if (one?.(name[at] ?? 0)) {
        piece++;
        at++;
      } else if (star >= 0) {
        piece = star + 1;
        at = ++reach;
      } else return false;
    }
    while (pieces[piece] === "*") piece++;
    return piece === pieces.length;
  };
}

/** Like `globber` for text, in which `?` is one character. */
export function textGlobber(pattern: string): (name: string) => boolean {
  const toCodePoints = (text: string) => Array.from(text, (character) => character.codePointAt(0) ?? 0);
  const matches = globber(toCodePoints(pattern));
  return (name) => matches(toCodePoints(name));
}

type Piece = "*" | ((byte: number) => boolean);

function parsePattern(pattern: ArrayLike<number>): readonly Piece[] {
  const pieces: Piece[] = [];
  for (let at = 0; at < pattern.length; at++) {
    const byte = pattern[at] ?? 0;
    if (byte === STAR) {
      if (pieces.at(-1) !== "*") pieces.push("*");
    } else if (byte === ANY) pieces.push(() => true);
    else if (byte === OPEN) {
      const { accepts, end } = setAt(pattern, at + 1);
      pieces.push(accepts);
      at = end;
    } else {
      if (byte === ESCAPE && at + 1 < pattern.length) at++;
      const same = pattern[at] ?? 0;
      pieces.push((other) => other === same);
    }
  }
  return pieces;
}

/** The bytes between brackets. A set without a closing bracket extends to the end of the pattern. */
function setAt(
  pattern: ArrayLike<number>,
  begin: number,
): { readonly accepts: (byte: number) => boolean; readonly end: number } {
  const members = new Set<number>();
  const ranges: (readonly [min: number, max: number])[] = [];
  const negated = pattern[begin] === NOT;
  let at = negated ? begin + 1 : begin;
  for (; at < pattern.length && pattern[at] !== CLOSE; at++) {
    const first = pattern[at] ?? 0;
    if (first === ESCAPE && at + 1 < pattern.length) members.add(pattern[++at] ?? 0);
    else if (pattern[at + 1] === TO && at + 2 < pattern.length) {
      const last = pattern[at + 2] ?? 0;
      ranges.push([Math.min(first, last), Math.max(first, last)]);
      at += 2;
    } else members.add(first);
  }
  const isMember = (byte: number) => members.has(byte) || ranges.some(([min, max]) => byte >= min && byte <= max);
  return { accepts: (byte) => isMember(byte) !== negated, end: at };
}

/** A regular expression that matches a text literally. */
export const escapePattern = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
