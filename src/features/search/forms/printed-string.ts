import { utf8 } from "../../../core/bytes";

/** What a string stands for if it was copied from a shell. */
export interface PrintedString {
  readonly bytes: Buffer;
  /** The bytes as UTF-8. If they are none, each escape is one character, as cqlsh and mongosh mean it. */
  readonly text: string;
  /** true: the bytes are not UTF-8 */
  readonly isBinary: boolean;
  readonly hasEscapes: boolean;
}

/** A string in quotes, or Python's bytes. */
const QUOTED = /^(?:b(?=['"]))?(["'`])((?:\\.|''|(?!\1)[^\\])*)\1$/s;
const ESCAPE = /\\(x[\da-fA-F]{2}|.?)/s;
const CONTROLS: Readonly<Record<string, string>> = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };
/** A longer text would overflow the stack of `QUOTED`. */
const MAX_LENGTH = 100_000;

/**
 * Reads a string as redis-cli, cqlsh, mongosh and Python print it: `"caf\xc3\xa9"`, `'it''s'`, `a\\b`. Undefined if it
 * has neither quotes nor escapes, or a backslash that none of them writes, as in `C:\data`.
 */
export function readPrintedString(typed: string): PrintedString | undefined {
  if (typed.length > MAX_LENGTH) return undefined;
  const [, quote, inner = typed] = QUOTED.exec(typed) ?? [];
  const pieces = (quote === "'" ? inner.replace(/\\.|''/gs, (pair) => (pair === "''" ? "'" : pair)) : inner).split(
    ESCAPE,
  );
  if (!quote && pieces.length === 1) return undefined;
  const parts = pieces.map((piece, at) => (at % 2 ? readEscape(piece) : piece));
  if (!parts.every((part) => part !== undefined)) return undefined;
  const bytes = Buffer.concat(parts.map((part, at) => Buffer.from(part, at % 2 ? "latin1" : "utf8")));
  const text = utf8(bytes);
  return { bytes, text: text ?? parts.join(""), isBinary: text === undefined, hasEscapes: pieces.length > 1 };
}

/** @param code what follows the backslash */
function readEscape(code: string): string | undefined {
  if (code.length === 3) return String.fromCharCode(Number.parseInt(code.slice(1), 16));
  return /[\\"'`]/.test(code) ? code : CONTROLS[code];
}
