// Says from a few bytes whether a value needs the decoder. Every shortcut of a search, a count or a view asks here.
// It may call a plain value serialized or encoded, which only costs time. The reverse would lose matches, so a new format
// that looks like text needs an entry in `TEXT_FORMATS`. classify.test.ts compares the classes with the decoder's results.

import { withoutCutCharacter } from "../core/binary/utf8-character";
import { isReadable } from "../core/bytes";
import type { ValueClass, ValueDecoder, ValueSource } from "../core/contract/decoding";
import { beginsLikeKombuMessage, mayBeKombuMessage } from "../core/frameworks/kombu";
import { usesShortcuts } from "../core/shortcuts";
import { type Text, text } from "../core/text";
import { guessScalar } from "./frameworks/kafka-client";
import { isBase64Gzip, isRecordPart, mayBeKryoNumber } from "./frameworks/location";
import { hasTwoReadings, isFlaggedFormat } from "./frameworks/memcached-flags";
import { namedSchema } from "./schemas/wire-format";
import { beginsLikeConnectJson, looksLikePhp, PHP_FIRST_CHARACTERS } from "./values/signatures";

/** What the class of a text depends on, besides its bytes. */
export interface TextOrigin extends Pick<ValueSource, "isCached"> {
  /** True if the bytes are only the beginning of the value. */
  readonly isBeginning?: boolean;
  /** True if they are a part of a Kafka record. */
  readonly isRecord?: boolean;
}

export const IN_CACHE: TextOrigin = { isCached: true };
export const IN_RECORD: TextOrigin = { isRecord: true };

interface TextFormat {
  /** The bytes that a value can begin with, as Latin-1. */
  readonly first: string;
  readonly is: "serialized" | "encoded";
  /** True if only the clients of Redis and Memcached write the format. */
  readonly isCached?: boolean;
  test(bytes: Uint8Array, start: number, end: number, origin: TextOrigin): boolean;
}

const [BRACE, BRACKET, QUOTE, SPACE] = [0x7b, 0x5b, 0x22, 0x20];

/** The formats whose bytes can be readable text. The first that fits counts. */
const TEXT_FORMATS: readonly TextFormat[] = [
  {
    // The printable bytes that the numbers of `guessScalar` can begin with.
    first:
      "\t\n\r56789:;<=>?@ABCDEFGHIJKLMNOPQRS^_`abcdefghijklmnopqrst\xc2\xc3\xc4\xc5\xc6\xc7\xc8\xc9\xca\xcb\xcc\xcd\xce\xcf\xd0\xd1\xd2\xd3",
    is: "encoded",
    test: (bytes, start, end, { isRecord }) =>
      isRecord === true && hasNumberSize(end - start) && guessScalar(bytes.subarray(start, end), "value") !== undefined,
  },
  { first: "{", is: "encoded", test: beginsLikeConnectJson },
  { first: "H", is: "encoded", isCached: true, test: isBase64Gzip },
  {
    first: "\t\n",
    is: "encoded",
    isCached: true,
    test: (bytes, start, end) => mayBeKryoNumber(bytes.subarray(start, end), IN_CACHE),
  },
  {
    first: "{[",
    is: "serialized",
    isCached: true,
    test: (bytes, start, end, { isBeginning }) =>
      beginsLikeKombuMessage(bytes, start) && (isBeginning || mayBeKombuMessage(bytes.subarray(start, end))),
  },
  {
    first: "{[",
    is: "serialized",
    test: (bytes, start, end, origin) => !origin.isBeginning && isCut(bytes, start, end),
  },
  { first: " \t\n\r\xef", is: "serialized", test: hasSpaceBeforeJson },
  { first: PHP_FIRST_CHARACTERS, is: "serialized", test: looksLikePhp },
];

const hasNumberSize = (size: number): boolean => size === 8 || size === 4 || size === 2;

const FORMATS_BY_FIRST_BYTE = Array.from({ length: 256 }, (_, byte) =>
  TEXT_FORMATS.filter(({ first }) => first.includes(String.fromCharCode(byte))),
);

