import assert from "node:assert/strict";
import * as fc from "fast-check";
import { clip, encodeUtf8, looksBinary, shown, survivesEditing, utf8 } from "../../src/core/bytes";

describe("bytes", () => {
  it("shows UTF-8 as it is and other bytes as escapes", () => {
    assert.equal(shown(encodeUtf8("键 🙂")), "键 🙂");
    assert.equal(shown(Uint8Array.of(0x61, 0xff, 0x62)), "a\\xffb");
    assert.equal(shown(Uint8Array.of(0xe4, 0xb8, 0xad, 0xe4, 0xb8)), "中\\xe4\\xb8");
  });

  it("never shows what would break or disguise a line", async () => {
    assert.equal(shown("a\nb\u202egpj.exe\u0000"), "a\\nb\\u{202e}gpj.exe\\x00");
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        assert.doesNotMatch(shown(bytes), /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u);
      }),
    );
  });

  it("clips by whole characters", () => {
    assert.equal(clip("abc", 3), "abc");
    assert.equal(clip("abcd", 3), "ab…");
    assert.equal(clip("🙂🙂🙂", 2), "🙂…");
  });

  it("takes text for text, even where a piece ends within a character", () => {
    assert.equal(looksBinary(encodeUtf8("héllo 中文")), false);
    assert.equal(looksBinary(Buffer.alloc(9000, "中")), false);
    assert.equal(looksBinary(Uint8Array.of(1, 0, 2)), true);
    assert.equal(looksBinary(Uint8Array.of(0xff, 0xfe, 0x41)), true);
    assert.equal(looksBinary(new Uint8Array()), false);
  });

  it("knows what is UTF-8", () => {
    assert.equal(utf8(Uint8Array.of(0xc3, 0x28)), undefined);
    assert.equal(utf8(encodeUtf8("\ufeffx")), "\ufeffx");
  });
});

describe("a document that may be saved", () => {
  const survives = (content: string | Uint8Array) => survivesEditing(Buffer.from(content));

  it("is a text that an editor gives back byte by byte", () => {
    for (const content of ["", "值\n", "a\nb", "a\r\nb\r\n", "\ufeffa", "\x1b[31m"])
      assert.ok(survives(content), content);
  });

  it("is none where an editor would change more than was typed", () => {
    for (const content of [Uint8Array.of(255), "a\0b", "a\rb", "a\r\nb\n", "a\nb\r\n", "a\u2028b"])
      assert.equal(survives(content), false, JSON.stringify(content));
  });
});
