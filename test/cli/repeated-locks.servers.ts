// @needs own:redis @core

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { Redis } from "ioredis";
import { openObserver } from "../../src/standalone";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const MINUTE = 60_000;

describe("locks --check, repeated where reading resets the idle time", () => {
  let server: OwnServer;
  let client: Redis;
  let key: string;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    // Without CLIENT NO-TOUCH, reading leaves a trace. A server that lacks the command refuses this rule.
    await client.acl("SETUSER", "default", "-client|no-touch").catch(() => {});
  });

  beforeEach(async () => {
    await client.flushall();
    key = `lock:order:${randomUUID()}`;
    await leave(900);
  });

  after(async () => {
    client.disconnect();
    await server.stop();
  });

  async function leave(idleSeconds: number): Promise<void> {
    await client.set(key, randomUUID());
    await client.restore(key, 50 * MINUTE, await client.dumpBuffer(key), "REPLACE", "IDLETIME", idleSeconds);
  }

  const check = (environment = {}) => runMain(["locks", server.url, "--check", "--json"], { environment });

  it("fails each time, and names the holder", async () => {
    const runs = [await check(), await check(), await check()];
    assert.ok(Number(await client.object("IDLETIME", key)) < 900);
    const holder = await client.get(key);
    for (const { code, stdout } of runs) assert.deepEqual([code, JSON.parse(stdout).locks[0].holder], [4, holder]);
  });

  for (const [change, apply] of [
    ["a renewal", () => client.pexpire(key, 120 * MINUTE)],
    ["a new holder", () => client.set(key, randomUUID(), "KEEPTTL")],
  ] as const)
    it(`passes after ${change}`, async () => {
      assert.equal((await check()).code, 4);
      await apply();
      assert.equal((await check()).code, 0);
    });

  it("fails after the lock was read as a value", async () => {
    assert.equal((await runMain(["read", `redis://127.0.0.1:${server.port}/0/${key}`])).code, 0);
    assert.equal((await check()).code, 4);
  });

  for (const [command, ...flags] of [
    ["search", "--text", "absent"],
    ["count", "--by", "value"],
    ["changes", "--", process.execPath, "-e", ""],
  ] as const)
    it(`fails after ${command} has read all values`, async () => {
      assert.equal((await runMain([command, server.url, "--allow-trace", ...flags])).code, 0);
      assert.ok(Number(await client.object("IDLETIME", key)) < 900);
      assert.equal((await check()).code, 4);
    });

  it("shares the start of even a young hold with the plain API", async () => {
    await leave(10);
    await check();
    const { api, close } = openObserver({
      profiles: [{ name: "ci", connections: [{ system: "redis", url: server.url }] }],
    });
    const { locks } = await api.locks("cluster://ci/redis").finally(close);
    assert.match(locks[0]?.evidence.join(" ") ?? "", /measured in an earlier window or run/);
  });

  it("warns if it cannot store the time, and keeps its verdict", async () => {
    const { code, stderr } = await check({ CLUSTER_OBSERVER_LOCKS_FOLDER: __filename });
    assert.equal(code, 4);
    assert.match(stderr, /Hold times cannot be stored.*Set CLUSTER_OBSERVER_LOCKS_FOLDER/);
  });
});
