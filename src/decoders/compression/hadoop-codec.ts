import { toDataView } from "../../core/bytes";
import { Budget, DecodeError, TruncatedError } from "../budget";
import { Reader } from "../reader";
import { Input } from "./framing";
import { isHadoop } from "./hadoop";
import { lz4Framing } from "./lz4";
import { Output } from "./output";
import { snappyFraming } from "./snappy";

const HEADER_BYTES = 8;
/** Output that a truncated first block must give to be recognized. */
const MIN_PARTIAL_BYTES = 16;
const SNAPPY = ["snappy", snappyFraming] as const;
const LZ4 = ["lz4", lz4Framing] as const;

/** Recognizes the output of Hadoop's SnappyCodec and Lz4Codec. It has no magic number, so the first block is tried. */
export function detectHadoopCodec(bytes: Uint8Array): "snappy" | "lz4" | undefined {
  if (bytes.length <= HEADER_BYTES || !isHadoop(bytes)) return undefined;
  const size = toDataView(bytes).getUint32(0);
  if (size === 0) return undefined;
  // A Snappy block repeats the length, unless a write exceeded the codec's buffer and was split.
  const repeated = new Reader(Uint8Array.of(...bytes.subarray(HEADER_BYTES, HEADER_BYTES + 4), 0)).varint();
  return (repeated === size ? [SNAPPY, LZ4] : [LZ4, SNAPPY]).find(([, detectFraming]) => {
    const budget = new Budget({ unpacked: size });
    const [framing, input, output] = [detectFraming(bytes), new Input(bytes, budget), new Output(budget, 0)];
    try {
      do framing.step(input, output);
      while (framing.isOpen);
      return true;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return error instanceof TruncatedError && isTextLike(output.since(0).subarray(0, MIN_PARTIAL_BYTES));
    }
  })?.[0];
}

/** Any bytes can pass for the literals of a truncated block. Hive separates cells with the bytes 1 to 3. */
const isTextLike = (head: Uint8Array): boolean =>
  head.length === MIN_PARTIAL_BYTES && head.every((byte) => byte >= 0x20 || [1, 2, 3, 9, 10, 13].includes(byte));
