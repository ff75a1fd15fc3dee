import { defineKernel } from "../../../core/wasm/kernel";
import binary from "./special-bytes.wasm.json";

/** Max bytes that are marked at once; their bits follow them in the memory. special-bytes.wat has the same number. */
const MAX_BYTES = 4 * 1024 * 1024;

const getKernel = defineKernel(binary, MAX_BYTES + MAX_BYTES / 8 + 4);

/**
 * Marks the control characters, backslashes and bytes beyond ASCII in a block, with one bit for each byte. The marks stay in
 * the memory of the kernel, so they are invalid after an `await`.
 */
export class SpecialBytes {
  private words: DataView = new DataView(new ArrayBuffer(0));

  /** Replaces the marks. Returns false if there are too many bytes, or if the runtime cannot compute them. */
  mark(bytes: Uint8Array): boolean {
    const kernel = bytes.length <= MAX_BYTES ? getKernel() : undefined;
    if (!kernel) return false;
    if (!this.words.byteLength) this.words = new DataView(kernel.memory.buffer, MAX_BYTES);
    kernel.memory.set(bytes);
    kernel.run(bytes.length);
    return true;
  }

  /** The position of the first special byte from `start` on, or `end` if there is none before it. */
  find(start: number, end: number): number {
    const { words } = this;
    let base = start & ~31;
    let word = words.getInt32(base >> 3, true) & (-1 << (start & 31));
    while (word === 0) {
      base += 32;
      if (base >= end) return end;
      word = words.getInt32(base >> 3, true);
    }
    return Math.min(end, base + 31 - Math.clz32(word & -word));
  }
}
