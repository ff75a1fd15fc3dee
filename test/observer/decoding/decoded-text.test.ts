import assert from "node:assert/strict";
import type { Decoding } from "../../../src/core/contract/decoding";
import { text } from "../../../src/core/text";
import { decodedText } from "../../../src/observer/decoding/decoded-text";
import { say } from "../../support/session";

const written = (decoding: Omit<Decoding, "chosen">): string => {
  const { bytes, language = "its own" } = decodedText({ ...decoding, chosen: "content" }, say);
  return `${language}: ${Buffer.from(bytes)}`;
};

describe("the document of a decoded value", () => {
  it("is JSON, or the text that it is", () => {
    assert.equal(
      written({ format: ["cbor"], value: new Map([["id", 2n ** 60n]]) }),
      'json: {\n  "id": 1152921504606846976\n}\n',
    );
    assert.equal(written({ format: ["gzip", "text"], value: "id,state\n" }), "its own: id,state\n");
  });

  it("says for each decoder why it failed, above the bytes", () => {
    const problems = [
      { format: "avro", why: text("Unexpected end of data."), at: 3 },
      { format: "registry", why: text("The data is corrupt.") },
    ];
    assert.equal(
      written({ format: ["bytes"], value: Uint8Array.of(255), problems }),
      `plaintext: avro, at byte 3: Unexpected end of data.
registry: The data is corrupt.

00000000  ff                                                |.|
`,
    );
  });
});
