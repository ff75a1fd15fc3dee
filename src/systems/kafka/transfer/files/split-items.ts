// Each line of a plain file becomes a record, although a line end can also be part of an item: of a quoted CSV cell,
// of indented JSON or XML, or of a stack trace. Any text is a valid value, so this is a warning and no refusal.

import type { InputLine } from "../../../../core/contract/transfer";
import { CLOSE_ARRAY, CLOSE_OBJECT, OPEN_ARRAY, OPEN_OBJECT } from "../../../../core/json/json-splitter";
import { type Text, text } from "../../../../core/text";

const [TAB, SPACE, QUOTE, SLASH, LESS_THAN, BACKSLASH] = [0x09, 0x20, 0x22, 0x2f, 0x3c, 0x5c];

/** Finds the first item of a file that seems to span several lines. */
export class SplitItemFinder {
  warning: Text | undefined;
  /** The last line that was not indented. */
  private unindented: number | undefined;
  /** The last lines that have left a quote or a bracket open. */
  private openQuote: number | undefined;
  private openBracket: number | undefined;

  add({ number, bytes }: InputLine): void {
    if (this.warning) return;
    const { depth, hasOddQuotes } = measure(bytes);
    const isInner = bytes[0] === SPACE || bytes[0] === TAB || (bytes[0] === LESS_THAN && bytes[1] === SLASH);
    const first = (hasOddQuotes && this.openQuote) || (depth < 0 && this.openBracket) || (isInner && this.unindented);
    if (first)
      this.warning = text(
        "Line {0} seems to continue line {1}, but each line becomes a record of its own. To keep line breaks in a value, import a JSON array of strings.",
        `${number}`,
        `${first}`,
      );
    if (hasOddQuotes) this.openQuote = number;
    if (depth > 0) this.openBracket = number;
    if (!isInner) this.unindented = number;
  }
}

/** How many more brackets a line opens than it closes, and whether a quote lacks its partner. */
function measure(bytes: Buffer): { readonly depth: number; readonly hasOddQuotes: boolean } {
  let [depth, quotes, isQuoted] = [0, 0, false];
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      quotes++;
      isQuoted = !isQuoted;
    } else if (byte === BACKSLASH) quotes += Number(bytes[++at] === QUOTE);
    else if (isQuoted) continue;
    else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth++;
    else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) depth--;
  }
  // A backslash escapes a quote in JSON, but not in CSV. The line must be odd in both.
  return { depth, hasOddQuotes: isQuoted && quotes % 2 === 1 };
}
