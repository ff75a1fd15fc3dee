import { encodeUtf8, isReadable } from "../../../core/bytes";
import type { SearchLiteral } from "../../../core/contract/search";
import { escapeUnits } from "../../../core/json/json-escapes";
import {
  decodeName,
  decodePercent,
  type Encoding,
  isPlainName,
  listIdEncodings,
  listUuidSpellings,
  listWholeEncodings,
  MIN_UTF16_TEXT,
  PERCENT_ENCODERS,
  toBuffer,
} from "../../../core/names/stored-forms";
import { withIsoDates } from "../../../core/values/extended-dates";
import { choosePiece, compilePatterns, listCases, type Pattern, takeSample, toPattern } from "../literal";
import { excerpt, type FindWords, looseText } from "../words";
import { compileBase64Finder, isBytesField, listBase64Patterns, MIN_BASE64_BYTES } from "./base64";
import { markForm } from "./mark";
import { readPrintedString } from "./printed-string";

/** Min bytes of a text that is looked for behind percent escapes, and of one whose spaces may be plus signs alone. */
const MIN_ESCAPED_BYTES = 3;
const MIN_PLUS_BYTES = 8;
/** Min characters of UTF-16 that are looked for inside other bytes. */
const MIN_EMBEDDED_UNITS = 3;
/** bytes around a match in UTF-16 that are decoded for its excerpt */
const AROUND = 80;
/** A part of a time in ISO 8601, and bytes that occur in the Extended JSON of every date before 1970. */
const DATE_PART = /^[\d:.TZ-]{4,24}$/i;
const OLD_DATE_MARKS = ['$numberLong":"-', '$numberLong": "-'];

/** Finds a text where it is stored in another form. Each method returns an excerpt that is marked with that form. */
export interface TextForms {
  /** finds bytes that occur in every plain text that contains the text, as it is or in another form */
  readonly next: SearchLiteral["next"] | undefined;
  /** Patterns of which one occurs wherever `inText` finds the text in Base64, or in another notation. Escapes have none. */
  listEncodings(): readonly Pattern[];
  inText(text: string): string | undefined;
  /** in bytes of no known format, apart from the text in them */
  inBytes(bytes: Uint8Array): string | undefined;
  /** only the bytes of an ID or of a text with escapes, which a decoder may have read as something else */
  asId(bytes: Uint8Array): string | undefined;
  /** in the bytes of a name, apart from the text in them */
  inName(name: Uint8Array): string | undefined;
}

