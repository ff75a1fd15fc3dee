import { text } from "../core/text";
import { DecodeError } from "./budget";
import { readWhole } from "./compression/read-whole";
import {
  decodeHead,
  detectFileCompression,
  detectTableFormat,
  detectUnsupportedCompression,
  HEAD,
  TABLE_FORMATS,
  type TableFormatId,
} from "./file-kind";
import { type Compression, isCompression } from "./format-names";
import { withReadAhead } from "./read-ahead/read-ahead";
import { type ByteSource, bytesSource, type Table, type TextOptions } from "./table";
import { type FindSharedText, findMissingLayout } from "./tables/text/shared-options";
import { isTextFormat, parseStep } from "./text-options";

type Open = (source: ByteSource, signal: AbortSignal, options: TextOptions, name: string) => Promise<Table>;

/** The reader of each format, which is loaded on first use. */
const LOAD: Readonly<Record<TableFormatId, () => Promise<Open>>> = {
  parquet: async () => (await import("./tables/parquet")).openParquet,
  orc: async () => (await import("./tables/orc/orc")).openOrc,
  avro: async () => (await import("./tables/avro-file")).openAvroFile,
  sequencefile: async () => (await import("./tables/sequence-file")).openSequenceFile,
  jsonl: async () => (await import("./tables/json-lines")).openJsonLines,
  csv: async () => (await import("./tables/csv")).openCsv,
};

/**
 * The largest content of a file that is decompressed as a whole.
 * @limit Data files | Parquet or ORC inside a compressed file | {size}
 */
const MAX_WHOLE_BYTES = 256 * 1024 * 1024;

/**
 * Opens a file as a table. Its format is detected by its first bytes, then by its extension, then by its text.
 * @param as The formats to use instead, the outermost first: `["gzip", "csv(header=none)", "gb18030"]`.
 */
export async function openTable(
  file: ByteSource,
  name: string,
  signal: AbortSignal,
  as?: readonly string[],
  options?: TextOptions,
): Promise<Table> {
  const head = decodeHead(await readHead(file, name, signal));
  const [outer, ...inner] = as ?? [];
  const step = outer === undefined ? undefined : parseStep(outer);
  const named = outer !== undefined && isCompression(outer) ? outer : undefined;
  // One rule for text covers a directory in which only some files are compressed.
  const compression = !step || isTextFormat(step.format) ? detectFileCompression(head, name) : named;
  if (compression) {
    const [{ decompressedSource }, { pagedSource }] = await Promise.all([
      import("./compression/stream"),
      import("./compression/paged-source"),
    ]);
    const unpacked = pagedSource(decompressedSource(withReadAhead(file, true), compression));
    const rest = named ? inner : as;
    return packedTable(compression, await openTable(unpacked, name.replace(/\.[^.]*$/, ""), signal, rest, options));
  }
  const unsupported = detectUnsupportedCompression(head);
  if (unsupported) throw new DecodeError(text("{0} files are not decompressed.", unsupported), 0);
  const format = step ? TABLE_FORMATS.find(({ id }) => id === step.format) : detectTableFormat(head, name);
  if (!format) throw new DecodeError(text("This is not a supported table format."), 0);
  const open = await LOAD[format.id]();
  const [encoding] = inner;
  const needsWhole = format.fromEnd && file.size === Number.POSITIVE_INFINITY;
  const source = needsWhole ? await whole(file, signal) : withReadAhead(file, !format.fromEnd);
  return open(source, signal, { ...options, ...step?.options, ...(encoding && { encoding }) }, name);
}

/** Like `openTable`, for a file that may lack the header or the decimal mark that the first file of its directory has. */
export async function openPartFile(
  file: ByteSource,
  name: string,
  signal: AbortSignal,
  as: readonly string[],
  options: TextOptions,
  findShared: FindSharedText,
): Promise<Table> {
  const alone = await openTable(file, name, signal, as, options);
  const detected = await findMissingLayout(alone, findShared);
  return detected ? openTable(file, name, signal, as, { ...options, detected }) : alone;
}

/** The first bytes of a format, and how far before the end of a file they are repeated. */
const END_MARKS = [
  { ending: ".parquet", magic: Buffer.from("PAR1"), behind: 0 },
  { ending: ".orc", magic: Buffer.from("ORC"), behind: 1 },
];

/** A Parquet or ORC file ends as it begins. Its end is read anyway, so taking it for the head saves a request. */
async function readHead(file: ByteSource, name: string, signal: AbortSignal): Promise<Uint8Array> {
  const mark = END_MARKS.find(({ ending }) => name.endsWith(ending));
  const end = mark && file.tail?.subarray(-mark.magic.length - mark.behind, file.tail.length - mark.behind);
  return end && mark.magic.equals(end) ? end : file.read(0, HEAD, signal);
}

async function whole(file: ByteSource, signal: AbortSignal): Promise<ByteSource> {
  return bytesSource(await readWhole(file, MAX_WHOLE_BYTES, signal));
}

const packedTable = (compression: Compression, table: Table): Table => ({
  format: [compression, ...table.format],
  get columns() {
    return table.columns;
  },
  get total() {
    return table.total;
  },
  schema: table.schema,
  textOptions: table.textOptions,
  decimal: table.decimal,
  listRemarks: table.listRemarks?.bind(table),
  facts: table.facts,
  rows: (...asked) => table.rows(...asked),
  scan: table.scan?.bind(table),
  pick: table.pick?.bind(table),
});
