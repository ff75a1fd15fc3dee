import { formatUuid } from "../../../core/binary/uuid";
import { Decimal, type Decoded, exactInteger } from "../../../core/values/decoded";
import { DecodeError } from "../../../decoders/budget";
import { Reader } from "../../../decoders/reader";
import { decimalOfBytes, isoDate, isoTime, isoTimeOfDay } from "../../../decoders/times";
import { bytesIn, type Cell } from "./frames";
import type { CqlType, OwnTypes } from "./types";

/** What a cell means; its bytes where they are not of the type. */
export function decodeCell(cell: Cell, type: CqlType, own: OwnTypes): Decoded {
  if (cell === null) return null;
  try {
    return decode(new Reader(cell), type, own);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return cell;
  }
}

/** The number in a cell; undefined if there is none. */
export function numberIn(cell: Cell | undefined, type: "int" | "bigint"): number | undefined {
  const value = decodeCell(cell ?? null, { name: type, of: [] }, new Map());
  return typeof value === "number" || typeof value === "bigint" ? Number(value) : undefined;
}

const wholeNumber = (reader: Reader): Decoded => {
  const value = decimalOfBytes(reader.take(reader.left), 0);
  return value instanceof Decimal ? exactInteger(BigInt(value.digits)) : value;
};
const allText = (reader: Reader): Decoded => reader.text(reader.left);
const uuid = (reader: Reader): Decoded => formatUuid(reader.take(16));
const decimal = (reader: Reader): Decoded => {
  const scale = reader.int32();
  return decimalOfBytes(reader.take(reader.left), scale);
};
/** the day that Cassandra counts from, in days before 1970 */
const FIRST_DAY = 2 ** 31;

const SIMPLE: ReadonlyMap<string, (reader: Reader) => Decoded> = new Map([
  ["ascii", allText],
  ["text", allText],
  ["varchar", allText],
  ["blob", (reader) => reader.take(reader.left)],
  ["boolean", (reader) => reader.uint8() !== 0],
  ["tinyint", (reader) => reader.int8()],
  ["smallint", (reader) => reader.int16()],
  ["int", (reader) => reader.int32()],
  ["bigint", (reader) => reader.int64()],
  ["counter", (reader) => reader.int64()],
  ["varint", wholeNumber],
  ["decimal", decimal],
  ["float", (reader) => reader.float32()],
  ["double", (reader) => reader.float64()],
  ["uuid", uuid],
  ["timeuuid", uuid],
  ["inet", (reader) => inetText(reader.take(reader.left))],
  ["timestamp", (reader) => isoTime(reader.int64(), 3)],
  ["date", (reader) => isoDate(reader.uint32() - FIRST_DAY)],
  ["time", (reader) => isoTimeOfDay(reader.int64(), 9)],
  ["duration", (reader) => durationText(signed(reader), signed(reader), signed(reader))],
] satisfies [string, (reader: Reader) => Decoded][]);

/** Whether a value is one line of text: no collection, no bytes. */
export const isShort = ({ name }: CqlType): boolean => SIMPLE.has(name) && name !== "blob";

function decode(reader: Reader, type: CqlType, own: OwnTypes): Decoded {
  reader.budget.spend();
  const simple = SIMPLE.get(type.name);
  if (!simple) return decodeComposite(reader, type, own);
  // A number or a time may have no bytes at all, which is not null.
  if (reader.left === 0) return type.name === "blob" ? new Uint8Array() : "";
  const value = simple(reader);
  reader.end();
  return value;
}

/** This is apart from `decode`, which would otherwise allocate its closures for each simple value. */
function decodeComposite(reader: Reader, type: CqlType, own: OwnTypes): Decoded {
  const { budget } = reader;
  const { name, of } = type;
  const [first, second] = of;
  const part = (inner: CqlType): Decoded => {
    const bytes = reader.left === 0 ? null : bytesIn(reader);
    return bytes === null ? null : budget.nest(decode, new Reader(bytes, budget), inner, own);
  };
  if (first && (name === "list" || name === "set")) return times(reader.int32(), () => part(first));
  if (first && second && name === "map") return new Map(times(reader.int32(), () => [part(first), part(second)]));
  if (name === "tuple") return of.map(part);
  if (first && name === "vector") return vector(reader, first, type.length ?? 0, own);
  const fields = own.get(name);
  // Fields that were added later are missing in older values.
  if (fields) return new Map(fields.map(([field, inner]) => [field, part(inner)]));
  return reader.take(reader.left);

  function times<T>(count: number, read: () => T): T[] {
    // Each element has at least its length.
    if (count < 0 || count > reader.left / 4) throw reader.error();
    return Array.from({ length: count }, read);
  }
}

/** bytes of the types whose values always have the same length in a vector, so that they follow each other without it */
const FIXED: ReadonlyMap<string, number> = new Map([
  ["boolean", 1],
  ["int", 4],
  ["float", 4],
  ["bigint", 8],
  ["double", 8],
  ["timestamp", 8],
  ["uuid", 16],
  ["timeuuid", 16],
]);

const fixedLength = ({ name, of: [inner], length = 0 }: CqlType): number | undefined => {
  const element = name === "vector" && inner ? fixedLength(inner) : undefined;
  return element === undefined ? FIXED.get(name) : element * length;
};

function vector(reader: Reader, element: CqlType, length: number, own: OwnTypes): Decoded {
  const fixed = fixedLength(element);
  if (!(length <= reader.left)) throw reader.error();
  return Array.from({ length }, () => {
    const inner = new Reader(reader.take(fixed ?? reader.size(exactInteger(unsigned(reader)))), reader.budget);
    return reader.budget.nest(decode, inner, element, own);
  });
}

/** A number of up to 64 bits. The highest bits of its first byte say how many bytes follow. */
function unsigned(reader: Reader): bigint {
  const first = reader.uint8();
  const more = Math.clz32(~(first << 24));
  let value = BigInt(first & (0xff >> more));
  for (let left = Math.min(more, 8); left > 0; left--) value = (value << 8n) | BigInt(reader.uint8());
  return value;
}

function signed(reader: Reader): bigint {
  const value = unsigned(reader);
  return (value >> 1n) ^ -(value & 1n);
}

const UNITS = [
  ["h", 3_600_000_000_000n],
  ["m", 60_000_000_000n],
  ["s", 1_000_000_000n],
  ["ms", 1_000_000n],
  ["us", 1_000n],
  ["ns", 1n],
] as const;

/** As CQL writes it: `1y2mo3d4h5m`. All parts have the same sign. */
function durationText(months: bigint, days: bigint, nanoseconds: bigint): string {
  const isNegative = months < 0n || days < 0n || nanoseconds < 0n;
  const positive = (value: bigint) => (value < 0n ? -value : value);
  const parts: (readonly [bigint, string])[] = [
    [positive(months) / 12n, "y"],
    [positive(months) % 12n, "mo"],
    [positive(days), "d"],
  ];
  let rest = positive(nanoseconds);
  for (const [name, unit] of UNITS) {
    parts.push([rest / unit, name]);
    rest %= unit;
  }
  const text = parts.map(([amount, name]) => (amount ? `${amount}${name}` : "")).join("");
  return text ? `${isNegative ? "-" : ""}${text}` : "0s";
}

function inetText(bytes: Uint8Array): Decoded {
  if (bytes.length === 4) return bytes.join(".");
  if (bytes.length !== 16) return bytes;
  const groups = Buffer.from(bytes).toString("hex").match(/.{4}/g) ?? [];
  // The parser of URLs shortens it: `::1`.
  return new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1);
}
