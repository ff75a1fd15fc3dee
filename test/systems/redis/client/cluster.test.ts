import assert from "node:assert/strict";
import { computeSlot } from "../../../../src/systems/redis/client/cluster";

describe("computeSlot", () => {
  it("is what CLUSTER KEYSLOT says", () => {
    const slots: readonly (readonly [string, number])[] = [
      ["", 0],
      ["123456789", 12739],
      ["foo", 12182],
      ["bar", 5061],
      ["{user1000}.following", computeSlot(Buffer.from("user1000"))],
      ["foo{}{bar}", 8363],
      ["foo{{bar}}zap", computeSlot(Buffer.from("{bar"))],
      ["foo{bar}{zap}", 5061],
      ["a{b", computeSlot(Buffer.from("a{b"))],
    ];
    for (const [key, slot] of slots) assert.equal(computeSlot(Buffer.from(key)), slot, key);
  });
});
