// @needs nothing @gate

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Budget, DecodeError, LimitError } from "../../../src/decoders/budget";
import { decompress } from "../../../src/decoders/compression/decompress";
import { cutLz4Block } from "../../../src/decoders/compression/lz4";
import { cutSnappyBlock } from "../../../src/decoders/compression/snappy";
import { cutBrotli, cutGzip } from "../../../src/decoders/compression/zlib";
import { cutZstd } from "../../../src/decoders/compression/zstd";
import { COMPRESSION_NAMES, type Compression, isCompression } from "../../../src/decoders/format-names";
import { survives } from "../spoiled";

const { text, packed } = JSON.parse(readFileSync("test/decoders/vectors/packed.json", "utf8")) as {
  readonly text: string;
  readonly packed: Readonly<Record<string, string>>;
};
const vectors = Object.entries(packed).map(([name, base64]): [string, Compression, Uint8Array] => {
  const [compression = ""] = name.split("/");
  assert.ok(isCompression(compression));
  return [name, compression, Buffer.from(base64, "base64")];
});

describe("compression", () => {
  it("is tested in every form", () => {
    assert.deepEqual([...new Set(vectors.map(([, compression]) => compression))].sort(), [...COMPRESSION_NAMES].sort());
  });

  for (const [name, compression, bytes] of vectors) {
    it(`${name}: gives the text that its writer has packed, and counts it`, () => {
      const budget = new Budget({ unpacked: 100_000 });
      assert.equal(Buffer.from(decompress(compression, bytes, budget)).toString(), text);
      assert.equal(budget.room, 100_000 - Buffer.byteLength(text));
    });

    it(`${name}: stops where more comes out than is allowed`, () => {
      const budget = new Budget({ unpacked: Buffer.byteLength(text) - 1 });
      assert.throws(() => decompress(compression, bytes, budget), LimitError);
    });

    it(`${name}: damage fails in an orderly way`, () => {
      const unpacked = 1024 * 1024;
      survives(bytes, (input) => decompress(compression, input, new Budget({ unpacked })), 4);
    });

    // A raw block of LZ4 does not say where it ends.
    if (name === "lz4/block") continue;

    it(`${name}: what is cut in the middle fails`, () => {
      const cut = bytes.subarray(0, Math.floor(bytes.length / 2));
      assert.throws(() => decompress(compression, cut, new Budget()), DecodeError);
    });
  }

  it("gives what the beginning of packed bytes stands for", () => {
    const cuts = {
      gzip: cutGzip,
      brotli: cutBrotli,
      zstd: cutZstd,
      "lz4/block": cutLz4Block,
      snappy: cutSnappyBlock,
    };
    for (const [name, cut] of Object.entries(cuts)) {
      const bytes = Buffer.from(packed[name] ?? "", "base64");
      let shown = 0;
      for (let length = 0; length <= bytes.length; length++) {
        const beginning = Buffer.from(cut(bytes.subarray(0, length), new Budget()));
        assert.equal(
          Buffer.compare(beginning, Buffer.from(text).subarray(0, beginning.length)),
          0,
          `${name} ${length}`,
        );
        if (beginning.length > 0) shown++;
      }
      assert.ok(shown > (name === "zstd" ? 0 : 10), `${name} ${shown}`);
    }
  });
});