/** @param compileFind makes the finder for a text as it is */
export function compileTextForms(
  wanted: string,
  matchCase: boolean,
  compileFind: (text: string) => FindWords,
): TextForms {
  const find = compileFind(wanted);
  const size = Buffer.byteLength(wanted);
  const spellings = listUuidSpellings(wanted);
  const spellingFinders = spellings.map(compileFind);
  const [ids, wholes] = [listIdEncodings(wanted), listWholeEncodings(wanted)];
  const cases = listCases(takeSample(wanted), matchCase);
  const mayBeEscaped = size >= MIN_ESCAPED_BYTES && /[^\w.-]/.test(wanted);
  const base64 = [cases.map(encodeUtf8), ...ids.map(({ bytes }) => [bytes])]
    .filter(([bytes = []]) => bytes.length >= MIN_BASE64_BYTES)
    .flatMap(listBase64Patterns);
  const escaped = size >= MIN_BASE64_BYTES ? listAsciiJson(cases) : [];
  if (escaped.length) base64.push(...listBase64Patterns(escaped));
  // An escape in JSON takes six bytes for one code unit.
  const maxBytes = wanted.length + 5 * wanted.replace(/[\0-\x7f]+/g, "").length;
  const findBase64 = base64.length ? compileBase64Finder(base64, maxBytes) : undefined;
  const findUtf16 =
    size >= MIN_UTF16_TEXT && wanted.length >= MIN_EMBEDDED_UNITS
      ? compileUtf16(cases, wanted.length * 2, find)
      : undefined;

  const printed = readPrintedString(wanted);
  // Quotes alone ask for a whole string, and not for a part of one.
  const findPrinted: FindWords | undefined = printed?.hasEscapes
    ? compileFind(printed.text)
    : printed && ((text) => (text === printed.text ? excerpt(text) : undefined));
  const mayBeDate = DATE_PART.test(wanted);

  const markEncoding = (encoding: Encoding | undefined) => encoding && markForm(encoding.form, excerpt(wanted));
  const asId = (stored: Uint8Array) =>
    markEncoding(ids.find(({ bytes }) => stored.length >= bytes.length && toBuffer(stored).includes(bytes))) ??
    (printed?.hasEscapes && toBuffer(stored).includes(printed.bytes) ? excerpt(wanted) : undefined);
  const inBytes = (bytes: Uint8Array) => asId(bytes) ?? findUtf16?.(bytes);

  function inEscaped(text: string): string | undefined {
    const decoded = text.includes("%") ? decodePercent(text) : text;
    const isEscaped = decoded !== text;
    const hasPlus = wanted.includes(" ") && (isEscaped || size >= MIN_PLUS_BYTES) && text.includes("+");
    const found = isEscaped ? find(decoded) : undefined;
    return markForm("percent-encoded", found ?? (hasPlus ? find(decodePercent(text.replaceAll("+", " "))) : undefined));
  }

  function inSpelling(text: string): string | undefined {
    for (const findSpelling of spellingFinders) {
      const found = findSpelling(text);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  const inOldDate = (text: string) =>
    mayBeDate && OLD_DATE_MARKS.some((mark) => text.includes(mark)) ? find(withIsoDates(text)) : undefined;

  const inText = (text: string) =>
    findPrinted?.(text) ??
    inOldDate(text) ??
    markForm("uuid-text", inSpelling(text)) ??
    (mayBeEscaped ? inEscaped(text) : undefined) ??
    findBase64?.(text, (bytes, at) => {
      const found = find(looseText(bytes));
      return found === undefined ? asId(bytes) : isBytesField(text, at) ? found : markForm("base64", found);
    });

  const pieces = [wanted, ...spellings, ...(printed ? [printed.text] : [])].map((text) => choosePiece(text, matchCase));
  const listPatterns = () => [
    ...pieces.flatMap((piece) => {
      const variants = listCases(piece, matchCase);
      return [toPattern(variants), ...(mayBeEscaped ? listEscapedPatterns(variants) : [])];
    }),
    ...base64.map(({ pattern }) => pattern),
    ...listReadablePatterns(wholes),
    ...(mayBeDate ? OLD_DATE_MARKS.map((mark) => toPattern([mark])) : []),
  ];

  return {
    next: pieces.includes("") ? undefined : compileOnFirstUse(listPatterns),
    listEncodings: () => [
      ...pieces.slice(1).map((piece) => toPattern(listCases(piece, matchCase))),
      ...base64.map(({ pattern }) => pattern),
      ...(mayBeDate ? OLD_DATE_MARKS.map((mark) => toPattern([mark])) : []),
    ],
    inText,
    inBytes,
    asId,
    inName(name) {
      const whole = markEncoding(wholes.find(({ bytes }) => bytes.length === name.length && bytes.equals(name)));
      if (isPlainName(name)) return whole;
      const decoded = decodeName(name);
      return (
        (decoded && markForm(decoded.form, find(decoded.text) ?? inSpelling(decoded.text))) ?? whole ?? inBytes(name)
      );
    },
  };
}

/** Of a query's many conditions, few ever use their finder. None of the patterns may be empty. */
function compileOnFirstUse(listPatterns: () => readonly Pattern[]): SearchLiteral["next"] {
  let next: SearchLiteral["next"] | undefined;
  return (bytes, at) => {
    next ??= compilePatterns(listPatterns());
    return next?.(bytes, at) ?? -1;
  };
}

/** A text as JSON writers that keep to ASCII write it, such as Python's and .NET's. Empty if it needs no escapes. */
function listAsciiJson(cases: readonly string[]): readonly Uint8Array[] {
  const variants = cases.flatMap((text) => [
    text.replace(/[\x80-\uffff]/g, escapeUnits),
    text.replace(/[\x80-\uffff]/g, (unit) => escapeUnits(unit).replace(/[a-f]/g, (digit) => digit.toUpperCase())),
  ]);
  return variants[0] === cases[0] ? [] : variants.map(encodeUtf8);
}

/** A text as each of the usual encoders escapes it, with hex digits in either case. */
export const listEscapedPatterns = (cases: readonly string[]): readonly Pattern[] =>
  PERCENT_ENCODERS.map((encode) =>
    toPattern(cases.map(encode).flatMap((text) => [text, text.replace(/%../g, (code) => code.toLowerCase())])),
  );

/** The binary encodings that happen to be plain text. All others are never skipped, and need no pattern. */
export const listReadablePatterns = (encodings: readonly Encoding[]): readonly Pattern[] =>
  encodings.flatMap(({ bytes }) => (isReadable(bytes) ? [toPattern([bytes])] : []));

/** @param length the bytes of the whole text, of which `cases` may have only the beginning */
function compileUtf16(
  cases: readonly string[],
  length: number,
  find: FindWords,
): (bytes: Uint8Array) => string | undefined {
  const orders = (["utf-16le", "utf-16be"] as const).map((encoding) => {
    const variants = cases.map((text) => Buffer.from(text, "utf16le"));
    const ordered = encoding === "utf-16le" ? variants : variants.map((bytes) => bytes.swap16());
    return { decoder: new TextDecoder(encoding), next: compileOnFirstUse(() => [toPattern(ordered)]) };
  });
  return (bytes) => {
    for (const { decoder, next } of orders)
      for (let at = next(bytes, 0); at >= 0; at = next(bytes, at + 1)) {
        const found = find(decoder.decode(bytes.subarray(Math.max(at % 2, at - AROUND), at + length + AROUND)));
        if (found !== undefined) return markForm("utf-16", found);
      }
    return undefined;
  };
}
