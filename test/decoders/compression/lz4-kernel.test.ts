import assert from "node:assert/strict";
import * as fc from "fast-check";
import { compress } from "lz4js";
import { Budget, isDamage } from "../../../src/decoders/budget";
import { lz4Block } from "../../../src/decoders/compression/lz4";
import { addSequences } from "../../../src/decoders/compression/lz4-block";
import { decompressWholeBlock } from "../../../src/decoders/compression/lz4-kernel";
import { Output } from "../../../src/decoders/compression/output";
import { content, SEEDED } from "./arbitraries";

/** The only block of a frame, between the header and the end mark. The zeros make every content compressible. */
const toBlock = (bytes: Uint8Array): Uint8Array => compress(Buffer.concat([bytes, Buffer.alloc(300)])).slice(11, -4);

function decompressInJavaScript(block: Uint8Array): Uint8Array | undefined {
  const output = new Output(new Budget());
  try {
    addSequences(block, output, 0, 0);
    return output.take();
  } catch (error) {
    if (!isDamage(error)) throw error;
    return undefined;
  }
}

describe("LZ4 in WebAssembly", () => {
  it("decompresses what a library has compressed", async () => {
    const property = fc.property(content, (bytes) => {
      assert.deepEqual(decompressWholeBlock(toBlock(bytes))?.slice(0, -300), bytes);
    });
    await fc.assert(property, SEEDED);
  });

  it("accepts and rejects the same changed or truncated blocks as JavaScript", async () => {
    const changes = fc.array(fc.tuple(fc.nat(), fc.oneof(fc.nat(255), fc.constantFrom(0, 255))), { maxLength: 3 });
    const property = fc.property(content, changes, fc.option(fc.nat(), { freq: 2 }), (bytes, changed, cut) => {
      const whole = toBlock(bytes);
      for (const [at, byte] of changed) whole[at % whole.length] = byte;
      const block = cut === null ? whole : whole.subarray(0, cut % whole.length);
      assert.deepEqual(decompressWholeBlock(block), decompressInJavaScript(block));
    });
    await fc.assert(property, { ...SEEDED, numRuns: SEEDED.numRuns * 5 });
  });

  it("leaves a block to JavaScript if the output exceeds its memory", () => {
    // One literal, a match that repeats it, and no literals at the end.
    const block = Uint8Array.from([0x1f, 7, 1, 0, ...Array(20_000).fill(255), 0, 0]);
    assert.equal(decompressWholeBlock(block), undefined);
    assert.ok(Buffer.alloc(20 + 20_000 * 255, 7).equals(lz4Block(block, new Budget())));
  });
});
