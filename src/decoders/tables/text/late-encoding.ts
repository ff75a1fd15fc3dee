import { isAscii } from "node:buffer";
import type { ByteSource } from "../../table";

/** The ASCII before the first other byte that is part of the sample, since a guess needs whole words. */
const CONTEXT_BYTES = 256;

/** The encoding of a file, and its text as UTF-8 unless it is stored so. */
export interface Decoding {
  readonly encoding: string;
  readonly transcoded?: ByteSource;
}

/**
 * Chooses the encoding of a file that begins with ASCII, when a read meets the first other byte. ASCII is the same in
 * all candidates, so earlier rows and offsets stay valid. No read may skip bytes that were never read.
 */
export class LateEncoding {
  /** Undefined while all bytes were ASCII. */
  decoding: Decoding | undefined;

  /** @param choose Decides by a sample that begins at this offset. */
  constructor(private readonly choose: (offset: number, signal: AbortSignal) => Promise<Decoding>) {}

  watch(stored: ByteSource): ByteSource {
    return {
      // As UTF-8, the text may be longer.
      size: Number.POSITIVE_INFINITY,
      read: async (offset, length, signal, spare) => {
        const transcoded = this.decoding?.transcoded;
        if (transcoded) return transcoded.read(offset, length, signal);
        if (offset >= stored.size) return new Uint8Array();
        const bytes = await stored.read(offset, Math.min(length, stored.size - offset), signal, spare);
        if (!this.decoding) {
          if (isAscii(bytes)) return bytes;
          const first = offset + bytes.findIndex((byte) => byte >= 0x80);
          const chosen = await this.choose(Math.max(0, first - CONTEXT_BYTES), signal);
          // A concurrent read may have chosen meanwhile.
          this.decoding ??= chosen;
        }
        return this.decoding.transcoded?.read(offset, length, signal) ?? bytes;
      },
    };
  }
}
