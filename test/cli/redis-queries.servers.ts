// @needs own:redis @gate

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { callTool } from "../../src/agents/call-tool";
import { createApi } from "../../src/observer/create-api";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver, TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { countGroups, runJson } from "./run-main";

const DAY = 86_400_000;
const START = Date.UTC(2026, 2, 1);
/** more than two pages */
const NUMBERS = Array.from({ length: 4_500 }, (_, n) => n);
const DB = "cluster://shop/redis/0";

describe("queries of Redis", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: Observer;
  const run = (command: string, path: string, ...flags: string[]) =>
    runJson(command, `${server.url}/${path}`, ...flags);
  const entries = (command: string, key: string, ...flags: string[]) =>
    run(command, `0/${key}`, "--entries", "--allow-trace", ...flags);
  const ask = async (tool: string, input: object) =>
    (await callTool(observer, tool, input, new AbortController().signal)).text;

  before(async () => {
    server = await ownServer();
    redis = writer(server);
    const connections = [{ system: "redis", url: server.url, allowTrace: true }];
    observer = createPlainObserver({
      profiles: [{ name: "shop", agents: { mask: ["email"] }, connections }],
      timeoutMs: 300_000,
    });
    for (const [day, status, total] of [
      [0, "paid", 10],
      [1, "failed", 200],
      [2, "paid", 30],
    ] as const)
      await redis.xadd("events", `${START + day * DAY}-5`, "status", status, "total", total);
    const jobs = NUMBERS.map((n) => JSON.stringify({ n }));
    await redis.rpush("big:list", ...jobs);
    await redis.sadd("big:set", ...jobs);
    await redis.zadd("big:zset", ...jobs.flatMap((job, n) => [n, job]));
    await redis.hset("big:hash", ...jobs.flatMap((job, n) => [`f${n}`, job]));
    await Promise.all(NUMBERS.map((n) => redis.xadd("big:stream", "*", "n", n)));
    await redis.mset(
      ["session:1", "session:2", "session:10", "Session:3", "a*", "ab", "page:/x/y"].flatMap((key) => [key, "v"]),
    );
    await redis.expire("session:1", 3_600);
  });

  after(async () => {
    await observer.dispose();
    redis.disconnect();
    await server.stop();
  });

  describe("with entries", () => {
    it("count and match each entry of a stream by itself", async () => {
      const paid = ["--where", "value.status=paid", "--measure", "value.total"];
      assert.deepEqual((await entries("count", "events", ...paid)).rows, [
        { values: [], count: 2, sum: "40", min: "10", max: "30", mean: "20" },
      ]);
      assert.deepEqual(countGroups(await entries("count", "events", "--by", "value.status")), { paid: 2, failed: 1 });
      for (const flags of [
        ["--expression", "value.status = paid and value.total > 100"],
        ["--text", "events"],
      ])
        assert.deepEqual((await entries("search", "events", ...flags)).rows, []);
      const whole = await run("count", "0/events", "--allow-trace", ...paid);
      assert.equal(whole.rows[0].sum, "240");
      assert.match(whole.stderr, /--entries/);
    });

    it("say that items are whole ones only if they are", async () => {
      for (const type of ["list", "set", "zset", "hash", "stream"])
        assert.doesNotMatch((await entries("search", `big:${type}`, "--text", "4499")).stderr, /whole ones/, type);
      assert.match((await entries("search", "session:/")).stderr, /whole ones/);
    });

    it("keep to a range as XRANGE does, and give addresses that can be read", async () => {
      for (const [from, to] of [
        [START + DAY, START + 2 * DAY],
        [START + 1, START + 2 * DAY + 1],
      ] as const) {
        const ids = (await redis.xrange("events", from, to - 1)).map(([id]) => id);
        for (const order of ["oldest", "newest"]) {
          const { rows } = await entries("search", "events", "--from", `${from}`, "--to", `${to}`, "--order", order);
          assert.deepEqual(
            rows.map(({ entry }) => entry.id),
            order === "oldest" ? ids : ids.toReversed(),
          );
          assert.equal((await runJson("read", rows[0].uri)).rows[0].id, rows[0].entry.id);
        }
      }
      assert.equal((await entries("count", "big:list", "--from", "1h")).code, 3);
    });

    for (const type of ["list", "set", "zset", "hash", "stream"])
      it(`print and count all of a large ${type}`, async () => {
        const { rows, code } = await entries("search", `big:${type}`, "--values");
        assert.deepEqual([code, rows.map(({ value }) => Number(value.n)).sort((a, b) => a - b)], [0, NUMBERS]);
        assert.equal((await entries("count", `big:${type}`)).rows[0].count, NUMBERS.length);
      });

    it("take the score, field and index as fields, and a pattern as the keys", async () => {
      const found = await entries(
        "count",
        "big:*",
        "--by",
        "key",
        "--expression",
        "score < 3 or field = f7 or index >= 4498",
      );
      assert.deepEqual(countGroups(found), { "big:zset": 3, "big:list": 2, "big:hash": 1 });
    });

    it("say that a worker has shifted a list meanwhile", async () => {
      await redis.rpush("queue", ...NUMBERS);
      const api = createApi(observer, TEXT_ADDRESSES);
      const { cursor } = await api.search(`${DB}/queue`, { entries: true, limit: 1 });
      await redis.multi().lpop("queue").rpush("queue", "new").exec();
      assert.match(
        (await api.search(`${DB}/queue`, { entries: true, limit: 5_000, cursor })).why ?? "",
        /changed while/,
      );
    });

    it("show an agent no masked value, even if another entry names it", async () => {
      const secret = JSON.stringify({ email: "CANARY", city: "Oslo" });
      await redis
        .multi()
        .hset("m:1", "password", "CANARY")
        .hset("m:2", "name", "email", "value", "CANARY")
        .rpush("m:3", "password", "CANARY")
        .sadd("m:4", secret)
        .zadd("m:5", 1, gzipSync(secret))
        .xadd("m:6", "*", "email", "CANARY", "body", secret)
        .zadd("m:email", 1, "CANARY")
        .hset("m:password", "CANARY", "CANARY")
        .set("m:7", secret)
        .exec();
      for (const entries of [true, false]) {
        const query = { address: `${DB}/m:*`, entries };
        const all = await ask("search", { ...query, values: true });
        assert.equal(all.split("\n").filter((line) => line.includes('"city":"Oslo"')).length, 4, all);
        assert.doesNotMatch(all + (await ask("count", { ...query, by: ["value", "field"] })), /CANARY/);
        assert.match(await ask("search", { ...query, text: "CANARY" }), /"hits":0/);
      }
    });
  });

  it("list the keys of a pattern as SCAN does, wherever it is written", async () => {
    for (const pattern of ["session:*", "session:?", "[sS]ession:[^1]", "*:1*", "?ession?1", "page:/*/y"]) {
      const expected = Object.fromEntries((await redis.keys(pattern)).map((key) => [key, 1]));
      for (const [path = "", ...flags] of [
        [`0/${pattern}`],
        ["0", "--key", pattern],
        ["", "--where", `key=${pattern}`],
      ])
        assert.deepEqual(countGroups(await run("count", path, "--by", "key", ...flags)), expected, `${path} ${flags}`);
    }
    assert.equal((await run("count", "0", "--text", "session:*", "--allow-trace")).rows[0].count, 3);
    assert.equal((await run("list", "0/session:*")).rows.length, 3);
    assert.equal((await entries("search", "", "--key", "big:?set")).rows.length, NUMBERS.length);
  });

  it("prefer an exact name to a pattern, and read names with slashes and escapes", async () => {
    assert.deepEqual(countGroups(await run("count", "0/a*", "--by", "key")), { "a*": 1 });
    assert.deepEqual(countGroups(await run("count", "0", "--key", "a*", "--by", "key")), { "a*": 1 });
    await redis.set(Buffer.from([0xac, 0xed, 0x41]), "v");
    for (const name of ["page:/x/y", "\\xac\\xedA"]) assert.deepEqual((await run("read", `0/${name}`)).rows, ["v"]);
  });

  it("say what to type where a pattern is taken literally", async () => {
    assert.match((await run("read", "0/session:*")).stderr, /taken literally/);
    assert.match((await run("list", "0/[sS]ession:*")).stderr, /taken literally/);
    assert.match((await entries("count", "events", "--from", `${START}-5`)).stderr, /time of a stream ID/);
    assert.match((await run("count", "0/session:")).stderr, /end it with \*/);
    assert.match((await entries("count", "events", "--where", "status=pa*")).stderr, /status contains "pa"/);
  });

  it("count keys by type and expiry without reading them", async () => {
    const types = await run("count", "0/big:*", "--by", "key.type");
    assert.deepEqual([types.code, countGroups(types)], [0, { hash: 1, list: 1, set: 1, stream: 1, zset: 1 }]);
    assert.deepEqual(countGroups(await run("count", "0/session:*", "--by", "key.expires")), { true: 1, false: 2 });
    assert.equal(
      (await run("search", "0/session:*", "--where", "key.type=string", "--where", "key.ttl=null", "--allow-trace"))
        .rows.length,
      2,
    );
  });

  it("count keys, memory and missing expiry by prefix without reading them", async () => {
    const lasting = ["px:cart:7", "px:cart:8:items", "px:user:ann@example.com:cart"];
    for (const key of lasting) await redis.set(key, "x".repeat(key.length * 20));
    await redis.set("px:cart:9", "x", "EX", 600);
    const sizes = await Promise.all(
      [...lasting, "px:cart:9"].map(async (key) => Number(await redis.memory("USAGE", key))),
    );
    const [seven = 0, eight = 0, user, nine] = sizes;
    const { code, rows } = await run("count", "0/px:*", "--by", "key.prefix,key.expires", "--measure", "key.size");
    assert.equal(code, 0);
    assert.deepEqual(rows.map(({ values, count, sum, mean }) => [...values, count, sum, mean].join(" ")).sort(), [
      `px:cart: false 2 ${seven + eight} ${(seven + eight) / 2}`,
      `px:cart: true 1 ${nine} ${nine}`,
      `px:user: false 1 ${user} ${user}`,
    ]);
    assert.deepEqual(countGroups(await run("count", "0/px:*", "--where", "key.prefix=px:user:", "--by", "key.type")), {
      string: 1,
    });
  });

  it("name the fact of a key that a field seems to mean", async () => {
    assert.match((await run("count", "0/session:*", "--by", "prefix")).stderr, /“key\.prefix”/);
    assert.match((await run("count", "0/session:*", "--by", "ttl", "--allow-trace")).stderr, /“key\.ttl”/);
    assert.match((await run("count", "0/session:*", "--measure", "size")).stderr, /“key\.size”/);
    assert.match((await run("search", "0/session:*", "--expression", "ttl < 60")).stderr, /“key\.ttl”/);
    const ofValues = await entries("count", "events", "--by", "status");
    assert.doesNotMatch(ofValues.stderr, /A key's/);
  });

  it("print whole values in the chosen format, and are partial if one does not fit it", async () => {
    const long = "x".repeat(200_000);
    await redis.multi().set("v:long", long).set("v:int", "0000").rpush("v:ints", "0000").exec();
    const values = (key: string, ...flags: string[]) =>
      run("search", `0/${key}`, "--values", "--allow-trace", ...flags);
    assert.equal((await values("v:long", "--text", "long")).rows[0].value, long);
    const { rows } = await values("v:int*", "--entries", "--as", "int32");
    assert.deepEqual(
      rows.map(({ value }) => value),
      [0x30303030, 0x30303030],
    );
    assert.equal((await values("v:long", "--as", "int32")).code, 3);
  });

  it("show an agent a number that has become text", async () => {
    await redis.set("price", '{"total":20.0}');
    await ask("mark", { address: `${DB}/price` });
    await redis.set("price", '{"total":"20.0"}');
    const report = await ask("changes", { address: `${DB}/price`, wait_for_previous: true });
    assert.match(report, /"before":\{"total":20\.0\},"after":\{"total":"20\.0"\}/);
  });

  it("give an agent the prefix of the masked name", async () => {
    await redis.set("ann@example.com:cart:7", "v");
    const report = await ask("count", { address: DB, by: ["key.prefix"], limit: 100 });
    assert.match(report, /"values":\["session:"\],"count":3/);
    assert.doesNotMatch(report, /ann@/);
  });

  it("ignore an agent's empty list, and name its empty range", async () => {
    await redis.xgroup("CREATE", "events", "mail", "0");
    assert.match(await ask("lag", { address: `${DB}/events`, groups: [] }), /"groups":1/);
    assert.match(await ask("search", { address: `${DB}/events`, entries: true, from: 0, to: 0 }), /range is empty/);
  });
});
