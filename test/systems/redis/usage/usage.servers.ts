// @needs own:redis python @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { redisCli } from "../../../../dev/servers/redis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import type { Session } from "../../../../src/core/contract/system";
import type { UsageEntry } from "../../../../src/core/contract/usage";
import { NEVER } from "../../../support/session";
import { below, database, opened } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

describe("the keys of a Redis, measured", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;

  before(async () => {
    server = await ownServer([], "valkey", await valkeyProgram());
    client = writer(server);
    const writes = client.pipeline();
    for (let at = 0; at < 3_000; at++) writes.set(`app:${at}`, "x".repeat(at % 500));
    writes.set("big", "y".repeat(100_000)).set("soon", "z", "EX", 1_000);
    writes.rpush("list", ...Array.from({ length: 700 }, (_, at) => `${at}`));
    writes.hset("odd[1]*:x", "field", "value").sadd("set", "a", "b");
    await writes.exec();
    session = await opened({ url: server.url });
  });

  after(async () => {
    await session?.close();
    client?.disconnect();
    await server?.stop();
  });

  async function measured(address = database(0)): Promise<ReadonlyMap<string, UsageEntry>> {
    const entries = new Map<string, UsageEntry>();
    for (let cursor: string | undefined, more = true; more; more = cursor !== undefined) {
      const step = await session.usage?.measure(address, cursor, NEVER);
      for (const entry of step?.entries ?? []) entries.set(Buffer.from(entry.name).toString(), entry);
      cursor = step?.cursor;
    }
    return entries;
  }

  it("have the sizes of redis-cli --memkeys and the lengths of --bigkeys", async () => {
    const entries = await measured();
    assert.equal(entries.size, await client.dbsize());
    for (const [option, measure] of [
      ["--memkeys", "bytes"],
      ["--bigkeys", "length"],
    ] as const) {
      const said = await redisCli(server, [option]);
      const biggest = [...said.matchAll(/^Biggest\s+(\w+) found ['"]+(.+?)['"]+ has (\d+)/gm)];
      assert.ok(biggest.length >= 4, said);
      for (const [, type, name = "", number] of biggest) {
        const entry = entries.get(name);
        assert.deepEqual([entry?.type, entry?.[measure]], [type, Number(number)], `${option} ${name}`);
      }
    }
  });

  it("say when they expire, and are not used by being measured", async () => {
    const before = await client.object("FREQ", "big").catch(() => client.object("IDLETIME", "big"));
    const entries = await measured();
    const { ttl = 0 } = entries.get("soon") ?? {};
    assert.ok(ttl > 0 && ttl <= 1_000_000);
    assert.equal(entries.get("big")?.ttl, -1);
    const after = await client.object("IDLETIME", "big");
    assert.ok(Number(after) >= Number(before));
  });

  it("are those below a prefix, whatever signs it has", async () => {
    assert.deepEqual([...(await measured(below(0, "odd[1]*:"))).keys()], ["odd[1]*:x"]);
    assert.equal((await measured(below(0, "app:"))).size, 3_000);
  });
});
