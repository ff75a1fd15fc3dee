import { type Budget, doesNotFit, endsEarly } from "../budget";
import { Reader } from "../reader";
import { Output } from "./output";

/** The 13 bits of a distance, all set: in FastLZ's level 2, two more bytes follow. */
const FAR = 0x1fff;

/**
 * LZF and FastLZ, whose level 1 is the same format. The top three bits of a token are the length of a match, or zero for
 * literals. A block has no header, and does not say where it ends.
 * @param isLevel2 whether lengths and distances may take more bytes
 */
function decompressBlock(block: Uint8Array, budget: Budget, isLevel2: boolean): Uint8Array {
  const reader = new Reader(block);
  const output = new Output(budget, Math.min(block.length * 4, budget.room));
  while (reader.left > 0) {
    const { at } = reader;
    // FastLZ keeps its level in the top bits of the first token.
    const token = reader.uint8() & (isLevel2 && at === 0 ? 31 : 255);
    if (token < 32) {
      if (token >= reader.left) throw endsEarly(block.length);
      output.copy(block, reader.at, token + 1);
      reader.at += token + 1;
      continue;
    }
    let length = (token >> 5) + 2;
    for (let hasMore = token >> 5 === 7; hasMore;) {
      const more = reader.uint8();
      length += more;
      hasMore = isLevel2 && more === 255;
    }
    let distance = ((token & 31) << 8) | reader.uint8();
    if (isLevel2 && distance === FAR) distance += reader.uint16();
    if (!output.repeat(distance + 1, length, 0)) throw doesNotFit(at);
  }
  return output.take();
}

export const unlzf = (block: Uint8Array, budget: Budget): Uint8Array => decompressBlock(block, budget, false);

export const unfastlz = (block: Uint8Array, budget: Budget): Uint8Array =>
  decompressBlock(block, budget, (block[0] ?? 0) >> 5 === 1);
