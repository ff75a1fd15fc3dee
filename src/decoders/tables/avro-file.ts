import { crc32 } from "node:zlib";
import type { Decoded } from "../../core/decoded";
import { isRecord } from "../../core/is-record";
import { text, verbatim } from "../../core/text";
import { Budget, blockTooLarge, checksumMismatch, DecodeError, metadataTooLarge, TruncatedError } from "../budget";
import { bunzip2 } from "../compression/bzip2";
import { snappyBlock } from "../compression/snappy";
import { inflateAvroBlock } from "../compression/zlib";
import { unzstd } from "../compression/zstd";
import { Reader } from "../reader";
import { compileAvro, type ReadAvro } from "../schemas/avro";
import type { ByteSource, Column, Table } from "../table";
import { rebaseAvro } from "./avro-calendar";
import { type Block, BlockRows, MAX_BLOCK_BYTES, type Row, Window } from "./blocks";
import { sparkLegacyZone } from "./calendar";
import { avroFields } from "./lake/stored-fields";

/** "Obj" and the version */
const MAGIC = [0x4f, 0x62, 0x6a, 0x01];
const SYNC = 16;
/** bytes of the header at most */
const MAX_HEADER_BYTES = 16 * 1024 * 1024;
/** bytes of the two numbers before a block */
const BLOCK_HEAD = 20;

type Decompress = (bytes: Uint8Array, budget: Budget) => Uint8Array;

const CODECS: ReadonlyMap<string, Decompress> = new Map<string, Decompress>([
  ["null", (bytes) => bytes],
  ["deflate", inflateAvroBlock],
  ["snappy", checkedSnappy],
  ["zstandard", unzstd],
  ["bzip2", bunzip2],
]);

/** The block is followed by the CRC-32 of its decompressed bytes. */
function checkedSnappy(bytes: Uint8Array, budget: Budget): Uint8Array {
  const plain = snappyBlock(bytes.subarray(0, -4), budget);
  if (crc32(plain) !== new Reader(bytes.subarray(-4)).uint32()) throw checksumMismatch();
  return plain;
}

interface Header {
  readonly metadata: ReadonlyMap<string, string>;
  readonly schema: string;
  readonly codec: string;
  readonly sync: Uint8Array;
  readonly length: number;
}

/** Opens a container file of Avro: rows are read block by block, and blocks before the wanted ones are not unpacked. */
export async function openAvroFile(source: ByteSource, signal: AbortSignal): Promise<Table> {
  const window = new Window(source);
  const header = await readHeader(window, signal);
  const schema: unknown = parseSchema(header.schema);
  const readStored = compileAvro(schema);
  const zone = sparkLegacyZone(header.metadata, "DateTime");
  const read: ReadAvro = zone === undefined ? readStored : (reader) => rebaseAvro(readStored(reader), schema, zone);
  const decompress = CODECS.get(header.codec);
  if (!decompress) throw new DecodeError(text("It is compressed with {0}, which is not supported.", header.codec));
  const columns = buildColumns(schema);
  const blocks = new BlockRows(header.length, (offset, stop) =>
    readBlock(window, offset, header.sync, stop, (bytes, from) => records(bytes, from, decompress, read, columns)),
  );
  return {
    format: ["avro"],
    storedFields: () => avroFields(schema),
    columns: columns ?? [{ name: "value", type: typeText(schema) }],
    schema: { text: JSON.stringify(schema, undefined, 2), language: "json" },
    facts: [{ label: text("Compression"), value: verbatim(header.codec === "null" ? "none" : header.codec) }],
    get total() {
      return blocks.total;
    },
    rows: (...asked) => blocks.rows(...asked),
  };
}

async function readHeader(window: Window, signal: AbortSignal): Promise<Header> {
  for (let length = 64 * 1024; ; length *= 4) {
    const bytes = await window.read(0, length, signal);
    if (!MAGIC.every((byte, at) => bytes[at] === byte)) throw new DecodeError(text("This is not an Avro file."), 0);
    try {
      const reader = new Reader(bytes);
      reader.take(MAGIC.length);
      const metadata = readMetadata(reader);
      const [schema = "null", codec = "null"] = ["avro.schema", "avro.codec"].map((name) => metadata.get(name));
      return { metadata, schema, codec, sync: reader.take(SYNC), length: reader.at };
    } catch (error) {
      if (bytes.length < length) throw error;
      if (length >= MAX_HEADER_BYTES)
        throw error instanceof TruncatedError ? metadataTooLarge(MAX_HEADER_BYTES) : error;
    }
  }
}

