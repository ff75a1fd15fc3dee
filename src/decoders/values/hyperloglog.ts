// The HyperLogLog strings of Redis. The estimate is computed here, because PFCOUNT writes its result back to the key.

import { text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { DecodeError } from "../budget";

const HEADER_BYTES = 16;
const REGISTERS = 16_384;
const REGISTER_BITS = 6;
/** bits of the hash that remain after the register's index */
const HASH_BITS = 50;

const invalid = (at: number): DecodeError => new DecodeError(text("This is not a valid HyperLogLog."), at);

export function decodeHyperLogLog(bytes: Uint8Array): Decoded {
  const encoding = bytes[4] ?? 0;
  if (bytes.length < HEADER_BYTES || Buffer.from(bytes.subarray(0, 4)).toString() !== "HYLL" || encoding > 1)
    throw invalid(0);
  const registers = encoding === 0 ? denseRegisters(bytes) : sparseRegisters(bytes);
  if (registers.some((value) => value > HASH_BITS + 1)) throw invalid(HEADER_BYTES);
  const distinct = estimate(registers);
  if (!Number.isFinite(distinct)) throw invalid(HEADER_BYTES);
  return new Map<string, Decoded>([
    ["estimatedCount", BigInt(distinct)],
    ["standardError", "0.81%"],
    ["encoding", encoding === 0 ? "dense" : "sparse"],
  ]);
}

function denseRegisters(bytes: Uint8Array): Uint8Array {
  if (bytes.length !== HEADER_BYTES + (REGISTERS * REGISTER_BITS) / 8) throw invalid(HEADER_BYTES);
  return new Uint8Array(REGISTERS).map((_, index) => {
    const bit = index * REGISTER_BITS;
    const at = HEADER_BYTES + (bit >> 3);
    return (((bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8)) >> (bit & 7)) & 63;
  });
}

/** Runs of registers: `00nnnnnn` and `01nnnnnn nnnnnnnn` are n + 1 zeros, `1vvvvvnn` is n + 1 times v + 1. */
function sparseRegisters(bytes: Uint8Array): Uint8Array {
  const registers = new Uint8Array(REGISTERS);
  let filled = 0;
  let at = HEADER_BYTES;
  while (at < bytes.length && filled < REGISTERS) {
    const code = bytes[at++] ?? 0;
    if (code & 0x80) {
      const run = (code & 3) + 1;
      registers.fill(((code >> 2) & 31) + 1, filled, filled + run);
      filled += run;
    } else filled += (code & 0x40 ? ((code & 63) << 8) | (bytes[at++] ?? 0) : code) + 1;
  }
  if (filled !== REGISTERS || at !== bytes.length) throw invalid(Math.min(at, bytes.length));
  return registers;
}

/** Otmar Ertl's improved estimator (arXiv:1702.01284, algorithm 6), which Redis uses since version 5. */
function estimate(registers: Uint8Array): number {
  const histogram = new Array<number>(HASH_BITS + 2).fill(0);
  for (const value of registers) histogram[value] = (histogram[value] ?? 0) + 1;
  let sum = REGISTERS * tau(1 - (histogram[HASH_BITS + 1] ?? 0) / REGISTERS);
  for (let value = HASH_BITS; value >= 1; value--) sum = (sum + (histogram[value] ?? 0)) / 2;
  sum += REGISTERS * sigma((histogram[0] ?? 0) / REGISTERS);
  return Math.round(REGISTERS ** 2 / (2 * Math.LN2 * sum));
}

/** Both series converge to the precision of a double within this many terms. */
const TERMS = 64;

function sigma(x: number): number {
  if (x === 1) return Number.POSITIVE_INFINITY;
  let sum = x;
  for (let k = 1; k <= TERMS; k++) sum += x ** (2 ** k) * 2 ** (k - 1);
  return sum;
}

function tau(x: number): number {
  if (x === 0 || x === 1) return 0;
  let sum = 1 - x;
  for (let k = 1; k <= TERMS; k++) sum -= (1 - x ** (2 ** -k)) ** 2 * 2 ** -k;
  return sum / 3;
}
