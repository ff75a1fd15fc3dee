// @needs nothing @gate

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import zlib from "node:zlib";
import * as fc from "fast-check";
import { coverageWarning } from "../../../src/core/coverage";
import { Budget, DecodeError, LimitError } from "../../../src/decoders/budget";
import { decompressedSource } from "../../../src/decoders/compression/stream";
import { cutZstd, unzstd } from "../../../src/decoders/compression/zstd";
import { openTable } from "../../../src/decoders/open-table";
import { type ByteSource, bytesSource } from "../../../src/decoders/table";
import { survives } from "../spoiled";
import { content, SEEDED } from "./arbitraries";

const vectors = JSON.parse(readFileSync("test/decoders/vectors/zstd.json", "utf8")) as Readonly<
  Record<string, { readonly sha256: string; readonly packed: string }>
>;
const sha256 = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");

describe("zstd", () => {
  for (const [name, vector] of Object.entries(vectors)) {
    const packed = Buffer.from(vector.packed, "base64");

    it(`${name}: gives what was packed, as a whole and as a prefix`, () => {
      assert.equal(sha256(unzstd(packed, new Budget())), vector.sha256);
      assert.equal(sha256(cutZstd(packed, new Budget())), vector.sha256);
    });

    it(`${name}: damage fails in an orderly way`, () => {
      const unpacked = 1024 * 1024;
      survives(packed, (input) => cutZstd(input, new Budget({ unpacked })), Object.keys(vectors).length);
    });
  }

  // Other decoders read these for ever, or copy gigabytes to where nothing is.
  const CRAFTED = {
    "weights of no bits": "KLUv/SAKZQAAAkAACPD///////8P",
    "98,000 sequences in 70 bytes":
      "KLUv/SBu7QEAxAJ7ImlkIjowLCJuYW1lIjoib3JkZXItMCIsImFtb3VuASI6MH0KMTcxIjE0ff8AwFDQDxAGDAH9Fg3qCQ==",
  };
  for (const [name, base64] of Object.entries(CRAFTED))
    it(`refuses ${name}`, () => {
      const frame = Buffer.from(base64, "base64");
      assert.throws(() => unzstd(frame, new Budget()), DecodeError);
      assert.equal(cutZstd(frame, new Budget()).length, 0);
    });
});

const { signal } = new AbortController();
const { ZSTD_c_checksumFlag, ZSTD_c_contentSizeFlag } = zlib.constants;

const dataFrame = fc.tuple(content, fc.nat(1), fc.nat(1)).map(([plain, checksum, size]) => ({
  plain,
  frame: zlib.zstdCompressSync(plain, { params: { [ZSTD_c_checksumFlag]: checksum, [ZSTD_c_contentSizeFlag]: size } }),
}));
const skippableFrame = fc.tuple(fc.nat(15), fc.uint8Array()).map(([variant, data]) => ({
  plain: new Uint8Array(),
  frame: Buffer.from([0x50 + variant, 0x2a, 0x4d, 0x18, data.length, 0, 0, 0, ...data]),
}));
const anyFrame = fc.oneof({ weight: 3, arbitrary: dataFrame }, skippableFrame);
const anyFile = fc.array(anyFrame, { minLength: 1, maxLength: 4 }).map((frames) => ({
  plain: Buffer.concat(frames.map(({ plain }) => plain)),
  file: Buffer.concat(frames.map(({ frame }) => frame)),
}));
const chunkSize = fc.integer({ min: 1, max: 1000 });

/** Streams `file` in small chunks, so that headers span chunk boundaries. */
const streamed = (file: Uint8Array, size: number): ByteSource =>
  decompressedSource({ size: file.length, read: async (offset) => file.subarray(offset, offset + size) }, "zstd");

