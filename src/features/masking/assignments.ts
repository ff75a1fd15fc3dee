// Finds the values that follow a masked name in a text.
import { MASKED, type Mask } from "./mask";
import { findQueryTokenEnd, isSentence } from "./short-values";
import type { Span } from "./spans";
import { findBlockEnd, findBracketEnd, findStringEnd, matchAt, QUOTE } from "./value-end";

/** Max characters before a separator that are read as a name. */
const MAX_NAME_LENGTH = 200;
/** Max words of a name without quotes: `API key: …`. */
export const MAX_NAME_WORDS = 3;

type Names = Pick<Mask, "hides">;

const NAME_CHARACTER = /[\p{L}\p{M}\p{N}_$@%.\\[\]/ -]/u;

/** The name before a separator, and its closing quote if it has one. */
function readName(text: string, separator: number, min: number): { name: string; quote?: string } {
  let end = separator;
  while (end > min && /[\s\]]/.test(text.charAt(end - 1))) end--;
  const first = Math.max(min, end - MAX_NAME_LENGTH);
  const mark = text.charAt(end - 1);
  if (end > min && "\"'`".includes(mark)) {
    let quoteStart = end - 1;
    while (quoteStart > first && text[quoteStart - 1] === "\\") quoteStart--;
    const before = text.slice(first, quoteStart);
    return { name: before.slice(before.lastIndexOf(mark) + 1), quote: text.slice(quoteStart, end) };
  }
  let start = end;
  while (start > first && NAME_CHARACTER.test(text.charAt(start - 1))) start--;
  return { name: text.slice(start, end) };
}

function hidesLastWords(name: string, mask: Names): boolean {
  const words = name.split(" ").slice(-MAX_NAME_WORDS);
  return words.some((_, at) => mask.hides(words.slice(at).join(" ")));
}

const SPACE = /\s*/y;
const JSON_SCALAR = /(?:-?\d[\d.eE+-]*|true|false|null)(?=\s*[,}\]])/y;
/** What may follow a complete value. */
const AFTER_VALUE = /[\s,;}\])>/&]|$/y;

/** The end of a value with quotes or brackets, or of a number in JSON; undefined for any other value. */
function findDelimitedEnd(text: string, start: number, isJson: boolean): number | undefined {
  if (text.startsWith("-----BEGIN", start) || text.startsWith('"""', start)) return text.length;
  const quote = matchAt(QUOTE, text, start);
  if (quote) return findStringEnd(text, start, quote);
  if (/[[{(]/.test(text.charAt(start))) return findBracketEnd(text, start);
  const scalar = isJson ? matchAt(JSON_SCALAR, text, start) : undefined;
  return scalar === undefined ? undefined : start + scalar.length;
}

/**
 * Finds what follows `name:`, `name=`, `name =>`, `name ->` and EDN's `:name`, and the block of Protobuf's `name {`.
 * A value without delimiters takes the rest of its line.
 * @param isListed whether the user has masked a name, which then counts in a sentence too
 */
export function findAssignments(text: string, mask: Names, isListed = mask.hides): readonly Span[] {
  const separators = /=>| ->|[:=：＝]| (?=\{)(?<=\w )|\s(?<=[\s{,]:[\w./-]{1,100}\s)(?! *=)/g;
  const spans: Span[] = [];
  /** the end of the last span */
  let done = 0;
  let nameMin = 0;
  for (let found = separators.exec(text); found; found = separators.exec(text)) {
    const { name, quote = "" } = readName(text, found.index, nameMin);
    if (!(quote && mask.hides(name)) && !hidesLastWords(name, mask)) continue;
    if (
      !quote &&
      found.index >= done &&
      isSentence(text, name, found.index) &&
      !hidesLastWords(name, { hides: isListed })
    )
      continue;
    const after = separators.lastIndex;
    // The padding of Base64 has no value after it.
    if (found[0] === "=" && /^=?\r?\n?$/.test(text.slice(after, after + 4)) && /^[\w+/-]{20}/.test(text)) continue;
    const start = after + (matchAt(SPACE, text, after)?.length ?? 0);
    const delimited = findDelimitedEnd(text, start, quote !== "");
    const isExact =
      delimited !== undefined &&
      matchAt(AFTER_VALUE, text, delimited) !== undefined &&
      (quote !== "" || matchAt(QUOTE, text, start) !== undefined);
    const last = delimited ?? start;
    const tokenEnd = quote ? undefined : findQueryTokenEnd(text, name, found.index);
    const end = isExact ? last : (tokenEnd ?? (last < done ? done : findBlockEnd(text, delimited ?? after)));
    done = Math.max(done, end, delimited === undefined && start >= end ? findBlockEnd(text, start) : 0);
    const replacement = quote + MASKED + quote;
    spans.push({
      start: text[after] === " " ? after + 1 : after,
      end: done,
      replacement,
      isExact: isExact && done === end,
    });
    // The rest of a line is still examined, since a masked value that begins in it may have several lines.
    if (delimited !== undefined) separators.lastIndex = nameMin = delimited;
  }
  return spans;
}

/** Finds each masked XML element, up to the last end tag of its name, since elements may be nested. */
export function findElements(text: string, mask: Names): readonly Span[] {
  const tags = /<([\p{L}_][\p{L}\p{N}_.:-]{0,200})(?=[\s>/])/gu;
  const spans: Span[] = [];
  for (let found = tags.exec(text); found; found = tags.exec(text)) {
    const [tag, name = ""] = found;
    if (!mask.hides(name)) continue;
    const end = text.lastIndexOf(`</${name}>`);
    const isClosed = end > found.index && !text.includes(tag, end);
    tags.lastIndex = isClosed ? end : text.length;
    spans.push({ start: found.index + tag.length, end: tags.lastIndex, replacement: `>${MASKED}` });
  }
  return spans;
}
