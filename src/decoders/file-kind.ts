import type { Compression } from "./format-names";

export type TableFormatId = "parquet" | "orc" | "avro" | "sequencefile" | "jsonl" | "csv";

/** A format of tables, as rules name it and “Decode As…” offers it. */
export interface TableFormat {
  readonly id: TableFormatId;
  readonly title: string;
  /** The bytes with which its files begin, as Latin-1. */
  readonly magic?: string;
  readonly endings: readonly string[];
  /** True if the format is read from its end, so a compressed file must be decompressed as a whole. */
  readonly fromEnd?: boolean;
}

export const TABLE_FORMATS: readonly TableFormat[] = [
  { id: "parquet", title: "Parquet", magic: "PAR1", endings: ["parquet", "parq"], fromEnd: true },
  { id: "orc", title: "ORC", magic: "ORC", endings: ["orc"], fromEnd: true },
  { id: "avro", title: "Avro", magic: "Obj\x01", endings: ["avro"] },
  { id: "sequencefile", title: "SequenceFile", magic: "SEQ", endings: ["seq"] },
  { id: "jsonl", title: "JSON lines", endings: ["jsonl", "ndjson", "json"] },
  { id: "csv", title: "CSV", endings: ["csv", "tsv", "psv"] },
];

/**
 * The first bytes and file extensions of each compression. zlib, raw Snappy and Brotli have no distinctive first bytes,
 * so only their extensions identify them.
 */
const PACKED: readonly (readonly [Compression, magic: string, ...endings: string[]])[] = [
  ["gzip", "\x1f\x8b\x08", "gz", "gzip"],
  ["zstd", "\x28\xb5\x2f\xfd", "zst", "zstd"],
  ["bzip2", "BZh", "bz2"],
  ["lz4", "\x04\x22\x4d\x18", "lz4"],
  ["snappy", "\xff\x06\x00\x00sNaPpY", "snappy", "sz"],
  ["brotli", "", "br"],
  ["deflate", "", "deflate", "zlib"],
];

const UNSUPPORTED_COMPRESSIONS = [
  ["ZIP", "PK\x03\x04"],
  ["xz", "\xfd7zXZ\0"],
  ["LZO", "\x89LZO\0"],
  ["7z", "7z\xbc\xaf\x27\x1c"],
  ["RAR", "Rar!\x1a\x07"],
] as const;

/** The name of a compression that is recognized but not read. Excel's `.xlsx` is ZIP. */
export const detectUnsupportedCompression = (head: string): string | undefined =>
  UNSUPPORTED_COMPRESSIONS.find(([, magic]) => head.startsWith(magic))?.[0];

/** The number of bytes at the start of a file from which its format is detected. */
export const HEAD = 4096;

export const decodeHead = (bytes: Uint8Array): string => Buffer.from(bytes.subarray(0, HEAD)).toString("latin1");

/** Detects the compression of a file by its first bytes, then by its extension. */
export const detectFileCompression = (head: string, name: string): Compression | undefined =>
  isText(head)
    ? undefined
    : PACKED.find(([, magic, ...endings]) => (magic && head.startsWith(magic)) || endsWith(name, endings))?.[0];

/** The format of binary rows that a file begins with. */
export const binaryTable = (head: string): TableFormat | undefined =>
  isText(head) ? undefined : TABLE_FORMATS.find(({ magic }) => magic && head.startsWith(magic));

/** The format of a file of rows: by its first bytes, then by how its name ends, then by what its text looks like. */
export function detectTableFormat(head: string, name: string): TableFormat | undefined {
  const known = binaryTable(head) ?? TABLE_FORMATS.find(({ endings }) => endsWith(name, endings));
  if (known) return known;
  const content = decodeHeadText(head);
  if (!isText(content) && !isHiveText(content)) return undefined;
  const isJson =
    /^\s*(\[\s*)?\{(\s*\n\s*"|.*(\}\s*(\n|$)|\}\s*\]\s*$|,\s*\n|$))/.test(content) && !content.includes("\x01");
  return TABLE_FORMATS.find(({ id }) => id === (isJson ? "jsonl" : "csv"));
}

/** The patterns that detect UTF-16 and UTF-32 by the byte order mark, or by the zero bytes of ASCII characters. */
const WIDE_ENCODINGS: readonly (readonly [encoding: string, start: RegExp])[] = [
  ["utf-32le", /^\xff\xfe\0\0/],
  ["utf-32be", /^\0\0\xfe\xff/],
  ["utf-16le", /^(\xff\xfe|([\s!-~]\0){4})/],
  ["utf-16be", /^(\xfe\xff|(\0[\s!-~]){4})/],
];

export const detectWideEncoding = (head: string): string | undefined =>
  WIDE_ENCODINGS.find(([, start]) => start.test(head))?.[0];

/** Whether a file begins like Excel's “Unicode Text”: UTF-16 with tabs, in a file named `.txt`. */
export const isUnicodeText = (head: string): boolean =>
  head.startsWith("\xff\xfe") && /^[^\t\n]*\t.*\r?\n.*\t/.test(decodeHeadText(head));

/** The head without a byte order mark, and decoded if it is UTF-16. */
function decodeHeadText(head: string): string {
  const wide = detectWideEncoding(head);
  if (wide?.startsWith("utf-16")) return new TextDecoder(wide).decode(Buffer.from(head, "latin1"));
  return head.replace(/^\xef\xbb\xbf/, "");
}

/** Hive separates cells with 01, and the items of arrays and maps with 02 to 08. */
const isHiveText = (head: string): boolean =>
  head.includes("\x01") && [...head].every((letter) => (letter > "\x01" && letter <= "\x08") || isText(letter));

const endsWith = (name: string, endings: readonly string[]): boolean =>
  endings.some((ending) => name.toLowerCase().endsWith(`.${ending}`));

/** Whether the head has no control characters except those that separate lines and cells. */
const isText = (head: string): boolean => !/[^\t\n\r -\uffff]/.test(head.replaceAll("\x01", ""));
