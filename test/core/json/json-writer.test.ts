import assert from "node:assert/strict";
import { escapeJson } from "../../../src/cli/output/messages";
import { JsonWriter } from "../../../src/core/json/json-writer";
import { NumberLiteral } from "../../../src/core/values/decoded";

const write = (value: unknown) => new JsonWriter().write(value).take().toString();

describe("JsonWriter", () => {
  it("writes every code unit as JSON.stringify does", () => {
    const texts = Array.from({ length: 0x10000 }, (_, code) => `a${String.fromCharCode(code)}b`);
    assert.equal(write(texts), JSON.stringify(texts));
  });

  it("copies no character of stored text or JSON that a terminal gets escaped", () => {
    const writer = new JsonWriter((text) => escapeJson(JSON.stringify(text)));
    let [expected, copied] = ["", 0];
    for (let code = 0; code < 0x10000; code++) {
      const text = String.fromCharCode(code).toWellFormed();
      const json = Buffer.from(` ${JSON.stringify(text)}`);
      writer.writeUtf8(Buffer.from(text), 0, Buffer.byteLength(text));
      const copies = Number(writer.tryJson(json, 0, json.length));
      expected += escapeJson(JSON.stringify(text)).repeat(1 + copies);
      copied += copies;
    }
    assert.equal(`${writer.take()}`, expected);
    assert.ok(copied > 50_000);
  });

  it("grows at every length of names and text", () => {
    for (const piece of ['"', "x", "中", "😀", "\n"])
      for (let length = 0; length < 1_100; length++) {
        const text = piece.repeat(length);
        const value = { none: undefined, [text]: [text, undefined, null, 0, 1e21, -0.5, true, {}, []], last: text };
        assert.equal(write(value), JSON.stringify(value));
      }
  });

  it("writes integers of every length", () => {
    const numbers = [...Array(17).keys()].flatMap((power) => [
      10 ** power - 1,
      10 ** power,
      -(10 ** power),
      2 ** (power + 20) - 1,
    ]);
    assert.equal(write(numbers), JSON.stringify(numbers));
  });

  it("keeps what JSON.stringify would lose", () => {
    assert.equal(
      write([2n ** 64n, -0, Number.NaN, -Infinity, new NumberLiteral("20.0"), Uint8Array.of(255)]),
      '[18446744073709551616,-0,"NaN","-Infinity",20.0,{"base64":"/w=="}]',
    );
  });

  it("does not overwrite bytes that a stream may still be sending", () => {
    const writer = new JsonWriter();
    writer.writeLine("first");
    const first = writer.take();
    writer.writeLine("second");
    assert.equal(`${first}${writer.take()}`, '"first"\n"second"\n');
  });
});
