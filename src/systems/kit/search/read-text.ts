import { isUtf8 } from "node:buffer";
import { TextDecoder } from "node:util";
import { withoutCutCharacter } from "../../../core/binary/utf8-character";
import type { Gap } from "../../../core/contract/coverage";
import type { DocumentPart } from "../../../core/contract/document";
import type { SearchFilter } from "../../../core/contract/search";
import { gap } from "../../../core/coverage";
import { listIdEncodings, toBuffer } from "../../../core/names/stored-forms";
import { text } from "../../../core/text";
import { guessEncoding } from "../../../decoders/tables/text/encoding";
import { type Content, textPartContent } from "./items";
import { PART_BYTES, type Part, type Reading } from "./reading";

/** The fewest characters of a part that are searched again with the next one, for a match that spans both. */
const MIN_OVERLAP = 16 * 1024;
/** The most characters that a stored form has for one of the searched text: `%E6%9D%8E` for `李`. */
const MAX_ESCAPE_LENGTH = 9;
/** Max bytes of a file for one request. Reads grow to it, so that an early match costs little. */
const MAX_READ_BYTES = 8 * PART_BYTES;
/** bytes from which an encoding is detected */
const SAMPLE_BYTES = 64 * 1024;

const explainGuess = (encoding: string): Gap =>
  gap(text("Some text is not Unicode, and was read as {0}. Name its encoding in a decode rule.", encoding));

export interface Chunk {
  readonly bytes: Uint8Array;
  /** see `Part.at` */
  readonly at?: string;
  /** absent at the end */
  readonly next?: (signal: AbortSignal) => Promise<Chunk>;
}

/** The chunk for a part of a document that was already read, with a reader for the following parts. */
export function documentChunk(reading: Reading, { bytes, next: part }: DocumentPart, at?: string): Chunk {
  if (part === undefined) return { bytes, at };
  const { session, node } = reading;
  if (node.tabular && /^\d+$/.test(part))
    return { bytes, at, next: (signal) => readFileChunks(reading, Number(part), signal) };
  const range = { offset: 0, length: PART_BYTES, decoded: true };
  return {
    bytes,
    at,
    next: async (signal) => documentChunk(reading, await session.read({ ...node.address, part }, range, signal), part),
  };
}

/** Reads several parts with one request. Each stays a chunk, since a hit opens the part that has it. */
async function readFileChunks(reading: Reading, offset: number, signal: AbortSignal): Promise<Chunk> {
  const { session, node } = reading;
  const length = Math.max(PART_BYTES, Math.min(offset, MAX_READ_BYTES));
  const read = await session.read({ ...node.address, part: `${offset}` }, { offset: 0, length, decoded: true }, signal);
  const cut = (from: number): Chunk => {
    const [to, at] = [from + PART_BYTES, `${offset + from}`];
    const bytes = read.bytes.subarray(from, to);
    return to < read.bytes.length
      ? { bytes, at, next: async () => cut(to) }
      : documentChunk(reading, { ...read, bytes }, at);
  };
  return cut(0);
}

/**
 * Reads a text of any size. From the first chunk that is not UTF-8, it is read in the detected encoding too: one stray
 * byte must not hide the UTF-8 around it.
 * @param sought the searched text, which may span several parts
 * @param encoding set if it is known from a rule or a byte order mark
 */
export function readText(first: Chunk, sought = "", encoding?: string): Part {
  const overlap = Math.max(MIN_OVERLAP, MAX_ESCAPE_LENGTH * sought.length);
  const streams = [new TextStream(encoding ?? "utf-8", overlap)];
  /** the last bytes of the previous chunk, if they may be the beginning of a character */
  let rest: Uint8Array = new Uint8Array();
  let guessed: string | undefined;
  const read = (chunk: Chunk): Part => {
    const { bytes, at, next } = chunk;
    const all = rest.length ? Buffer.concat([rest, bytes]) : bytes;
    const whole = next ? all.subarray(0, withoutCutCharacter(all)) : all;
    const isValid = encoding === undefined && guessed === undefined;
    if (isValid && !isUtf8(whole)) {
      const readGuessed = async () => {
        guessed = await guessLegacyEncoding(whole);
        if (guessed !== "utf-8") streams.unshift(new TextStream(guessed, overlap, streams[0]?.tail));
        // ASCII is the same in every guess.
        return { ...read(chunk), gaps: /\P{ASCII}/u.test(sought) ? [explainGuess(guessed)] : [] };
      };
      return { contents: [], bytes: 0, at, next: readGuessed };
    }
    rest = all.subarray(whole.length);
    return {
      contents: streams.map(
        (stream) => (isValid && stream.pushUtf8(toBuffer(whole))) || textPartContent(stream.push(whole)),
      ),
      bytes: bytes.length,
      at,
      next: next && (async (signal) => read(await next(signal))),
    };
  };
  return read(first);
}

function guessLegacyEncoding(bytes: Uint8Array): Promise<string> {
  const firstOther = bytes.findIndex((byte) => byte >= 0x80);
  const start = Math.max(0, firstOther - SAMPLE_BYTES / 2);
  return guessEncoding(bytes.subarray(start, start + SAMPLE_BYTES));
}

class TextStream {
  private readonly decoder: TextDecoder;

  constructor(
    encoding: string,
    private readonly overlap: number,
    public tail = "",
  ) {
    this.decoder = new TextDecoder(encoding);
  }

  /** Takes valid UTF-8 without decoding it. Undefined if it is short, or may begin with a byte order mark. */
  pushUtf8(bytes: Buffer): Content | undefined {
    // UTF-8 of this size has more characters than the overlap.
    const seamBytes = 3 * this.overlap + 3;
    if (!this.tail || bytes.length < seamBytes) return undefined;
    const content = new Utf8Part(Buffer.from(this.tail), bytes, seamBytes);
    this.tail = bytes.toString("utf8", bytes.length - seamBytes).slice(-this.overlap);
    return content;
  }

  push(bytes: Uint8Array): string {
    const content = this.tail + this.decoder.decode(bytes, { stream: true });
    this.tail = content.slice(-this.overlap);
    return content;
  }
}

/** A part that is decoded only if it may have the searched text. */
class Utf8Part implements Content {
  readonly isPart = true;
  private joined: Buffer | undefined;
  private decoded: string | undefined;

  constructor(
    private readonly overlap: Buffer,
    private readonly own: Buffer,
    private readonly seamBytes: number,
  ) {}

  get bytes(): Buffer {
    this.joined ??= Buffer.concat([this.overlap, this.own]);
    return this.joined;
  }

  get text(): string {
    this.decoded ??= this.bytes.toString();
    return this.decoded;
  }

  lacksText({ text: wanted, literal }: SearchFilter): boolean {
    if (!wanted || !literal) return false;
    // The literal does not cover these forms.
    const others = ["\\u", ...listIdEncodings(wanted).map(({ bytes }) => bytes)];
    const seam = Buffer.concat([this.overlap, this.own.subarray(0, this.seamBytes)]);
    return [seam, this.own].every((bytes) => literal.next(bytes, 0) < 0 && !others.some((one) => bytes.includes(one)));
  }

  async decode() {
    return { value: this.text };
  }
}
