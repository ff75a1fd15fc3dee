import { BASE64_LETTER } from "../../../core/names/stored-forms";
import { type Pattern, toPattern } from "../literal";

/** Min bytes that are looked for in Base64. Fewer occur by chance in encoded images and tokens. */
export const MIN_BASE64_BYTES = 6;
/** characters around a match that are decoded for its excerpt */
const AROUND = 56;

/** By the position of some bytes in their group of three: the characters that also depend on the bytes before them. */
const SHARED_CHARACTERS = [0, 2, 3] as const;

export interface Base64Pattern {
  readonly pattern: Pattern;
  /** characters of the first group of four that precede the pattern */
  readonly skipped: number;
}

/**
 * The characters that bytes give in Base64, in both alphabets, for each position in a group of three.
 * @param variants of one text, in different case
 */
export const listBase64Patterns = (variants: readonly Uint8Array[]): readonly Base64Pattern[] =>
  SHARED_CHARACTERS.map((skipped, shift) => {
    const encoded = variants.flatMap((bytes) => {
      const shifted = Buffer.concat([Buffer.alloc(shift), bytes]);
      const end = Math.floor((shifted.length * 4) / 3);
      return (["base64", "base64url"] as const).map((alphabet) => shifted.toString(alphabet).slice(skipped, end));
    });
    return { pattern: toPattern(encoded), skipped };
  });

/** Whether the Base64 at an index is in `{ "base64": … }`, which is how documents write bytes. */
export function isBytesField(text: string, at: number): boolean {
  const quote = text.lastIndexOf('"', at);
  return /"base64": ?$/.test(text.slice(Math.max(0, quote - 10), Math.max(0, quote)));
}

/**
 * Compiles a finder that decodes the surroundings of each occurrence of a pattern, until `check` accepts them.
 * @param maxBytes of what the patterns stand for
 */
export function compileBase64Finder(patterns: readonly Base64Pattern[], maxBytes: number) {
  const toClass = (set: ReadonlySet<number>) => `[${String.fromCharCode(...set).replace("-", "\\-")}]`;
  const anywhere = new RegExp(patterns.map(({ pattern }) => `(${pattern.map(toClass).join("")})`).join("|"), "g");
  return <T>(text: string, check: (decoded: Uint8Array, at: number) => T | undefined): T | undefined => {
    anywhere.lastIndex = 0;
    for (let found = anywhere.exec(text); found; found = anywhere.exec(text)) {
      const { index } = found;
      const group = index - (patterns[found.findIndex((part, at) => at > 0 && part !== undefined) - 1]?.skipped ?? 0);
      let [start, end] = [index, index];
      while (start > group - AROUND && BASE64_LETTER.test(text[start - 1] ?? "")) start--;
      while (end < index + maxBytes * 2 + AROUND && BASE64_LETTER.test(text[end] ?? "")) end++;
      const result = check(Buffer.from(text.slice(start + ((group - start) & 3), end), "base64"), index);
      if (result !== undefined) return result;
      anywhere.lastIndex = index + 1;
    }
    return undefined;
  };
}
