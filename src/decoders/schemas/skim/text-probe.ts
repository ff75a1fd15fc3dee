import { skipUtf8Character } from "../../../core/binary/utf8-character";
import type { SearchLiteral } from "../../../core/contract/search";
import type { Decoded } from "../../../core/values/decoded";
import { decodedLine } from "../../../core/values/decoded-json";
import type { Reader } from "../../reader";
import { mayShow, type ScalarKind } from "../../value-letters";

/** Moves past a value. Returns false if it has to be decoded, and throws a `DecodeError` if it is damaged. */
export type Skip = (reader: Reader) => boolean;

/** A searched text, with its literal. */
export interface WantedText extends Pick<SearchLiteral, "next"> {
  readonly text: string;
}

/** Tells whether a part of a value may show a text, although the bytes of the value lack its literal. */
export class TextProbe {
  private readonly pieces: readonly string[];
  private readonly isAscii: boolean;

  constructor(private readonly wanted: WantedText) {
    this.pieces = wanted.text
      .toLowerCase()
      .split(/\s*[{}[\]:,"/\p{Cc}]\s*/u)
      .filter(Boolean);
    this.isAscii = /^[ -~]*$/.test(wanted.text);
  }

  mayBeInKind(kind: ScalarKind): boolean {
    return this.pieces.some((piece) => mayShow(kind, piece));
  }

  mayBeIn(value: Decoded): boolean {
    const isBytes = value instanceof Uint8Array;
    // Bytes are also searched as UTF-16, in which ASCII has zeros, and without their escapes.
    if (isBytes && value.length > 0 && (!this.isAscii || value.includes(0) || value.includes(0x5c))) return true;
    const line = typeof value === "number" && value ? `${value}` : decodedLine(value);
    if (!isBytes && /\\u|\{"base64":|"\$omitted"/.test(line)) return true;
    return this.wanted.next(Buffer.from(line), 0) >= 0;
  }

  skipString(reader: Reader, length: number): boolean {
    const start = reader.advance(length);
    if (isVerbatim(reader.bytes, start, reader.at)) return true;
    reader.at = start;
    return !this.mayBeIn(reader.text(length));
  }
}

/** Whether bytes are text that JSON shows without escapes, apart from its quotes. */
export function isVerbatim(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    if ((byte - 0x20) >>> 0 < 0x60 && byte !== 0x5c) continue;
    if (byte < 0x80) return false;
    at = skipUtf8Character(bytes, at) - 1;
    if (at < 0 || at >= end) return false;
  }
  return true;
}

/** Skips a value by decoding it. */
export const skipDecoded =
  (read: (reader: Reader) => Decoded, probe: TextProbe | undefined): Skip =>
  (reader) => {
    const value = read(reader);
    return !probe?.mayBeIn(value);
  };

/** Skips one of a few values, which are tested beforehand. */
export function skipSymbol(read: (reader: Reader) => Decoded, symbols: readonly Decoded[], probe?: TextProbe): Skip {
  const harmless = new Set(probe && symbols.filter((symbol) => !probe.mayBeIn(symbol)));
  return (reader) => {
    const value = read(reader);
    return !probe || harmless.has(value) || !probe.mayBeIn(value);
  };
}
