// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { callTool } from "../../../src/agents/call-tool";
import { createObserver, type Observer } from "../../../src/observer/observer";
import { testHost } from "../../observer/test-host";
import { NEVER } from "../../support/session";
import { type OwnServer, ownServer, writer } from "../../systems/redis/own-server";

const TOP = "cluster://p/redis";
const DB = `${TOP}/0`;

describe("an agent in one Redis database", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: Observer;
  const call = async (tool: string, input: object) => (await callTool(observer, tool, input, NEVER)).text;

  before(async () => {
    server = await ownServer();
    redis = writer(server);
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${server.port}/0` }];
    const value = [{ name: "p", agents: true, connections }];
    observer = createObserver(
      testHost({ sources: (setting) => (setting === "profiles" ? [{ origin: "user", value }] : []) }),
    );
  });

  after(async () => {
    await observer?.dispose();
    redis?.disconnect();
    await server?.stop();
  });

  it("gets the pseudonym of a login's key for its ID in an index", async () => {
    const id = "Qk3pQ9vLm2Xc7RtB5nWy8HdJ4sFg6AeW";
    const old = "Zt8mW2xKq7Lb4NcV9pRy3GdH6sJf5AeU";
    const keys = ["user:7:sessions", "active_sessions", "sessions", "recent:sessions"] as const;
    const store = async (one: string) => {
      await redis.sadd(keys[0], one);
      await redis.zadd(keys[1], 1, one);
      await redis.hset(keys[2], one, '{"user":44}');
      await redis.rpush(keys[3], one);
    };
    await store(old);
    const [, mark] = /"id":"(\w+)"/.exec(await call("mark", { address: DB, allowTrace: true })) ?? [];
    await redis.set(`sess:${id}`, "{}");
    await store(id);
    await redis.hset(keys[2], old, '{"user":45}');
    const [pseudonym = "?"] = /masked-[a-z]+/.exec(await call("list", { address: `${DB}/sess:/` })) ?? [];
    const named = [await call("changes", { id: mark })];
    const others: string[] = [];
    for (const key of keys) {
      const address = `${DB}/${key}`;
      const scan = { address, allowTrace: true, entries: true };
      named.push(await call("read", { address }), await call("search", { ...scan, values: true }));
      others.push(await call("list", { address }), await call("search", { ...scan, text: "e" }));
      for (const by of ["value", "field", "key"]) others.push(await call("count", { ...scan, by: [by] }));
    }
    for (const entries of [true, false]) {
      const scan = { address: DB, allowTrace: true, entries };
      others.push(await call("search", { ...scan, values: true }), await call("count", { ...scan, by: ["value"] }));
      assert.doesNotMatch(await call("search", { ...scan, text: id.slice(0, 9) }), /^hit /m);
    }
    for (const answer of [...named, ...others]) assert.doesNotMatch(answer, /Qk3pQ9|Zt8mW2/);
    for (const answer of named) assert.ok(answer.includes(pseudonym), answer);
  });

  it("reads holders and counts whose keys mention a secret", async () => {
    await redis.set("lock:token-refresh:42", "worker-3:4711", "PX", 3_000_000);
    await redis.mset("stock:cookie-jar", 31417, "product:secret-santa-mug", '{"price":1299}', "lock:7:passcode", 4821);
    await redis.mset("smart-lock:token:7", "open sesame", "lock:7:access_token", "open sesame");
    await redis.hset("stock", "cookie-cutter", 27117);
    for (const [key, value] of Object.entries({
      "lock:token-refresh:42": /worker-3:4711/,
      "stock:cookie-jar": /31417/,
      "product:secret-santa-mug": /1299/,
      stock: /27117/,
      "smart-lock:token:7": /^value "masked-/m,
      "lock:7:access_token": /^value "masked-/m,
      "lock:7:passcode": /^value "masked-/m,
    }))
      assert.match(await call("read", { address: `${DB}/${key}` }), value);
  });

  it("learns no count or name of another database", async () => {
    const other = writer(server, 1);
    await other.hset("bull:mail:meta", "opts.maxLenEvents", 10_000);
    await other.hset("bull:mail:1", "name", "send", "data", "{}", "timestamp", Date.now());
    await other.multi().set("bull:mail:id", 1).lpush("bull:mail:wait", 1).exec();
    other.disconnect();
    const size = await redis.dbsize();
    const answers = [
      await call("lag", { address: TOP }),
      await call("lag", { address: TOP, groups: ["mail"] }),
      await call("locks", { address: TOP }),
    ];
    assert.deepEqual(
      answers.map((answer) => /outside of|It exists|"scanned":\d+,"of":\d+/.exec(answer)?.[0]),
      [undefined, undefined, `"scanned":${size},"of":${size}`],
    );
  });
});
