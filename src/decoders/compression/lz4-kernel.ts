import { defineKernel } from "../../core/wasm/kernel";
import binary from "./lz4-kernel.wasm.json";

const MAX_INPUT_BYTES = 2 * 1024 * 1024;
const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;
/** Copies move 16 bytes at a time, and so read and write up to 16 bytes too far. */
const SLACK = 16;
/** The input is at the start of the memory, and the output follows it. lz4-kernel.wat has the same addresses. */
const OUTPUT = MAX_INPUT_BYTES + SLACK;
const OUTPUT_END = OUTPUT + MAX_OUTPUT_BYTES;

const getKernel = defineKernel(binary, OUTPUT_END + SLACK);

/**
 * Decompresses a complete LZ4 block in WebAssembly. The result is valid until the next call. Undefined if the block is
 * too large, truncated or corrupt, or refers to an earlier block.
 */
export function decompressWholeBlock(block: Uint8Array): Uint8Array | undefined {
  const kernel = block.length <= MAX_INPUT_BYTES ? getKernel() : undefined;
  if (!kernel) return undefined;
  kernel.memory.set(block);
  const end = kernel.run(block.length);
  return end < 0 ? undefined : kernel.memory.subarray(OUTPUT, end);
}
