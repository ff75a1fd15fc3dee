const QUOTE = 0x22;
export const COMMA = 0x2c;
export const OPEN_ARRAY = 0x5b;
export const CLOSE_ARRAY = 0x5d;
export const OPEN_OBJECT = 0x7b;
export const CLOSE_OBJECT = 0x7d;
const BACKSLASH = 0x5c;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

export const isJsonSpace = (byte: number | undefined): boolean =>
  byte === 0x20 || byte === 0x09 || byte === LINE_FEED || byte === CARRIAGE_RETURN;

/**
 * Finds where the items of a JSON array end, so that a large array can be parsed in parts. It follows only brackets and
 * quotes, and validates nothing. An item may span any number of chunks.
 */
export class JsonSplitter {
  private depth = 0;
  private inString = false;
  /** true if the last chunk ended with the backslash of an escape sequence */
  private escaped = false;

  /** True if the last chunk ended inside a string. */
  get isInString(): boolean {
    return this.inString;
  }

  /** True if the last chunk ended inside an object or array. */
  get isNested(): boolean {
    return this.depth > 0;
  }

  /**
   * The offset after the item that begins at `from`. An object or array ends with its closing bracket, any other value
   * before the next comma, `]` or line break. Returns -1 if the item does not end before `to`: the next call then
   * continues it.
   */
  findEnd(bytes: Uint8Array, from: number, to = bytes.length): number {
    let { depth } = this;
    let at = this.inString ? findQuote(bytes, this.escaped ? from + 1 : from, to) + 1 : from;
    for (; at < to; at++) {
      const byte = bytes[at];
      if (byte === QUOTE) at = findQuote(bytes, at + 1, to);
      else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth++;
      else if (depth === 0) {
        if (byte === COMMA || byte === CLOSE_ARRAY || byte === LINE_FEED || byte === CARRIAGE_RETURN)
          return this.finish(at);
      } else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && --depth === 0) return this.finish(at + 1);
    }
    this.depth = depth;
    // An unclosed string leaves `at` one byte beyond `to`, or two after a backslash.
    this.inString = at > to;
    this.escaped = at > to + 1;
    return -1;
  }

  private finish(end: number): number {
    this.depth = 0;
    this.inString = false;
    return end;
  }
}

/** The offset of the quote that closes a string. Without one it is `to`, or `to + 1` if an escape sequence is cut. */
function findQuote(bytes: Uint8Array, from: number, to: number): number {
  let at = from;
  for (; at < to && bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH) at++;
  return at;
}
