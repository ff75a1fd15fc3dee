import { formatUuid } from "../../core/binary/uuid";
import { isReadable, toDataView, utf8 } from "../../core/bytes";
import type { ValueSource } from "../../core/contract/decoding";
import { type Decoded, exactInteger } from "../../core/values/decoded";
import type { Content } from "../detect";
import type { Reader } from "../reader";
import { shortFloat } from "../short-float";
import { floating } from "../values/plain";
import { type Frame, type ReadFrame, repeat, sizedBytes } from "./frame";

/** The seconds since 1970 that an Integer is likely to count. */
const MIN_SECONDS = Date.UTC(2020, 0) / 1_000;
const MAX_SECONDS = Date.UTC(2032, 0) / 1_000;

const guessed = (format: string, value: Decoded): Content => ({ format: [format], value, guess: true });

/**
 * What the fixed-size serializers of Kafka's Java client write. Any bytes of the right length are a number, so only
 * ranges that hashes and other binary data rarely fall into are accepted.
 */
export function guessScalar(bytes: Uint8Array, role: ValueSource["role"]): Content | undefined {
  const view = toDataView(bytes);
  switch (bytes.length) {
    case 1:
      return view.getUint8(0) <= 1 && role === "value" ? guessed("boolean", bytes[0] === 1) : undefined;
    case 2: {
      const short = view.getInt16(0);
      return short >= -1 && short < 2 ** 13 ? guessed("int16", short) : undefined;
    }
    case 4: {
      const integer = view.getInt32(0);
      const isSmall = integer >= -(2 ** 16) && integer < 10_000_000;
      if (isSmall || (integer >= MIN_SECONDS && integer < MAX_SECONDS)) return guessed("int32", integer);
      const float = shortFloat(view.getFloat32(0));
      return role !== "key" && isOrdinary(float, 6) ? guessed("float", floating(float)) : undefined;
    }
    case 8: {
      const long = exactInteger(view.getBigInt64(0));
      if (typeof long === "number") return guessed("int64", long);
      const double = view.getFloat64(0);
      // Values are often computed, and then use all digits.
      return isOrdinary(double, role === "value" ? 17 : 10) ? guessed("double", floating(double)) : undefined;
    }
  }
  return undefined;
}

const isOrdinary = (value: number, maxDigits: number): boolean =>
  Math.abs(value) >= 1e-6 && Math.abs(value) < 1e12 && Number(value.toPrecision(maxDigits)) === value;

/** The last resort for keys, which are IDs of any magnitude more often than anything else. */
export function guessId(bytes: Uint8Array): Content | undefined {
  // With a leading zero, a schema ID is more likely.
  if (bytes.length === 16 && bytes[0] !== 0) {
    const uuid = formatUuid(bytes);
    return /^.{14}[47].{4}[89ab]/.test(uuid) ? guessed("uuid", uuid) : undefined;
  }
  const view = toDataView(bytes);
  if (bytes.length === 8) return guessed("int64", exactInteger(view.getBigInt64(0)));
  return bytes.length === 4 && view.getInt32(0) > 0 ? guessed("int32", view.getInt32(0)) : undefined;
}

/** `ListSerializer`: its first byte tells whether the items have a fixed size. */
export const listFrame: ReadFrame = (reader) => {
  if (reader.left < 5) return undefined;
  const [strategy, count] = [reader.uint8(), reader.uint32()];
  if (strategy > 1 || count * 4 > reader.left) return undefined;
  if (strategy === 0) return reader.left >= count * 4 + 4 ? fixedSizeList(reader, count) : undefined;
  const items = repeat(reader, count, () => sizedBytes(reader));
  return reader.left === 0 ? list(items) : undefined;
};

/** Short, Integer or Float, Long or Double, and a UUID as text */
const ITEM_SIZES: readonly number[] = [2, 4, 8, 36];

/** The indexes of the nulls come first. The size of an item is not written, but follows from the length. */
function fixedSizeList(reader: Reader, nullCount: number): Frame | undefined {
  const indexes = repeat(reader, nullCount, () => reader.uint32());
  const count = reader.uint32();
  if (!indexes.every((index, at) => index < (indexes[at + 1] ?? count))) return undefined;
  const size = reader.left / (count - nullCount);
  if (count === nullCount ? reader.left > 0 : !ITEM_SIZES.includes(size)) return undefined;
  const nulls = new Set(indexes);
  const items = repeat(reader, count, (index) => (nulls.has(index) ? null : reader.take(size)));
  // Apicurio's ID looks like the count of a list without nulls, so the items have to be convincing.
  return items.every((item) => !item || isFixedSizeItem(item)) ? list(items) : undefined;
}

const isFixedSizeItem = (item: Uint8Array): boolean =>
  isReadable(item) ? /^[\da-f-]{36}$/.test(utf8(item) ?? "") : guessScalar(item, "value") !== undefined;

const list = (parts: Frame["parts"]): Frame => ({
  format: "kafka-list",
  parts,
  evidence: "likely",
  assemble: (items) => items,
});
