import { type Budget, checksumMismatch, isDamage } from "../budget";
import { Reader } from "../reader";
import { type AddBlock, addStored, decompressFrames, type Framing, type Input, unframed } from "./framing";
import { hadoopFraming, isHadoop } from "./hadoop";
import { addBlock } from "./lz4-block";
import { cutOutput, Output } from "./output";
import { XxHash32, xxHash32 } from "./xxhash32";

/** One raw block, as Parquet and ORC write it. @param size of what comes out, where the file says it */
export function lz4Block(bytes: Uint8Array, budget: Budget, size?: number): Uint8Array {
  const output = new Output(budget, Math.min(size ?? bytes.length * 4, bytes.length * MAX_RATIO));
  addBlock(bytes, output);
  return output.take();
}

/** What the beginning of a raw block stands for. */
export const cutLz4Block = (bytes: Uint8Array, budget: Budget): Uint8Array =>
  cutOutput(budget, (output) => addBlock(bytes, output));

/** A byte of length stands for 255 bytes. */
const MAX_RATIO = 255;

export const unlz4 = (bytes: Uint8Array, budget: Budget): Uint8Array =>
  decompressFrames(lz4Framing(bytes), bytes, budget);

/** For Kafka's batches, which a broker verifies when they are produced. Hashing the content would double the time. */
export const unlz4Batch = (bytes: Uint8Array, budget: Budget): Uint8Array =>
  decompressFrames(new Frames(false), bytes, budget);

/** Frames, the blocks of Java's `LZ4BlockOutputStream`, Hadoop's framing, or a raw block. */
export function lz4Framing(head: Uint8Array): Framing {
  const magic = head.length < 4 ? 0 : new Reader(head).uint32(true);
  if (magic === FRAME || (magic & SKIPPABLE_MASK) === SKIPPABLE) return new Frames(true);
  if (isJava(head)) return { step: addJavaBlock };
  return isHadoop(head) ? hadoopFraming(addBlock) : unframed(addRawBlock);
}

/** Python's `lz4.block` puts the decompressed size before the block. */
function addRawBlock(bytes: Uint8Array, output: Output): void {
  const size = bytes.length < 5 ? 0 : new Reader(bytes).uint32(true);
  if (size > 0 && size <= bytes.length * MAX_RATIO) {
    try {
      addBlock(bytes.subarray(4), output, 4);
      if (output.length === size) return;
    } catch (error) {
      if (!isDamage(error)) throw error;
    }
    output.length = 0;
  }
  addBlock(bytes, output);
}

const FRAME = 0x184d2204;
const SKIPPABLE = 0x184d2a50;
const SKIPPABLE_MASK = ~0xf;
const STORED = 0x80000000;

const FLAGS = { blockChecksum: 16, contentSize: 8, contentChecksum: 4, dictionary: 1 } as const;

interface Frame {
  readonly flags: number;
  readonly contentSize: number | bigint | undefined;
  readonly contentHash: XxHash32 | undefined;
  /** decompressed bytes so far */
  length: number;
}

/** https://github.com/lz4/lz4/blob/dev/doc/lz4_Frame_format.md */
class Frames implements Framing {
  private frame: Frame | undefined;

  constructor(private readonly verifiesContent: boolean) {}

  get isOpen(): boolean {
    return this.frame !== undefined;
  }

  step(input: Input, output: Output): void {
    const { frame } = this;
    const word = input.uint32(true);
    if (frame && word !== 0) addFrameBlock(frame, word, input, output);
    else if (frame) {
      if (frame.contentHash) verify(input, frame.contentHash.digest());
      else if (frame.flags & FLAGS.contentChecksum) input.take(4);
      if (frame.contentSize && frame.contentSize !== frame.length) throw input.error();
      this.frame = undefined;
    } else if (word === FRAME) this.frame = readDescriptor(input, this.verifiesContent);
    else if ((word & SKIPPABLE_MASK) === SKIPPABLE) input.take(input.uint32(true));
    else throw input.error(input.at - 4);
  }
}

function readDescriptor(input: Input, verifiesContent: boolean): Frame {
  const start = input.at;
  const flags = input.uint8();
  if (flags >> 6 !== 1) throw input.error(start);
  // The maximum block size.
  input.uint8();
  const contentSize = flags & FLAGS.contentSize ? input.uint64(true) : undefined;
  if (flags & FLAGS.dictionary) input.take(4);
  const checksum = input.uint8();
  const matchesFrom = (from: number) =>
    ((xxHash32(input.bytes.subarray(from, input.at - 1)) >>> 8) & 0xff) === checksum;
  // Kafka's first message format includes the magic number in the checksum.
  if (!matchesFrom(start) && !matchesFrom(start - 4)) throw checksumMismatch(input.offset - 1);
  const contentHash = verifiesContent && flags & FLAGS.contentChecksum ? new XxHash32() : undefined;
  return { flags, contentSize, contentHash, length: 0 };
}

function addFrameBlock(frame: Frame, header: number, input: Input, output: Output): void {
  const before = output.length;
  const addLinked: AddBlock = (block, to, offset) => addBlock(block, to, offset, Math.max(0, before - frame.length));
  const block = input.block(header & ~STORED, output, header >= STORED ? addStored : addLinked);
  if (frame.flags & FLAGS.blockChecksum) verify(input, xxHash32(block));
  frame.contentHash?.update(output.since(before));
  frame.length += output.length - before;
}

function verify(input: Input, checksum: number): void {
  if (input.uint32(true) !== checksum) throw checksumMismatch(input.offset - 4);
}

/** "LZ4Block" */
const JAVA = [0x4c, 0x5a, 0x34, 0x42, 0x6c, 0x6f, 0x63, 0x6b];
const JAVA_SEED = 0x9747b28c;
/** lz4-java keeps only 28 bits of the hash. */
const JAVA_CHECKSUM_MASK = 0x0fffffff;

const isJava = (bytes: Uint8Array): boolean => JAVA.every((byte, at) => bytes[at] === byte);

/** The magic, whether the block is compressed, its stored length, its length and a checksum. */
function addJavaBlock(input: Input, output: Output): void {
  const { at, offset } = input;
  const before = output.length;
  if (!isJava(input.take(JAVA.length))) throw input.error(at);
  const isStored = (input.uint8() & 0xf0) === 0x10;
  const [packed, size, checksum] = [input.uint32(true), input.uint32(true), input.uint32(true)];
  input.block(packed, output, isStored ? addStored : addBlock);
  if (output.length !== before + size) throw input.error(at);
  if (size > 0 && (xxHash32(output.since(before), JAVA_SEED) ^ checksum) & JAVA_CHECKSUM_MASK)
    throw checksumMismatch(offset);
}
