import assert from "node:assert/strict";
import * as fc from "fast-check";
import { compress } from "snappyjs";
import { Budget, isDamage } from "../../../src/decoders/budget";
import { Output } from "../../../src/decoders/compression/output";
import { addElements } from "../../../src/decoders/compression/snappy";
import { uncompressWholeBlock } from "../../../src/decoders/compression/snappy-kernel";
import { Reader } from "../../../src/decoders/reader";
import { content, SEEDED } from "./arbitraries";

/** Undefined if the block is damaged. */
function attempt(uncompress: () => Uint8Array | undefined): Uint8Array | undefined {
  try {
    return uncompress();
  } catch (error) {
    if (!isDamage(error)) throw error;
    return undefined;
  }
}

function inKernel(block: Uint8Array): Uint8Array | undefined {
  const reader = new Reader(block);
  const size = Number(reader.varint());
  return uncompressWholeBlock(block, reader.at, size);
}

function inJavaScript(block: Uint8Array): Uint8Array | undefined {
  const output = new Output(new Budget());
  addElements(block, output);
  return output.length > 0 ? output.take() : undefined;
}

describe("Snappy in WebAssembly", () => {
  it("accepts and rejects the same whole, changed or truncated blocks as JavaScript", async () => {
    const changes = fc.array(fc.tuple(fc.nat(), fc.oneof(fc.nat(255), fc.constantFrom(0, 252, 255))), { maxLength: 2 });
    const property = fc.property(content, changes, fc.option(fc.nat(), { freq: 2 }), (bytes, changed, cut) => {
      const whole = compress(bytes);
      if (bytes.length > 0) assert.deepEqual(inKernel(whole), bytes);
      for (const [at, byte] of changed) whole[at % whole.length] = byte;
      const block = cut === null ? whole : whole.subarray(0, cut % whole.length);
      assert.deepEqual(
        attempt(() => inKernel(block)),
        attempt(() => inJavaScript(block)),
      );
    });
    await fc.assert(property, { ...SEEDED, numRuns: SEEDED.numRuns * 5 });
  });

  it("repeats a pattern of any length, with a distance of four bytes", () => {
    for (let distance = 1; distance <= 20; distance++)
      for (let length = 1; length <= 64; length++) {
        const pattern = Array.from({ length: distance }, (_, at) => at + 1);
        const copy = [((length - 1) << 2) | 3, distance, 0, 0, 0];
        const block = Uint8Array.from([distance + length, 63 << 2, distance - 1, 0, 0, 0, ...pattern, ...copy]);
        const expected = Uint8Array.from({ length: distance + length }, (_, at) => (at % distance) + 1);
        assert.deepEqual(inKernel(block), expected);
      }
  });
});
