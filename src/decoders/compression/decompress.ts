import { type Budget, isDamage, TruncatedError } from "../budget";
import type { Compression } from "../format-names";
import { bunzip2 } from "./bzip2";
import { unlz4, unlz4Batch } from "./lz4";
import { unsnappy } from "./snappy";
import { gunzip, gunzipInPool, hasZlibHeader, inflate, inflateRaw, unbrotli } from "./zlib";
import { unzstd } from "./zstd";

/** Every compression that is read, by the name that rules and files call it. */
const COMPRESSIONS: Readonly<Record<Compression, (bytes: Uint8Array, budget: Budget) => Uint8Array>> = {
  gzip: gunzip,
  zlib: inflate,
  deflate,
  brotli: unbrotli,
  zstd: unzstd,
  lz4: unlz4,
  snappy: unsnappy,
  bzip2: bunzip2,
};

/** Decompresses bytes. Throws a `DecodeError` if they are damaged, have another format, or exceed the budget. */
export const decompress = (name: Compression, bytes: Uint8Array, budget: Budget): Uint8Array =>
  COMPRESSIONS[name](bytes, budget);

/** Above this compressed size, decompression in the thread pool is worth its overhead. */
const MAX_INLINE_GZIP_BYTES = 64 * 1024;

/** Decompresses the records of a Kafka batch, and fails as `decompress` does. Only large gzip returns a promise. */
export function decompressBatch(
  name: Compression,
  bytes: Uint8Array,
  budget: Budget,
): Uint8Array | Promise<Uint8Array> {
  if (name === "gzip" && bytes.length > MAX_INLINE_GZIP_BYTES) return gunzipInPool(bytes, budget);
  return name === "lz4" ? unlz4Batch(bytes, budget) : decompress(name, bytes, budget);
}

/**
 * Reads both formats of this name: HTTP and Hadoop's `.deflate` mean zlib's format, while ZIP and Avro mean the raw
 * data.
 */
function deflate(bytes: Uint8Array, budget: Budget): Uint8Array {
  if (!hasZlibHeader(bytes)) return inflateRaw(bytes, budget);
  try {
    return inflate(bytes, budget);
  } catch (error) {
    if (error instanceof TruncatedError || !isDamage(error)) throw error;
    return inflateRaw(bytes, budget);
  }
}
