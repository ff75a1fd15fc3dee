import assert from "node:assert/strict";
import * as fc from "fast-check";
import { partOfBytes } from "../../../src/systems/kit/document-part";

/** A part of `all` as a session reads it for an editor. */
function read(all: Uint8Array, part: string, length: number) {
  const preview = partOfBytes(all, part, { offset: 0, length, lines: true });
  const { begin = 0, bytes } = preview;
  return { ...preview, begin, end: begin + bytes.length };
}

describe("the parts of a large text", () => {
  const lines = Buffer.from(Array.from({ length: 900 }, (_, index) => `line ${index} ö\n`).join(""));
  const isLine = (at: number) => at === 0 || lines[at - 1] === 0x0a;

  it("begin at a line, whichever way one comes to them", () => {
    const first = read(lines, "", 5_000);
    assert.ok(isLine(first.end) && first.end > 4_980);
    assert.ok(isLine(read(lines, first.next ?? "", 5_000).begin));
    const last = read(lines, first.last ?? "", 5_000);
    assert.ok(isLine(last.begin) && last.end === lines.length);
    const before = read(lines, last.previous ?? "", 5_000);
    assert.ok(isLine(before.begin) && before.begin > 0);
    assert.equal(before.end, last.begin);
  });

  it("follow one another without a gap, forwards and backwards", async () => {
    const text = fc.array(fc.constantFrom("a", "ö", "键", "🙂", "\n", "\r\n"), { minLength: 1, maxLength: 400 });
    await fc.assert(
      fc.property(text, fc.integer({ min: 8, max: 60 }), (characters, length) => {
        const all = Buffer.from(characters.join(""));
        let part = read(all, "", length);
        assert.equal(part.begin, 0);
        while (part.next !== undefined) {
          const next = read(all, part.next, length);
          assert.equal(next.begin, part.end);
          assert.ok(next.end > next.begin);
          part = next;
        }
        assert.equal(part.end, all.length);
        while (part.previous) {
          const before = read(all, part.previous, length);
          assert.equal(before.end, part.begin);
          assert.ok(before.begin < part.begin);
          part = before;
        }
      }),
    );
  });

  it("are left as they are where the content is binary", () => {
    const binary = Buffer.from([1, 10, 0, 200, 10, 3, 4, 5, 10, 7, 0, 2]);
    const { begin, end } = read(binary, "~3", 5);
    assert.deepEqual([begin, end], [3, 8]);
    assert.equal(read(binary, "", 5).end, 5);
  });
});
