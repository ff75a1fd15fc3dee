import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

const whole = brotliDecompressSync(readFileSync(join(__dirname, "../vectors/batches.br")));
const start = whole.indexOf("\n") + 1;
const index: Record<string, { offset: number; size: number; sha256: string }> = JSON.parse(
  whole.toString("utf8", 0, start),
);

/** The same rows of all types, with nulls at every depth. */
export const MIXED_FILES = ["mixed.orc", "mixed-v1.orc", "mixed.avro"];

/** A copy of a file of vectors/batches.py, and the hash of the rows that its writer was given. */
export function loadBatchFile(name: string): { bytes: Buffer; sha256: string } {
  const { offset, size, sha256 } = index[name] ?? assert.fail(name);
  return { bytes: Buffer.from(whole.subarray(start + offset, start + offset + size)), sha256 };
}
