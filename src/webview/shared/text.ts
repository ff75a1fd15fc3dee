/** Marks the messages that the host translates, so that scripts/messages.ts finds them. */
export const translate = (english: string): string => english;

/** Replaces the placeholders `{0}` and `{1}`. */
export const fill = (pattern: string, ...args: readonly string[]): string =>
  pattern.replace(/\{(\d+)\}/g, (all, index) => args[Number(index)] ?? all);

const numbers = new Map<string, Intl.NumberFormat>();

export function figure(value: number | bigint, locale: string, compact = false): string {
  const key = `${locale} ${compact}`;
  const found =
    numbers.get(key) ??
    new Intl.NumberFormat(
      locale,
      compact ? { notation: "compact", maximumFractionDigits: 2 } : { maximumFractionDigits: 2 },
    );
  numbers.set(key, found);
  return found.format(value);
}

/** Invisible characters and those that change the writing direction. */
const HIDDEN = /[\p{Cc}\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/u;
const EACH = new RegExp(HIDDEN, "gu");

const MAX_LINE_LENGTH = 600;

/**
 * Makes a name or value safe to show in a line: invisible characters become a symbol (`␛`) or a code point
 * (`<U+202E>`), and very long texts are truncated.
 */
export function visibleText(text: string): string {
  const line = text.length > MAX_LINE_LENGTH ? `${text.slice(0, MAX_LINE_LENGTH)}…` : text;
  return HIDDEN.test(line) ? line.replace(EACH, sign) : line;
}

/** The same for a text of many lines, without truncating it. */
export const visibleLines = (text: string): string =>
  text.replace(EACH, (character) => (character === "\n" ? character : sign(character)));

function sign(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x20) return String.fromCodePoint(0x2400 + code);
  if (code === 0x7f) return "\u2421";
  return `<U+${code.toString(16).toUpperCase().padStart(4, "0")}>`;
}
