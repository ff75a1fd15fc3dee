import { encodeUtf8 } from "../../core/bytes";
import type { SearchLiteral } from "../../core/contract/search";

/** Max bytes of a literal: each position takes one bit of a 32-bit mask. */
const MAX_LENGTH = 31;
/** Characters that JSON may write in another way, and the spaces around its punctuation, which only lay it out. */
const CHANGEABLE = /\s*[{}[\]:,"\\/\p{Cc}]\s*/u;

/**
 * Compiles a finder for bytes that occur in every plain text that contains `text`, however JSON writes its quotes and
 * spaces. Undefined if there are none. Only a `\u…` escape can hide them.
 */
export function compileLiteral(text: string, matchCase: boolean): SearchLiteral["next"] | undefined {
  const pieces = text.split(CHANGEABLE).flatMap((piece) => byteSets(piece, matchCase));
  const [best] = pieces.sort((one, other) => rarity(other) - rarity(one));
  if (!best?.length) return undefined;
  const isExact = best.every((set) => set.size === 1);
  return isExact ? exactly(Uint8Array.from(best, ([byte = 0]) => byte)) : inAnyCase(best.slice(0, MAX_LENGTH));
}

type ByteSet = ReadonlySet<number>;

/** The values that each byte of a text may have. The text is split at a letter whose other case takes more bytes. */
function byteSets(text: string, matchCase: boolean): readonly (readonly ByteSet[])[] {
  const pieces: ByteSet[][] = [[]];
  for (const character of text) {
    const forms = matchCase ? [character] : [character, character.toLowerCase(), character.toUpperCase()];
    const [first = new Uint8Array(), ...others] = forms.map(encodeUtf8);
    if (others.some((form) => form.length !== first.length)) pieces.push([]);
    else for (const at of first.keys()) pieces.at(-1)?.push(new Set([first, ...others].map((form) => form[at] ?? 0)));
  }
  return pieces;
}

/**
 * Estimates how rare a piece is. Ids have digits and field names hardly any, so `"customer": "C-2281"` is searched by
 * the id.
 */
const rarity = (piece: readonly ByteSet[]): number =>
  piece.reduce((sum, [byte = 0]) => sum + (byte >= 0x30 && byte <= 0x39 ? 4 : 1), 0);

const exactly =
  (wanted: Uint8Array): SearchLiteral["next"] =>
  (bytes, at) =>
    Buffer.prototype.indexOf.call(bytes, wanted, at);

/** Horspool's search: looks at every n-th byte only, where n is the length of what is searched. */
function inAnyCase(sets: readonly ByteSet[]): SearchLiteral["next"] {
  const last = sets.length - 1;
  const positions = new Int32Array(256);
  const shifts = new Int32Array(256).fill(sets.length);
  for (const [at, set] of sets.entries()) {
    for (const byte of set) {
      positions[byte] = (positions[byte] ?? 0) | (1 << at);
      if (at < last) shifts[byte] = last - at;
    }
  }
  return (bytes, from) => {
    for (let end = from + last; end < bytes.length; ) {
      const byte = bytes[end] as number;
      let at = last;
      while (at >= 0 && ((positions[bytes[end - last + at] as number] as number) >> at) & 1) at--;
      if (at < 0) return end - last;
      end += shifts[byte] as number;
    }
    return -1;
  };
}
