import type { Transform } from "node:stream";
import zlib from "node:zlib";
import { text } from "../../core/text";
import { type Budget, MissingCodecError, TruncatedError } from "../budget";
import { Reader } from "../reader";
import { cutOutput, Output } from "./output";
import { damage } from "./zlib";
import { FRAME_MAGIC, fieldLengths, frameEnd } from "./zstd-frames";

/** The window that RFC 8878 recommends every decoder to support. Only the excess counts against the budget. */
const FREE_WINDOW_BYTES = 8 * 1024 * 1024;

/** Larger content of a single frame is returned as Node gives it, since a copy would double the peak memory. */
const MAX_COPIED_BYTES = 16 * 1024;

/** Decompresses one or more complete frames. */
export function unzstd(bytes: Uint8Array, budget: Budget): Uint8Array {
  requireZstd();
  const output = new Output(budget);
  let start = 0;
  do {
    if (start > 0) budget.checkTime();
    const header = readHeader(new Reader(bytes.subarray(start), budget, start));
    if (header) budget.fits(Math.max(header.contentSize, header.windowSize - FREE_WINDOW_BYTES));
    const end = frameEnd(bytes, start);
    // With a chunk that holds the whole content, Node need not join the output.
    const chunkSize = Math.max(zlib.constants.Z_DEFAULT_CHUNK, (header?.contentSize ?? 0) + 1);
    const content = header && decompressFrame(bytes.subarray(start, end), start, budget, { chunkSize });
    if (content && end - start === bytes.length && content.length > MAX_COPIED_BYTES) {
      budget.decompress(content.length);
      return new Uint8Array(content.buffer, content.byteOffset, content.length);
    }
    if (content) output.push(content);
    start = end;
  } while (start < bytes.length);
  return output.take();
}

/** Decompresses as much as the beginning of the data holds. A damaged frame gives no bytes. */
export function cutZstd(bytes: Uint8Array, budget: Budget): Uint8Array {
  requireZstd();
  return cutOutput(budget, (output) => {
    for (let start = 0, end = 0; start < bytes.length; start = end) {
      if (start > 0) budget.checkTime();
      end = availableEnd(bytes, start);
      const frame = bytes.subarray(start, end);
      const header = readHeader(new Reader(frame, budget));
      if (!header) continue;
      // Only the window is allocated. A frame without one uses its whole content as the window.
      budget.fits(header.windowSize ? header.windowSize - FREE_WINDOW_BYTES : header.contentSize);
      output.push(decompressFrame(frame, start, budget, { finishFlush: zlib.constants.ZSTD_e_flush }));
    }
  });
}

function availableEnd(bytes: Uint8Array, start: number): number {
  try {
    return frameEnd(bytes, start);
  } catch (error) {
    if (error instanceof TruncatedError) return bytes.length;
    throw error;
  }
}

/** A streaming decoder. Its input must pass through `splitAtFrames`. */
export function createZstdStream(chunkSize: number): Transform {
  requireZstd();
  return zlib.createZstdDecompress({ chunkSize });
}

function requireZstd(): void {
  if (typeof zlib.zstdDecompressSync === "function") return;
  throw new MissingCodecError(
    text(
      "This runtime (Node.js {0}) has no zstd support. Update the editor or Node.js to read zstd data.",
      process.versions.node,
    ),
  );
}

/** The sizes that the decoder would allocate, 0 where not stated. Undefined for anything but a data frame. */
function readHeader(reader: Reader): { readonly windowSize: number; readonly contentSize: number } | undefined {
  if (reader.uint32(true) !== FRAME_MAGIC) return undefined;
  const lengths = fieldLengths(reader.uint8());
  const [window] = reader.take(lengths.window);
  reader.take(lengths.dictionary);
  const size = reader.take(lengths.contentSize).reduceRight((sum, byte) => sum * 256 + byte, 0);
  return {
    windowSize: window === undefined ? 0 : 2 ** (10 + (window >> 3)) * (1 + (window & 7) / 8),
    contentSize: lengths.contentSize === 2 ? size + 256 : size,
  };
}

function decompressFrame(frame: Uint8Array, offset: number, budget: Budget, options: zlib.ZstdOptions): Uint8Array {
  try {
    return zlib.zstdDecompressSync(frame, { ...options, maxOutputLength: Math.max(1, budget.room) });
  } catch (error) {
    throw damage(error, offset, budget);
  }
}