/** The number of bytes that decide whether a value is shown as text. */
const HEAD_BYTES = 4096;

/**
 * The class of a stored value.
 * @param isBeginning True if the value continues after these bytes.
 */
export function classifyValue(
  bytes: Uint8Array,
  source: ValueSource,
  decoder: Pick<ValueDecoder, "hasRule">,
  isBeginning = false,
): ValueClass {
  if (isFlaggedFormat(bytes, source.flags)) return "encoded";
  // A schema can give even no bytes a meaning.
  if (bytes.length === 0) return "serialized";
  const isLong = bytes.length > HEAD_BYTES;
  if (!isReadable(isLong ? cutAtCharacter(bytes.subarray(0, HEAD_BYTES)) : bytes) || decoder.hasRule(source))
    return "encoded";
  if (source.headers?.length && namedSchema(bytes, source)) return "encoded";
  if (hasNumberSize(bytes.length) && isRecordPart(source) && guessScalar(bytes, source.role)) return "encoded";
  const found = classifyText(bytes, 0, bytes.length, isBeginning ? { isCached: source.isCached, isBeginning } : source);
  // Binary data after the head makes JSON invalid, which its parser notices.
  return found === "text" && isLong && !isBeginning && !isReadable(bytes) ? "serialized" : found;
}

const cutAtCharacter = (bytes: Uint8Array): Uint8Array => bytes.subarray(0, withoutCutCharacter(bytes));

/**
 * Like `classifyValue`, for a loop over many values in one buffer. The caller has checked that the range is readable, and
 * that no rule, header or flag gives it a format.
 */
export function classifyText(bytes: Uint8Array, start: number, end: number, origin: TextOrigin): ValueClass {
  if (end <= start) return "text";
  const first = bytes[start] as number;
  for (const format of FORMATS_BY_FIRST_BYTE[first] as readonly TextFormat[])
    if ((origin.isCached || !format.isCached) && format.test(bytes, start, end, origin)) return format.is;
  if (!usesShortcuts()) return "serialized";
  return first === BRACE || first === BRACKET ? "json" : "text";
}

const TWO_READINGS = text(
  "Digits with the flags 768 are read as php-memcache writes them. If a Java client wrote them, they are the bytes of a Long, and “5” is 53.",
);

/** A hint if a value that is read as text may as well be something else. */
export const explainSecondReading = (bytes: Uint8Array, { flags }: ValueSource): Text | undefined =>
  hasTwoReadings(bytes, flags) ? TWO_READINGS : undefined;

/** Like `explainSecondReading` for a value that is shown by itself, with the other number. */
export const showSecondReading = (bytes: Uint8Array, { flags }: ValueSource): Text | undefined =>
  hasTwoReadings(bytes, flags)
    ? text("If Java wrote this, it is the Long {0}", `${BigInt(`0x${Buffer.from(bytes).toString("hex")}`)}`)
    : undefined;

/** Whether decoding shows nothing that the bytes do not spell out. */
export const isPlain = (found: ValueClass): boolean => found === "text" || found === "json";

/** Whether JSON lacks its last bracket. What a condition looks for may have been in the missing part. */
function isCut(bytes: Uint8Array, start: number, end: number): boolean {
  const open = bytes[start] as number;
  // Log lines begin with a bracket, too.
  if (open === BRACKET && bytes[start + 1] !== BRACE && bytes[start + 1] !== QUOTE) return false;
  let last = end - 1;
  while ((bytes[last] as number) <= SPACE) last--;
  // In ASCII, each closing bracket is two places after its opening one.
  return bytes[last] !== open + 2;
}

/** Whether JSON may follow white space or a byte order mark. */
function hasSpaceBeforeJson(bytes: Uint8Array, start: number, end: number): boolean {
  let at = bytes[start] === 0xef && bytes[start + 1] === 0xbb && bytes[start + 2] === 0xbf ? start + 3 : start;
  while (at < end && (bytes[at] as number) <= SPACE) at++;
  return at < end && (bytes[at] === BRACE || bytes[at] === BRACKET);
}
