import assert from "node:assert/strict";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { exactInteger } from "../../src/core/values/decoded";
import { Reader } from "../../src/decoders/reader";

describe("the reader of bytes", () => {
  it("reads the varints of Protobuf's writer around every power of two", () => {
    for (let power = 0n; power <= 64n; power++)
      for (const near of [-2n, -1n, 0n, 1n, 0x1234_5678n])
        for (const value of [2n ** power + near, -(2n ** power) - near]) {
          const [unsigned, signed] = [BigInt.asUintN(64, value), BigInt.asIntN(64, value)];
          const reader = new Reader(new BinaryWriter().uint64(unsigned).sint64(signed).finish());
          assert.deepEqual([reader.varint(), reader.zigzag()], [unsigned, signed].map(exactInteger));
        }
  });

  it("keeps a byte order mark and a replacement character, and returns invalid UTF-8 as bytes", () => {
    for (const text of ["", "paid", "\ufeff上海", "a longer text with \ufffd", "é".repeat(40_000)]) {
      const bytes = new Uint8Array(Buffer.from(`${text}é`));
      assert.equal(new Reader(bytes).text(bytes.length - 2), text);
      assert.deepEqual(new Reader(bytes).text(bytes.length - 1), bytes.subarray(0, -1));
    }
  });
});
