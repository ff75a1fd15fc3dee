import { findUnit } from "../../core/values/epoch-units";

/** A number of 10 to 19 digits that is no part of a word, an ID or another number, with the quote that closes it. */
const NUMBER = /(?<![\w.+-])([1-9]\d{9,18}(?:\.\d+)?)(?![\w-]|\.\d)"?/g;

/** The numbers in a line that are times since 1970 near `now`: the column after each, and its milliseconds. */
export function findTimes(line: string, now: number): readonly { readonly end: number; readonly at: number }[] {
  return [...line.matchAll(NUMBER)].flatMap(({ 0: match, 1: digits, index }) => {
    const unit = findUnit(Number(digits), now);
    return unit ? { end: index + match.length, at: Math.floor(Number(digits) * unit.ms) } : [];
  });
}
