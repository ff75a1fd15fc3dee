// @needs nothing @gate

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { isComplete } from "../../../src/core/coverage";
import { Budget, DecodeError, TruncatedError } from "../../../src/decoders/budget";
import { decompress } from "../../../src/decoders/compression/decompress";
import { unlz4Batch } from "../../../src/decoders/compression/lz4";
import { readWhole } from "../../../src/decoders/compression/read-whole";
import { decompressedSource } from "../../../src/decoders/compression/stream";
import { decompressAvailable } from "../../../src/decoders/compression/truncated";
import { XxHash32, xxHash32 } from "../../../src/decoders/compression/xxhash32";
import { isCompression } from "../../../src/decoders/format-names";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource } from "../../../src/decoders/table";
import { tableBytes } from "../tables/files";

const { signal } = new AbortController();
const { text, packed } = JSON.parse(readFileSync("test/decoders/vectors/packed.json", "utf8")) as {
  readonly text: string;
  readonly packed: Readonly<Record<string, string>>;
};
const vector = (name: string) => Buffer.from(packed[name] ?? "", "base64");
const plain = Buffer.from(text);

function codecOf(name: string) {
  const [codec = ""] = name.split("/");
  assert.ok(isCompression(codec));
  return codec;
}

const streamed = (name: string, bytes: Uint8Array) => decompressedSource(bytesSource(bytes), codecOf(name));
const rowsOf = async (bytes: Uint8Array) => (await openTable(bytesSource(bytes), "", signal)).rows(0, 10_000, signal);

describe("checksums", () => {
  for (const name of ["gzip", "zlib", "zstd/stream", "lz4/linked", "lz4/java", "snappy/framed", "bzip2/small"])
    it(`let no flipped bit give wrong bytes: ${name}`, () => {
      for (let at = 0; at < vector(name).length; at += 11) {
        const bytes = vector(name);
        bytes[at] = (bytes[at] ?? 0) ^ (1 << (at % 8));
        try {
          assert.ok(plain.equals(decompress(codecOf(name), bytes, new Budget())), `byte ${at}`);
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
        }
      }
    });

  it("cover the content of an LZ4 frame, except in a Kafka batch", () => {
    const bytes = vector("lz4/linked");
    bytes.fill(0, bytes.length - 4);
    assert.throws(() => decompress("lz4", bytes, new Budget()), /checksum/);
    assert.ok(plain.equals(unlz4Batch(bytes, new Budget())));
  });

  it("do not depend on where LZ4 blocks end", () => {
    for (let at = 0; at < 40; at++)
      assert.equal(new XxHash32().update(plain.subarray(0, at)).update(plain.subarray(at)).digest(), xxHash32(plain));
  });

  it("cover Snappy blocks in Avro", async () => {
    const bytes = tableBytes("snappy.avro").fill(0, -20, -16);
    assert.match(JSON.stringify((await rowsOf(bytes)).coverage), /checksum/);
  });
});

describe("truncated data", () => {
  const framed = ["lz4", "lz4/linked", "lz4/hadoop", "lz4/java", "snappy/framed", "snappy/hadoop", "snappy/xerial"];
  for (const name of [
    "gzip",
    "zlib",
    "deflate",
    "deflate/hadoop",
    "brotli",
    "zstd/two",
    "bzip2/two",
    "snappy",
    ...framed,
  ])
    it(`gives what precedes the cut, and names the cut: ${name}`, async () => {
      for (const missing of [1, 9]) {
        const cut = vector(name).subarray(0, -missing);
        const source = streamed(name, cut);
        const [read, value] = [
          await source.read(0, 1e6, signal),
          decompressAvailable(codecOf(name), cut, new Budget()),
        ];
        for (const bytes of [read, value.bytes])
          assert.ok(bytes.length > 1_000 && plain.subarray(0, bytes.length).equals(bytes), `${bytes.length} bytes`);
        assert.ok(value.cut instanceof TruncatedError);
        await assert.rejects(source.read(read.length, 1, signal), /truncated/);
      }
    });
});

describe("a large compressed file", () => {
  for (const name of ["lz4/linked", "lz4/hadoop", "lz4/java", "snappy/framed", "snappy/hadoop", "snappy/xerial"])
    it(`is read across the ends of its requests: ${name}`, async () => {
      const repeated = (bytes: Buffer) => Buffer.alloc(bytes.length * 300, bytes);
      assert.ok(repeated(plain).equals(await readWhole(streamed(name, repeated(vector(name))), 1e7, signal)));
    });

  it("is read whole up to a limit, which the refusal states", async () => {
    const content = Buffer.alloc(9 * 2 ** 20, plain);
    const source = streamed("gzip", gzipSync(content, { level: 1 }));
    assert.ok(content.equals(await readWhole(source, content.length, signal)));
    await assert.rejects(readWhole(source, 1_000_000, signal), /limit of.*1000000/);
  });

  for (const name of ["null.avro", "none-DefaultCodec.seq", "block-GzipCodec.seq"])
    it(`ends where its table does: ${name}`, async () => {
      const { end, coverage } = await rowsOf(gzipSync(tableBytes(name)));
      assert.deepEqual([end, isComplete(coverage)], [true, true]);
      assert.equal(isComplete((await rowsOf(gzipSync(tableBytes(name).subarray(0, -3)))).coverage), false);
    });
});
