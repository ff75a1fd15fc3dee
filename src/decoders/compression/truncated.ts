import { utf8 } from "../../core/bytes";
import { text } from "../../core/text";
import { type Budget, TruncatedError } from "../budget";
import type { Compression } from "../format-names";
import { bzip2Framing } from "./bzip2";
import { decompress } from "./decompress";
import { addFrames, type Framing, Input } from "./framing";
import { lz4Framing } from "./lz4";
import { cutOutput } from "./output";
import { snappyFraming } from "./snappy";
import { cutBrotli, cutGzip, cutInflate, cutInflateRaw, hasZlibHeader } from "./zlib";
import { cutZstd } from "./zstd";

type Decompress = (bytes: Uint8Array, budget: Budget) => Uint8Array;

const cutFrames =
  (detectFraming: (head: Uint8Array) => Framing): Decompress =>
  (bytes, budget) =>
    cutOutput(budget, (output) => addFrames(detectFraming(bytes), new Input(bytes, budget), output));

const BEFORE_CUT: Readonly<Record<Compression, Decompress>> = {
  gzip: cutGzip,
  zlib: cutInflate,
  deflate: (bytes, budget) => (hasZlibHeader(bytes) ? cutInflate : cutInflateRaw)(bytes, budget),
  brotli: cutBrotli,
  zstd: cutZstd,
  lz4: cutFrames(lz4Framing),
  snappy: cutFrames(snappyFraming),
  bzip2: cutFrames(bzip2Framing),
};

export const truncatedData = (at?: number): TruncatedError =>
  new TruncatedError(text("Unexpected end of data. The compressed data is truncated or still being written."), at);

export interface Decompressed {
  readonly bytes: Uint8Array;
  /** present if `bytes` are only the beginning */
  readonly cut?: TruncatedError;
}

/** Like `decompress`, but truncated data gives what precedes the cut, if there is any. */
export function decompressAvailable(name: Compression, packed: Uint8Array, budget: Budget): Decompressed {
  try {
    return { bytes: decompress(name, packed, budget) };
  } catch (error) {
    if (!(error instanceof TruncatedError)) throw error;
    const [bytes, cut] = [BEFORE_CUT[name](packed, budget), truncatedData(packed.length)];
    if (bytes.length === 0) throw cut;
    return { bytes: withoutSplitCharacter(bytes), cut };
  }
}

/** Half a character at the cut would make the whole text look binary. */
const withoutSplitCharacter = (bytes: Uint8Array): Uint8Array =>
  [0, 1, 2, 3].map((drop) => bytes.subarray(0, bytes.length - drop)).find((part) => utf8(part)) ?? bytes;
