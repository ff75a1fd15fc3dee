import { countLeading } from "../../core/collections/count-leading";
import { MASKED, WITHHELD } from "./mask";

export interface Range {
  readonly start: number;
  readonly end: number;
}

/** A part of a text that is replaced. All rules look at the original text, so none can destroy what another needs. */
export interface Span extends Range {
  readonly replacement: string;
  /** true: it is a whole value between its own delimiters, so its content cannot affect the rest of the text */
  readonly isExact?: boolean;
}

export const maskSpan = (start: number, end: number): Span => ({ start, end, replacement: MASKED });
export const withholdSpan = (start: number, end: number): Span => ({ start, end, replacement: WITHHELD });

/** Sorts spans, and joins those that overlap. */
export function mergeSpans(spans: readonly Span[]): readonly Span[] {
  const merged: Span[] = [];
  for (const span of [...spans].sort((one, other) => one.start - other.start || other.end - one.end)) {
    const last = merged.at(-1);
    if (!last || span.start > last.end) merged.push(span);
    else if (span.end > last.end) merged[merged.length - 1] = { ...last, end: span.end, isExact: false };
  }
  return merged;
}

/** @param spans from `mergeSpans` */
export function replaceSpans(text: string, spans: readonly Span[]): string {
  const parts = spans.map(({ start, replacement }, at) => text.slice(spans[at - 1]?.end ?? 0, start) + replacement);
  return parts.join("") + text.slice(spans.at(-1)?.end ?? 0);
}

/** The last of some sorted ranges that begins at or before a position. */
export function findPreceding<T extends Range>(ranges: readonly T[], at: number): T | undefined {
  return ranges[countLeading(ranges, ({ start }) => start <= at) - 1];
}

/** @param spans from `mergeSpans` */
export const isCovered = (spans: readonly Span[], start: number, end: number): boolean =>
  (findPreceding(spans, start)?.end ?? -1) >= end;

/** Whether one of some sorted ranges overlaps or borders on another range. */
export const touches = (ranges: readonly Range[], start: number, end: number): boolean =>
  (findPreceding(ranges, end)?.end ?? -1) >= start;

/** Like `matchAll`, which is several times slower on short texts because it copies the pattern. No match may be empty. */
export function listMatches(text: string, pattern: RegExp): readonly RegExpExecArray[] {
  const matches: RegExpExecArray[] = [];
  pattern.lastIndex = 0;
  for (let found = pattern.exec(text); found; found = pattern.exec(text)) matches.push(found);
  return matches;
}
