import { DecodeError } from "../budget";
import type { ByteSource } from "../table";

const PAGE_BYTES = 256 * 1024;
const MAX_PAGES = 128;

/**
 * Keeps the last pages of a decompressed file, in which going back is expensive. Unlike `cachedSource`, it hands out
 * copies and reuses its memory: during a scan, collecting old pieces would cost as much as zstd itself.
 * @param source one that fills the spare memory of a read
 */
export function pagedSource(source: ByteSource, pageBytes = PAGE_BYTES): ByteSource {
  /** Pages by offset, the last used at the end. A `BoundedMap` would evict too late for a read to reuse the memory. */
  const pages = new Map<number, Uint8Array>();
  let last: Promise<unknown> = Promise.resolve();

  function takeMemory(): Uint8Array {
    const [oldest] = pages.size < MAX_PAGES ? [] : pages;
    if (oldest) pages.delete(oldest[0]);
    return oldest?.[1].length === pageBytes ? oldest[1] : Buffer.allocUnsafeSlow(pageBytes);
  }

  /** Some bytes from `offset` on, valid until the next call. */
  async function readPart(offset: number, signal: AbortSignal): Promise<Uint8Array> {
    const start = offset - (offset % pageBytes);
    const page = pages.get(start) ?? (await source.read(start, pageBytes, signal, takeMemory()));
    pages.delete(start);
    pages.set(start, page);
    // Only the source knows whether a short page ends at damage.
    return offset - start < page.length ? page.subarray(offset - start) : source.read(offset, pageBytes, signal);
  }

  const read: ByteSource["read"] = async (offset, length, signal, spare) => {
    let target = spare ?? Buffer.allocUnsafeSlow(Math.min(length, MAX_PAGES * pageBytes));
    let filled = 0;
    try {
      while (filled < length) {
        const part = (await readPart(offset + filled, signal)).subarray(0, length - filled);
        if (part.length === 0) break;
        // The length may come from a damaged file, so the memory grows with the bytes that exist.
        if (filled + part.length > target.length) target = Buffer.concat([target], Math.min(length, 2 * target.length));
        target.set(part, filled);
        filled += part.length;
      }
    } catch (error) {
      // A read that starts at the damage reports it.
      if (filled === 0 || !(error instanceof DecodeError)) throw error;
    }
    const bytes = target.subarray(0, filled);
    return spare || filled === length ? bytes : Buffer.from(bytes);
  };

  return {
    size: source.size,
    read: (...asked) => {
      const next = last.then(() => read(...asked));
      last = next.catch(() => {});
      return next;
    },
  };
}
