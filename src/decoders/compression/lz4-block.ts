import { doesNotFit, endsEarly } from "../budget";
import { decompressWholeBlock } from "./lz4-kernel";
import type { Output } from "./output";

/** Smaller blocks are not worth two copies and a call into WebAssembly. */
const MIN_KERNEL_BYTES = 128;

/**
 * Decompresses a raw block.
 * @param offset of the block, for what an error says
 * @param start how far back it may refer to
 */
export function addBlock(block: Uint8Array, output: Output, offset = 0, start = output.length): void {
  const whole = block.length >= MIN_KERNEL_BYTES ? decompressWholeBlock(block) : undefined;
  if (whole) output.push(whole);
  else addSequences(block, output, offset, start);
}

/**
 * The path in JavaScript, which also reads linked and truncated blocks, and locates errors. It uses no `Reader`, for
 * speed: a byte beyond the end is NaN, and so is every sum with it.
 */
export function addSequences(block: Uint8Array, output: Output, offset: number, start: number): void {
  for (let at = 0; ;) {
    const token = block[at++] ?? Number.NaN;
    let literals = token >> 4;
    if (literals === 15) for (let byte = 255; byte === 255; literals += byte) byte = block[at++] ?? Number.NaN;
    if (!(at + literals <= block.length)) {
      // Of a block that was cut, this is wanted too.
      output.push(block.subarray(at));
      throw endsEarly(offset + block.length);
    }
    output.copy(block, at, literals);
    at += literals;
    // The last sequence ends with its literals.
    if (at === block.length) return;
    const begin = at;
    const distance = (block[at] ?? 0) | ((block[at + 1] ?? 0) << 8);
    at += 2;
    let length = (token & 15) + 4;
    if (length === 19) for (let byte = 255; byte === 255; length += byte) byte = block[at++] ?? Number.NaN;
    if (!(at <= block.length)) throw endsEarly(offset + block.length);
    if (!output.repeat(distance, length, start)) throw doesNotFit(offset + begin);
  }
}