describe("zstd data of several frames", () => {
  it("is read completely, from a buffer and from a stream", () =>
    fc.assert(
      fc.property(anyFile, chunkSize, async ({ plain, file }, size) => {
        assert.ok(plain.equals(unzstd(file, new Budget({ unpacked: 1e6 }))));
        const source = streamed(file, size);
        assert.ok(plain.equals(await source.read(0, 1e6, signal)));
        assert.equal((await source.read(plain.length, 1, signal)).length, 0);
      }),
      SEEDED,
    ));

  it("gives the complete frames and then an error if the last one is truncated", () =>
    fc.assert(
      fc.property(anyFile, anyFrame, fc.nat(), chunkSize, async ({ plain, file }, { frame }, position, size) => {
        const cut = Buffer.concat([file, frame.subarray(0, 1 + (position % (frame.length - 1)))]);
        assert.throws(() => unzstd(cut, new Budget()), /Unexpected end of data/);
        const source = streamed(cut, size);
        assert.ok(plain.equals(await source.read(0, plain.length, signal)));
        await assert.rejects(source.read(1e6, 1, signal), /Unexpected end of data/);
      }),
      SEEDED,
    ));

  it("is read completely if frames end exactly where the decoder's output buffer does", async () => {
    const frame = zlib.zstdCompressSync(Buffer.alloc(512 * 1024));
    const source = streamed(Buffer.concat([frame, frame, frame]), 1000);
    assert.equal((await source.read(0, 1e7, signal)).length, 3 * 512 * 1024);
  });

  it("reports trailing bytes and a wrong checksum", async () => {
    const frame = zlib.zstdCompressSync("order", { params: { [ZSTD_c_checksumFlag]: 1 } });
    for (const tail of [Buffer.from("trailing"), Buffer.from(frame).fill(0, frame.length - 4)]) {
      const file = Buffer.concat([frame, tail]);
      assert.throws(() => unzstd(file, new Budget()), { name: "DecodeError", at: frame.length });
      const source = streamed(file, 1000);
      assert.equal(Buffer.from(await source.read(0, 100, signal)).toString(), "order");
      await assert.rejects(source.read(5, 1, signal), DecodeError);
    }
  });

  it("shows all rows of a table, and no total for a truncated one", async () => {
    const frame = zlib.zstdCompressSync(Array.from({ length: 40_000 }, (_, id) => `{"id":${id}}\n`).join(""));
    const file = Buffer.concat([frame, frame]);
    const whole = await openTable(bytesSource(file), "orders.jsonl.zst", signal);
    assert.equal((await whole.rows(79_990, 100, signal)).rows.length, 10);
    assert.equal(whole.total, 80_000);

    const cut = await openTable(bytesSource(file.subarray(0, frame.length + 20)), "orders.jsonl.zst", signal);
    const { rows, coverage } = await cut.rows(39_990, 100, signal);
    const problem = coverageWarning(coverage);
    assert.equal(rows.length, 10);
    assert.match(JSON.stringify(problem), /Unexpected end of data/);
    assert.equal(cut.total, undefined);
  });
});

describe("the beginning of a zstd frame", () => {
  it("is limited by its output and its window, not by the size of the whole frame", () => {
    const frame = zlib.zstdCompressSync(Buffer.alloc(16 * 1024 * 1024));
    const read = (bytes: Uint8Array) => cutZstd(bytes, new Budget({ unpacked: 1024 * 1024 }));
    assert.ok(read(frame.subarray(0, 30)).length >= 128 * 1024);
    assert.throws(() => read(frame.subarray(0, -1)), LimitError);
    // A window of 2 GB
    assert.throws(() => read(Buffer.from("28b52ffd00a8000000", "hex")), LimitError);
  });
});

describe("a runtime without zstd", () => {
  const { zstdDecompressSync } = zlib;
  before(() => Object.assign(zlib, { zstdDecompressSync: undefined }));
  after(() => Object.assign(zlib, { zstdDecompressSync }));

  it("is named as the cause", async () => {
    const frame = zlib.zstdCompressSync("order");
    assert.throws(() => unzstd(frame, new Budget()), /no zstd support/);
    assert.throws(() => cutZstd(frame, new Budget()), /no zstd support/);
    await assert.rejects(streamed(frame, 100).read(0, 1, signal), /no zstd support/);
  });
});
