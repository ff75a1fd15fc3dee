import type { SearchedItem } from "../../../../../core/contract/search";

/** The end of a member's line in the document of a sorted set. JSON inside a member has one field on each line. */
const SCORE_OF_MEMBER = /, "score": (-?\d[\d.e+-]{16,}) \},?$/gm;
const SHOWN_SCORE = /(\bscore\W{1,3}?)(-?\d[\d.e+-]{16,})/g;

/**
 * Shortens the scores in a text that is taken from a sorted set's document. Redis may write 524.8 as 524.79999999999995,
 * which is the same double. The document keeps the server's digits, since programs get it too.
 */
export function shortenScores(shown: string, item: SearchedItem): string {
  if (item.shape !== "collection" || shown.search(SHOWN_SCORE) < 0) return shown;
  const scores = new Set(Array.from(item.text("value")?.matchAll(SCORE_OF_MEMBER) ?? [], ([, digits]) => digits));
  return shown.replace(SHOWN_SCORE, (all, name: string, digits: string) =>
    scores.has(digits) ? `${name}${Number(digits)}` : all,
  );
}
