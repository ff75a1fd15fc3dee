import { gap } from "../../../core/coverage";
import { TimeSlice } from "../../../core/deadline";
import { count, text, verbatim } from "../../../core/text";
import { Budget, DecodeError, metadataTooLarge } from "../../budget";
import { lz4Block } from "../../compression/lz4";
import { snappyBlock } from "../../compression/snappy";
import { inflateRaw, unbrotli } from "../../compression/zlib";
import { unzstd } from "../../compression/zstd";
import type { ByteSource, Column, Rows, Table } from "../../table";
import { rowPage } from "../../table";
import type { Row } from "../blocks";
import { orcFields } from "../lake/stored-fields";
import { MAX_ROW_BYTES, RowBudget } from "../row-budget";
import { type ColumnReader, columnReader, type OrcType, readType, typeText } from "./columns";
import { encryptedColumns, maskedGap } from "./encryption";
import { Fields } from "./fields";
import { ByteStream, type Decompress, MAX_FOOTER_BYTES, NeedsMore } from "./streams";

/** bytes at the end of a file that are read first: they hold the footer of most */
const TAIL = 16 * 1024;
/** bytes of each stream that are read at least */
const MIN_STREAM_BYTES = 64 * 1024;
/** bytes between two streams that are read along, rather than asking twice */
const MAX_GAP_BYTES = 64 * 1024;

/** Opens a file of Apache ORC: reads its tail only. */
export async function openOrc(source: ByteSource, signal: AbortSignal): Promise<Table> {
  const tail = await source.read(Math.max(0, source.size - TAIL), Math.min(source.size, TAIL), signal);
  const length = tail.at(-1) ?? 0;
  const postscript = new Fields(tail.subarray(-1 - length, -1));
  // The first writers put the name only in front.
  const isOrc = postscript.texts(8_000).at(-1) === "ORC" || beginsWithOrc(await source.read(0, 3, signal));
  if (!isOrc) throw new DecodeError(text("This is not an ORC file."));
  const { codec, decompress } = chunkDecoder(postscript.number(2));
  const footerBytes = await lastBytes(source, tail, length + 1, postscript.number(1), signal);
  const footer = new Fields(new ByteStream(footerBytes, true, decompress).rest());
  const stripes = footer.messages(3).map(readStripe);
  // Some writers leave the sum out.
  const total = stripes.reduce((sum, { rows }) => sum + rows, 0);
  const types = footer.messages(4).map(readType);
  const top = types[0];
  if (!top || !isTree(types)) throw new DecodeError(text("The file footer is corrupt."));
  const isStruct = top.kind === "struct";
  const columns = isStruct
    ? top.inner.map((id, index) => column(types, id, top.names[index]))
    : [column(types, 0, "value")];
  const ids = isStruct ? top.inner : [0];
  const file = new StripeRows(source, decompress, types, ids, stripes, isLegacyCalendar(footer));
  const encrypted = encryptedColumns(footer);
  const masks = columns.map(({ name }, index) =>
    encrypted.some((root) => root === 0 || withInner(types, ids.slice(index, index + 1)).has(root))
      ? maskedGap(name)
      : undefined,
  );
  const writer = WRITERS[footer.number(9)];
  return {
    format: ["orc"],
    storedFields: () => orcFields(footer.messages(4)),
    columns,
    total,
    schema: { text: typeText(types, 0), language: "sql" },
    facts: [
      { label: text("Rows"), value: count(total) },
      { label: text("Stripes"), value: count(stripes.length) },
      { label: text("Compression"), value: verbatim(codec) },
      ...(writer ? [{ label: text("Written by"), value: verbatim(writer) }] : []),
    ],
    rows: async (first, limit, stop, only) => {
      const { rows, end, coverage } = await file.rows(first, limit, stop, only);
      return rowPage(rows, end, ...coverage.gaps, ...(only?.map((index) => masks[index]) ?? masks));
    },
  };
}

const NUMERIC: ReadonlySet<string> = new Set(["tinyint", "smallint", "int", "bigint", "float", "double", "decimal"]);

const column = (types: readonly OrcType[], id: number, name = `${id}`): Column => ({
  name,
  type: typeText(types, id),
  numeric: NUMERIC.has(types[id]?.kind ?? ""),
});

const WRITERS = ["Java", "C++", "Presto", "Go (scritchley)", "Trino", "CUDF"];

const CALENDARS = { unknown: 0, julianGregorian: 1 } as const;

/** The Java writer used the old calendar before the footer had a field for it. */
function isLegacyCalendar(footer: Fields): boolean {
  const calendar = footer.number(11);
  return calendar === CALENDARS.unknown ? WRITERS[footer.number(9)] === "Java" : calendar === CALENDARS.julianGregorian;
}

