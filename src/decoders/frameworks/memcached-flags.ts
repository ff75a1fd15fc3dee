import { isReadable } from "../../core/bytes";
import type { Decoded } from "../../core/values/decoded";
import type { Reader } from "../reader";

/**
 * What the flags of a Memcached item mean to the usual clients. Clients use the same numbers for different things, and
 * applications may set their own, so flags count only together with bytes that fit them.
 */

const PHP_CODECS = new Map([0x30, 0x50, 0x90].map((bits, at) => [bits, (["zlib", "fastlz", "zstd"] as const)[at]]));

/** php-memcached's codec. The low four bits are the type, and the high sixteen belong to the application. */
export const findPhpCodec = (flags: number) => PHP_CODECS.get(flags & 0xfff0);

/**
 * Compressed, with or without a serializer: 2 for php-memcache, spymemcached, xmemcached and Dalli, and 8 for the Python
 * clients. Text with these flags is a number.
 */
const COMPRESSED: readonly number[] = [2, 3, 0x802, 8, 9, 24];

export const isFlaggedCompressed = (flags: number): boolean => COMPRESSED.includes(flags);

/** Whether text may be a pickle of protocol 0, which has no header and is python-memcached's default. */
export const mayBeTextPickle = (bytes: Uint8Array, flags: number): boolean =>
  (flags === 1 || flags === 9) && bytes.at(-1) === 0x2e;

export interface FlaggedScalar {
  readonly format: string;
  readonly length: number;
  /** true: Java's clients drop the zero bytes that a big-endian number begins with */
  readonly isPacked?: boolean;
  read(reader: Reader): Decoded;
}

const java = (format: string, length: number, read: FlaggedScalar["read"]) => ({
  format,
  length,
  read,
  isPacked: true,
});
const dotNet = (format: string, length: number, read: FlaggedScalar["read"]) => ({ format, length, read });

function readJavaDate(reader: Reader): Decoded {
  const date = new Date(Number(reader.int64()));
  if (Number.isNaN(date.getTime())) throw reader.error(0);
  return date.toISOString();
}

const [DIGIT_ZERO, DIGIT_ONE] = [0x30, 0x31];

/** The type in the second byte is that of spymemcached and xmemcached; Enyim adds 0x100 to .NET's `TypeCode`. */
const SCALARS = new Map<number, FlaggedScalar>([
  [0x100, java("boolean", 1, (reader) => reader.uint8() === DIGIT_ONE)],
  [0x200, java("int32", 4, (reader) => reader.int32())],
  [0x300, java("int64", 8, (reader) => reader.int64())],
  [0x400, java("int64", 8, readJavaDate)],
  [0x500, java("int16", 1, (reader) => reader.int8())],
  [0x600, java("float", 4, (reader) => reader.float32())],
  [0x700, java("double", 8, (reader) => reader.float64())],
  [0x103, dotNet("boolean", 1, (reader) => reader.uint8() !== 0)],
  [0x107, dotNet("int16-le", 2, (reader) => reader.int16(true))],
  [0x109, dotNet("int32-le", 4, (reader) => reader.int32(true))],
  [0x10a, dotNet("uint32-le", 4, (reader) => reader.uint32(true))],
  [0x10b, dotNet("int64-le", 8, (reader) => reader.int64(true))],
  [0x10c, dotNet("uint64-le", 8, (reader) => reader.uint64(true))],
  [0x10d, dotNet("float-le", 4, (reader) => reader.float32(true))],
  [0x10e, dotNet("double-le", 8, (reader) => reader.float64(true))],
]);

export function findScalar(bytes: Uint8Array, flags: number): FlaggedScalar | undefined {
  const scalar = SCALARS.get(flags);
  if (!scalar || bytes.length > scalar.length) return undefined;
  // Java's clients and php-memcache write a Boolean as a digit.
  if (flags === BOOLEAN) return bytes[0] === DIGIT_ZERO || bytes[0] === DIGIT_ONE ? scalar : undefined;
  if (!scalar.isPacked) return bytes.length === scalar.length ? scalar : undefined;
  return (flags === LONG || flags === DOUBLE) && isDigits(bytes) ? undefined : scalar;
}

/** The flags that php-memcache shares with Java's clients. It writes these values as digits. */
const BOOLEAN = 0x100;
const LONG = 0x300;
const DOUBLE = 0x700;

const isDigits = (bytes: Uint8Array): boolean =>
  isReadable(bytes) && /^-?\d[\d.E+-]* *$/.test(Buffer.from(bytes).toString());

/** Whether digits may as well be a Long of Java, as `5` is 53. As a Double, they would be below 1e-30. */
export const hasTwoReadings = (bytes: Uint8Array, flags = 0): boolean =>
  flags === LONG && bytes.length <= 8 && isDigits(bytes);

/** Whether the flags say that bytes are something else than the text that they look like. */
export const isFlaggedFormat = (bytes: Uint8Array, flags = 0): boolean =>
  flags !== 0 && (mayBeTextPickle(bytes, flags) || findScalar(bytes, flags) !== undefined);
