// @needs nothing @gate

import assert from "node:assert/strict";
import { deflateRawSync } from "node:zlib";
import { coverageWarning } from "../../../src/core/coverage";
import { isFailure } from "../../../src/core/failure";
import { DecodeError } from "../../../src/decoders/budget";
import { bytesSource, type Table } from "../../../src/decoders/table";
import { openAvroFile } from "../../../src/decoders/tables/avro-file";
import { openOrc } from "../../../src/decoders/tables/orc/orc";
import { openSequenceFile } from "../../../src/decoders/tables/sequence-file";
import { countTable } from "../../tables/count-table";
import { spoiled } from "../spoiled";
import { expectedRows, tableBytes, written } from "./files";

const { signal } = new AbortController();

const FILES = {
  orc: { open: openOrc, names: ["uncompressed", "zlib", "snappy", "lz4", "zstd"].map((name) => `${name}.orc`) },
  avro: {
    open: openAvroFile,
    names: ["null", "deflate", "snappy", "zstandard", "bzip2"].map((name) => `${name}.avro`),
  },
  sequence: {
    open: openSequenceFile,
    names: [
      ...["none-DefaultCodec", "record-DefaultCodec", "record-SnappyCodec", "block-DefaultCodec", "block-GzipCodec"],
      ...["block-BZip2Codec", "block-SnappyCodec"],
    ].map((name) => `${name}.seq`),
  },
} as const;

for (const format of ["orc", "avro", "sequence"] as const) {
  const { open, names } = FILES[format];
  const expected = expectedRows[format];

  describe(`a table in a file (${format})`, () => {
    for (const name of names) {
      it(`has the rows that its writer put into ${name}`, async () => {
        const table = await open(bytesSource(tableBytes(name)), signal);
        const all = await table.rows(0, 1_000, signal);
        assert.deepEqual(written(all), expected);
        assert.equal(all.end, true);
      });
    }

    it("gives any part of the rows, forwards and backwards", async () => {
      const table = await open(bytesSource(tableBytes(names[1] ?? "")), signal);
      for (const [first, limit] of [
        [30, 7],
        [37, 3],
        [0, 2],
        [expected.length - 1, 5],
        [expected.length, 5],
      ] as const) {
        const part = await table.rows(first, limit, signal);
        assert.deepEqual(written(part), expected.slice(first, first + limit), `${limit} from ${first}`);
        assert.equal(part.end, first + limit > expected.length, `${limit} from ${first}`);
      }
    });

    it("reads only the columns that are asked for", async () => {
      const table = await open(bytesSource(tableBytes(names[2] ?? "")), signal);
      const part = await table.rows(1, 2, signal, [1, 0]);
      const whole = await table.rows(1, 2, signal);
      assert.deepEqual(
        part.rows,
        whole.rows.map((row) => [row[1], row[0]]),
      );
    });

    it("fails with the reason, and keeps what comes before, where the bytes are cut or changed", async () => {
      for (const name of names)
        for (const bytes of spoiled(tableBytes(name), names.length))
          try {
            const table: Table = await open(bytesSource(bytes), signal);
            const { rows, coverage } = await table.rows(0, 1_000, signal);
            const problem = coverageWarning(coverage);
            assert.ok(rows.length <= 1_000);
            if (problem) assert.ok(rows.length > 0);
          } catch (error) {
            assert.ok(error instanceof DecodeError || isFailure(error), String((error as Error).stack));
          }
    });
  });
}

describe("what pyarrow writes into ORC in its own way", () => {
  it("is read as it reads it: fractions of seconds before 1970, and types without a length", async () => {
    const file =
      "T1JDEQAACgYSBAgEUAAuAADjEudiYwADIV4OFi92ie3iCgwGTAEMACAAACtjXukp/X+lpwwjhJb+DwAkAACrY/4PAT+g9H0w3fqOiwECOABSAADjYuNg" +
      "E2CQ4OYC0YwSUkCaEUgLA2lWIC0qxMLBIMAAJJkEGKSY3X1DAC8AAAoVCgQIBFAACg0IBEoHGLcXIAAwAlAAkgAA42AWqJTi4mAWUJXQUNDRYFHi4+AR" +
      "YmSUYixRYNBgMGBQ4uDghLAMWKxYOFgCGKx4OVi82CW2iyswGDAFMDhM8PNgTGI10gNCAAhMEAEYgIAEIgIADCgaMAaC9AMDT1JDFw==";
    const table = await openOrc(bytesSource(Buffer.from(file, "base64")), signal);
    assert.deepEqual(table.columns[0]?.type, "timestamp");
    assert.deepEqual((await table.rows(0, 9, signal)).rows.flat(), [
      "1969-12-31T23:59:59.999999999",
      "1969-12-31T23:59:58.500",
      "1969-12-31T23:59:59.000001",
      "1970-01-01T00:00:00.000000001",
    ]);
  });
});

describe("large rows of a few packed bytes", () => {
  /** Avro's own, for numbers from 0 on */
  const long = (value: number): Buffer => {
    const low = (value * 2) % 128;
    return value < 64 ? Buffer.of(low) : Buffer.concat([Buffer.of(low | 128), long(Math.floor(value / 64) / 2)]);
  };

  it("come as many at a time as there is room for", async () => {
    const [rows, length] = [100, 1_000_000];
    const texts = Array.from({ length: rows }, () => [long(length), Buffer.alloc(length, "x")]).flat();
    const packed = deflateRawSync(Buffer.concat(texts));
    const head = ["avro.schema", '"string"', "avro.codec", "deflate"].map((part) => [
      long(part.length),
      Buffer.from(part),
    ]);
    const sync = Buffer.alloc(16, "s");
    const parts = [
      Buffer.from("Obj\x01"),
      long(2),
      ...head.flat(),
      long(0),
      sync,
      long(rows),
      long(packed.length),
      packed,
      sync,
    ];
    const table = await openAvroFile(bytesSource(Buffer.concat(parts)), signal);
    const first = await table.rows(0, 1_000, signal);
    assert.ok(first.rows.length > 10 && first.rows.length < rows, `${first.rows.length}`);
    assert.equal(first.end, false);
    const rest = await table.rows(first.rows.length, 1_000, signal);
    assert.deepEqual([first.rows.length + rest.rows.length, rest.end], [rows, true]);
  });
});

describe("an Avro file of Hive", () => {
  it("has the clock times of its writer's zone", async () => {
    const table = await openAvroFile(bytesSource(tableBytes("hive-zone.avro")), signal);
    assert.deepEqual((await table.rows(0, 9, signal)).rows, [["2026-01-15T12:00:00"], ["2026-07-15T12:00:00"]]);
    assert.equal((await countTable(table, "at = 2026-07-15T12:00")).answer.count, 1);
  });
});
