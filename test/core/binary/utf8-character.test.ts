import assert from "node:assert/strict";
import { isUtf8 } from "node:buffer";
import { skipUtf8Character } from "../../../src/core/binary/utf8-character";

const EDGES = [0, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0, 0xff];
const TAILS = [[], [0x80], [0x7f, 0x80], [0xc0, 0x80], [0x80, 0xbf], [0xbf, 0x7f], [0xbf, 0xc0]];

describe("a UTF-8 character", () => {
  it("ends where Node first accepts the bytes", () => {
    const rests = [[], ...EDGES.flatMap((second) => TAILS.map((tail) => [second, ...tail]))];
    for (let first = 0x80; first <= 0xff; first++)
      for (const rest of rests) {
        const bytes = Uint8Array.of(0x20, first, ...rest);
        const end = [3, 4, 5].find((length) => isUtf8(bytes.subarray(0, length)));
        assert.equal(skipUtf8Character(bytes, 1), end ?? -1, `${bytes}`);
      }
  });
});
