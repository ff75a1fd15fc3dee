import { splitAtUuid } from "../../../core/names/stored-forms";

/** In lower case, the Turkish İ is an i with a combining dot. */
const MAYBE_DOTTED_I = /i(?=[\u0307*?])/g;

/**
 * A pattern for MATCH that accepts at least what `matcher` accepts, so that the server can leave out most other names.
 * MATCH compares bytes and minds case: a letter becomes `[aA]`, and what may have several bytes becomes `*`.
 */
export function matchPattern(filter: string): string {
  const wanted = filter.trim().toLowerCase();
  // A UUID may be stored with or without dashes.
  const [before, digits, after] = splitAtUuid(wanted) ?? [];
  const loose = digits ? `${before}${digits.slice(0, 8)}*${digits.slice(-12)}${after}` : wanted;
  const glob = /[*?]/.test(wanted) ? loose : `*${loose}*`;
  const pattern = Array.from(glob.replace(MAYBE_DOTTED_I, "*"), (character) => {
    if (character === "*" || character === "?") return "*";
    if (/[a-z]/.test(character)) return `[${character}${character.toUpperCase()}]`;
    if (/[[\]\\]/.test(character)) return `\\${character}`;
    return /[\p{Cased}\p{M}]/u.test(character) ? "*" : character;
  }).join("");
  return withFewStars(pattern.replace(/\*+/g, "*"));
}

/** Before Redis 6.2.11 and 7.0.9, a pattern with many stars takes exponential time and blocks the server. */
const MAX_STARS = 3;

function withFewStars(pattern: string): string {
  const parts = pattern.split("*");
  if (parts.length <= MAX_STARS + 1) return pattern;
  const inner = parts.slice(1, -1);
  const shortest = inner.toSorted((one, other) => other.length - one.length)[MAX_STARS - 2]?.length ?? 0;
  const kept = inner.filter(({ length }) => length >= shortest).slice(0, MAX_STARS - 1);
  return [parts[0], ...kept, parts.at(-1)].join("*");
}
