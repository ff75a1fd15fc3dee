import assert from "node:assert/strict";
import { decodedJson } from "../../../src/core/values/decoded-json";
import { Budget, LimitError } from "../../../src/decoders/budget";
import { decodePickle } from "../../../src/decoders/values/pickle";

const decode = (bytes: string) => decodePickle(Buffer.from(bytes, "latin1"), new Budget());

describe("pickles", () => {
  it("may contain themselves", () => {
    // list = []; list.append(list)
    assert.match(decodedJson(decode("\x80\x02]q\0h\0a.")), /contains itself/);
    // An object whose attribute leads back to it
    assert.match(decodedJson(decode("\x80\x02cshop\nNode\nq\0)\x81q\x01}q\x02U\x04selfh\x01sb.")), /contains itself/);
  });

  it("may be made with very many named arguments", () => {
    const made = decode(`\x80\x04cshop\nOrder\n)}(${"NN".repeat(200_000)}u\x92.`);
    assert.match(decodedJson(made), /shop.Order/);
  });

  it("of a few bytes cannot become huge", () => {
    // Each list holds the one before twice: 2^60 values
    const shared = `\x80\x02]${"2\x86".repeat(60)}.`;
    assert.ok(decodedJson(decode(shared), { maxLength: 100_000 }).length < 1_000_000);
    assert.throws(() => decode(`${"]".repeat(1_000)}${"a".repeat(999)}.`), LimitError);
  });
});
