import assert from "node:assert/strict";
import { checkProfiles } from "../../../../src/connections/profile-check";
import { readWeights } from "../../../../src/systems/kit/connection/balance-fields";
import { redis } from "../../../../src/systems/redis/system";
import { say } from "../../../support/session";

function check(fields: object) {
  const connections = [{ system: "redis", url: "redis://cache:6379", ...fields }];
  const { profiles, problems } = checkProfiles([{ origin: "user", value: [{ name: "p", connections }] }], [redis], {});
  return {
    values: profiles[0]?.connections[0]?.values ?? {},
    problems: problems.map(({ field, why }) => `${field?.split(".").at(-1)} ${say(why)}`).join("\n"),
  };
}

describe("readFrom, balance and weights in a profile", () => {
  const weighted = { readFrom: "replica", balance: "weighted" };

  it("are optional, and weights are numbers or text", () => {
    for (const fields of [{}, { readFrom: "primary" }, { readFrom: "replica" }, weighted])
      assert.equal(check(fields).problems, "");
    const { values, problems } = check({ ...weighted, weights: { "Cache-2:6379": 3, "[::1]:6380": "0.5", "c:1": 0 } });
    assert.equal(problems, "");
    assert.deepEqual(Object.fromEntries(readWeights(values)), { "cache-2:6379": 3, "[::1]:6380": 0.5, "c:1": 0 });
  });

  it("say what is wrong", () => {
    for (const [fields, problem] of [
      [{ readFrom: "slave" }, /^readFrom must be one of primary, replica$/],
      [{ readFrom: "replica", balance: "fastest" }, /^balance must be one of round-robin, random, weighted$/],
      [{ balance: "random" }, /^balance requires “readFrom” to be “replica”/],
      [{ readFrom: "primary", balance: "weighted" }, /^balance requires “readFrom” to be “replica”/],
      [{ readFrom: "replica", weights: { "a:1": 1 } }, /^weights requires “balance” to be “weighted”$/],
      [{ ...weighted, weights: [1] }, /^weights must be an object whose values are numbers$/],
      [{ ...weighted, weights: { a: 1 } }, /^weights must map host:port to a number from 0 to 999999, not a → 1$/],
      [{ ...weighted, weights: { "a:1": -1 } }, /not a:1 → -1$/],
      [{ ...weighted, weights: { "a:1": "" } }, /^weights must map/],
      [{ ...weighted, weights: { "a:1": 1, "A:1": 2 } }, /^weights names a:1 twice$/],
    ] as const)
      assert.match(check(fields).problems, problem);
  });
});
