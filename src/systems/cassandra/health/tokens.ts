/** The tokens of a partitioner that hashes. */
export interface TokenSpace {
  readonly size: bigint;
  readonly max: bigint;
  /** as a bound value */
  encode(token: bigint): Uint8Array;
  /** the token of a partition key */
  hash?(key: Uint8Array): bigint;
}

const bigEndian = (value: bigint, length: number): Uint8Array =>
  Buffer.from(
    BigInt.asUintN(length * 8, value)
      .toString(16)
      .padStart(length * 2, "0"),
    "hex",
  );

export const TOKEN_SPACES: ReadonlyMap<string, TokenSpace> = new Map([
  [
    "Murmur3Partitioner",
    { size: 2n ** 64n, max: 2n ** 63n - 1n, encode: (token) => bigEndian(token, 8), hash: murmur3 },
  ],
  ["RandomPartitioner", { size: 2n ** 127n, max: 2n ** 127n, encode: (token) => bigEndian(token, 17) }],
] satisfies [string, TokenSpace][]);

const [C1, C2] = [0x87c37b91114253d5n, 0x4cf5ad432745937fn];
const word = (value: bigint): bigint => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint): bigint => word((word(value) << bits) | (word(value) >> (64n - bits)));
const mixLow = (block: bigint): bigint => word(rotate(block * C1, 31n) * C2);
const mixHigh = (block: bigint): bigint => word(rotate(block * C2, 33n) * C1);

function finalize(hash: bigint): bigint {
  const fold = (value: bigint): bigint => word(value) ^ (word(value) >> 33n);
  return fold(fold(fold(hash) * 0xff51afd7ed558ccdn) * 0xc4ceb9fe1a85ec53n);
}

/** The first half of MurmurHash3 x64 128. Unlike the reference, Cassandra reads the trailing bytes with their sign. */
export function murmur3(key: Uint8Array): bigint {
  const bytes = Buffer.from(key);
  let [low, high, at] = [0n, 0n, 0];
  for (; at + 16 <= bytes.length; at += 16) {
    low = word((rotate(low ^ mixLow(bytes.readBigUInt64LE(at)), 27n) + high) * 5n + 0x52dce729n);
    high = word((rotate(high ^ mixHigh(bytes.readBigUInt64LE(at + 8)), 31n) + low) * 5n + 0x38495ab5n);
  }
  const tail = (start: number): bigint =>
    Int8Array.from(bytes.subarray(start, start + 8)).reduce(
      (all, byte, i) => all ^ (BigInt(byte) << BigInt(i * 8)),
      0n,
    );
  low ^= mixLow(tail(at)) ^ BigInt(bytes.length);
  high ^= mixHigh(tail(at + 8)) ^ BigInt(bytes.length);
  return BigInt.asIntN(64, finalize(low + high) + finalize(low + 2n * high));
}
