// Where a value ends in text of unknown syntax. In doubt, these functions return the later position.

/** A quote with the backslashes that escape it: none in JSON, one in JSON inside a string, three a level deeper. */
export const QUOTE = /\\{0,63}["'`]/y;

export function matchAt(pattern: RegExp, text: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0];
}

/** The end of the string that begins with `quote` at `start`; the end of the text if it is not closed. */
export function findStringEnd(text: string, start: number, quote: string): number {
  const mark = quote.slice(-1);
  const escapes = quote.length - 1;
  for (let at = text.indexOf(mark, start + quote.length); at >= 0; at = text.indexOf(mark, at + 1)) {
    let backslashes = 0;
    while (text[at - backslashes - 1] === "\\") backslashes++;
    if (backslashes % (2 * quote.length) !== escapes) continue;
    // SQL and YAML double a quote inside a string.
    if (mark !== "'" || text[at + 1] !== mark) return at + 1;
    at++;
  }
  return text.length;
}

/** The end of the list or object that begins at `start`; the end of the text if it is not closed. */
export function findBracketEnd(text: string, start: number): number {
  let depth = 0;
  for (let at = start; at < text.length;) {
    const char = text.charAt(at);
    const quote = "\\\"'".includes(char) ? matchAt(QUOTE, text, at) : undefined;
    at = quote ? findStringEnd(text, at, quote) : at + 1;
    if ("[{(".includes(char)) depth++;
    else if ("]})".includes(char) && --depth === 0) return at;
  }
  return text.length;
}

const INDENT = /[ \t]*/y;
/** A line that belongs to the line above it at any indentation: an empty one, or an item of a YAML list. */
const CONTINUATION = /[ \t]*(?:\r?\n|- )/y;

/** The end of the line at `start`, with the lines that continue it: by their indentation, or after a backslash. */
export function findBlockEnd(text: string, start: number): number {
  const indent = matchAt(INDENT, text, text.lastIndexOf("\n", start - 1) + 1)?.length ?? 0;
  for (let end = text.indexOf("\n", start); end >= 0; end = text.indexOf("\n", end + 1)) {
    const isContinued =
      (matchAt(INDENT, text, end + 1)?.length ?? 0) > indent ||
      matchAt(CONTINUATION, text, end + 1) !== undefined ||
      /\\\r?$/.test(text.slice(Math.max(0, end - 2), end));
    if (!isContinued) return end;
  }
  return text.length;
}
