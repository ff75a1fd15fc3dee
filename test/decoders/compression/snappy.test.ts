import assert from "node:assert/strict";
import * as fc from "fast-check";
import { compress } from "snappyjs";
import { Budget, DecodeError, doesNotFit, endsEarly } from "../../../src/decoders/budget";
import { cutSnappyBlock, snappyBlock } from "../../../src/decoders/compression/snappy";
import { content, SEEDED } from "./arbitraries";

const read = (block: Uint8Array) => snappyBlock(block, new Budget());

describe("a Snappy block", () => {
  it("is rejected when truncated, while its beginning stays readable", async () => {
    await fc.assert(
      fc.property(content, fc.nat(), (bytes, position) => {
        const block = compress(bytes);
        const cut = block.subarray(0, position % block.length);
        // Leaves the missing bytes in WebAssembly memory, where a read beyond the input would find them.
        assert.deepEqual(read(block), bytes);
        assert.throws(() => read(cut), endsEarly(cut.length));
        const prefix = cutSnappyBlock(cut, new Budget());
        assert.deepEqual(prefix, bytes.subarray(0, prefix.length));
      }),
      SEEDED,
    );
  });

  it("is rejected when damaged, or read alike by both decoders, and does not affect the next block", async () => {
    await fc.assert(
      fc.property(content, fc.nat(), fc.uint8Array({ minLength: 1, maxLength: 5 }), (bytes, position, noise) => {
        const block = compress(bytes);
        const damaged = block.map((byte, at) => noise[at - (position % block.length)] ?? byte);
        try {
          assert.deepEqual(read(damaged), cutSnappyBlock(damaged, new Budget()));
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
        }
        assert.deepEqual(read(block), bytes);
      }),
      SEEDED,
    );
  });

  it("cannot copy from outside its own output", () => {
    // 65 bytes: the literal "a", then a copy of 64 bytes from a distance of 0, 2, 2³¹ or 2³² - 1
    for (const copy of ["fe0000", "fe0200", "ff00000080", "ffffffffff"])
      assert.throws(() => read(Buffer.from(`410061${copy}`, "hex")), doesNotFit(3));
  });

  it("rejects literal lengths that overflow 32 bits", () => {
    for (const length of ["faffffff", "feffffff", "ffffff7f", "00000080"])
      assert.throws(() => read(Buffer.from(`410061fc${length}fe0100`, "hex")), DecodeError);
  });

  it("must hold exactly the size that it declares", () => {
    assert.equal(read(Buffer.from("410061fe0100", "hex")).length, 65);
    for (const block of ["400061fe0100", "420061fe0100", "410061fe010000", "410061fe0100fe", "ffffffff0f0061"])
      assert.throws(() => read(Buffer.from(block, "hex")), DecodeError, block);
  });

  it("may be larger than the shared WebAssembly memory", () => {
    const bytes = Buffer.alloc(5 * 1024 * 1024, "order 42 paid");
    assert.ok(bytes.equals(read(compress(bytes))));
  });
});
