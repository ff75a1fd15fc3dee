import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Budget, DecodeError, endsEarly, LimitError } from "../../../src/decoders/budget";
import { bunzip2 } from "../../../src/decoders/compression/bzip2";
import { SEEDED } from "./arbitraries";

const base64 = (text: string) => Buffer.from(text, "base64");
const read = (bytes: Uint8Array) => Buffer.from(bunzip2(bytes, new Budget())).toString();

// Written by Python's bz2.compress; the last at level 1.
const EMPTY = { text: "", bytes: base64("QlpoORdyRThQkAAAAAA=") };
const SHORT = {
  text: "order 42 paid",
  bytes: base64("QlpoOTFBWSZTWQhTeoIAAASZgEAAFAAmINAAIAAxADAgaGI7AeImtT8XckU4UJAIU3qC"),
};
const TWO_BLOCKS = {
  text: "ab".repeat(51_000),
  bytes: base64("QlpoMTFBWSZTWfFLiycAYaMBADAAIAAwgCkZQlBaoSguYoKyTKayOkQiTAAD8QIAYABAAGEAmo0oGVA4u5IpwoSH/ag7SA=="),
};
const ZEROS_40_MB = base64("QlpoOTFBWSZTWdjs3f4BMl9ACMAAABAACCAAMMwJqmmgSlFbUBKUV4u5IpwoSGx2bv8A");

describe("bzip2", () => {
  it("reads concatenated streams of different levels", async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(EMPTY, SHORT, TWO_BLOCKS), { minLength: 1, maxLength: 4 }), (streams) => {
        assert.equal(read(Buffer.concat(streams.map(({ bytes }) => bytes))), streams.map(({ text }) => text).join(""));
      }),
      { ...SEEDED, numRuns: 30 },
    );
  });

  it("reports truncation at every length, also between blocks", () => {
    const { bytes } = TWO_BLOCKS;
    for (let length = 0; length < bytes.length; length++)
      assert.throws(() => read(bytes.subarray(0, length)), endsEarly(length));
  });

  it("never returns wrong bytes after a bit flip", () => {
    for (let bit = 0; bit < SHORT.bytes.length * 8; bit++) {
      const damaged = SHORT.bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
      try {
        assert.equal(read(damaged), SHORT.text);
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error;
        assert.notEqual(error.at, undefined);
      }
    }
  });

  it("rejects trailing bytes", () => {
    assert.throws(() => read(Buffer.concat([SHORT.bytes, Buffer.from("more")])), DecodeError);
  });

  it("rejects run lengths of 31 and 32 bits", () => {
    for (const block of [
      "QlpoOTFBWSZTWQAAAAAAAABAAEAAIAAhAQAAAAAAAAAAIAAA",
      "QlpoOTFBWSZTWQAAAAAAAABAAEAAIAAhAQAAAAAAAAAACAAA",
    ])
      assert.throws(() => read(base64(block)), DecodeError);
  });

  it("stops at the byte limit and at the deadline", () => {
    assert.throws(() => bunzip2(ZEROS_40_MB, new Budget({ unpacked: 100_000 })), LimitError);
    assert.throws(() => bunzip2(SHORT.bytes, new Budget({ time: -1 })), LimitError);
  });
});
