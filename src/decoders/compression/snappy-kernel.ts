import { defineKernel } from "../../core/wasm/kernel";
import binary from "./snappy-kernel.wasm.json";

const MAX_INPUT_BYTES = 2 * 1024 * 1024;
const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;
/** Copies move 16 bytes at a time, and so read and write up to 16 bytes too far. */
const SLACK = 16;
/** The input is at the start of the memory, and the output follows it. snappy-kernel.wat has the same addresses. */
const OUTPUT = MAX_INPUT_BYTES + SLACK;

const getKernel = defineKernel(binary, OUTPUT + MAX_OUTPUT_BYTES + SLACK);

/**
 * Decompresses a complete Snappy block in WebAssembly. The result is valid until the next call. Undefined if the block
 * is too large, truncated or corrupt.
 * @param start where its elements begin, after the size that it claims
 */
export function uncompressWholeBlock(block: Uint8Array, start: number, size: number): Uint8Array | undefined {
  const fits = start < block.length && block.length <= MAX_INPUT_BYTES && size <= MAX_OUTPUT_BYTES;
  const kernel = fits ? getKernel() : undefined;
  if (!kernel) return undefined;
  kernel.memory.set(block);
  const end = OUTPUT + size;
  return kernel.run(start, block.length, end) === end ? kernel.memory.subarray(OUTPUT, end) : undefined;
}
