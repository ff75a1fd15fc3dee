import type { Transform } from "node:stream";
import * as zlib from "node:zlib";
import { TimeSlice, throwIfAborted } from "../../core/deadline";
import { Budget, DecodeError, isDamage, TruncatedError } from "../budget";
import type { Compression } from "../format-names";
import type { ByteSource } from "../table";
import { bzip2Framing } from "./bzip2";
import { framedPieces } from "./framed-stream";
import { lz4Framing } from "./lz4";
import { snappyFraming } from "./snappy";
import { truncatedData } from "./truncated";
import { damage, hasZlibHeader } from "./zlib";
import { createZstdStream } from "./zstd";
import { splitAtFrames } from "./zstd-frames";

/** The number of bytes in one read of the compressed file. */
const PIECE = 256 * 1024;

/** The signal of the read that is in progress. Each read has its own. */
interface Now {
  signal: AbortSignal;
}

/**
 * The content of a compressed file, whose size is unknown. Reading forward is cheap, but reading backward starts again
 * at the beginning, so wrap it in a `pagedSource`. A read always fills its spare buffer.
 */
export function decompressedSource(file: ByteSource, compression: Compression): ByteSource {
  let stream: AsyncIterator<Uint8Array> | undefined;
  /** The latest decompressed chunk, which starts at the offset `begin`. */
  let bytes: Uint8Array = new Uint8Array();
  let begin = 0;
  /** The damage that was found. It is remembered, because finding it again means decompressing the whole file. */
  let damaged: { readonly offset: number; readonly error: DecodeError } | undefined;
  let last: Promise<unknown> = Promise.resolve();
  const now: Now = { signal: new AbortController().signal };
  const read: ByteSource["read"] = async (offset, length, signal, spare) => {
    if (damaged && offset >= damaged.offset) throw damaged.error;
    now.signal = signal;
    const slice = new TimeSlice();
    if (!stream || offset < begin) {
      await stream?.return?.();
      stream = pieces(file, compression, now);
      [bytes, begin] = [new Uint8Array(), 0];
    }
    const parts: Uint8Array[] = [];
    for (let at = offset; at < offset + length;) {
      throwIfAborted(signal);
      if (slice.isOver) await slice.next(signal);
      if (at < begin + bytes.length) {
        parts.push(bytes.subarray(at - begin, offset + length - begin));
        at = Math.min(begin + bytes.length, offset + length);
        continue;
      }
      const next = await stream.next().catch((thrown: unknown) => {
        stream = undefined;
        const error = thrown instanceof TruncatedError ? truncatedData(thrown.at) : thrown;
        if (isDamage(error)) damaged = { offset: begin + bytes.length, error };
        // What comes before the damage is worth seeing; who reads on from there is told.
        if (parts.length > 0 && error instanceof DecodeError) return { done: true as const, value: undefined };
        throw error;
      });
      if (next.done) break;
      begin += bytes.length;
      bytes = next.value;
    }
    if (spare) return joinInto(spare, parts);
    const [only] = parts;
    return parts.length === 1 && only ? only : Buffer.concat(parts);
  };
  return {
    size: Number.POSITIVE_INFINITY,
    // One after the other: there is one place where the stream is.
    read: (...asked) => {
      const next = last
        .then(() => read(...asked))
        .catch((error) => {
          stream = undefined;
          throw error;
        });
      last = next.catch(() => {});
      return next;
    },
  };
}

function joinInto(target: Uint8Array, parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) {
    target.set(part, length);
    length += part.length;
  }
  return target.subarray(0, length);
}

async function* readChunks(file: ByteSource, now: Now): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < file.size;) {
    const chunk = await file.read(offset, PIECE, now.signal);
    if (chunk.length === 0) return;
    offset += chunk.length;
    yield chunk;
  }
}

async function* pieces(file: ByteSource, compression: Compression, now: Now): AsyncGenerator<Uint8Array> {
  const read = async (offset: number, length: number) =>
    offset < file.size ? file.read(offset, length, now.signal) : new Uint8Array();
  const [chunks, options] = [readChunks(file, now), { chunkSize: PIECE }];
  switch (compression) {
    case "gzip":
      return yield* transformed(zlib.createGunzip(options), chunks);
    case "zlib":
      return yield* transformed(zlib.createInflate(options), chunks);
    case "deflate": {
      const create = hasZlibHeader(await read(0, 2)) ? zlib.createInflate : zlib.createInflateRaw;
      return yield* transformed(create(options), chunks);
    }
    case "brotli":
      return yield* transformed(zlib.createBrotliDecompress(options), chunks);
    case "zstd":
      return yield* transformed(createZstdStream(PIECE), splitAtFrames(chunks));
    case "lz4":
      return yield* framedPieces(read, lz4Framing);
    case "snappy":
      return yield* framedPieces(read, snappyFraming);
    case "bzip2":
      return yield* framedPieces(read, bzip2Framing);
    default:
      compression satisfies never;
  }
}

/** Passes chunks through one of Node's decoders. These wait until their output is taken, so no input can fill the memory. */
async function* transformed(stream: Transform, input: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  const out = stream[Symbol.asyncIterator]();
  /** An error of the input. It is thrown only after the output that precedes the damage. */
  let inputError: DecodeError | undefined;
  /** Writes the next chunk to the decoder, and resolves when its output has been taken. */
  const feed = async (): Promise<undefined> => {
    const chunk = await input.next().catch((error: unknown) => {
      if (!(error instanceof DecodeError)) throw error;
      inputError = error;
    });
    if (chunk && !chunk.done) await new Promise<void>((resolve) => stream.write(chunk.value, () => resolve()));
    else stream.end();
  };
  try {
    let next = out.next();
    let fed: Promise<undefined> | undefined;
    for (;;) {
      // The file is read only while somebody waits for what is in it.
      if (stream.readableLength === 0 && !stream.writableEnded) {
        fed ??= feed();
        fed.catch(() => {});
      }
      const result = await (fed ? Promise.race([next, fed]) : next);
      if (!result) {
        fed = undefined;
        continue;
      }
      if (result.done) break;
      yield result.value;
      next = out.next();
    }
  } catch (error) {
    const isOfDecoder = error instanceof Error && "code" in error && /^(Z_|ERR_|ZSTD_)/.test(`${error.code}`);
    throw isOfDecoder ? (inputError ?? damage(error, 0, new Budget())) : error;
  } finally {
    stream.destroy();
  }
  if (inputError) throw inputError;
}
