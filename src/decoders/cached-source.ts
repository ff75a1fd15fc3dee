import { DecodeError } from "./budget";
import type { ByteSource } from "./table";

interface Piece {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Each read searches the pieces, so their number is bounded as well as their size. */
const MAX_PIECES = 256;

/** Keeps what was read last: who needs more of a place, or the rows behind the last ones, asks only for what is new. */
export function cachedSource(source: ByteSource, maxBytes = 32 * 1024 * 1024): ByteSource {
  // the one that was needed last at the end
  let pieces: readonly Piece[] = [];
  const keep = (piece: Piece, instead?: Piece): void => {
    if (piece.bytes.length > maxBytes) return;
    let left = maxBytes;
    const others = pieces.filter((other) => other !== piece && other !== instead);
    pieces = [...others, piece]
      .slice(-MAX_PIECES)
      .reverse()
      .filter(({ bytes }) => {
        left -= bytes.length;
        return left >= 0;
      });
    pieces = [...pieces].reverse();
  };
  return {
    size: source.size,
    read: async (offset, length, signal) => {
      const known = pieces
        .filter((piece) => piece.offset <= offset && offset < pieceEnd(piece))
        .reduce(
          (best: Piece | undefined, piece) => (best && pieceEnd(best) >= pieceEnd(piece) ? best : piece),
          undefined,
        );
      const end = Math.min(offset + length, source.size);
      if (offset >= end) return new Uint8Array();
      if (!known) {
        const bytes = await source.read(offset, end - offset, signal);
        keep({ offset, bytes });
        return bytes;
      }
      const from = offset - known.offset;
      const there = pieceEnd(known);
      if (end <= there) {
        keep(known);
        return known.bytes.subarray(from, end - known.offset);
      }
      const more = await source.read(there, end - there, signal).catch((error: unknown) => {
        // Damage further on: who reads from there is told.
        if (error instanceof DecodeError) return new Uint8Array();
        throw error;
      });
      // What was read on and on from front to back is not copied again and again.
      const begin = from * 2 < known.bytes.length ? 0 : from;
      const bytes = new Uint8Array(known.bytes.length - begin + more.length);
      bytes.set(known.bytes.subarray(begin));
      bytes.set(more, known.bytes.length - begin);
      keep({ offset: known.offset + begin, bytes }, begin === 0 ? known : undefined);
      return bytes.subarray(from - begin);
    },
  };
}

const pieceEnd = ({ offset, bytes }: Piece): number => offset + bytes.length;
