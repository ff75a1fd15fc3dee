import { withoutCutCharacter } from "../../../core/binary/utf8-character";
import { clip, shown, utf8 } from "../../../core/bytes";
import type { Decoding } from "../../../core/contract/decoding";
import type { Fact } from "../../../core/contract/fact";
import { type Text, text, verbatim } from "../../../core/text";
import { decodedJson, decodedLine } from "../../../core/values/decoded-json";
import { decodingText } from "../../../decoders/decoding-text";
import type { Header } from "../client/records/record-cursor";
import { writeBytes, writeJson } from "./json";
import type { Meanings } from "./record-decoder";

/** number of characters of a value in a row */
const MAX_VALUE_LENGTH = 80;
/** number of bytes that are read for a row */
const GLANCE = 1_024;

export const excerptText = (bytes: Uint8Array, meaning?: Decoding): Text =>
  bytes.length ? verbatim(excerpt(bytes, MAX_VALUE_LENGTH, meaning)) : text("empty");

/** A decoded value in one line. Undefined if nothing was decoded. */
export function wholeText(meaning: Decoding | undefined, maxLength?: number): string | undefined {
  if (!meaning || meaning.value instanceof Uint8Array) return undefined;
  return typeof meaning.value === "string" ? meaning.value : decodedLine(meaning.value, maxLength);
}

/** Bytes, or their decoded value, in one line. Guesses are marked. */
export function excerpt(bytes: Uint8Array, maxLength: number, meaning?: Decoding): string {
  const decoded = wholeText(meaning, GLANCE);
  if (decoded !== undefined)
    return clip(`${meaning?.chosen === "guess" ? "≈ " : ""}${shown(decoded.slice(0, GLANCE))}`, maxLength);
  const cut = bytes.length > GLANCE ? takeBeginning(bytes) : bytes;
  const line = shown(cut);
  return clip(cut.length < bytes.length ? `${line}…` : line, maxLength);
}

/** Windowed and composite keys differ only at their ends, so they get more room than text. */
const MAX_DECODED_KEY_LENGTH = 200;

/** The label of a record: the text that a search finds its key by. `keyNotes` marks a guess. */
export function keyLabel(key: Uint8Array, maxLength: number, meaning?: Decoding): string {
  const decoded = wholeText(meaning, GLANCE);
  if (decoded === undefined) return excerpt(key, maxLength) || '""';
  return clip(shown(decoded.slice(0, GLANCE)), MAX_DECODED_KEY_LENGTH) || '""';
}

/** Distinguishes keys with the same label, such as the Long 7, the Integer 7 and the text "7". */
export function keyNotes(meaning: Decoding | undefined): Text[] {
  if (meaning?.chosen === "guess") return [text("key ≈ {0}", meaning.format.join(" > "))];
  return meaning?.problems?.length && meaning.format[0] === "text" ? [text("text key")] : [];
}

/** The beginning without an incomplete last character, which would look like binary data. */
const takeBeginning = (bytes: Uint8Array): Uint8Array =>
  bytes.subarray(0, withoutCutCharacter(bytes.subarray(0, GLANCE)));

/** number of headers in a tooltip (a crafted record has half a million), and of characters of each name and value */
const MAX_HEADERS = 10;
const MAX_HEADER_LENGTH = 60;

/** Headers in one line, with what their values mean: `source: web, attempts: 3`. */
export function headersLine(headers: readonly Header[], meanings: Meanings["headers"]): string {
  const written = headers.slice(0, MAX_HEADERS).map((header) => {
    const name = excerpt(header.key, MAX_HEADER_LENGTH);
    return header.value ? `${name}: ${excerpt(header.value, MAX_HEADER_LENGTH, meanings.get(header))}` : name;
  });
  if (headers.length > MAX_HEADERS) written.push(`… (${headers.length})`);
  return written.join(", ") || "–";
}

/** number of characters and lines of a value in a tooltip */
const MAX_CONTENT_LENGTH = 800;
const MAX_LINES = 15;

/** The beginning of a value, written as in its document. */
export function beginning(value: Uint8Array, meaning: Decoding | undefined): string {
  if (meaning && !(meaning.value instanceof Uint8Array))
    return fitting(
      typeof meaning.value === "string" ? meaning.value : decodedJson(meaning.value, { maxLength: GLANCE * 2 }),
    );
  const whole = value.length <= GLANCE * 8;
  const piece = whole ? value : takeBeginning(value);
  const { json, format } = writeBytes(piece);
  return fitting(format === "json" ? writeJson(json) : (utf8(piece) ?? shown(piece)), whole);
}

/** @param whole false if `written` is only the beginning */
function fitting(line: string, whole = true): string {
  const all = line.split("\n").map(shown);
  const lines = all.slice(0, MAX_LINES).join("\n");
  return whole && all.length <= MAX_LINES && lines.length <= MAX_CONTENT_LENGTH
    ? lines
    : `${clip(lines, MAX_CONTENT_LENGTH)}\n…`;
}

/** The format of a value, or why it could not be decoded. */
export function meaningFacts(meaning: Decoding | undefined): Fact[] {
  if (!meaning) return [];
  const { problems = [], value } = meaning;
  return [
    ...(value instanceof Uint8Array ? [] : [{ label: text("Format"), value: decodingText(meaning) }]),
    ...problems.map((problem) => ({ label: text("Not decoded as {0}", problem.format), value: problem.why })),
  ];
}
