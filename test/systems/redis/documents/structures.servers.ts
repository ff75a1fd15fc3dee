// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { decodeHyperLogLog } from "../../../../src/decoders/values/hyperloglog";
import { type OwnServer, ownServer, writer } from "../own-server";

describe("a HyperLogLog", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  const stored = async (key: string) => (await client.getBuffer(key)) ?? assert.fail();

  it("has the estimate of PFCOUNT in both encodings", async () => {
    const encodings = new Set<unknown>();
    let next = 0;
    for (const more of [0, 1, 10, 500, 5_000, 50_000]) {
      await client.call("PFADD", ["visitors", ...Array.from({ length: more }, () => `visitor-${next++}`)]);
      const decoded = decodeHyperLogLog(await stored("visitors"));
      assert.ok(decoded instanceof Map);
      assert.equal(decoded.get("estimatedCount"), BigInt(await client.pfcount("visitors")));
      encodings.add(decoded.get("encoding"));
    }
    assert.deepEqual([...encodings], ["sparse", "dense"]);
  });

  it("has no estimate if it is truncated or too long", async () => {
    await client.pfadd("small", "a", "b");
    const bytes = await stored("small");
    for (const damaged of [bytes.subarray(0, -1), bytes.subarray(0, 10), Buffer.concat([bytes, Buffer.of(0)])])
      assert.throws(() => decodeHyperLogLog(damaged), { name: "DecodeError" });
  });
});
