import assert from "node:assert/strict";
import { advanceCrc, crc32c, crcTables } from "../../../src/core/binary/crc32";

describe("CRC-32C", () => {
  it("has the standard check value", () => {
    assert.equal(crc32c(Buffer.from("123456789")), 0xe3069283);
  });

  it("is the same in WebAssembly and in JavaScript, at any length and alignment", () => {
    const tables = crcTables("CRC32C");
    const all = Uint8Array.from({ length: 100_000 }, (_, at) => Math.imul(at * at, 0x9e3779b1) >>> 24);
    for (const around of [512, 32_768, 65_536, 99_000])
      for (let length = around - 17; length <= around + 17; length++) {
        const bytes = all.subarray(length % 7, (length % 7) + length);
        assert.equal(crc32c(bytes), ~advanceCrc(tables, -1, bytes, 0, length) >>> 0, `${length} bytes`);
      }
  });
});