/** Columns with those inside them. */
function withInner(types: readonly OrcType[], columns: readonly number[]): ReadonlySet<number> {
  const all = new Set(columns);
  for (const id of all) for (const inner of types[id]?.inner ?? []) all.add(inner);
  return all;
}

/** Each type stands behind the one that holds it. Types that lead back to themselves would be followed without an end. */
function isTree(types: readonly OrcType[]): boolean {
  const inner = types.flatMap((type) => type.inner);
  return new Set(inner).size === inner.length && types.every((type, id) => type.inner.every((one) => one > id));
}

const beginsWithOrc = (bytes: Uint8Array): boolean => Buffer.from(bytes).toString("latin1") === "ORC";

/** `length` bytes that end `behind` bytes before the end of the file. */
async function lastBytes(source: ByteSource, tail: Uint8Array, behind: number, length: number, signal: AbortSignal) {
  if (length + behind > source.size) throw new DecodeError(text("The file footer is corrupt."));
  if (length > MAX_FOOTER_BYTES) throw metadataTooLarge(MAX_FOOTER_BYTES);
  if (length + behind <= tail.length) return tail.subarray(tail.length - behind - length, tail.length - behind);
  return source.read(source.size - behind - length, length, signal);
}

interface StripeRange {
  readonly offset: number;
  readonly indexLength: number;
  readonly dataLength: number;
  readonly footerLength: number;
  readonly rows: number;
}

const readStripe = (fields: Fields): StripeRange => ({
  offset: fields.number(1),
  indexLength: fields.number(2),
  dataLength: fields.number(3),
  footerLength: fields.number(4),
  rows: fields.number(5),
});

interface StreamRange {
  readonly column: number;
  readonly kind: number;
  readonly offset: number;
  readonly length: number;
}

/** An open stripe, and how far it was read. */
interface Position {
  readonly stripe: number;
  readonly columns: string;
  readonly readers: readonly ColumnReader[];
  budget: Budget;
  /** the next row in the stripe */
  row: number;
}

/** Rows of all stripes. Of each stream only as much is read as the rows need, and going on goes on where it stopped. */
class StripeRows {
  private position: Position | undefined;

  constructor(
    private readonly source: ByteSource,
    private readonly decompress: Decompress | undefined,
    private readonly types: readonly OrcType[],
    private readonly columns: readonly number[],
    private readonly stripes: readonly StripeRange[],
    private readonly isLegacyCalendar: boolean,
  ) {}

  async rows(first: number, limit: number, signal: AbortSignal, only?: readonly number[]): Promise<Rows> {
    const columns = only ? only.flatMap((index) => this.columns[index] ?? []) : this.columns;
    const rows: Row[] = [];
    const room = new RowBudget();
    let before = 0;
    for (const [index, { rows: length }] of this.stripes.entries()) {
      const from = first + rows.length - before;
      before += length;
      if (from >= length) continue;
      if (rows.length >= limit || room.isFull) return rowPage(rows, false);
      const until = Math.min(length, from + limit - rows.length);
      try {
        await this.read(index, columns, { from, until }, { rows, room }, signal);
      } catch (error) {
        if (rows.length === 0 || !(error instanceof DecodeError)) throw error;
        const unread = this.stripes.reduce((sum, stripe) => sum + stripe.rows, 0) - first - rows.length;
        return rowPage(rows, false, gap(error.why, { count: unread, unit: "rows" }));
      }
    }
    return rowPage(rows, first + rows.length >= before);
  }

  /** Puts rows of one stripe behind those that there are, as many as there is room for: reads more of the streams where they end too early. */
  private async read(
    index: number,
    columns: readonly number[],
    { from, until }: { readonly from: number; readonly until: number },
    out: RowsRead,
    signal: AbortSignal,
  ): Promise<void> {
    const begin = out.rows.length;
    const { rows = 1 } = this.stripes[index] ?? {};
    for (let share = (until / rows) * 1.25; ; share *= 4) {
      const position = await this.open(index, columns, from + out.rows.length - begin, share, signal);
      try {
        await readRows(position, until, from + out.rows.length - begin, out, signal);
        this.position = position;
        return;
      } catch (error) {
        this.position = undefined;
        if (!(error instanceof NeedsMore)) throw error;
      }
    }
  }

