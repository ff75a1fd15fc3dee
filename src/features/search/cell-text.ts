// Finds the cells of a table that may contain a text by their bytes, so that the others need not be decoded.
import type { SearchLiteral } from "../../core/contract/search";
import { compileFinders, mayCrossCells } from "./filter";
import { readPrintedString } from "./forms/printed-string";
import { compilePatterns, toPattern } from "./literal";

export type Finder = SearchLiteral["next"];

export function findBytes(text: string): Finder {
  const wanted = Buffer.from(text);
  return (bytes, at) => Buffer.prototype.indexOf.call(bytes, wanted, at);
}

/** Finders for the two characters outside ASCII whose lower case has an ASCII letter: the Kelvin sign and İ. */
export const listFoldedFinders = (lowerCase: string): readonly Finder[] => [
  ...(lowerCase.includes("k") ? [findBytes("\u212a")] : []),
  ...(/i|\u0307/.test(lowerCase) ? [findBytes("\u0130")] : []),
];

interface CellFinder {
  /** Finders for the stored forms of the text, and for the escapes that may hide it. */
  readonly finders: readonly Finder[];
  /** Returns false only for a cell that has the text in none of its forms. */
  readonly mayMatch: (cell: string) => boolean;
}

/** Compiles the text of a query for single cells. Returns undefined if their bytes cannot rule out a match. */
export function compileCellFinder(wanted: string, matchCase: boolean): CellFinder | undefined {
  const { find, forms } = compileFinders(wanted, matchCase);
  if (mayCrossCells(wanted) || wanted.includes("\\") || find("null") || !forms.next || readPrintedString(wanted))
    return undefined;
  return {
    finders: [forms.next, findBytes("\\"), findBytes("%")],
    mayMatch: (cell) => /\\|"base64"/.test(cell) || (find(cell) ?? forms.inText(cell)) !== undefined,
  };
}

/** Lower-case letters that are also the lower case of a character other than their own upper case, such as Ω and ω. */
const AMBIGUOUS = /[ßåθσςωǆǉǌǳ\u1f80-\u1fff]|\u0307/u;

const findLongest = (pieces: readonly string[]): string => pieces.reduce((a, b) => (b.length > a.length ? b : a), "");

/** The longest text that every match of a pattern contains, in lower case. */
export const findFixedText = (pattern: string): string => findLongest(pattern.trim().toLowerCase().split(/[*?]/));

/**
 * Compiles finders of which at least one matches every text whose lower case contains `fixed`. Returns undefined if
 * there are none.
 */
export function compileCaselessFinders(fixed: string): readonly Finder[] | undefined {
  const pieces = [""];
  for (const letter of fixed) {
    const isEven = Buffer.byteLength(toUpper(letter)) === Buffer.byteLength(letter);
    if (isEven && letter.isWellFormed() && !AMBIGUOUS.test(letter)) pieces[pieces.length - 1] += letter;
    else pieces.push("");
  }
  const piece = findLongest(pieces);
  const next = compilePatterns([toPattern([piece, [...piece].map(toUpper).join("")])]);
  return next && [next, ...listFoldedFinders(piece)];
}

const toUpper = (letter: string): string => letter.toUpperCase();
