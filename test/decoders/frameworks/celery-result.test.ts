import assert from "node:assert/strict";
import { inEnglish } from "../../../src/core/text";
import { decodedLine } from "../../../src/core/values/decoded-json";
import { createDecoder } from "../../../src/decoders/decode";
import { NEVER } from "../../support/session";

/** What `compress_payload` of Celery 5.7.0 returns for `{"status": "FAILURE", "result": "card declined"}`. */
const WRITTEN = {
  zlib: "AGNlbGVyeS1jb21wcmVzc2VkAGFwcGxpY2F0aW9uL3gtZ3ppcAB4nKtWKi5JLCktVrJSUHJz9PQJDXJV0lFQKkotLs0pAQkmJxalKKSkJudk5qWmKNUCAGzhD0Y=",
  bzip2:
    "AGNlbGVyeS1jb21wcmVzc2VkAGFwcGxpY2F0aW9uL3gtYnoyAEJaaDkxQVkmU1mY5XcEAAAXH4BQBAAQIyQSAC4lHgogACM2p6m9U09MkyaeQUGjRoMgND4Nhn8SidJI3NVta9RhyZX6ekRCGSDMyXQ2LuSKcKEhMcruCA==",
  xz: "AGNlbGVyeS1jb21wcmVzc2VkAGFwcGxpY2F0aW9uL3gtbHptYQD9N3pYWgAABObWtEYCACEBFgAAAHQv5aMBAC97InN0YXR1cyI6ICJGQUlMVVJFIiwgInJlc3VsdCI6ICJjYXJkIGRlY2xpbmVkIn0AwF3ufbZ/kSMAAUgwikD/Ph+2830BAAAAAARZWg==",
};

const decode = (bytes: Uint8Array) =>
  createDecoder({}).decode(bytes, { name: "celery-task-meta-1", role: "value", isCached: true }, NEVER);

describe("a compressed result of Celery", () => {
  for (const codec of ["zlib", "bzip2"] as const)
    it(`is decoded from ${codec}`, async () => {
      const { format, value, chosen, problems } = await decode(Buffer.from(WRITTEN[codec], "base64"));
      assert.deepEqual([format, chosen, problems], [["celery-result", codec, "json"], "content", undefined]);
      assert.equal(decodedLine(value), '{"status":"FAILURE","result":"card declined"}');
    });

  it("has a problem if its codec has no decoder", async () => {
    const brotli = Buffer.from("\0celery-compressed\0application/x-brotli\0\x0b\x01\x80{}\x03", "latin1");
    for (const bytes of [Buffer.from(WRITTEN.xz, "base64"), brotli]) {
      const { problems = [] } = await decode(bytes);
      assert.match(problems.map(({ why }) => inEnglish(why)).join(), /compressed with \S*(?:xz|brotli) cannot be read/);
    }
  });
});