  /** @param share the part of each stream that is read */
  private async open(
    index: number,
    columns: readonly number[],
    row: number,
    share: number,
    signal: AbortSignal,
  ): Promise<Position> {
    const known = this.position;
    if (known?.stripe === index && known.row <= row && known.columns === columns.join()) {
      this.position = undefined;
      return known;
    }
    const stripeRange = this.stripes[index];
    if (!stripeRange) throw new DecodeError(text("The file footer is corrupt."));
    const { offset, indexLength, dataLength, footerLength } = stripeRange;
    if (footerLength > MAX_FOOTER_BYTES) throw metadataTooLarge(MAX_FOOTER_BYTES);
    const packed = await this.source.read(offset + indexLength + dataLength, footerLength, signal);
    const footer = new Fields(new ByteStream(packed, true, this.decompress).rest());
    const wanted = withInner(this.types, columns);
    const streams = readStreamRanges(footer, offset).filter(({ column }) => wanted.has(column));
    const bytes = await this.readStreams(streams, share, signal);
    const encodings = footer.messages(2);
    const position: Position = { stripe: index, columns: columns.join(), readers: [], budget: new Budget(), row: 0 };
    const stripe = {
      types: this.types,
      encodings: encodings.map((one) => one.number(1)),
      dictionaries: encodings.map((one) => one.number(2)),
      zone: footer.texts(3).at(-1) ?? "",
      isLegacyCalendar: this.isLegacyCalendar,
      // Each row has a budget of its own, though the stripe stays open.
      get budget() {
        return position.budget;
      },
      stream: (column: number, kind: number) => {
        const found = bytes.get(`${column} ${kind}`);
        return found && new ByteStream(found.bytes, found.isWhole, this.decompress);
      },
    };
    return Object.assign(position, { readers: columns.map((id) => columnReader(stripe, id)) });
  }

  private async readStreams(streams: readonly StreamRange[], share: number, signal: AbortSignal) {
    const found = new Map<string, { readonly bytes: Uint8Array; readonly isWhole: boolean }>();
    const parts = streams.map((stream) => {
      const length = Math.min(stream.length, Math.max(MIN_STREAM_BYTES, Math.ceil(stream.length * share)));
      return { ...stream, take: length, end: stream.offset + length };
    });
    for (let first = 0, next = 0; first < parts.length; first = next) {
      const begin = parts[first]?.offset ?? 0;
      let end = begin;
      while (next < parts.length && (next === first || (parts[next]?.offset ?? 0) - end <= MAX_GAP_BYTES))
        end = parts[next++]?.end ?? end;
      const bytes = await this.source.read(begin, end - begin, signal);
      for (const { column, kind, offset, take, length } of parts.slice(first, next)) {
        const part = bytes.subarray(offset - begin, offset - begin + take);
        found.set(`${column} ${kind}`, { bytes: part, isWhole: take === length });
      }
    }
    return found;
  }
}

/** Kinds of streams from this one on are indexes and filters. */
const FIRST_INDEX = 6;

function readStreamRanges(footer: Fields, begin: number): readonly StreamRange[] {
  let offset = begin;
  return footer.messages(1).flatMap((stream) => {
    const range = { kind: stream.number(1), column: stream.number(2), length: stream.number(3), offset };
    offset += range.length;
    return range.kind < FIRST_INDEX ? [range] : [];
  });
}

/** The rows so far. */
interface RowsRead {
  readonly rows: Row[];
  readonly room: RowBudget;
}

/** Reads on to the row `until`, and keeps those from `from` on. */
async function readRows(
  position: Position,
  until: number,
  from: number,
  { rows, room }: RowsRead,
  signal: AbortSignal,
) {
  const slice = new TimeSlice();
  while (position.row < until && !room.isFull) {
    position.budget = new Budget({ unpacked: MAX_ROW_BYTES });
    const row = position.readers.map((read) => read());
    position.row++;
    if (position.row > from) {
      rows.push(row);
      room.take(row);
    }
    if (slice.isOver) await slice.next(signal);
  }
}

/** In the order of the numbers that a file names them by. */
const CODECS = [
  ["none", undefined],
  ["zlib", inflateRaw],
  ["snappy", snappyBlock],
  ["lzo", undefined],
  ["lz4", lz4Block],
  ["zstd", unzstd],
  ["brotli", unbrotli],
] as const;

function chunkDecoder(kind: number): { readonly codec: string; readonly decompress: Decompress | undefined } {
  const [codec, decompress] = CODECS[kind] ?? [`${kind}`, undefined];
  if (!decompress && codec !== "none")
    throw new DecodeError(text("It is compressed with {0}, which is not supported.", codec));
  return { codec, decompress: decompress && ((chunk) => decompress(chunk, new Budget({ unpacked: MAX_CHUNK_BYTES }))) };
}

/** Bytes that come out of a chunk: writers take 64 KB to 256 KB, and the format allows 8 MB. */
const MAX_CHUNK_BYTES = 8 * 1024 * 1024;
