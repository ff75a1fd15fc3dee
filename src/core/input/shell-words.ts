/** A line continuation (its line break may have become a space), spaces, a quoted part, an escape, or any character. */
const TOKEN = /(\s+(?:\\\s+)*)|'([^']*)'|"((?:\\.|[^"\\])*)"|\\([ "'$&;!#|<>()*?`])|(.)/gs;

/**
 * Splits a command line into its arguments, and expands nothing. Unlike in a POSIX shell, a backslash before an ordinary
 * character is kept, as Windows paths need. Returns undefined if a quote is not closed.
 */
export function splitWords(line: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  for (const [, space, single, double, escaped, other] of line.matchAll(TOKEN)) {
    if (other === '"' || other === "'") return undefined;
    if (space && word !== undefined) words.push(word);
    word = space ? undefined : (word ?? "") + (single ?? double?.replace(/\\(["\\$`])/g, "$1") ?? escaped ?? other);
  }
  return word === undefined ? words : [...words, word];
}

/** Quotes a word for a POSIX shell, which then expands nothing in it. */
export const quoteForShell = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** A command for a POSIX shell. Undefined if a word has characters that a terminal would not show as they are. */
export const formatShellCommand = (words: readonly string[]): string | undefined =>
  words.some((word) => /[\p{C}\p{Zl}\p{Zp}\ufffd]/u.test(word))
    ? undefined
    : words.map((word) => (/^[\w.,:/-]+$/.test(word) ? word : quoteForShell(word))).join(" ");

/** The inverse of `splitWords`. */
export const joinWords = (words: readonly string[]): string =>
  words.map((word) => (/^[^\s"'\\]+$/.test(word) ? word : quoteForShell(word))).join(" ");
