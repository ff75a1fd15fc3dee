import { toDataView, utf8 } from "../../../core/bytes";
import { Decimal, type Decoded, Tagged } from "../../../core/decoded";
import { text } from "../../../core/text";
import { type Budget, DecodeError, nestedTooDeeply } from "../../budget";
import { shortFloat } from "../../short-float";
import { decimalDigits, isoDate, isoTime } from "../../times";
import { type Entries, withEntry } from "../../values/entries";
import { legacyLocalTime, rebaseDay, zoneOffset } from "../calendar";
import type { Fields } from "./fields";
import {
  type ByteStream,
  booleanRuns,
  byteRuns,
  type Integer,
  integerRunsV1,
  integerRunsV2,
  type Runs,
} from "./streams";

/** The kinds of a type by their numbers in the footer, in Hive's words. */
const KINDS = [
  ...["boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "string", "binary", "timestamp"],
  ...["array", "map", "struct", "uniontype", "decimal", "date", "varchar", "char", "timestamp with local time zone"],
] as const;

export interface OrcType {
  readonly kind: (typeof KINDS)[number];
  /** numbers of the columns inside it */
  readonly inner: readonly number[];
  /** of a struct: the names of those */
  readonly names: readonly string[];
  /** of text: characters at most; of a decimal: digits, and those behind the point */
  readonly size: readonly number[];
}

export function readType(fields: Fields): OrcType {
  const kind = KINDS[fields.number(1)];
  if (!kind) throw new DecodeError(text("Unknown ORC type: {0}.", fields.number(1)));
  return { kind, inner: fields.numbers(2), names: fields.texts(3), size: readTypeSize(kind, fields) };
}

/** Some writers give a length to all types, which means nothing but for two. */
function readTypeSize(kind: OrcType["kind"], fields: Fields): OrcType["size"] {
  if (kind === "decimal") return [fields.number(5), fields.number(6)];
  return kind === "varchar" || kind === "char" ? [fields.number(4)] : [];
}

/** A type as Hive writes it: `struct<id:bigint,tags:array<string>>`. */
export function typeText(types: readonly OrcType[], id: number, depth = 0): string {
  const type = types[id];
  if (!type || depth > MAX_DEPTH) return "…";
  const inner = type.inner.map((one) => typeText(types, one, depth + 1));
  if (type.kind === "struct") return `struct<${inner.map((one, index) => `${type.names[index]}:${one}`).join(",")}>`;
  if (inner.length) return `${type.kind}<${inner.join(",")}>`;
  return type.size.length ? `${type.kind}(${type.size.join(",")})` : type.kind;
}

const MAX_DEPTH = 100;

/** What the readers of a stripe's columns need to know of it. */
export interface Stripe {
  readonly types: readonly OrcType[];
  /** of each column: 0 direct, 1 dictionary, 2 and 3 the same with the second version of whole numbers */
  readonly encodings: readonly number[];
  /** of each column: the words of its dictionary */
  readonly dictionaries: readonly number[];
  /** where the writer was: times without a zone are counted from there */
  readonly zone: string;
  /** true: dates before 1582 are Julian */
  readonly isLegacyCalendar: boolean;
  readonly budget: Budget;
  stream(column: number, kind: StreamKind): ByteStream | undefined;
}

type StreamKind = (typeof STREAMS)[keyof typeof STREAMS];

const STREAMS = { present: 0, data: 1, length: 2, dictionary: 3, secondary: 5 } as const;

/** Reads the next value of a column, row after row. */
export type ColumnReader = () => Decoded;

type Counts = () => number;

/** digits of a decimal */
const MAX_DIGITS = 38;

export function columnReader(stripe: Stripe, id: number, depth = 0): ColumnReader {
  const type = stripe.types[id];
  if (!type) throw damagedFooter();
  if (depth > MAX_DEPTH) throw nestedTooDeeply(MAX_DEPTH);
  const present = stripe.stream(id, STREAMS.present);
  // The streams of a column without values are left out.
  let read: ColumnReader | undefined;
  const value = () => {
    read ??= valueReader(stripe, id, type, depth);
    return read();
  };
  if (!present) return value;
  const isPresent = booleanRuns(present);
  return () => (isPresent.next() ? value() : null);
}

function valueReader(stripe: Stripe, id: number, type: OrcType, depth: number): ColumnReader {
  const need = (kind: StreamKind): ByteStream => {
    const stream = stripe.stream(id, kind);
    if (!stream) throw damagedFooter();
    return stream;
  };
  const encoding = stripe.encodings[id] ?? 0;
  const integers = (kind: StreamKind, isSigned: boolean): Runs<Integer> =>
    (encoding >= 2 ? integerRunsV2 : integerRunsV1)(need(kind), isSigned);
  const inner = () => type.inner.map((one) => columnReader(stripe, one, depth + 1));
  /** Lengths and places. Runs of damaged ones can count down below zero. */
  const counts = (kind: StreamKind): Counts => {
    const values = integers(kind, false);
    return () => {
      const count = Number(values.next());
      if (count < 0) throw new DecodeError(text("A column in the file is corrupt."));
      return count;
    };
  };
  const itemCounts = (): Counts => {
    const lengths = counts(STREAMS.length);
    return () => {
      const length = lengths();
      stripe.budget.spend(length);
      return length;
    };
  };
  switch (type.kind) {
    case "boolean": {
      const values = booleanRuns(need(STREAMS.data));
      return () => values.next();
    }
    case "tinyint": {
      const values = byteRuns(need(STREAMS.data));
      return () => (values.next() << 24) >> 24;
    }
    case "smallint":
    case "int":
    case "bigint": {
      const values = integers(STREAMS.data, true);
      return () => values.next();
    }
    case "date": {
      const days = integers(STREAMS.data, true);
      return () => isoDate(stripe.isLegacyCalendar ? rebaseDay(Number(days.next())) : days.next());
    }
    case "float": {
      const data = need(STREAMS.data);
      return () => shortFloat(toDataView(data.take(4)).getFloat32(0, true));
    }
    case "double": {
      const data = need(STREAMS.data);
      return () => toDataView(data.take(8)).getFloat64(0, true);
    }
    case "string":
    case "varchar":
    case "char":
    case "binary":
      return wordReader(
        stripe,
        type.kind,
        encoding % 2 === 1 ? (stripe.dictionaries[id] ?? 0) : undefined,
        need,
        counts,
      );
    case "timestamp":
      return timeReader(integers(STREAMS.data, true), integers(STREAMS.secondary, false), stripe, "");
    case "timestamp with local time zone":
      return timeReader(integers(STREAMS.data, true), integers(STREAMS.secondary, false), stripe, "Z");
    case "decimal": {
      // The second version of the format writes short ones as whole numbers, with the scale of the type.
      const [, scale = 0] = type.size;
      if (!stripe.stream(id, STREAMS.secondary)) {
        const values = integerRunsV2(need(STREAMS.data), true);
        return () => new Decimal(decimalDigits(BigInt(values.next()), scale));
      }
      const data = need(STREAMS.data);
      const scales = integers(STREAMS.secondary, true);
      return () => {
        const encoded = data.varint();
        const unscaled = (encoded >> 1n) ^ -(encoded & 1n);
        const stored = Number(scales.next());
        // Writers in Java leave out zeros at the end, which belong to the type.
        const zeros = Math.min(Math.max(scale - stored, 0), MAX_DIGITS);
        return new Decimal(decimalDigits(zeros ? unscaled * 10n ** BigInt(zeros) : unscaled, stored + zeros));
      };
    }
    case "struct": {
      const fields = inner();
      return () => new Map(fields.map((field, index) => [type.names[index] ?? `${index}`, field()]));
    }
    case "array": {
      const lengths = itemCounts();
      const [item = damagedReader] = inner();
      return () => Array.from({ length: lengths() }, item);
    }
    case "map": {
      const lengths = itemCounts();
      const [key = damagedReader, value = damagedReader] = inner();
      return () => {
        let entries: Entries = new Map();
        for (let left = lengths(); left > 0; left--) entries = withEntry(entries, key(), value());
        return entries;
      };
    }
    case "uniontype": {
      const tags = byteRuns(need(STREAMS.data));
      const branches = inner();
      return () => {
        const tag = tags.next();
        return new Tagged(`${tag}`, (branches[tag] ?? damagedReader)());
      };
    }
  }
}

/** Text and bytes, one by one or by their number in a dictionary. */
function wordReader(
  stripe: Stripe,
  kind: string,
  words: number | undefined,
  need: (kind: StreamKind) => ByteStream,
  counts: (kind: StreamKind) => Counts,
): ColumnReader {
  const shown = (bytes: Uint8Array): Decoded => (kind === "binary" ? bytes : (utf8(bytes) ?? bytes));
  let data: ByteStream | undefined;
  const read = (from: StreamKind, length: number): Decoded => {
    if (length === 0) return shown(new Uint8Array());
    stripe.budget.decompress(length);
    data ??= need(from);
    return shown(data.take(length));
  };
  const lengths = words === 0 ? () => 0 : counts(STREAMS.length);
  if (words === undefined) return () => read(STREAMS.data, lengths());
  const dictionary: Decoded[] = [];
  const indexes = counts(STREAMS.data);
  return () => {
    const index = indexes();
    // Words are read up to the one that is asked for.
    while (dictionary.length <= index) {
      if (dictionary.length >= words) throw damagedFooter();
      dictionary.push(read(STREAMS.dictionary, lengths()));
    }
    return dictionary[index] ?? null;
  };
}

/** 2015-01-01 in seconds since 1970: times are counted from there */
const EPOCH = 1_420_070_400;

function timeReader(seconds: Runs<Integer>, nanos: Runs<Integer>, stripe: Stripe, suffix: "Z" | ""): ColumnReader {
  const zone = suffix === "Z" ? "UTC" : stripe.zone;
  const epoch = EPOCH - zoneOffset(zone, EPOCH);
  return () => {
    let second = Number(seconds.next()) + epoch;
    const stored = nanos.next();
    // The library in C++, which pyarrow uses, writes times before 1970 as negative nanoseconds, in 64 bits without a sign.
    const encoded = typeof stored === "bigint" ? Number(BigInt.asIntN(64, stored)) : stored;
    // The last three bits say how many zeros were cut off.
    const zeros = encoded & 7;
    const nano = Math.floor(encoded / 8) * (zeros ? 10 ** (zeros + 1) : 1);
    // Writers round towards zero, also before 1970.
    if (second < 0 && nano > 999_999) second--;
    const local = stripe.isLegacyCalendar ? legacyLocalTime(zone, second) : second + zoneOffset(zone, second);
    return Number.isSafeInteger(local) ? isoTime(BigInt(local) * 1_000_000_000n + BigInt(nano), 9, suffix) : null;
  };
}

const damagedFooter = () => new DecodeError(text("The file footer is corrupt."));
const damagedReader = (): never => {
  throw damagedFooter();
};
