import type { ComponentChildren } from "preact";

/** Each mark is an element, and too many of them make the page slow. */
const MAX_MARKS = 500;

export type Match = readonly [from: number, to: number];

export function findMatches(text: string, pattern: RegExp | undefined): readonly Match[] {
  const matches: Match[] = [];
  for (const { index, 0: match } of pattern ? text.matchAll(new RegExp(pattern, `${pattern.flags}g`)) : []) {
    if (matches.push([index, index + match.length]) === MAX_MARKS) break;
  }
  return matches;
}

/**
 * A text with its matches highlighted. It is never read as HTML.
 * @param offset where the text begins, if the matches were found in a longer one
 */
export function markMatches(text: string, matches: readonly Match[], offset = 0): ComponentChildren {
  const parts: ComponentChildren[] = [];
  let end = 0;
  for (const match of matches) {
    const [from, to] = [Math.max(0, match[0] - offset), Math.min(text.length, match[1] - offset)];
    if (from >= text.length) break;
    if (to <= from) continue;
    parts.push(text.slice(end, from), <mark>{text.slice(from, to)}</mark>);
    end = to;
  }
  return parts.length ? [...parts, text.slice(end)] : text;
}

export const highlightText = (text: string, pattern: RegExp | undefined): ComponentChildren =>
  markMatches(text, findMatches(text, pattern));
