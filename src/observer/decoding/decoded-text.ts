import { encodeUtf8, hexdump } from "../../core/bytes";
import type { Decoding } from "../../core/contract/decoding";
import type { Text } from "../../core/text";
import { decodedJson } from "../../core/values/decoded-json";
import { problemText } from "../../decoders/decoding-text";

/** The text that an editor shows for a decoded value. */
export interface DecodedText {
  readonly bytes: Uint8Array;
  /** The editor's language. It is absent if the value is text, and the file's name then decides. */
  readonly language?: "json" | "plaintext";
}

/**
 * The most bytes that a hex dump shows, sixteen in each line.
 * @limit Decoded values | A hex dump | {size}
 */
const MAX_HEX_BYTES = 256 * 1024;

/**
 * A hex dump of the beginning, with the number of bytes that follow.
 * @param begin The position of the first byte in the whole document.
 */
export function hexText(bytes: Uint8Array, begin = 0): string {
  const dump = hexdump(bytes.subarray(0, MAX_HEX_BYTES), begin);
  return bytes.length > MAX_HEX_BYTES ? `${dump}… ${bytes.length - MAX_HEX_BYTES} B\n` : dump;
}

/**
 * Formats a value for an editor. Text stays as it is, and everything else becomes JSON. If no format fits, the text has
 * one line for each decoder that was tried, and the bytes.
 * @param words Renders a message in the user's language.
 */
export function decodedText({ format, value, problems = [] }: Decoding, words: (text: Text) => string): DecodedText {
  if (format.at(-1) === "bytes" && value instanceof Uint8Array) {
    const tried = problems.map((problem) => `${words(problemText(problem))}\n`).join("");
    return { bytes: encodeUtf8(`${tried}${tried && "\n"}${hexText(value)}`), language: "plaintext" };
  }
  if (typeof value === "string") return { bytes: encodeUtf8(value) };
  return { bytes: encodeUtf8(`${decodedJson(value)}\n`), language: "json" };
}
