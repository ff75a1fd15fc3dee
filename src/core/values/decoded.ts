/**
 * A decoded value, without loss: integers beyond 2^53 are `bigint`, fractions whose digits matter are `Decimal`, dates
 * and times are ISO 8601 text. Records and maps are a `Map`, which keeps the order and allows keys of any type. Values
 * of pickles and Java streams may share parts and contain themselves, so code that walks them needs a limit.
 */
export type Decoded =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Decimal
  | Tagged
  | readonly Decoded[]
  | ReadonlyMap<Decoded, Decoded>;

/** A number by its digits, as JSON writes one: `-12.50`, `1e400`. */
export class Decimal {
  constructor(readonly digits: string) {}
}

/**
 * A JSON number or a double whose digits a `number` would change: `20.0`, `12.50`. JSON output has it as a number,
 * unlike a value of a decimal type, which was released as a string.
 */
export class NumberLiteral extends Decimal {}

/**
 * A value of a type that JSON lacks: `new Tagged("ObjectId", "0123…")`, `new Tagged("os.system", ["rm"])`. Written `{
 * "$ObjectId": … }`.
 */
export class Tagged {
  constructor(
    readonly tag: string,
    readonly value: Decoded,
  ) {}
}

/** Entries with a key that comes twice, as a list: each looks like an entry of a map with other keys than text. */
export class Pairs extends Array<ReadonlyMap<Decoded, Decoded>> {}

/** Whether all keys of a map are text, so that it can be a JSON object. */
export function hasOnlyNames(map: ReadonlyMap<Decoded, Decoded>): map is ReadonlyMap<string, Decoded> {
  for (const key of map.keys()) if (typeof key !== "string") return false;
  return true;
}

/** A number where it is exact, else a bigint. */
export const exactInteger = (value: bigint): number | bigint =>
  value > -0x20000000000000n && value < 0x20000000000000n ? Number(value) : value;

/** The last millisecond of the year 9999, after which ISO 8601 needs a sign and more digits. */
export const MAX_ISO_TIME_MS = 253_402_300_799_999;

/**
 * The member that decoding adds beside Base64 fields, with their content. It has the fields under their own names, so
 * that a mask for a field also covers its content.
 */
export const DECODED_MEMBER = "$decoded";

/** The formats that show the content of a value without the names of its fields. */
export const NAMELESS_FORMATS: readonly string[] = ["protobuf-fields", "hex", "bits", "kryo"];