const decodeMetadata = compileAvro({ type: "map", values: "bytes" });

function readMetadata(reader: Reader): ReadonlyMap<string, string> {
  const entries = decodeMetadata(reader);
  if (!(entries instanceof Map)) throw reader.error();
  return new Map([...entries].map(([name, value]) => [String(name), Buffer.from(value).toString()]));
}

function parseSchema(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    throw new DecodeError(text("This is not an Avro schema: {0}", json.slice(0, 60)));
  }
}

type Records = (bytes: Uint8Array, from: number) => Iterable<Row>;

/** How many records, how many bytes, the bytes, and the sync marker. */
async function readBlock(
  window: Window,
  offset: number,
  sync: Uint8Array,
  signal: AbortSignal,
  records: Records,
): Promise<Block | undefined> {
  if (await window.endsAt(offset, signal)) return undefined;
  const head = new Reader(await window.read(offset, BLOCK_HEAD, signal));
  const [count, size] = [head.size(head.zigzag()), head.size(head.zigzag())];
  if (size > MAX_BLOCK_BYTES) throw blockTooLarge(MAX_BLOCK_BYTES);
  const begin = offset + head.at;
  const next = begin + size + SYNC;
  const block = await window.readExactly(begin, size + SYNC, signal);
  const [bytes, marker] = [block.subarray(0, size), block.subarray(size)];
  if (!sync.every((byte, at) => marker[at] === byte))
    throw new DecodeError(text("Invalid byte at offset {0}.", begin + size), begin + size);
  return { count, next, rows: (from, limit) => limited(records(bytes, from), Math.min(limit, count - from)) };
}

function* limited<T>(all: Iterable<T>, limit: number): Generator<T> {
  if (limit <= 0) return;
  let left = limit;
  for (const item of all) {
    yield item;
    if (--left === 0) return;
  }
}

/** All records from one on, without an end: the block knows how many there are. */
function* records(
  bytes: Uint8Array,
  from: number,
  decompress: Decompress,
  read: ReadAvro,
  columns: readonly Column[] | undefined,
): Generator<Row> {
  const plain = decompress(bytes, new Budget({ unpacked: MAX_BLOCK_BYTES }));
  for (let index = 0, at = 0; ; index++) {
    // Each has a budget of its own: blocks of some writers hold millions of values.
    const reader = new Reader(plain);
    reader.at = at;
    const record = read(reader);
    at = reader.at;
    if (index >= from) yield columns ? toRow(record, columns) : [record];
    // Records without bytes are all the same, and a block may claim any number of them.
    else if (at === 0) index = from - 1;
  }
}

const toRow = (record: Decoded, columns: readonly Column[]): Row =>
  record instanceof Map ? columns.map(({ name }) => record.get(name)) : [record];

/** One for each field, where the schema is a record. */
function buildColumns(schema: unknown): readonly Column[] | undefined {
  if (!isRecord(schema) || schema.type !== "record" || !Array.isArray(schema.fields)) return undefined;
  return schema.fields.map((field: unknown) => {
    const { name, type } = isRecord(field) ? field : {};
    const typeName = typeText(type);
    return { name: String(name), type: typeName, numeric: /^(int|long|float|double|decimal\(.*\))\??$/.test(typeName) };
  });
}

/** A type in few words: `array<string>`, `decimal(10, 2)`, `long?` where it may be null. */
function typeText(type: unknown, depth = 0): string {
  if (typeof type === "string") return type;
  if (depth > MAX_DEPTH) return "…";
  if (Array.isArray(type)) {
    const branches = type.filter((branch) => branch !== "null").map((branch: unknown) => typeText(branch, depth + 1));
    return branches.join(" | ") + (branches.length < type.length && branches.length === 1 ? "?" : "");
  }
  if (!isRecord(type)) return "…";
  const { logicalType, type: plain, name } = type;
  if (logicalType === "decimal") return `decimal(${type.precision}, ${type.scale ?? 0})`;
  if (typeof logicalType === "string") return logicalType;
  if (plain === "array") return `array<${typeText(type.items, depth + 1)}>`;
  if (plain === "map") return `map<${typeText(type.values, depth + 1)}>`;
  return typeof name === "string" ? name : typeText(plain, depth + 1);
}

const MAX_DEPTH = 20;
