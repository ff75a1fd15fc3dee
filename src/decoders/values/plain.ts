import { formatUuid, type UuidOrder } from "../../core/binary/uuid";
import { type Decoded, NumberLiteral } from "../../core/values/decoded";
import { Reader } from "../reader";

/** Reads a value that is exactly as long as its type. */
const exactly =
  (read: (reader: Reader) => Decoded) =>
  (bytes: Uint8Array): Decoded => {
    const reader = new Reader(bytes);
    const value = read(reader);
    reader.end();
    return value;
  };

const bothOrders = (read: (reader: Reader, little: boolean) => Decoded) => ({
  big: exactly((reader) => read(reader, false)),
  little: exactly((reader) => read(reader, true)),
});

/** Numbers as serializers write them alone, as the key or the value of a record. */
export const NUMBERS = {
  int16: bothOrders((reader, little) => reader.int16(little)),
  int32: bothOrders((reader, little) => reader.int32(little)),
  int64: bothOrders((reader, little) => reader.int64(little)),
  uint32: bothOrders((reader, little) => reader.uint32(little)),
  uint64: bothOrders((reader, little) => reader.uint64(little)),
  float: bothOrders((reader, little) => reader.float32(little)),
  double: bothOrders((reader, little) => reader.float64(little)),
} as const;

/** A whole floating-point number keeps its `.0`, so that it does not look like an integer in the same place. */
export const floating = (value: number): Decoded =>
  Number.isSafeInteger(value) && !Object.is(value, -0) ? new NumberLiteral(`${value}.0`) : value;

export const decodeUuid = (order: UuidOrder) => exactly((reader) => formatUuid(reader.take(16), order));

export const decodeHex = (bytes: Uint8Array): Decoded => Buffer.from(bytes).toString("hex");
