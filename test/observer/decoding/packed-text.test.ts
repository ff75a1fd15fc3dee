import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { bytesSource } from "../../../src/decoders/table";
import { readPackedText } from "../../../src/observer/decoding/packed-text";
import { NEVER, say } from "../../support/session";

const RANGE = { offset: 0, length: 1_000, lines: true };

describe("the text in a packed file", () => {
  const lines = Array.from({ length: 300 }, (_, n) => `line ${n}\n`).join("");
  const read = (content: string | Uint8Array, part?: string) =>
    readPackedText(bytesSource(gzipSync(content)), "gzip", part, RANGE, NEVER);

  it("is read in parts that begin and end with a line, and miss nothing", async () => {
    const parts: string[] = [];
    const notices: string[] = [];
    for (let part: string | undefined = ""; part !== undefined;) {
      const preview = await read(lines, part);
      assert.ok(preview);
      parts.push(Buffer.from(preview.bytes).toString());
      notices.push(say(preview.notice));
      part = preview.next;
    }
    assert.equal(parts.join(""), lines);
    assert.ok(parts.length > 2 && parts.every((part) => part.startsWith("line ") && part.endsWith("\n")));
    assert.equal(notices[0], `Bytes 1 to ${parts[0]?.length}, decompressed`);
  });

  it("has a notice if the file is truncated", async () => {
    const file = bytesSource(gzipSync("a,b\n1,2\n").subarray(0, -8));
    const preview = await readPackedText(file, "gzip", undefined, RANGE, NEVER);
    assert.equal(
      say(preview?.notice),
      "Unexpected end of data. The compressed data is truncated or still being written.",
    );
  });

  it("is whole where it is short, and missing where the file holds no text", async () => {
    const { bytes, notice, next } = (await read("a,b\n1,2\n")) ?? {};
    assert.deepEqual([Buffer.from(bytes ?? []).toString(), notice, next], ["a,b\n1,2\n", undefined, undefined]);
    assert.equal(await read(Uint8Array.of(0, 1, 2, 255)), undefined);
  });
});
