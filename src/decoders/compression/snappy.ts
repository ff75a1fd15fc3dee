import { snappyUncompress } from "hysnappy";
import { crc32c } from "../../core/binary/crc32";
import { type Budget, checksumMismatch, doesNotFit, endsEarly } from "../budget";
import { Reader } from "../reader";
import { addStored, decompressFrames, type Framing, type Input, unframed } from "./framing";
import { hadoopFraming, isHadoop } from "./hadoop";
import { cutOutput, Output } from "./output";
import { uncompressWholeBlock } from "./snappy-kernel";

/** A copy of 64 bytes takes three. */
const MAX_RATIO = 22;

/** One raw block, as Parquet, ORC, Avro and most programs write it. */
export function snappyBlock(bytes: Uint8Array, budget: Budget): Uint8Array {
  const size = new Reader(bytes).varint();
  const output = new Output(budget, Math.min(Number(size), bytes.length * MAX_RATIO));
  addBlock(bytes, output);
  return output.take();
}

/** One block of S2, which adds to Snappy a copy that repeats the last distance. */
export function s2Block(bytes: Uint8Array, budget: Budget): Uint8Array {
  const output = new Output(budget, Math.min(Number(new Reader(bytes).varint()), bytes.length * MAX_RATIO));
  addElements(bytes, output, 0, "s2");
  return output.take();
}

/** What the beginning of a raw block stands for. */
export const cutSnappyBlock = (bytes: Uint8Array, budget: Budget): Uint8Array =>
  cutOutput(budget, (output) => addElements(bytes, output));

export const unsnappy = (bytes: Uint8Array, budget: Budget): Uint8Array =>
  decompressFrames(snappyFraming(bytes), bytes, budget);

/** A raw block, or several in the framing of Snappy itself, of Java's library (xerial) or of Hadoop. */
export function snappyFraming(head: Uint8Array): Framing {
  if (begins(head, FRAMED)) return { step: addChunk };
  if (begins(head, XERIAL)) return { step: addXerialBlock };
  return isHadoop(head) ? hadoopFraming(addBlock) : unframed(addBlock);
}

const begins = (bytes: Uint8Array, magic: readonly number[]) => magic.every((byte, at) => bytes[at] === byte);

/** 82 "SNAPPY" 00 */
const XERIAL = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00];

function addXerialBlock(input: Input, output: Output): void {
  // A stream starts with the magic, the version and the lowest version that can read it. No length starts like that.
  if (input.bytes[input.at] !== XERIAL[0]) input.block(input.int32(), output, addBlock);
  else if (!begins(input.take(16), XERIAL)) throw input.error(input.at - 16);
}

/** ff 06 00 00 "sNaPpY" */
const FRAMED = [0xff, 0x06, 0x00, 0x00, 0x73, 0x4e, 0x61, 0x50, 0x70, 0x59];

/** https://github.com/google/snappy/blob/main/framing_format.txt */
function addChunk(input: Input, output: Output): void {
  const { at, offset } = input;
  const head = input.uint32(true);
  const [kind, length] = [head & 0xff, head >>> 8];
  if (kind >= 0x80) {
    input.take(length);
    return;
  }
  if (kind > 1) throw input.error(at);
  const [checksum, before] = [input.uint32(true), output.length];
  input.block(length - 4, output, kind === 0 ? addBlock : addStored);
  if (maskedCrc(output.since(before)) !== checksum) throw checksumMismatch(offset);
}

function maskedCrc(bytes: Uint8Array): number {
  const crc = crc32c(bytes);
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

const MIN_LARGE_BYTES = 2 * 1024 * 1024;
/** hysnappy holds two more copies of the output. */
const MAX_WASM_BYTES = 32 * 1024 * 1024;
const MIN_WASM_RATIO = 1.05;

/** @param offset of the block, for what an error says */
function addBlock(block: Uint8Array, output: Output, offset = 0): void {
  const reader = new Reader(block);
  const size = Number(reader.varint());
  const isCompressed = size > block.length * MIN_WASM_RATIO && size <= block.length * MAX_RATIO;
  // Incompressible data is a few long literals, which need no detour. And hysnappy allocates whatever size it is given.
  if (isCompressed) {
    output.reserve(size);
    const bytes = uncompressWholeBlock(block, reader.at, size) ?? uncompressLargeBlock(block, size);
    if (bytes) {
      output.push(bytes);
      return;
    }
  }
  addElements(block, output, offset);
}

/** WebAssembly memory never shrinks, so a block that exceeds the kernel's gets an instance of its own. */
function uncompressLargeBlock(block: Uint8Array, size: number): Uint8Array | undefined {
  if (size < MIN_LARGE_BYTES || size > MAX_WASM_BYTES) return undefined;
  try {
    return snappyUncompress(block, size);
  } catch {
    return undefined;
  }
}

const S2_REPEAT_BASES = [8, 260, 65_540];

/** Does what WebAssembly does not: gives the beginning of a truncated block, and the position of an invalid byte. */
export function addElements(block: Uint8Array, output: Output, offset = 0, dialect: "snappy" | "s2" = "snappy"): void {
  const reader = new Reader(block);
  const start = output.length;
  const end = start + Number(reader.varint());
  let at = reader.at;
  let distance = 0;
  while (at < block.length) {
    const begin = at;
    const tag = block[at++] ?? 0;
    const kind = tag & 3;
    // Behind the tag stand 0 to 4 bytes, the lowest first: a literal's length beyond 60, or a distance.
    const size = kind === 0 ? Math.max(0, (tag >> 2) - 59) : kind === 3 ? 4 : kind;
    let number = 0;
    for (let byte = 0; byte < size; byte++) number += (block[at++] ?? Number.NaN) * (1 << (8 * byte));
    if (kind === 0) {
      const length = (size === 0 ? tag >> 2 : number) + 1;
      if (!(at + length <= block.length)) {
        // Of a block that was cut, this is wanted too.
        output.push(block.subarray(at));
        throw endsEarly(offset + block.length);
      }
      output.copy(block, at, length);
      at += length;
      continue;
    }
    let length = kind === 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
    const written = kind === 1 ? ((tag >> 5) << 8) | number : number;
    if (written !== 0 || kind !== 1 || dialect === "snappy") distance = written;
    else if (length > 8) {
      // The lengths 9 to 11 of a repeat stand for a longer one in the next 1 to 3 bytes.
      const size = length - 8;
      length = S2_REPEAT_BASES[size - 1] ?? 0;
      for (let byte = 0; byte < size; byte++) length += (block[at++] ?? Number.NaN) * (1 << (8 * byte));
    }
    if (Number.isNaN(number + length)) throw endsEarly(offset + block.length);
    if (!output.repeat(distance, length, start)) throw doesNotFit(offset + begin);
  }
  if (output.length !== end) throw endsEarly(offset + block.length);
}
