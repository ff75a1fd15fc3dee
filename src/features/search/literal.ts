import { encodeUtf8 } from "../../core/bytes";
import type { SearchLiteral } from "../../core/contract/search";
import { compileVectorFinder } from "./literal-kernel";

/** Max bytes of a pattern that are compared: each position takes one bit of a 32-bit mask. */
const MAX_LENGTH = 31;
/** Max bytes of a pattern. It only finds candidates, for which a beginning is enough, and each byte costs a set. */
const MAX_PATTERN_LENGTH = 64;
/** The characters of a text from which its piece is chosen. */
const MAX_SAMPLE_LENGTH = 1_000;
/** Min length of patterns that are skipped over by pairs of bytes. Pairs are rarer, but shorten each step by one. */
const MIN_PAIRED_LENGTH = 6;
/** Min length of patterns for the vector filter, which shorter ones pass too often, and min bytes that are worth a call. */
const MIN_VECTOR_LENGTH = 3;
const MIN_VECTOR_BYTES = 512;
/** Characters that JSON may write in another way, and the spaces around its punctuation, which only lay it out. */
const CHANGEABLE = /\s*[{}[\]:,"\\/\p{Cc}]\s*/u;

/** The values that each byte of a match may have. */
export type Pattern = readonly ReadonlySet<number>[];

/**
 * The rarest piece of `text` that occurs in every plain text that contains it, however JSON writes its quotes and
 * spaces. Empty if there is none. Only a `\u…` escape can hide it.
 */
export function choosePiece(text: string, matchCase: boolean): string {
  // The spaces at the cut may precede punctuation.
  const sample = text.length > MAX_SAMPLE_LENGTH ? takeSample(text).trimEnd() : text;
  const pieces = sample.split(CHANGEABLE).flatMap((piece) => (matchCase ? piece : splitAtUnevenCase(piece)));
  return pieces.sort((one, other) => rarity(other) - rarity(one))[0] ?? "";
}

/** As much of a text's beginning as its patterns need, without half a character at the end. */
export const takeSample = (text: string): string =>
  text.length > MAX_SAMPLE_LENGTH ? text.slice(0, MAX_SAMPLE_LENGTH).replace(/\p{Cs}$/u, "") : text;

/** Splits a text at each letter whose other case takes another number of bytes. */
function splitAtUnevenCase(text: string): readonly string[] {
  const pieces = [""];
  for (const character of text) {
    if (listCases(character, false).some((form) => Buffer.byteLength(form) !== Buffer.byteLength(character)))
      pieces.push("");
    else pieces[pieces.length - 1] += character;
  }
  return pieces;
}

/**
 * Estimates how rare a piece is. Ids have digits and field names hardly any, so `"customer": "C-2281"` is searched by
 * the id.
 */
const rarity = (piece: string): number => Buffer.byteLength(piece) + 3 * piece.replace(/\D/g, "").length;

/** The text as it is and, unless case matters, with each letter in lower and in upper case. */
export function listCases(text: string, matchCase: boolean): readonly string[] {
  if (matchCase) return [text];
  const letters = [...text];
  return [text, letters.map((one) => one.toLowerCase()).join(""), letters.map((one) => one.toUpperCase()).join("")];
}

/** The pattern that allows, at each of its first positions, the byte of any variant that is as long as the first. */
export function toPattern(variants: readonly (Uint8Array | string)[]): Pattern {
  const all = variants.map((variant) => (typeof variant === "string" ? encodeUtf8(variant) : variant));
  const even = all.filter(({ length }) => length === all[0]?.length);
  return Array.from(
    even[0]?.subarray(0, MAX_PATTERN_LENGTH) ?? [],
    (_, at) => new Set(even.map((bytes) => bytes[at] ?? 0)),
  );
}

/** Compiles a finder for the first occurrence of any of the patterns. Undefined if one is empty, and so occurs anywhere. */
export function compilePatterns(patterns: readonly Pattern[]): SearchLiteral["next"] | undefined {
  const distinct = [...new Map(patterns.map((one) => [one.map((set) => [...set].join()).join(" "), one])).values()];
  const [first] = distinct;
  if (!first || distinct.some(({ length }) => length === 0)) return undefined;
  if (distinct.length > 1 || first.some((set) => set.size > 1))
    return findAny(distinct.map((pattern) => pattern.slice(0, MAX_LENGTH)));
  const wanted = Uint8Array.from(first, ([byte = 0]) => byte);
  return (bytes, at) => Buffer.prototype.indexOf.call(bytes, wanted, at);
}

type Test = (bytes: Uint8Array, start: number) => boolean;

function findAny(patterns: readonly Pattern[]): SearchLiteral["next"] {
  const tests = patterns.map(compileTest);
  const occursAt: Test = (bytes, start) => {
    for (const test of tests) if (test(bytes, start)) return true;
    return false;
  };
  const byShifts = findByShifts(patterns, occursAt);
  const isLong = patterns.every(({ length }) => length >= MIN_VECTOR_LENGTH);
  const byVectors = isLong ? compileVectorFinder(patterns, occursAt) : undefined;
  if (!byVectors) return byShifts;
  return (bytes, from) => (bytes.length - from < MIN_VECTOR_BYTES ? byShifts(bytes, from) : byVectors(bytes, from));
}

/**
 * The search of Wu and Manber, which is Horspool's for several patterns: it looks at about every n-th byte only, where
 * n is the length of the shortest pattern.
 */
function findByShifts(patterns: readonly Pattern[], occursAt: Test): SearchLiteral["next"] {
  const last = Math.min(...patterns.map(({ length }) => length)) - 1;
  const back = last + 1 >= MIN_PAIRED_LENGTH ? 1 : 0;
  const maxShift = last + 1 - back;
  /** by the hash of the last two bytes of the window: how far it can move without passing a match */
  const shifts = new Uint8Array(1 << 14).fill(maxShift);
  /** the same without the patterns' last pair, for a window that has been compared */
  const shiftsAfter = shifts.slice();
  for (const pattern of patterns)
    for (let at = back; at <= last; at++)
      for (const byte of pattern[at] ?? [])
        for (const before of back ? (pattern[at - 1] ?? []) : [byte]) {
          const pair = (before << 6) ^ byte;
          for (const table of at < last ? [shifts, shiftsAfter] : [shifts])
            table[pair] = Math.min(table[pair] ?? 0, last - at);
        }
  return (bytes, from) => {
    for (let end = from + last; end < bytes.length;) {
      const pair = ((bytes[end - back] as number) << 6) ^ (bytes[end] as number);
      const shift = shifts[pair] as number;
      // The usual step is a branch of its own, so that the processor need not wait for the table before it reads on.
      if (shift === maxShift) {
        end += maxShift;
        continue;
      }
      if (shift === 0 && occursAt(bytes, end - last)) return end - last;
      end += shift || (shiftsAfter[pair] as number);
    }
    return -1;
  };
}

function compileTest(pattern: Pattern): Test {
  const { length } = pattern;
  const positions = new Int32Array(256);
  for (const [at, set] of pattern.entries())
    for (const byte of set) positions[byte] = (positions[byte] ?? 0) | (1 << at);
  return (bytes, start) => {
    if (start + length > bytes.length) return false;
    let at = 0;
    while (at < length && ((positions[bytes[start + at] as number] as number) >> at) & 1) at++;
    return at === length;
  };
}

/** Compiles a finder for bytes that occur in every plain text that contains `text` as it is. Undefined if there are none. */
export const compileLiteral = (text: string, matchCase: boolean): SearchLiteral["next"] | undefined =>
  compilePatterns([toPattern(listCases(choosePiece(text, matchCase), matchCase))]);
