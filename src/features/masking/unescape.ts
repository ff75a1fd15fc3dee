import type { EscapeNotation } from "./notations";
import { findPreceding, listMatches, type Range, type Span } from "./spans";

/** A text without one level of escapes. */
export interface UnescapedText {
  readonly text: string;
  /** Converts a span of this text to the span of the original that it was written as. */
  toOriginal(span: Span): Span;
  /** the escapes in the original; none if this reading is only plausible */
  readonly escapes: readonly Range[];
}

/** Undefined if the text has no such escapes. */
export function unescapeText(
  original: string,
  { pattern, evidence, decode }: EscapeNotation,
): UnescapedText | undefined {
  if (evidence?.test(original) === false) return undefined;
  /** each escape by its range in the result, and in the original */
  const escapes: { start: number; end: number; from: number; to: number }[] = [];
  let [text, done] = ["", 0];
  for (const { 0: written, index: from } of listMatches(original, pattern)) {
    const to = from + written.length;
    const plain = decode(written);
    if (plain === written) continue;
    text += original.slice(done, from) + plain;
    escapes.push({ start: text.length - plain.length, end: text.length, from, to });
    done = to;
  }
  if (!escapes.length) return undefined;
  const locate = (at: number, side: "from" | "to"): number => {
    const last = findPreceding(escapes, at);
    if (!last) return at;
    return at >= last.end ? last.to + at - last.end : at === last.start ? last.from : last[side];
  };
  return {
    text: text + original.slice(done),
    escapes: evidence ? [] : escapes.map(({ from, to }) => ({ start: from, end: to })),
    toOriginal: (span) => ({ ...span, start: locate(span.start, "from"), end: locate(span.end, "to") }),
  };
}
