import { decompressedTooLarge } from "../budget";
import type { ByteSource } from "../table";

const STEP_BYTES = 256 * 1024;
/** Content above this size is measured before it is kept, which costs a second pass. */
const MAX_UNMEASURED_BYTES = 8 * 1024 * 1024;

/** All bytes of a decompressed source. Rejects if it is damaged, or exceeds `maxBytes`, without holding that much. */
export async function readWhole(source: ByteSource, maxBytes: number, signal: AbortSignal): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of readParts(source, signal)) {
    length += part.length;
    if (length > maxBytes) throw decompressedTooLarge(maxBytes);
    if (length <= MAX_UNMEASURED_BYTES) parts.push(part);
    else parts.length = 0;
  }
  if (length <= MAX_UNMEASURED_BYTES) return Buffer.concat(parts);
  const whole = new Uint8Array(length);
  let offset = 0;
  for await (const part of readParts(source, signal)) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}

async function* readParts(source: ByteSource, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  for (let offset = 0; ;) {
    const part = await source.read(offset, STEP_BYTES, signal);
    if (part.length === 0) return;
    offset += part.length;
    yield part;
  }
}
