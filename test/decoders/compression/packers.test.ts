import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { compress as lz4 } from "lz4js";
import { compress as snappy } from "snappyjs";
import { Budget, DecodeError, LimitError } from "../../../src/decoders/budget";
import { decompress } from "../../../src/decoders/compression/decompress";
import type { Compression } from "../../../src/decoders/format-names";
import { content, SEEDED } from "./arbitraries";

const LIMIT = 1024 * 1024;
const unpacked = (name: Compression, packed: Uint8Array, limit = LIMIT): Buffer =>
  Buffer.from(decompress(name, packed, new Budget({ unpacked: limit })));

const PACKERS: Readonly<Partial<Record<Compression, (bytes: Uint8Array) => Uint8Array>>> = {
  gzip: gzipSync,
  snappy: (bytes) => snappy(Uint8Array.from(bytes)),
  lz4: (bytes) => lz4(bytes),
};

const ZEROS_OF_ZSTD = Buffer.from(
  "28b52ffd04585400001000000100fbff39c0020200100002001000020010000200100002001000020010000200100002" +
    "001000020010000200100002001000020010000200100002001000032404000ec974d7",
  "hex",
);

describe("what was packed by a library", () => {
  for (const [name, pack] of Object.entries(PACKERS) as [Compression, (bytes: Uint8Array) => Uint8Array][]) {
    it(`is unpacked, whatever it is: ${name}`, async () => {
      await fc.assert(
        fc.property(content, (bytes) => assert.ok(unpacked(name, pack(bytes)).equals(bytes))),
        SEEDED,
      );
    });

    it(`may be as large as is allowed, and not a byte larger: ${name}`, () => {
      assert.equal(unpacked(name, pack(new Uint8Array(LIMIT))).length, LIMIT);
      assert.throws(() => unpacked(name, pack(new Uint8Array(LIMIT + 1))), LimitError);
    });
  }

  it("may be as large as is allowed, and no larger: zstd", () => {
    assert.equal(unpacked("zstd", ZEROS_OF_ZSTD, 2_000_000).length, 2_000_000);
    assert.throws(() => unpacked("zstd", ZEROS_OF_ZSTD), LimitError);
  });

  it("sets aside no memory for what a header claims", () => {
    // A window of 2 GB, and a content of 4 GB
    for (const claim of ["28b52ffd00a8000000", "28b52ffda0ffffffff000000"])
      assert.throws(() => unpacked("zstd", Buffer.from(claim, "hex")), LimitError);
    // A literal whose length is all ones: a decoder that counts in 32 bits goes back for ever.
    assert.throws(() => unpacked("snappy", Buffer.from("05fcfaffffff6162636465", "hex")), DecodeError);
  });
});
