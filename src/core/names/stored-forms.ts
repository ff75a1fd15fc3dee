import { formatUuid, listUuidEncodings, parseUuid } from "../binary/uuid";
import { encodeUtf8, shown, toDataView, utf8 } from "../bytes";
import { matcher } from "./matcher";

/** The conventional, reversible ways in which programs store what a user knows as text. */
export const FORMS = [
  ...(["uuid-text", "uuid-bytes", "uuid-csharp", "uuid-java", "hex", "int32", "int64"] as const),
  ...(["utf-16", "percent-encoded", "base64", "java", "json"] as const),
] as const;

export type Form = (typeof FORMS)[number];

export interface Encoding {
  readonly form: Form;
  readonly bytes: Buffer;
}

/** A character of Base64, in the standard or the URL alphabet. */
export const BASE64_LETTER = /[\w+/-]/;

const UUID_IN_TEXT = /(?<![\da-f])[\da-f]{8}(-?)(?:[\da-f]{4}\1){3}[\da-f]{12}(?![\da-f])/i;
/** in the order of `listUuidEncodings` */
const UUID_FORMS = ["uuid-bytes", "uuid-csharp", "uuid-java"] as const;
/** Hex digits that are evidently meant as bytes, and are too many to occur by chance. */
const HEX = /^(?:0x((?:[\da-f]{2}){4,})|(?=.*[a-f])((?:[\da-f]{2}){8,}))$/i;

/** The first UUID of a text as 32 digits, and the text around it. Braces around a UUID alone are dropped. */
export function splitAtUuid(text: string): readonly [before: string, digits: string, after: string] | undefined {
  const found = text.length < 32 ? null : UUID_IN_TEXT.exec(text);
  if (!found) return undefined;
  const digits = found[0].replaceAll("-", "");
  return parseUuid(text)
    ? ["", digits, ""]
    : [text.slice(0, found.index), digits, text.slice(found.index + found[0].length)];
}

/** The text with its UUID in the other notations, with and without dashes. */
export function listUuidSpellings(text: string): readonly string[] {
  const [before, digits, after] = splitAtUuid(text) ?? [];
  if (digits === undefined) return [];
  const dashed = digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  return [dashed, digits].map((uuid) => `${before}${uuid}${after}`).filter((spelling) => spelling !== text);
}

/** The bytes that a UUID or a digest stands for. They are distinctive enough to be searched inside other bytes. */
export function listIdEncodings(text: string): readonly Encoding[] {
  const [before = "", digits, after = ""] = splitAtUuid(text) ?? [];
  if (digits !== undefined)
    return listUuidEncodings(digits).map((uuid, at) => ({
      form: UUID_FORMS[at] ?? "uuid-bytes",
      bytes: Buffer.concat([encodeUtf8(before), uuid, encodeUtf8(after)]),
    }));
  const [, prefixed, hex = prefixed] = HEX.exec(text) ?? [];
  return hex === undefined ? [] : [{ form: "hex", bytes: Buffer.from(hex, "hex") }];
}

/** Min bytes of a text, in UTF-8, whose UTF-16 is looked for. That of a shorter one is also an ordinary number. */
export const MIN_UTF16_TEXT = 4;

/** The bytes that a whole name or field may consist of, if it stands for the text. */
export function listWholeEncodings(text: string): readonly Encoding[] {
  const encodings = [...listIdEncodings(text)];
  const integer = /^(?:0|-?[1-9]\d{0,18})$/.test(text) ? BigInt(text) : undefined;
  if (integer !== undefined && BigInt.asIntN(64, integer) === integer) {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(integer);
    encodings.push({ form: "int64", bytes });
    if (BigInt.asIntN(32, integer) === integer) encodings.push({ form: "int32", bytes: bytes.subarray(4) });
  }
  if (Buffer.byteLength(text) >= MIN_UTF16_TEXT)
    for (const bytes of [Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()])
      encodings.push({ form: "utf-16", bytes });
  return encodings;
}

const percentEncoder =
  (escaped: RegExp, space = "%20") =>
  (text: string): string =>
    text.replace(escaped, (character) =>
      character === " " ? space : Buffer.from(character).toString("hex").toUpperCase().replace(/../g, "%$&"),
    );

