import assert from "node:assert/strict";
import { Failure } from "../../../../src/core/failure";
import { verbatim } from "../../../../src/core/text";
import type { Deployment } from "../../../../src/systems/redis/client/deployment";
import { EvictionPolicy } from "../../../../src/systems/redis/client/eviction-policy";
import { NEVER } from "../../../support/session";

describe("the eviction policy of a cluster", () => {
  const report = (info: string) => async () => Buffer.from(info);
  for (const [second, callAmong, expected] of [
    ["has no limit either", report("maxmemory:0"), true],
    ["evicts by use", report("maxmemory:9\r\nmaxmemory_policy:allkeys-lru"), false],
    ["hides its limit", report("maxmemory_policy:volatile-lru"), false],
    ["does not respond", () => Promise.reject(new Failure({ code: "timeout", what: verbatim("silent") })), false],
  ] as const)
    it(`${expected ? "ignores" : "may count"} uses if its second primary ${second}`, async () => {
      const cluster = { mode: "cluster", nodes: async () => [{ callAmong: report("maxmemory:0") }, { callAmong }] };
      const policy = new EvictionPolicy(cluster as unknown as Deployment, 0, new Map([["maxmemory", "0"]]));
      assert.deepEqual([policy.ignoresUses, await policy.check(NEVER)], [false, expected]);
    });
});
