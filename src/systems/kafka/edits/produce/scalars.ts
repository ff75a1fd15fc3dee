import { reorderUuid, type UuidOrder } from "../../../../core/binary/uuid";
import { type Text, text } from "../../../../core/text";
import { describeRounding } from "../../../../decoders/encode/rounding";

/** Encodes text as a row shows it; returns the accepted form if it cannot. */
export type ScalarEncoder = (input: string) => Uint8Array | Text;

/** the sizes in bytes that the formats of `scalarEncoder` have */
export const SCALAR_SIZES = [8, 4, 16, 2] as const;

/** @param format as in a “decode” rule */
export function scalarEncoder(format: string): ScalarEncoder | undefined {
  const encode = ENCODERS.get(format.replace(/-le$/, ""));
  if (!encode || !format.endsWith("-le")) return encode;
  return (input) => {
    const result = encode(input);
    return result instanceof Uint8Array ? result.reverse() : result;
  };
}

/** A warning if the format cannot hold the digits of an input that it has accepted. */
export function describeScalarRounding(format: string, input: string): readonly Text[] {
  const bits = format.startsWith("float") ? 32 : format.startsWith("double") ? 64 : undefined;
  const warning = bits && describeRounding(input, bits);
  return warning ? [warning] : [];
}

function integer(bits: number, min: bigint): ScalarEncoder {
  const max = min + 2n ** BigInt(bits) - 1n;
  return (input) => {
    const number = /^-?(0|[1-9]\d{0,19})$/.test(input) ? BigInt(input) : undefined;
    if (number === undefined || number < min || number > max)
      return text("Enter an integer from {0} to {1}, without separators.", String(min), String(max));
    return Buffer.from(
      BigInt.asUintN(bits, number)
        .toString(16)
        .padStart(bits / 4, "0"),
      "hex",
    );
  };
}

function float(size: 4 | 8): ScalarEncoder {
  return (input) => {
    const number = size === 4 ? Math.fround(Number(input)) : Number(input);
    if (!/^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(input) || !Number.isFinite(number))
      return text("Enter a number within the type's range, such as 1.5 or -2e10.");
    const bytes = Buffer.alloc(size);
    if (size === 4) bytes.writeFloatBE(number);
    else bytes.writeDoubleBE(number);
    return bytes;
  };
}

const uuid =
  (order: UuidOrder): ScalarEncoder =>
  (input) =>
    /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(input)
      ? Buffer.from(reorderUuid(Buffer.from(input.replaceAll("-", ""), "hex"), order))
      : text("Enter a UUID with its four hyphens.");

const hex: ScalarEncoder = (input) =>
  input.length % 2 === 0 && !/[^\da-f]/i.test(input)
    ? Buffer.from(input, "hex")
    : text("Enter two hexadecimal digits for each byte.");

const ENCODERS: ReadonlyMap<string, ScalarEncoder> = new Map([
  ["int16", integer(16, -(2n ** 15n))],
  ["int32", integer(32, -(2n ** 31n))],
  ["int64", integer(64, -(2n ** 63n))],
  ["uint32", integer(32, 0n)],
  ["uint64", integer(64, 0n)],
  ["float", float(4)],
  ["double", float(8)],
  ["uuid", uuid("standard")],
  ["uuid-csharp", uuid("csharp")],
  ["uuid-java", uuid("java")],
  ["hex", hex],
]);
