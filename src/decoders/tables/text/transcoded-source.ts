import { decodeBytes } from "../../../core/bytes";
import { TimeSlice } from "../../../core/deadline";
import { DecodeError } from "../../budget";
import type { ByteSource } from "../../table";
import { decodeText } from "../../values/text";

const CHUNK_BYTES = 256 * 1024;

/**
 * Text of any size as UTF-8. Remembers where each chunk starts in both encodings, so that going back is cheap.
 * @param letters Gets the code units beyond ASCII.
 */
export function transcodedSource(source: ByteSource, encoding: string, letters?: Set<number>): ByteSource {
  const start = { input: 0, output: 0 };
  const chunks = [start];
  return {
    size: Number.POSITIVE_INFINITY,
    read: async (offset, length, signal) => {
      const parts: Uint8Array[] = [];
      const slice = new TimeSlice();
      let { input, output } = chunks.findLast((chunk) => chunk.output <= offset) ?? start;
      while (output < offset + length) {
        if (slice.isOver) await slice.next(signal);
        const bytes = await source.read(input, CHUNK_BYTES, signal).catch((error: unknown) => {
          // The text before damage is returned; a read that starts at the damage fails.
          if (error instanceof DecodeError && output > offset) return new Uint8Array();
          throw error;
        });
        if (bytes.length === 0) break;
        const end = bytes.length < CHUNK_BYTES ? bytes.length : lastBoundary(bytes, encoding);
        const decoded = decode(bytes.subarray(0, end), encoding);
        if (letters && input === chunks.at(-1)?.input) collectLetters(decoded, letters);
        const converted = Buffer.from(decoded);
        parts.push(converted.subarray(Math.max(0, offset - output), offset + length - output));
        input += end;
        output += converted.length;
        if (input > (chunks.at(-1)?.input ?? 0)) chunks.push({ input, output });
      }
      return Buffer.concat(parts);
    },
  };
}

function collectLetters(decoded: string, letters: Set<number>): void {
  for (let at = 0; at < decoded.length; at++) if (decoded.charCodeAt(at) >= 0x80) letters.add(decoded.charCodeAt(at));
}

/** An offset near the end of a full chunk at which no character is cut. */
function lastBoundary(bytes: Uint8Array, encoding: string): number {
  if (encoding.startsWith("utf-32")) return bytes.length;
  if (encoding.startsWith("utf-16")) {
    const isHighSurrogate = ((bytes.at(encoding === "utf-16le" ? -1 : -2) ?? 0) & 0xfc) === 0xd8;
    return bytes.length - (isHighSurrogate ? 2 : 0);
  }
  // No multi-byte character contains a byte below "0".
  return bytes.findLastIndex((byte) => byte < 0x30) + 1 || bytes.length;
}

function decode(bytes: Uint8Array, encoding: string): string {
  if (encoding.startsWith("utf-32")) return decodeText(bytes, encoding);
  return decodeBytes(bytes, encoding, { ignoreBOM: true });
}
