import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { createDecoder } from "../../../src/decoders/decode";
import { DocumentDecoder } from "../../../src/systems/kit/decoded-value";
import { NEVER } from "../../support/session";

describe("the values of one document", () => {
  it("stay bytes once those before them have unpacked to more than a document shows", async () => {
    const decoder = new DocumentDecoder(createDecoder({}), NEVER);
    const packed = gzipSync("x".repeat(5_000_000));
    const all = await Promise.all(
      Array.from({ length: 50 }, () => decoder.decode(packed, { name: "a", role: "value" })),
    );
    assert.deepEqual(
      all.slice(0, 3).map(({ format }) => format.join()),
      ["gzip,text", "gzip,text", "bytes"],
    );
    assert.equal(all.at(-1)?.value, packed);
  });
});
