import type { SearchLiteral } from "../../core/contract/search";
import { defineKernel } from "../../core/wasm/kernel";
import binary from "./literal-kernel.wasm.json";

/** How many leading bytes of each pattern the filter looks at. literal-kernel.wat has a line for each. */
const DEPTH = 6;
const POSITIONS = Array.from({ length: DEPTH }, (_, at) => at);
/** The memory has a table of 16 bytes for each position, and then the window of the input. */
const WINDOW = DEPTH * 16;
/** Small enough that copying it again after each match costs little. */
const WINDOW_BYTES = 16 * 1024;

const getKernel = defineKernel(binary, WINDOW + WINDOW_BYTES + DEPTH + 16);

/**
 * Compiles a finder that filters 16 positions at a time with SIMD, like Hyperscan's "Teddy", and calls `occursAt` for
 * the few that pass. Its time hardly depends on the number of patterns. Undefined if the runtime lacks SIMD.
 */
export function compileVectorFinder(
  patterns: readonly (readonly ReadonlySet<number>[])[],
  occursAt: (bytes: Uint8Array, start: number) => boolean,
): SearchLiteral["next"] | undefined {
  const kernel = getKernel();
  if (!kernel) return undefined;
  const { memory, run } = kernel;
  const tables = new Uint8Array(WINDOW);
  // Any byte may follow the end of a pattern. Beyond eight patterns, several share a bit.
  for (const [index, pattern] of patterns.entries())
    for (const position of POSITIONS)
      for (const byte of pattern[position] ?? Array(16).keys()) {
        const entry = position * 16 + (byte & 15);
        tables[entry] = (tables[entry] ?? 0) | (1 << (index % 8));
      }
  return (bytes, from) => {
    memory.set(tables);
    for (let base = from; base < bytes.length; base += WINDOW_BYTES) {
      const size = Math.min(WINDOW_BYTES, bytes.length - base);
      memory.set(bytes.subarray(base, base + size + DEPTH), WINDOW);
      for (let at = run(0, size); at < size; at = run(at + 1, size)) if (occursAt(bytes, base + at)) return base + at;
    }
    return -1;
  };
}
