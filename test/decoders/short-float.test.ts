import assert from "node:assert/strict";
import { shortFloat } from "../../src/decoders/short-float";

describe("numbers of 32 bits", () => {
  it("have the digits that their writer gave them, and are the same number", () => {
    for (const written of [0.1, -19.99, 16777.217, 1.5, 3.4028234663852886e38, 1e-10, 0, Infinity])
      assert.equal(shortFloat(Math.fround(written)), written);
    assert.ok(Object.is(shortFloat(-0), -0) && Number.isNaN(shortFloat(Number.NaN)));
    for (let bits = 1; bits < 0x7f80_0000; bits += 1_234_567) {
      const value = new Float32Array(Uint32Array.of(bits).buffer)[0] ?? 0;
      const short = shortFloat(value);
      assert.equal(Math.fround(short), value);
      assert.equal(shortFloat(short), short);
    }
  });

  it("are rounded as toPrecision rounds them", () => {
    for (let bits = 0x3000_0000; bits < 0x4b00_0000; bits += 0x3000 + (bits % 7)) {
      const value = -(new Float32Array(Uint32Array.of(bits).buffer)[0] ?? 0);
      const rounded = [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits)));
      assert.equal(
        shortFloat(value),
        rounded.find((short) => Math.fround(short) === value),
      );
    }
  });
});
