// @needs own:redis

import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { Redis } from "ioredis";
import { createDecoder } from "../../../../src/decoders/decode";
import { MAX_OFFSETS } from "../../../../src/decoders/values/bits";
import { decodeHyperLogLog } from "../../../../src/decoders/values/hyperloglog";
import { NEVER, say } from "../../../support/session";
import { type OwnServer, ownServer, writer } from "../own-server";

describe("a HyperLogLog or bitmap", () => {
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

  async function bitsOf(key: string) {
    const source = { name: key, role: "value", isCached: true } as const;
    const { value, problems } = await createDecoder({}).decodeAs(await stored(key), "bits", source, NEVER);
    assert.ok(value instanceof Map);
    return { ...Object.fromEntries(value), problem: say(problems?.[0]?.why) };
  }

  it("has the count of BITCOUNT, and the offsets that SETBIT has set", async () => {
    const offsets = fc.uniqueArray(fc.oneof(fc.nat(40), fc.nat(100_000)), { maxLength: 50 });
    const property = fc.property(offsets, async (set) => {
      const writes = client.pipeline().set("seen", "");
      for (const offset of set) writes.setbit("seen", offset, 1);
      await writes.exec();
      assert.deepEqual(await bitsOf("seen"), {
        setBits: await client.bitcount("seen"),
        totalBits: 8 * (await client.strlen("seen")),
        offsets: set.toSorted((one, other) => one - other),
        problem: "",
      });
    });
    await fc.assert(property, { numRuns: 50 });
  });

  it("counts all bits of a large bitmap, and says how many offsets are omitted", async () => {
    await client.set("dense", Buffer.alloc(1_000_000, 0x6d));
    const { setBits, offsets, offsetsOmitted, problem } = await bitsOf("dense");
    assert.equal(setBits, await client.bitcount("dense"));
    assert.deepEqual([offsets.length, offsetsOmitted], [MAX_OFFSETS, setBits - MAX_OFFSETS]);
    assert.equal(problem, "Only the first 100,000 of 5,000,000 set bits are listed.");
  });
});