/** The usual encoders, which differ in the characters that they escape. */
export const PERCENT_ENCODERS: readonly ((text: string) => string)[] = [
  // RFC 3986 and PHP's rawurlencode; Python's quote; JavaScript's encodeURIComponent and encodeURI
  percentEncoder(/[^\w.~-]/gu),
  percentEncoder(/[^\w.~/-]/gu),
  percentEncoder(/[^\w.~!*'()-]/gu),
  percentEncoder(/[^\w.~!*'();/?:@&=+$,#-]/gu),
  // Java's URLEncoder, which Dubbo uses; PHP's urlencode
  percentEncoder(/[^\w.*-]/gu, "+"),
  percentEncoder(/[^\w.-]/gu, "+"),
  // Rails' Memcached store; Hive's partition directories, whose `=` stays
  percentEncoder(/[^!-$&-~]/gu),
  percentEncoder(/["#%'*/:?\\{[\]^]/gu),
];

/** Decodes the escapes of a text that may also have other percent signs. */
export const decodePercent = (text: string): string =>
  text.replace(/(?:%[\da-f]{2}){1,3000}/gi, (run) => utf8(Buffer.from(run.replaceAll("%", ""), "hex")) ?? run);

/** Min characters of UTF-16 without a byte order mark. Eight bytes are more likely a number. */
const MIN_UTF16_UNITS = 5;
/** bytes from which UTF-16 is recognized */
const UTF16_SAMPLE = 512;

/** Recognizes UTF-16 text by its byte order mark, or because at least half of its characters are printable ASCII. */
export function detectUtf16(bytes: Uint8Array) {
  if (bytes.length < 4 || bytes.length % 2) return undefined;
  const view = toDataView(bytes);
  const sampled = Math.min(bytes.length, UTF16_SAMPLE);
  for (const encoding of ["utf-16le", "utf-16be"] as const) {
    const isLittle = encoding === "utf-16le";
    let ascii = 0;
    for (let at = 0; at < sampled; at += 2) if (view.getUint16(at, isLittle) < 0x7f) ascii++;
    const hasMark = view.getUint16(0, isLittle) === 0xfeff && (ascii > 0 || bytes.length > 16);
    if (!hasMark && (ascii < MIN_UTF16_UNITS || ascii * 4 < sampled)) continue;
    const text = new TextDecoder(encoding).decode(bytes);
    if (!/[^\P{Cc}\t\n\r]|[\ufffd\p{Co}\p{Cn}]/u.test(text)) return { encoding, text, hasMark };
  }
  return undefined;
}

const JAVA_STREAM = "\xac\xed\0\x05";
const JAVA_SCALAR = /^sr\0.java\.(?:lang\.(Long|Integer)|util\.(UUID))/s;

/** A String, Long, Integer or UUID as the JDK serializes it, which is how Spring Data Redis writes keys by default. */
function decodeJavaName(name: Buffer): string | undefined {
  if (name[0] !== 0xac || name.toString("latin1", 0, 4) !== JAVA_STREAM || name.length < 7) return undefined;
  if (name[4] === 0x74) return name.readUInt16BE(5) === name.length - 7 ? utf8(name.subarray(7)) : undefined;
  const [, number, uuid] = JAVA_SCALAR.exec(name.toString("latin1", 4, 40)) ?? [];
  const start = name.length - (uuid ? 16 : number === "Long" ? 8 : 4);
  // The values of the fields follow the end of the class descriptor.
  if (!(number ?? uuid) || name.toString("latin1", start - 2, start) !== "xp") return undefined;
  if (uuid) return formatUuid(Buffer.concat([name.subarray(-8), name.subarray(start, -8)]));
  return String(number === "Long" ? name.readBigInt64BE(start) : name.readInt32BE(start));
}

export const toBuffer = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length);

/** Whether a name is printable ASCII without a percent sign, as nearly all are. */
export function isPlainName(name: Uint8Array): boolean {
  for (let at = 0; at < name.length; at++) {
    const byte = name[at] as number;
    if (byte < 0x20 || byte > 0x7e || byte === 0x25) return false;
  }
  return true;
}

/** The readable form of a name whose bytes show how it is encoded. */
export function decodeName(bytes: Uint8Array): { readonly form: Form; readonly text: string } | undefined {
  if (isPlainName(bytes)) return undefined;
  const name = toBuffer(bytes);
  const java = decodeJavaName(name);
  if (java !== undefined) return { form: "java", text: java };
  const wide = detectUtf16(name);
  if (wide) return { form: "utf-16", text: wide.text };
  if (!name.includes(0x25)) return undefined;
  const stored = utf8(name) ?? "";
  const text = decodePercent(stored);
  // An encoder leaves no percent sign unescaped.
  return text === stored || /%(?![\da-f]{2})/i.test(stored) ? undefined : { form: "percent-encoded", text };
}

/** Like `matcher`, for names from a server: a name also matches by its readable form, and by the ID that it encodes. */
export function nameMatcher(filter: string | undefined): (name: string | Uint8Array) => boolean {
  const wanted = filter?.trim() ?? "";
  const matchers = [wanted, ...listUuidSpellings(wanted)].map(matcher);
  const matches = (text: string) => matchers.some((one) => one(text));
  const [ids, wholes] = [listIdEncodings(wanted), listWholeEncodings(wanted)];
  return (name) => {
    const label = typeof name === "string" ? name : shown(name);
    if (matches(label)) return true;
    // Binary names are shown with escapes.
    if (!label.includes("%") && !label.includes("\\")) return false;
    const stored = typeof name === "string" ? Buffer.from(name) : toBuffer(name);
    const decoded = decodeName(stored);
    if (decoded && (matches(decoded.text) || matches(decoded.text.replaceAll("+", " ")))) return true;
    return ids.some(({ bytes }) => stored.includes(bytes)) || wholes.some(({ bytes }) => stored.equals(bytes));
  };
}

/** What the stored name may begin with if the user types this, the text itself first. */
export function listNamePrefixes(typed: string): readonly Buffer[] {
  const spellings = [typed, ...listUuidSpellings(typed)];
  const [before, digits, after] = splitAtUuid(typed) ?? [];
  if (digits)
    for (const uuid of [digits, ...listUuidSpellings(digits)])
      spellings.push(`${before}${uuid.toLowerCase()}${after}`, `${before}${uuid.toUpperCase()}${after}`);
  const texts = new Set([...spellings, ...PERCENT_ENCODERS.map((encode) => encode(typed))]);
  const bytes = Buffer.from(typed);
  const java = Buffer.from(`${JAVA_STREAM}t${String.fromCharCode(bytes.length >> 8, bytes.length & 0xff)}`, "latin1");
  return [
    ...[...texts].map((text) => Buffer.from(text)),
    ...listWholeEncodings(typed).map((encoding) => encoding.bytes),
    Buffer.concat([java, bytes]),
  ];
}
