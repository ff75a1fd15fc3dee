import assert from "node:assert/strict";
import type { DecodeRules } from "../../../src/decoders/rule";
import { RuledDecoder } from "../../../src/observer/decoding/ruled-decoder";
import { NEVER } from "../../support/session";

describe("the decoder of a session", () => {
  it("goes by the rules of this moment, and by schema files as they are now", async () => {
    let rules: DecodeRules = {};
    let schema = '"long"';
    const decoder = new RuledDecoder(() => rules, { read: async () => schema }, undefined);
    const source = { name: "orders", role: "value" } as const;
    const decode = async () => {
      const { chosen, value } = await decoder.decode(Uint8Array.of(0x2a), source, NEVER);
      return [decoder.hasRule(source), chosen, value];
    };
    assert.deepEqual(await decode(), [false, "content", "*"]);
    rules = { "orders*": "order.avsc" };
    assert.deepEqual(await decode(), [true, "rule", 21]);
    schema = '{ "type": "array", "items": "null" }';
    const { problems = [] } = await decoder.decode(Uint8Array.of(0x2a), source, NEVER);
    assert.equal(problems.length, 1);
    rules = { "orders*": "hex" };
    assert.deepEqual(await decode(), [true, "rule", "2a"]);
  });
});
