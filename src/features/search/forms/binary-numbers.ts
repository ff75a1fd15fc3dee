// The bytes that the serializers of Kafka's Java client write for a number.
import { isReadable, utf8 } from "../../../core/bytes";

export interface BinaryNumber {
  /** The format as a rule names it. */
  readonly format: string;
  readonly bytes: Buffer;
}

const INTEGER_FORMATS = [
  { format: "int16", size: 2 },
  { format: "int32", size: 4 },
  { format: "int64", size: 8 },
];

/** A typed number in each format that can hold it. */
export function listBinaryNumbers(typed: string): readonly BinaryNumber[] {
  const number = Number(typed);
  if (typed.trim() === "" || !Number.isFinite(number)) return [];
  const float = Buffer.alloc(4);
  float.writeFloatBE(number);
  const double = Buffer.alloc(8);
  double.writeDoubleBE(number);
  const integers = /^-?\d{1,19}$/.test(typed) ? listIntegers(BigInt(typed)) : [];
  return [...integers, { format: "float", bytes: float }, { format: "double", bytes: double }];
}

function listIntegers(integer: bigint): readonly BinaryNumber[] {
  const long = Buffer.alloc(8);
  long.writeBigInt64BE(BigInt.asIntN(64, integer));
  const fitting = INTEGER_FORMATS.filter(({ size }) => BigInt.asIntN(8 * size, integer) === integer);
  return fitting.map(({ format, size }) => ({ format, bytes: long.subarray(-size) }));
}

/** The texts that a number's bytes spell by chance, such as `1234` for 825373492. */
export const listPrintableNumbers = (typed: string): readonly string[] =>
  listBinaryNumbers(typed).flatMap(({ bytes }) => (isReadable(bytes) && utf8(bytes)) || []);
