// @needs own:redis @gate

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { Redis } from "ioredis";
import { runMain } from "../../cli/run-main";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";

const FILL = "for n = 1, ARGV[2] do redis.call('SET', ARGV[1] .. n, ARGV[3], unpack(ARGV, 4)) end";

describe("locks beside many other keys", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    const fill = async (db: number, prefix: string, keys: number, ...expiry: string[]) => {
      await client.select(db);
      await client.eval(FILL, 0, prefix, keys, randomUUID(), ...expiry);
    };
    await fill(0, "page:", 210_000);
    await fill(2, "order:", 300, "EX", "1800");
    await fill(2, "session:", 8_000, "EX", "86400");
    await fill(2, "product:", 8_000);
    await fill(5, "lock:tour:", 3, "EX", "1800");
  });

  after(async () => {
    client.disconnect();
    await server.stop();
  });

  async function readLocks(path: string, login = "") {
    await client.config("RESETSTAT");
    const { stdout } = await runMain(["locks", `redis://${login}127.0.0.1:${server.port}/${path}`, "--json"]);
    const { locks, complete, coverage, why } = JSON.parse(stdout);
    const ttlReads = Number(/cmdstat_pttl:calls=(\d+)/.exec(await client.info("commandstats"))?.[1]);
    return { names: locks.map(({ name }: { name: string }) => name), complete, of: coverage.of, why, ttlReads };
  }

  it("are complete for one database, without a look at the keys of the others", async () => {
    for (const path of ["5", "5/lock:/"]) {
      const { names, complete, of, ttlReads } = await readLocks(path);
      assert.deepEqual([names.sort(), complete, of], [["lock:tour:1", "lock:tour:2", "lock:tour:3"], true, 3]);
      assert.ok(ttlReads < 20, `${ttlReads}`);
    }
  });

  it("are complete for an empty database", async () => {
    const { names, complete } = await readLocks("9");
    assert.deepEqual([names, complete], [[], true]);
  });

  it("are found by their TTL alone, which is read once for each other key", async () => {
    const { names, complete, ttlReads } = await readLocks("2");
    assert.equal(names.length, 300);
    assert.ok(complete && names.every((name: string) => name.startsWith("order:")));
    assert.ok(ttlReads >= 16_300 && ttlReads < 17_500, `${ttlReads}`);
  });

  it("are partial for a user who may not read all keys", async () => {
    await client.acl("SETUSER", "orders", "on", ">7f3a-9c21", "~order:*", "~session:*", "+@all");
    const { names, complete, why } = await readLocks("2", "orders:7f3a-9c21@");
    assert.deepEqual([names.length, complete], [300, false]);
    assert.match(why, /key patterns/);
  });
});
