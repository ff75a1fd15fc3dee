import { formatUuid } from "../../../core/binary/uuid";
import type { Decoded } from "../../../core/values/decoded";
import { decimalOfBytes, isoTime } from "../../times";
import { date, duration, offset, time } from "../java-time";
import { floating } from "../plain";
import type { KryoInput } from "./input";

type ReadScalar = (input: KryoInput) => Decoded;

/** The classes that every Kryo registers, in the order of their IDs. */
export const REGISTERED = ["int", "String", "float", "boolean", "byte", "char", "short", "long", "double"] as const;

function byteArray(input: KryoInput): Uint8Array | null {
  const length = input.length();
  return length === null ? null : input.take(length);
}

function bigNumber(input: KryoInput, hasScale: boolean): Decoded {
  const unscaled = byteArray(input);
  if (!unscaled) return null;
  const scale = hasScale ? input.zigzagInt() : 0;
  const number = decimalOfBytes(unscaled, scale);
  return number instanceof Uint8Array ? [number, scale] : number;
}

const string: ReadScalar = (input) => input.string();

/** Classes whose serializers have their own notation for null. */
export const NULLABLE_SCALARS: ReadonlyMap<string, ReadScalar> = new Map<string, ReadScalar>([
  ["String", string],
  ["java.lang.StringBuilder", string],
  ["java.lang.StringBuffer", string],
  ["java.util.Currency", string],
  ["[B", byteArray],
  ["java.math.BigInteger", (input) => bigNumber(input, false)],
  ["java.math.BigDecimal", (input) => bigNumber(input, true)],
]);

const instant: ReadScalar = (input) => isoTime(input.varLong(), 3);
const localDate = (input: KryoInput) => date(input, input.varInt());
const localTime = (input: KryoInput) => time(input, () => input.varInt());
const dateTime = (input: KryoInput) => `${localDate(input)}T${localTime(input)}`;

export const SCALARS: ReadonlyMap<string, ReadScalar> = new Map<string, ReadScalar>([
  ["int", (input) => input.zigzagInt()],
  ["long", (input) => input.zigzagLong()],
  ["float", (input) => floating(input.float32(true))],
  ["double", (input) => floating(input.float64(true))],
  ["boolean", (input) => input.boolean()],
  ["byte", (input) => input.int8()],
  ["char", (input) => String.fromCharCode(input.uint16(true))],
  ["short", (input) => input.int16(true)],
  ["java.util.UUID", (input) => formatUuid(Buffer.from(input.take(16)).swap64())],
  ["java.net.URI", string],
  ["java.net.URL", string],
  ["java.util.Date", instant],
  ["java.sql.Date", instant],
  ["java.sql.Timestamp", instant],
  ["java.time.Instant", (input) => isoTime(input.varLong() * 1_000_000_000n + BigInt(input.varInt()), 9)],
  ["java.time.Duration", (input) => duration(input.int64(true), input.varInt())],
  ["java.time.LocalDate", localDate],
  ["java.time.LocalTime", localTime],
  ["java.time.LocalDateTime", dateTime],
  ["java.time.OffsetDateTime", (input) => dateTime(input) + offset(input, true)],
  ["java.time.ZonedDateTime", (input) => `${dateTime(input)}[${input.string()}]`],
]);
