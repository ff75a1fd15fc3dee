import { formatUuid } from "../../core/binary/uuid";
import { Decimal, type Decoded, Tagged } from "../../core/values/decoded";
import { readNumpyScalar } from "./pickle-numpy";
import { formatZone } from "./pickle-zones";

/** Subclasses of `dict` that are no more than that to a reader. */
export const MAPS: ReadonlySet<string> = new Set([
  "collections.OrderedDict",
  "collections.defaultdict",
  "collections.Counter",
]);

type Known = (given: readonly Decoded[]) => Decoded | undefined;

const set =
  (kind: string): Known =>
  ([items = []]) =>
    Array.isArray(items) ? new Tagged(kind, items) : undefined;

/** What calls of Python's own library and of NumPy give, as far as that is plain. */
export const KNOWN: ReadonlyMap<string, Known> = new Map<string, Known>([
  ["datetime.datetime", dateTime],
  ["datetime.date", ([bytes]) => date(binary(bytes))],
  ["datetime.time", ([bytes]) => timeOfDay(binary(bytes))],
  [
    "decimal.Decimal",
    ([digits]) =>
      typeof digits === "string" && /^-?(0|[1-9]\d*)(\.\d+)?(E[+-]\d+)?$/.test(digits)
        ? new Decimal(digits)
        : undefined,
  ],
  ["collections.OrderedDict", () => new Map()],
  ["collections.defaultdict", () => new Map()],
  ["collections.Counter", ([counts]) => (counts instanceof Map ? counts : undefined)],
  ["collections.deque", ([items]) => (Array.isArray(items) ? items : [])],
  ["_codecs.encode", ([text]) => (typeof text === "string" ? Buffer.from(text, "latin1") : undefined)],
  ...["numpy.core", "numpy._core"].map((module): [string, Known] => [
    `${module}.multiarray.scalar`,
    ([dtype, bytes]) => readNumpyScalar(dtype, binary(bytes)),
  ]),
  ...["builtins", "__builtin__"].flatMap((module): [string, Known][] => [
    [`${module}.set`, set("set")],
    [`${module}.frozenset`, set("frozenset")],
    [`${module}.bytearray`, ([bytes]) => binary(bytes)],
    [`${module}.bytes`, ([bytes]) => binary(bytes) ?? new Uint8Array()],
  ]),
]);

/** Protocols before 3 write bytes as text. */
function binary(value: Decoded | undefined): Uint8Array | undefined {
  return typeof value === "string" ? Buffer.from(value, "latin1") : value instanceof Uint8Array ? value : undefined;
}

const digits = (value: number, length = 2): string => `${value}`.padStart(length, "0");

function date(bytes: Uint8Array | undefined): string | undefined {
  if (bytes?.length !== 4 && bytes?.length !== 10) return undefined;
  const [high = 0, low = 0, month = 0, day = 0] = bytes;
  // The highest bit says which of two equal hours is meant when a clock was turned back.
  return `${digits(high * 256 + low, 4)}-${digits(month & 0x7f)}-${digits(day)}`;
}

function timeOfDay(bytes: Uint8Array | undefined): string | undefined {
  if (bytes?.length !== 6) return undefined;
  const [hour = 0, minute = 0, second = 0, high = 0, middle = 0, low = 0] = bytes;
  const micros = high * 65_536 + middle * 256 + low;
  return `${digits(hour & 0x7f)}:${digits(minute)}:${digits(second)}${micros ? `.${digits(micros, 6).replace(/000$/, "")}` : ""}`;
}

function dateTime([packed, zone]: readonly Decoded[]): Decoded | undefined {
  const bytes = binary(packed);
  const day = date(bytes);
  const time = timeOfDay(bytes?.subarray(4));
  if (day === undefined || time === undefined) return undefined;
  const local = `${day}T${time}`;
  if (zone === undefined) return local;
  const offset = formatZone(zone, local, ((bytes?.[2] ?? 0) & 0x80) !== 0);
  return offset === undefined ? new Tagged("datetime.datetime", [local, zone]) : local + offset;
}

/** A UUID is kept as one number. */
export function uuidFromState(state: ReadonlyMap<Decoded, Decoded>): string | undefined {
  const number = state.get("int");
  if ((typeof number !== "bigint" && typeof number !== "number") || number < 0) return undefined;
  const hex = number.toString(16).padStart(32, "0");
  return hex.length === 32 ? formatUuid(Buffer.from(hex, "hex")) : undefined;
}
