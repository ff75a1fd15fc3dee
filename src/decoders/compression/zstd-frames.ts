/**
 * Finds where zstd frames end (RFC 8878, section 3.1). Node's decoder needs this: it ignores input that follows a frame in
 * the same buffer, and in Node 22.15 it accepts a truncated frame.
 */
import { doesNotFit, endsEarly } from "../budget";

export const FRAME_MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a50;
const RLE_BLOCK = 1;

/** The byte lengths of a frame's optional fields, from the descriptor that follows the magic number. */
export function fieldLengths(descriptor: number) {
  const singleSegment = (descriptor >> 5) & 1;
  return {
    window: 1 - singleSegment,
    dictionary: (1 << (descriptor & 3)) >> 1,
    contentSize: descriptor >> 6 === 0 ? singleSegment : 1 << (descriptor >> 6),
    checksum: descriptor & 4,
  };
}

/** Yields ascending offsets and is sent the byte at each, so that one parser serves both buffers and streams. */
type Scan = Generator<number, number, number>;

/** Returns the offset after the frame that begins at `start`. */
function* scanFrame(start: number): Scan {
  const magic = yield* scanInteger(start, 4);
  let at = start + 4;
  if ((magic & ~0xf) === SKIPPABLE_MAGIC) at += 4 + (yield* scanInteger(at, 4));
  else if (magic === FRAME_MAGIC) {
    const { window, dictionary, contentSize, checksum } = fieldLengths(yield at);
    at += 1 + window + dictionary + contentSize;
    for (let isLast = false; !isLast;) {
      const header = yield* scanInteger(at, 3);
      isLast = (header & 1) !== 0;
      at += 3 + (((header >> 1) & 3) === RLE_BLOCK ? 1 : header >> 3);
    }
    at += checksum;
  } else throw doesNotFit(start);
  // The frame is complete only if its last byte exists.
  yield at - 1;
  return at;
}

function* scanInteger(at: number, length: number): Scan {
  let value = 0;
  for (let index = 0; index < length; index++) value |= (yield at + index) << (8 * index);
  return value >>> 0;
}

/** The offset after the frame that begins at `start`. Throws if there is no complete frame. */
export function frameEnd(bytes: Uint8Array, start: number): number {
  const scan = scanFrame(start);
  let step = scan.next();
  while (!step.done) {
    const byte = bytes[step.value];
    if (byte === undefined) throw endsEarly(bytes.length);
    step = scan.next(byte);
  }
  return step.value;
}

/** The same bytes, split so that no chunk spans two frames. Throws after the last chunk if it ends inside a frame. */
export async function* splitAtFrames(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let chunkStart = 0;
  let frameStart = 0;
  let scan = scanFrame(frameStart);
  let step = scan.next();
  for await (const chunk of chunks) {
    let from = 0;
    for (let byte = chunk[step.value - chunkStart]; byte !== undefined; byte = chunk[step.value - chunkStart]) {
      step = scan.next(byte);
      if (!step.done) continue;
      frameStart = step.value;
      yield chunk.subarray(from, frameStart - chunkStart);
      from = frameStart - chunkStart;
      scan = scanFrame(frameStart);
      step = scan.next();
    }
    if (from < chunk.length) yield chunk.subarray(from);
    chunkStart += chunk.length;
  }
  if (frameStart < chunkStart) throw endsEarly(chunkStart);
}
