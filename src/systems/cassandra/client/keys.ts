import { readTypedTime } from "../../../core/input/time";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import type { Column } from "./schema";
import type { OwnTypes } from "./types";
import { decodeCell } from "./values";

/**
 * The values of a key as one text, for addresses and “Go to…”: `C-2001`, or `S-7,2026-01-02T03:04:05Z` for several
 * columns. A value that this text could not give back exactly is written by its bytes: `0x00ff`, and in a column of text
 * `\ufffd0x00ff`, since `0x00ff` is a text as well.
 */
export function keyText(columns: readonly Column[], values: readonly Uint8Array[]): string {
  const parts = columns.map(({ type }, index) => {
    const bytes = values[index] ?? new Uint8Array();
    const text = plain(decodeCell(bytes, type, NO_OWN_TYPES));
    const isExact = text !== undefined && (isCanonical(type.name, text) || bytesOfText(type.name, text)?.equals(bytes));
    return isExact ? text : `${isText(type.name) ? NO_TEXT : ""}0x${Buffer.from(bytes).toString("hex")}`;
  });
  return parts.length === 1 ? `${parts[0]}` : parts.map((part) => part.replace(/[\\,]/g, "\\$&")).join(",");
}

const NO_OWN_TYPES: OwnTypes = new Map();

/** Whether the text of a decoded value is known to give back its bytes, so that it need not be parsed to find out. */
function isCanonical(type: string, text: string): boolean {
  if (isText(type)) return !text.startsWith(NO_TEXT);
  // Only a year of four digits can be typed.
  if (type === "timestamp" || type === "date") return text[4] === "-";
  return type in LENGTHS || type === "uuid" || type === "timeuuid";
}

/** The values of a key; undefined where the text is not one of these columns. */
export function keyValues(columns: readonly Column[], text: string): readonly Buffer[] | undefined {
  const parts = columns.length === 1 ? [text] : split(text);
  if (parts.length !== columns.length) return undefined;
  const values = columns.map(({ type }, index) => bytesOfText(type.name, parts[index] ?? ""));
  return values.every((value) => value !== undefined) ? values : undefined;
}

/** Separates the parts of a key at commas; `\\` stands before a comma or a `\\` of a value. */
function split(text: string): readonly string[] {
  const parts = [""];
  for (const [piece] of text.matchAll(/\\.|[^\\]/gsu)) {
    if (piece === ",") parts.push("");
    else parts[parts.length - 1] += piece.replace(/^\\/, "");
  }
  return parts;
}

const plain = (value: Decoded): string | undefined =>
  value instanceof Decimal ? value.digits : typeof value === "object" ? undefined : String(value);

/** Cassandra takes some bytes for text that are not UTF-8, such as half of a pair of surrogates. */
const NO_TEXT = "\ufffd";
const HEX = /^0x([\da-f]{2})*$/i;
export const isText = (type: string): boolean => type === "text" || type === "varchar" || type === "ascii";

const LENGTHS: Readonly<Record<string, number>> = { tinyint: 1, smallint: 2, int: 4, bigint: 8, counter: 8 };

/** Reads a value of a type that people can type; of all others, `0x…` stands for the bytes. */
function bytesOfText(type: string, text: string): Buffer | undefined {
  if (isText(type)) {
    const hex = text.startsWith(NO_TEXT) ? text.slice(NO_TEXT.length) : "";
    return HEX.test(hex) ? Buffer.from(hex.slice(2), "hex") : Buffer.from(text);
  }
  if (text === "") return Buffer.alloc(0);
  if (HEX.test(text)) return Buffer.from(text.slice(2), "hex");
  if (type in LENGTHS || type === "varint") return integerBytes(text, LENGTHS[type]);
  if (type === "uuid" || type === "timeuuid") {
    return /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text)
      ? Buffer.from(text.replaceAll("-", ""), "hex")
      : undefined;
  }
  if (type === "boolean")
    return text === "true" || text === "false" ? Buffer.from([Number(text === "true")]) : undefined;
  if (type === "inet") {
    const parts = /^\d{1,3}(\.\d{1,3}){3}$/.test(text) ? text.split(".").map(Number) : [];
    return parts.length && parts.every((part) => part < 256) ? Buffer.from(parts) : undefined;
  }
  const time = type === "timestamp" || (type === "date" && text.length === 10) ? parseTimestamp(text) : Number.NaN;
  if (Number.isNaN(time)) return undefined;
  if (type === "timestamp") return integerBytes(`${time}`, 8);
  const day = Buffer.alloc(4);
  day.writeUInt32BE(time / 86_400_000 + 2 ** 31);
  return day;
}

/** Milliseconds since 1970. Without a time zone it is UTC, as times are shown. */
function parseTimestamp(text: string): number {
  const time = readTypedTime(text);
  return typeof time === "object" && time.nanos === 0 ? time.wallClock - (time.offset ?? 0) : Number.NaN;
}

/** A whole number in two's complement. @param length absent: as few bytes as it takes */
export function integerBytes(text: string, length?: number): Buffer | undefined {
  if (!/^-?\d{1,1000}$/.test(text)) return undefined;
  const value = BigInt(text);
  let bytes = length ?? 1;
  while (length === undefined && BigInt.asIntN(bytes * 8, value) !== value) bytes++;
  if (BigInt.asIntN(bytes * 8, value) !== value) return undefined;
  return Buffer.from(
    BigInt.asUintN(bytes * 8, value)
      .toString(16)
      .padStart(bytes * 2, "0"),
    "hex",
  );
}
